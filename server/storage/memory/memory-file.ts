// An in-memory file for the bbolt reader and writer.
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import type { DiskDone, DiskFile } from '../file-system.ts';

export class MemoryFile implements DiskFile {
  readonly path = '(memory)';
  /** Zeros beyond the size. */
  #room: Uint8Array = EMPTY_BYTES;
  #sizeBytes = 0;

  get bytes(): Uint8Array {
    return this.#room.subarray(0, this.#sizeBytes);
  }

  sizeBytes(): number {
    return this.#sizeBytes;
  }

  read(into: Uint8Array, position: number): number {
    const part = this.bytes.subarray(position, position + into.length);
    into.set(part);
    return part.length;
  }

  write(bytes: Uint8Array, length: number, position: number): void {
    this.truncate(Math.max(this.#sizeBytes, position + length));
    this.#room.set(bytes.subarray(0, length), position);
  }

  writeLater(bytes: Uint8Array, length: number, position: number, done: DiskDone): void {
    this.write(bytes, length, position);
    this.sync(done);
  }

  truncate(sizeBytes: number): void {
    if (sizeBytes > this.#room.length) {
      const grown = new Uint8Array(Math.max(sizeBytes, 2 * this.#room.length));
      grown.set(this.bytes);
      this.#room = grown;
    }
    this.#room.fill(0, sizeBytes, this.#sizeBytes);
    this.#sizeBytes = sizeBytes;
  }

  sync(done: DiskDone): void {
    void Promise.resolve(undefined).then(done);
  }

  syncNow(): void {}

  close(): void {}

  [Symbol.dispose](): void {}
}
