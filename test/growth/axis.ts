// A row of the table of growth, and ways to count work without a clock.

export interface Axis {
  /** What is counted, and what grows. */
  readonly name: string;
  /** The smaller size. Choose it above the slices and batches of the code, which hide growth. */
  readonly n: number;
  /** Sets up a world of that size, and returns the work of one operation in it. */
  cost(n: number): number | Promise<number>;
}

/** Counts uses of methods and fields. */
export class Work {
  count = 0;

  /** Counts the calls of a method during `run`; `weigh` can give a result another weight than 1. */
  calls<T>(
    owner: object,
    method: string,
    run: () => T,
    weigh: (result: unknown) => number = () => 1,
  ): T {
    const original = owner[method];
    const work = this;
    owner[method] = function (this: unknown, ...args: unknown[]) {
      const result = original.apply(this, args);
      work.count += weigh(result);
      return result;
    };
    try {
      return run();
    } finally {
      owner[method] = original;
    }
  }

  /** Counts each read and write of a field from now on. */
  touches(owner: object, field: string): void {
    let value = owner[field];
    Object.defineProperty(owner, field, {
      get: () => {
        this.count++;
        return value;
      },
      set: (next) => {
        this.count++;
        value = next;
      },
    });
  }

  /** What is counted during `run`. */
  of(run: () => void): number {
    const before = this.count;
    run();
    return this.count - before;
  }
}
