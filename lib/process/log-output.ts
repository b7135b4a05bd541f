// Writes log lines synchronously to a file or a standard stream. A line that cannot be written (a
// full disk, a closed pipe or terminal) is dropped, and later lines are still attempted. As in
// etcd, a logging failure does not stop the server.
import { writeSync } from 'node:fs';
import { LOG_RETRY_MS } from './limits.ts';

const NEVER_SET = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

export class LogOutput {
  readonly #fd: number;

  constructor(fd: number) {
    this.#fd = fd;
  }

  write(line: string): void {
    const bytes = Buffer.from(line);
    let offset = 0;
    while (offset < bytes.length) {
      try {
        offset += writeSync(this.#fd, bytes, offset);
      } catch (error) {
        if (!(error instanceof Error && 'code' in error && error.code === 'EAGAIN')) return;
        // A pipe with a slow reader: wait, as a blocking write would.
        Atomics.wait(NEVER_SET, 0, 0, LOG_RETRY_MS);
      }
    }
  }
}
