// Loads the files of a CommonJS bundle with V8's code cache. Unlike Node's compile cache, this one
// can be made ahead of time with every function compiled, and the same in each build.
// A cache lies beside its file, so whoever can change it can change the code anyway.
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';

/**
 * A cache ends with the CRC-32 of its source and itself. V8 compares only the length of the source,
 * and aborts the process on damaged data.
 */
const CHECKSUM_BYTES = 4;

/** Called for a file that has no usable cache. */
type OnMiss = (file: string, source: Buffer, script: Script) => void;

/**
 * Runs `entry` and the files beside it that it requires. Packages are left to Node. By default a
 * missing cache is written when the process ends, and thus holds the functions that it compiled.
 */
export function loadCached(entry: string, onMiss: OnMiss = writeAtExit): unknown {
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
      compile(file, onMiss).runInThisContext()(loaded.exports, require, loaded, file, directory);
    }
    return loaded.exports;
  };
  return load(entry);
}

/** Where this Node.js looks for the cache of `file`. */
export function cachePathOf(file: string): string {
  return `${file}.${process.version}-${process.arch}.cache`;
}

export function scriptOf(filename: string, source: Buffer, cachedData?: Buffer): Script {
  const wrapped = `(function(exports,require,module,__filename,__dirname){${source}\n})`;
  return new Script(wrapped, { filename, cachedData });
}

/** The content of a cache file, with the functions of `script` that are compiled by now. */
export function cacheOf(source: Buffer, script: Script): Buffer {
  const data = script.createCachedData();
  const cache = Buffer.concat([data], data.length + CHECKSUM_BYTES);
  cache.writeUInt32LE(crc32(data, crc32(source)), data.length);
  return cache;
}

function compile(file: string, onMiss: OnMiss): Script {
  const source = readFileSync(file);
  const cachedData = readCache(cachePathOf(file), source);
  const script = scriptOf(file, source, cachedData);
  if (cachedData === undefined || script.cachedDataRejected === true) onMiss(file, source, script);
  return script;
}

function readCache(path: string, source: Buffer): Buffer | undefined {
  try {
    const cache = readFileSync(path);
    const data = cache.subarray(0, -CHECKSUM_BYTES);
    return cache.readUInt32LE(data.length) === crc32(data, crc32(source)) ? data : undefined;
  } catch {
    return undefined;
  }
}

function writeAtExit(file: string, source: Buffer, script: Script): void {
  process.setMaxListeners(process.getMaxListeners() + 1);
  process.once('exit', () => writeCache(cachePathOf(file), source, script));
}

/** Writes atomically, since commands may run concurrently. */
function writeCache(path: string, source: Buffer, script: Script): void {
  const partial = `${path}.${process.pid}`;
  try {
    // Fails before the work of serializing where the directory is read-only.
    writeFileSync(partial, '', { flag: 'wx', mode: 0o644 });
    try {
      writeFileSync(partial, cacheOf(source, script));
      renameSync(partial, path);
    } finally {
      // On a full disk, every run would leave another one.
      rmSync(partial, { force: true });
    }
  } catch {
    // A missing cache only slows down the next start.
  }
}
