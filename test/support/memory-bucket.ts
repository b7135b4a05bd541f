// A bucket in memory. A test can make a call fail before it takes effect, or afterwards, as when
// the answer is lost.
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import {
  type Bucket,
  BucketError,
  type Lister,
  type NewFile,
  type StoredFile,
} from '../../lib/bucket/bucket.ts';

export type Fault = 'none' | 'lost' | 'unanswered';

export class MemoryBucket implements Bucket {
  readonly files: Map<string, Uint8Array> = new Map();
  /** Asked before every write. */
  nextFault: () => Fault = () => 'none';

  async put(name: string, file: NewFile): Promise<void> {
    const fault = this.nextFault();
    if (fault === 'lost') throw new Error('the bucket does not answer');
    if (this.files.has(name)) throw new BucketError('taken', `there is ${name}`);
    this.files.set(name, await buffer(file.read()));
    if (fault === 'unanswered') throw new Error('the bucket does not answer any more');
  }

  async find(name: string): Promise<StoredFile | undefined> {
    const bytes = this.files.get(name);
    return bytes && { name, sizeBytes: bytes.length };
  }

  async read(name: string): Promise<Readable> {
    const bytes = this.files.get(name);
    if (bytes === undefined) throw new BucketError('missing', `there is no ${name}`);
    return Readable.from([bytes]);
  }

  async *list(prefix: string): AsyncGenerator<StoredFile> {
    for (const [name, { length }] of [...this.files].sort(([a], [b]) => (a < b ? -1 : 1))) {
      if (name.startsWith(prefix)) yield { name, sizeBytes: length };
    }
  }

  without(isSkipped: (part: string) => boolean): Lister {
    const bucket = this;
    return {
      async *list(prefix) {
        for await (const file of bucket.list(prefix)) {
          const parts = file.name.slice(prefix.lastIndexOf('/') + 1).split('/');
          if (!parts.some(isSkipped)) yield file;
        }
      },
    };
  }

  async remove(name: string): Promise<void> {
    this.files.delete(name);
  }

  close(): void {}
}
