// Owns the one kind of error that ends a start: the disk, the configuration or the addresses do not
// allow a member.
import { messageOf } from '../../process/message-of.ts';

/** The message is for the person who started the member. */
export class StartError extends Error {
  override readonly name: string = 'StartError';
}

/** RocksDB is optional at installation: the client library does without. */
export function explainMissingStore(error: unknown): never {
  if (!messageOf(error).includes('@nxtedition/rocksdb')) throw error;
  throw new Error(
    `the package @nxtedition/rocksdb is not installed: it has no build for ${process.platform}-${process.arch}, or none could be made`,
    { cause: error },
  );
}
