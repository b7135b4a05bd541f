// A table of integers up to 2^53 for the index, using four bytes each below 2^32. Rows are stored
// in chunks, so growing copies nothing. A chunk allocates a second array for the upper halves when
// first needed.

const CHUNK_SHIFT = 13;
const CHUNK_ROWS = 1 << CHUNK_SHIFT;
const CHUNK_MASK = CHUNK_ROWS - 1;
const TWO_32 = 0x1_0000_0000;

export class NumberTable {
  readonly #columns: number;
  readonly #lows: Uint32Array[] = [];
  readonly #highs: (Uint32Array | undefined)[] = [];
  /** Some chunk has upper halves. */
  #isWide = false;

  constructor(columns: number) {
    this.#columns = columns;
  }

  /** Makes room for all rows up to and including `row`; new rows are zeros. */
  reserve(row: number): void {
    while (row >>> CHUNK_SHIFT >= this.#lows.length) {
      this.#lows.push(new Uint32Array(CHUNK_ROWS * this.#columns));
      this.#highs.push(undefined);
    }
  }

  get(row: number, column: number): number {
    const at = (row & CHUNK_MASK) * this.#columns + column;
    const low = (this.#lows[row >>> CHUNK_SHIFT] as Uint32Array)[at] as number;
    return this.#isWide ? this.#withHigh(row >>> CHUNK_SHIFT, at, low) : low;
  }

  /** `value`: a safe integer that is not negative. */
  set(row: number, column: number, value: number): void {
    const at = (row & CHUNK_MASK) * this.#columns + column;
    (this.#lows[row >>> CHUNK_SHIFT] as Uint32Array)[at] = value;
    if (value >= TWO_32 || this.#isWide) this.#setHigh(row >>> CHUNK_SHIFT, at, value);
  }

  /** Sets a row's first four columns with a single chunk lookup. */
  setFour(row: number, first: number, second: number, third: number, fourth: number): void {
    const lows = this.#lows[row >>> CHUNK_SHIFT] as Uint32Array;
    const at = (row & CHUNK_MASK) * this.#columns;
    lows[at] = first;
    lows[at + 1] = second;
    lows[at + 2] = third;
    lows[at + 3] = fourth;
    if (!this.#isWide && Math.max(first, second, third, fourth) < TWO_32) return;
    this.#setHigh(row >>> CHUNK_SHIFT, at, first);
    this.#setHigh(row >>> CHUNK_SHIFT, at + 1, second);
    this.#setHigh(row >>> CHUNK_SHIFT, at + 2, third);
    this.#setHigh(row >>> CHUNK_SHIFT, at + 3, fourth);
  }

  #withHigh(chunk: number, at: number, low: number): number {
    const high = this.#highs[chunk]?.[at] ?? 0;
    return high === 0 ? low : high * TWO_32 + low;
  }

  #setHigh(chunk: number, at: number, value: number): void {
    if (value < TWO_32 && this.#highs[chunk] === undefined) return;
    this.#isWide = true;
    this.#highs[chunk] ??= new Uint32Array(CHUNK_ROWS * this.#columns);
    this.#highs[chunk][at] = Math.floor(value / TWO_32);
  }
}
