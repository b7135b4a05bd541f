// Decides which large requests may arrive. A request that exceeds its stream's first window gets
// the window for the rest only when there is memory for it; until then its client holds the bytes.
// A sender that stalls stops counting for the others, but still counts for its own connection.
//
//   waiting --> arriving --> arrived --> gone
//                  +--slow--> late ------^

import { FairQueue } from '../../lib/base/fair-queue.ts';
import type { Owner } from '../../lib/base/fair-share.ts';
import { CONNECTION_UPLOAD_BYTES, UPLOAD_IDLE_TICKS_MAX, UPLOAD_TICKS_MAX } from './limits.ts';

/** The uploads of one connection. */
interface Lane {
  readonly owner: Owner;
  readonly waiting: Set<Upload>;
  admittedBytes: number;
  isQueued: boolean;
}

export interface Upload {
  readonly lane: Lane;
  readonly sizeBytes: number;
  /** Opens the stream's window. */
  readonly onAdmitted: () => void;
  state: 'waiting' | 'arriving' | 'arrived' | 'late' | 'gone';
  ticks: number;
  /** The call resets it whenever bytes arrive. */
  idleTicks: number;
}

export class UploadGate {
  readonly #limitBytes: number;
  readonly #lanes: WeakMap<object, Lane> = new WeakMap();
  /** Lanes with a waiting upload that they have room for. */
  readonly #queue: FairQueue<Lane> = new FairQueue();
  readonly #arriving: Set<Upload> = new Set();
  #heldBytes = 0;

  /** The last upload that is admitted may exceed the limit, so none is too large. */
  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  get isAwaitingTicks(): boolean {
    return this.#arriving.size > 0;
  }

  /** May call `onAdmitted` at once. */
  open(connection: object, owner: Owner, sizeBytes: number, onAdmitted: () => void): Upload {
    const lane = this.#lanes.get(connection) ?? {
      owner,
      waiting: new Set(),
      admittedBytes: 0,
      isQueued: false,
    };
    this.#lanes.set(connection, lane);
    const upload: Upload = {
      lane,
      sizeBytes,
      onAdmitted,
      state: 'waiting',
      ticks: 0,
      idleTicks: 0,
    };
    lane.waiting.add(upload);
    this.#offer(lane);
    this.#admit();
    return upload;
  }

  /** The request is complete. It keeps its memory until `close`. */
  arrived(upload: Upload): void {
    if (this.#arriving.delete(upload)) upload.state = 'arrived';
  }

  /** The request was handed on, or its call has ended. */
  close(upload: Upload): void {
    const { lane, state, sizeBytes } = upload;
    upload.state = 'gone';
    this.#arriving.delete(upload);
    lane.waiting.delete(upload);
    if (state === 'waiting' || state === 'gone') return;
    if (state !== 'late') this.#heldBytes -= sizeBytes;
    lane.admittedBytes -= sizeBytes;
    this.#offer(lane);
    this.#admit();
  }

  /** Ticks, unlike times, do not pass while the event loop is blocked and reads nothing. */
  tick(): void {
    for (const upload of this.#arriving) {
      if (++upload.ticks < UPLOAD_TICKS_MAX && ++upload.idleTicks < UPLOAD_IDLE_TICKS_MAX) continue;
      this.#arriving.delete(upload);
      upload.state = 'late';
      this.#heldBytes -= upload.sizeBytes;
    }
    this.#admit();
  }

  #offer(lane: Lane): void {
    if (lane.isQueued || lane.waiting.size === 0) return;
    if (lane.admittedBytes >= CONNECTION_UPLOAD_BYTES) return;
    lane.isQueued = true;
    this.#queue.push(lane.owner, lane);
  }

  #admit(): void {
    while (this.#queue.size > 0 && this.#heldBytes < this.#limitBytes) {
      const lane = this.#queue.shift() as Lane;
      lane.isQueued = false;
      const [upload] = lane.waiting;
      if (upload === undefined) continue;
      lane.waiting.delete(upload);
      lane.admittedBytes += upload.sizeBytes;
      this.#heldBytes += upload.sizeBytes;
      upload.state = 'arriving';
      upload.idleTicks = 0;
      this.#arriving.add(upload);
      this.#offer(lane);
      upload.onAdmitted();
    }
  }
}
