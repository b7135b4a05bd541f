// Lets etcdutl read encrypted or compressed snapshots, and write encrypted ones. A database needs
// random access, so its plaintext is in a private temporary directory meanwhile, never beside the
// encrypted file.

import { createReadStream, rmSync } from 'node:fs';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { beginEncryption, decrypt, readEnvelope } from '../../lib/age/age-file.ts';
import type { Keys } from '../../lib/age/keys.ts';
import { Exit } from '../../lib/command-line/exit-error.ts';
import { publishFile, writeScratchFile } from '../../lib/process/durable-files.ts';
import { gunzipped, isGzip } from '../../lib/process/gzip.ts';
import { dispatchPendingSignals, ENDING_SIGNALS } from '../../lib/process/pending-signals.ts';
import { checkRoom, withinRoom } from '../backup/disk-room.ts';
import { openPartFile } from '../part-file.ts';

/** False also for a path that cannot be read, which its reader reports in etcd's words. */
export async function isWrappedFile(path: string): Promise<boolean> {
  try {
    if (!(await stat(path)).isFile()) return false;
    return isGzip(await buffer(createReadStream(path, { end: 15 }))) || (await isEncrypted(path));
  } catch (error) {
    if (error instanceof Error && 'syscall' in error) return false;
    throw error;
  }
}

async function isEncrypted(path: string): Promise<boolean> {
  return (await readEnvelope(path, createReadStream(path))) !== undefined;
}

/** Returns the path of the plaintext. The caller removes `directory`. */
export async function unwrapInto(directory: string, path: string, keys: Keys): Promise<string> {
  await checkRoom(directory, (await stat(path)).size);
  const file = join(directory, 'db');
  const isSealed = await isEncrypted(path);
  const stored = createReadStream(path);
  const plain = gunzipped(path, isSealed ? decrypt(path, stored, keys) : stored);
  await writeScratchFile(file, withinRoom(directory, 1, plain));
  return file;
}

/** Calls `use` with `path` itself if that is neither encrypted nor compressed. */
export async function withPlaintext<Result>(
  path: string,
  keys: Keys,
  use: (file: string) => Promise<Result>,
): Promise<Result> {
  if (!(await isWrappedFile(path))) return await use(path);
  return await inTemporary(async (directory) => use(await unwrapInto(directory, path, keys)));
}

/** Stores what `write` produces at `path`, encrypted if there are recipients. */
export async function saveWithKeys(
  path: string,
  keys: Keys,
  write: (file: string) => Promise<void>,
): Promise<void> {
  if (keys.recipients.length === 0) return await write(path);
  const { encrypt } = await beginEncryption(keys);
  const part = await openPartFile(path, Exit.error);
  try {
    await inTemporary(async (directory) => {
      const file = join(directory, 'db');
      await write(file);
      for await (const piece of encrypt(createReadStream(file)))
        await part.handle.appendFile(piece);
    });
    await publishFile(part.path, path);
  } finally {
    await part.handle.close();
    await rm(part.path, { force: true });
  }
}

/** The directory is removed after Ctrl-C too. */
async function inTemporary<Result>(use: (directory: string) => Promise<Result>): Promise<Result> {
  const directory = await mkdtemp(join(tmpdir(), 'etcdutl-'));
  const remove = (signal?: NodeJS.Signals): void => {
    for (const each of ENDING_SIGNALS) process.off(each, remove);
    rmSync(directory, { recursive: true, force: true });
    if (signal !== undefined) process.kill(process.pid, signal);
  };
  for (const signal of ENDING_SIGNALS) process.on(signal, remove);
  try {
    return await use(directory);
  } finally {
    await dispatchPendingSignals();
    remove();
  }
}
