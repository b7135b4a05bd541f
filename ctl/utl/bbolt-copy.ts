// Copies a stopped member's bbolt file as the start of a snapshot. The format has no checksums, and
// the snapshot's hash would vouch for damage too, so every record of the copy is read.

import { createReadStream } from 'node:fs';
import { utf8Text } from '../../lib/base/bytes.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { writeScratchFile } from '../../lib/process/durable-files.ts';
import { decodeLease } from '../../lib/proto/gen/lease.ts';
import { decodeAlarmMember } from '../../lib/proto/gen/rpc.ts';
import { decodeRole, decodeUser } from '../../server/auth/auth-record.ts';
import { BboltReader, type Pair } from '../../server/storage/bbolt/bbolt-reader.ts';
import { BboltError } from '../../server/storage/bbolt/page.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { isCompactionMark, mainRevision, ownerOf } from './revision-record.ts';

type Decoder = (record: Pair) => unknown;

/** By bucket. A member does not start if one of these records is malformed. */
const DECODERS: ReadonlyMap<string, Decoder> = new Map<string, Decoder>([
  ['key', ([key, value]) => [mainRevision(key), ownerOf(value)]],
  ['lease', ([, value]) => decodeLease(value)],
  ['authUsers', ([, value]) => decodeUser(value)],
  ['authRoles', ([, value]) => decodeRole(value)],
  ['alarm', ([key]) => decodeAlarmMember(key)],
  ['meta', ([key, value]) => isCompactionMark(key) && mainRevision(value)],
]);

/** Throws ExitError if `source` is damaged. */
export async function copyBbolt(source: string, target: string): Promise<void> {
  await writeScratchFile(target, createReadStream(source));
  const file = NODE_FILE_SYSTEM.open(target, 'write');
  try {
    const reader = new BboltReader(file);
    for (const name of reader.bucketNames()) checkBucket(utf8Text(name), reader.pairs(name));
    // A restore finds the hash by the file's size, which must therefore be whole pages.
    file.truncate(reader.meta.pageCount * reader.meta.pageSize);
  } catch (cause) {
    if (!(cause instanceof BboltError)) throw cause;
    const advice = "use another member or a backup, or repair a copy with etcd's bbolt surgery";
    throw new ExitError(Exit.error, `${source} is damaged: ${cause.message}; ${advice}`, { cause });
  } finally {
    file.close();
  }
}

function checkBucket(name: string, records: Iterable<Pair>): void {
  const decode = DECODERS.get(name);
  for (const record of records) {
    try {
      decode?.(record);
    } catch (cause) {
      throw new BboltError(`a record of the bucket "${name}" cannot be decoded`, { cause });
    }
  }
}
