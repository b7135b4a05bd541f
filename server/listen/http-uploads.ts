// Lets large HTTP bodies arrive a few at a time, so that a burst waits in its clients and is not
// refused. An upload keeps its turn until it is answered, or until the gate takes it for slow.

import type { Owner } from '../../lib/base/fair-share.ts';
import { clearInterval, setInterval } from '../../lib/process/real-timers.ts';
import { FIRST_WINDOW_BYTES } from '../http2/limits.ts';
import { UploadGate } from '../http2/upload-gate.ts';
import { TICK_MS } from './limits.ts';

export interface HttpUpload {
  /** More bytes have arrived. */
  onBytes(): void;
  close(): void;
}

export interface HttpUploadRequest {
  readonly connection: object;
  readonly owner: Owner;
  /** The header Content-Length, if there is one. */
  readonly announced: string | undefined;
  readonly onAdmitted: () => void;
}

export class HttpUploads {
  readonly #gate: UploadGate;
  readonly #bodyBytesMax: number;
  #openCount = 0;
  #timer: NodeJS.Timeout | undefined = undefined;

  /** Half of `bodiesBytesMax` is left for the first bytes of waiting bodies, and for slow ones. */
  constructor(bodiesBytesMax: number, bodyBytesMax: number) {
    this.#gate = new UploadGate(Math.max(1, bodiesBytesMax / 2 - bodyBytesMax));
    this.#bodyBytesMax = bodyBytesMax;
  }

  /** Whether a body needs a turn. One that is announced as too large is refused without. */
  isLarge(announced: string | undefined, receivedBytes: number): boolean {
    const sizeBytes = announced === undefined ? receivedBytes : Number(announced);
    return sizeBytes >= FIRST_WINDOW_BYTES && sizeBytes <= this.#bodyBytesMax;
  }

  /** May call `onAdmitted` at once. */
  open({ connection, owner, announced, onAdmitted }: HttpUploadRequest): HttpUpload {
    const sizeBytes = announced === undefined ? this.#bodyBytesMax : Number(announced);
    if (this.#openCount++ === 0) {
      this.#timer = setInterval(() => this.#gate.tick(), TICK_MS);
      this.#timer.unref();
    }
    const upload = this.#gate.open(connection, owner, sizeBytes, onAdmitted);
    return {
      onBytes: () => {
        upload.idleTicks = 0;
      },
      close: () => {
        if (upload.state === 'gone') return;
        this.#gate.close(upload);
        if (--this.#openCount === 0) clearInterval(this.#timer);
      },
    };
  }
}
