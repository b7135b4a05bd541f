// Loads the files of a CommonJS bundle with V8's code cache, which Node 20 does not do by itself. A
// cache lies beside its file, so whoever can change it can change the code anyway. It is written
// when the first run ends, and thus holds the functions that the run compiled.
import { readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

/** A cache ends with its CRC-32: V8 checks none, and aborts the process on damaged data. */
const CHECKSUM_BYTES = 4;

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
    const file = readFileSync(path);
    const data = file.subarray(0, -CHECKSUM_BYTES);
    return file.readUInt32LE(data.length) === crc32(data) ? data : undefined;
  } catch {
    return undefined;
  }
}

/** Writes atomically, since commands may run concurrently. */
function writeCache(path: string, script: Script): void {
  const partial = `${path}.${process.pid}`;
  try {
    // Fails before the work of serializing where the directory is read-only.
    writeFileSync(partial, '', { flag: 'wx', mode: 0o644 });
    try {
      writeFileSync(partial, withChecksum(script.createCachedData()));
      renameSync(partial, path);
    } finally {
      // On a full disk, every run would leave another one.
      rmSync(partial, { force: true });
    }
  } catch {
    // A missing cache only slows down the next start.
  }
}

function withChecksum(data: Buffer): Buffer {
  const file = Buffer.concat([data], data.length + CHECKSUM_BYTES);
  file.writeUInt32LE(crc32(data), data.length);
  return file;
}
