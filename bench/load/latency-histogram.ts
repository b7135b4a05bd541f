// A latency histogram with 1 us buckets up to 256 us and 128 buckets per doubling above that.
// Percentiles are accurate to 0.8 %, memory is fixed, and adding a value takes a few nanoseconds.

const LINEAR_US = 256;
const PER_DOUBLING = 128;
const DOUBLINGS = 24;

export class LatencyHistogram {
  readonly #counts: Float64Array;
  #count: number;
  #sumUs: number;
  #maxUs: number;

  constructor() {
    this.#counts = new Float64Array(LINEAR_US + DOUBLINGS * PER_DOUBLING);
    this.#count = 0;
    this.#sumUs = 0;
    this.#maxUs = 0;
  }

  get count(): number {
    return this.#count;
  }

  get meanUs(): number {
    return this.#count === 0 ? 0 : this.#sumUs / this.#count;
  }

  get maxUs(): number {
    return this.#maxUs;
  }

  add(latencyUs: number): void {
    const index = bucketOf(latencyUs);
    this.#counts[index] = (this.#counts[index] ?? 0) + 1;
    this.#count += 1;
    this.#sumUs += latencyUs;
    if (latencyUs > this.#maxUs) this.#maxUs = latencyUs;
  }

  /** The latency below which `share` (0 to 1) of all values are. */
  percentileUs(share: number): number {
    const wanted = share * this.#count;
    let seen = 0;
    for (let index = 0; index < this.#counts.length; index++) {
      seen += this.#counts[index] ?? 0;
      if (seen >= wanted && seen > 0) return Math.min(upperBoundOf(index), this.#maxUs);
    }
    return this.#maxUs;
  }
}

function bucketOf(latencyUs: number): number {
  if (latencyUs < LINEAR_US) return Math.max(0, Math.floor(latencyUs));
  const doubling = Math.min(DOUBLINGS - 1, Math.floor(Math.log2(latencyUs / LINEAR_US)));
  const part = Math.floor((latencyUs / (LINEAR_US * 2 ** doubling) - 1) * PER_DOUBLING);
  return LINEAR_US + doubling * PER_DOUBLING + Math.min(PER_DOUBLING - 1, part);
}

function upperBoundOf(index: number): number {
  if (index < LINEAR_US) return index + 1;
  const doubling = Math.floor((index - LINEAR_US) / PER_DOUBLING);
  const part = (index - LINEAR_US) % PER_DOUBLING;
  return LINEAR_US * 2 ** doubling * (1 + (part + 1) / PER_DOUBLING);
}
