// Remembers which revisions were read lately, without their values. The value cache retains a value
// only if that would have paid the last time, so a long list or a single read evicts nothing.

export class RecentReads {
  readonly #windowBytes: number;
  readonly #mains: Float64Array;
  /** For each slot, `#readBytes` before its last read. */
  readonly #starts: Float64Array;
  #readBytes = 0;

  constructor(slots: number, windowBytes: number) {
    this.#windowBytes = windowBytes;
    this.#mains = new Float64Array(slots);
    this.#starts = new Float64Array(slots);
  }

  /** Notes a read, and returns true if the same revision was among the last `windowBytes` noted. */
  note(slot: number, main: number, sizeBytes: number): boolean {
    const sinceBytes = this.#readBytes - (this.#starts[slot] as number);
    const isRepeated = this.#mains[slot] === main && sinceBytes <= this.#windowBytes;
    this.#mains[slot] = main;
    this.#starts[slot] = this.#readBytes;
    this.#readBytes += sizeBytes;
    return isRepeated;
  }
}
