// Streams responses that take more than one turn to serialize, in slices, as fast as the client
// reads.

import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { HttpResponse, HttpSink, HttpStreamBody } from '../types.ts';
import { SLICE_MS } from './limits.ts';

/** Returns a string if the response is short, and a streaming body otherwise. */
export function textBody(pieces: Iterator<string>, scheduler: Scheduler): HttpResponse['body'] {
  const { text, isWhole } = printSlice(pieces);
  return isWhole ? text : new SlicedBody(text, pieces, scheduler);
}

function printSlice(pieces: Iterator<string>): { text: string; isWhole: boolean } {
  const endMs = performance.now() + SLICE_MS;
  let text = '';
  do {
    const { value, done } = pieces.next();
    if (done === true) return { text, isWhole: true };
    text += value;
  } while (performance.now() < endMs);
  return { text, isWhole: false };
}

class SlicedBody implements HttpStreamBody {
  readonly #first: string;
  readonly #pieces: Iterator<string>;
  readonly #scheduler: Scheduler;
  #sink: HttpSink | undefined = undefined;

  constructor(first: string, pieces: Iterator<string>, scheduler: Scheduler) {
    this.#first = first;
    this.#pieces = pieces;
    this.#scheduler = scheduler;
  }

  start(sink: HttpSink): void {
    this.#sink = sink;
    if (sink.write(this.#first)) this.#goOn();
  }

  onDrain(): void {
    this.#goOn();
  }

  onAborted(): void {
    this.#sink = undefined;
  }

  #goOn(): void {
    this.#scheduler.soon(() => {
      const { text, isWhole } = printSlice(this.#pieces);
      const hasRoom = this.#sink?.write(text) ?? false;
      if (isWhole) this.#sink?.end();
      else if (hasRoom) this.#goOn();
    });
  }
}
