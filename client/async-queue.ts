// A queue that passes values from event handlers to one `for await` loop. Values that were pushed
// before the end, or before an error, are still delivered.

export class AsyncQueue<Value> implements AsyncIterator<Value, undefined> {
  readonly #onTaken: (value: Value) => void;
  readonly #values: Value[];
  #waiting: PromiseWithResolvers<IteratorResult<Value, undefined>> | undefined;
  #ended: boolean;
  #error: unknown;

  /** `onTaken` is called with each value that the consumer gets. */
  constructor(onTaken: (value: Value) => void = ignore) {
    this.#onTaken = onTaken;
    this.#values = [];
    this.#waiting = undefined;
    this.#ended = false;
    this.#error = undefined;
  }

  get length(): number {
    return this.#values.length;
  }

  push(value: Value): void {
    if (this.#ended) return;
    const waiting = this.#waiting;
    if (waiting === undefined) {
      this.#values.push(value);
      return;
    }
    this.#waiting = undefined;
    this.#onTaken(value);
    waiting.resolve({ done: false, value });
  }

  /** Ends the queue. Only the first call has an effect. */
  end(error?: unknown): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#error = error;
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (waiting === undefined) return;
    if (error === undefined) waiting.resolve({ done: true, value: undefined });
    else waiting.reject(this.#takeError());
  }

  next(): Promise<IteratorResult<Value, undefined>> {
    const value = this.#values.shift();
    if (value !== undefined) {
      this.#onTaken(value);
      return Promise.resolve({ done: false, value });
    }
    if (this.#ended) {
      const error = this.#takeError();
      if (error !== undefined) return Promise.reject(error);
      return Promise.resolve({ done: true, value: undefined });
    }
    if (this.#waiting !== undefined) {
      return Promise.reject(new Error('only one consumer may wait for a queue'));
    }
    this.#waiting = Promise.withResolvers();
    return this.#waiting.promise;
  }

  /** The error is thrown only once, from the next call of `next`. */
  #takeError(): unknown {
    const error = this.#error;
    this.#error = undefined;
    return error;
  }
}

function ignore(): void {
  // The default for producers that do not track consumption.
}
