// Verifies a stream of bytes against what was declared for it.
import { createHash } from 'node:crypto';
import { BucketError, type NewFile } from './bucket.ts';

/**
 * The bytes of the file. Throws behind the last of them when they are not those that were meant.
 */
export async function* checkedBytes(name: string, file: NewFile): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  let sizeBytes = 0;
  for await (const chunk of file.read()) {
    const bytes: Uint8Array = chunk;
    hash.update(bytes);
    sizeBytes += bytes.length;
    yield bytes;
  }
  if (sizeBytes === file.sizeBytes && hash.digest('hex') === file.sha256) return;
  throw new BucketError('damaged', `${name} changed while it was stored`);
}
