// Owns loading the files of a CommonJS bundle with V8's code cache, which Node 20 does not do by
// itself. A cache lies beside its file, so whoever can change it can change the code anyway. It is
// written when the first run ends, and thus holds the functions that the run compiled.
import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Script } from 'node:vm';

/** Runs `entry` and the files beside it that it requires. Packages are left to Node. */
export function loadCached(entry: string): unknown {
  const directory = dirname(entry);
  const requirePackage = createRequire(entry);
  const modules = new Map<string, { exports: unknown }>();
  const require = (name: string): unknown =>
    name.startsWith('./') ? load(join(directory, name)) : requirePackage(name);
  const load = (file: string): unknown => {
    let loaded = modules.get(file);
    if (loaded === undefined) {
      loaded = { exports: {} };
      modules.set(file, loaded);
      compile(file).runInThisContext()(loaded.exports, require, loaded, file, directory);
    }
    return loaded.exports;
  };
  return load(entry);
}

function compile(filename: string): Script {
  // V8 compares only the length of the source, so the name must tell versions of a file apart.
  const cache = `${filename}.${statSync(filename).ctimeMs}-${process.version}-${process.arch}.cache`;
  const cachedData = readCache(cache);
  const source = readFileSync(filename, 'utf8');
  const wrapped = `(function(exports,require,module,__filename,__dirname){${source}\n})`;
  const script = new Script(wrapped, { filename, cachedData });
  if (cachedData === undefined || script.cachedDataRejected === true) {
    process.setMaxListeners(process.getMaxListeners() + 1);
    process.once('exit', () => writeCache(cache, script));
  }
  return script;
}

function readCache(path: string): Buffer | undefined {
  try {
    return readFileSync(path);
  } catch {
    return undefined;
  }
}

/** Whole or not at all: V8 trusts what it reads, and commands run side by side. */
function writeCache(path: string, script: Script): void {
  const partial = `${path}.${process.pid}`;
  try {
    // Fails before the work of serializing where the directory is read-only.
    writeFileSync(partial, '', { flag: 'wx', mode: 0o644 });
    writeFileSync(partial, script.createCachedData(), { flush: true });
    renameSync(partial, path);
  } catch {
    // Without a cache the next start is slower, and nothing else.
  }
}
