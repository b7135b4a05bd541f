// Lets a thread open its view of the store at a moment chosen by the event loop. An iterator sees
// the state at its creation and must be created by the thread that uses it. The event loop
// therefore requests it between two commits and blocks until the thread passes the gate.

const OPEN = 0;
const PASSED = 1;
const CLOSED = 2;

export class ViewGate {
  readonly buffer: SharedArrayBuffer;
  readonly #state: Int32Array;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(4)) {
    this.buffer = buffer;
    this.#state = new Int32Array(buffer);
  }

  /** For the event loop. False: the thread was late, and the gate is closed. */
  wait(timeoutMs: number): boolean {
    Atomics.wait(this.#state, 0, OPEN, timeoutMs);
    return Atomics.compareExchange(this.#state, 0, OPEN, CLOSED) === PASSED;
  }

  /** For the thread, once it has its iterators. False: too late. */
  pass(): boolean {
    const before = Atomics.compareExchange(this.#state, 0, OPEN, PASSED);
    Atomics.notify(this.#state, 0);
    return before === OPEN;
  }
}
