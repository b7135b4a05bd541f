// Remembers a bounded number of streams that this side recently reset. Frames that the peer sent
// before seeing the reset are legal and must be ignored.

/** Streams we reset lately whose late frames are ignored instead of answered. */
const RESET_MEMORY_COUNT = 256;

export class ResetMemory {
  readonly #ids: Uint32Array = new Uint32Array(RESET_MEMORY_COUNT);
  #next = 0;

  add(streamId: number): void {
    this.#ids[this.#next] = streamId;
    this.#next = (this.#next + 1) % RESET_MEMORY_COUNT;
  }

  has(streamId: number): boolean {
    return this.#ids.includes(streamId);
  }
}
