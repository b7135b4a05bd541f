// Streams long responses in slices, as fast as the client reads.

import type { LongJob, LongWork } from '../../../lib/process/long-work.ts';
import type { HttpResponse, HttpSink, HttpStreamBody } from '../types.ts';

/** The text that is serialized between two clock checks: about 0.3 ms. */
const STEP_CHARACTERS = 64 * 1024;

/** Returns a string if the response is short, and a streaming body otherwise. */
export function textBody(pieces: Iterator<string>, work: LongWork): HttpResponse['body'] {
  const { text, isWhole } = printStep(pieces);
  return isWhole ? text : new SlicedBody(text, pieces, work);
}

function printStep(pieces: Iterator<string>): { text: string; isWhole: boolean } {
  let text = '';
  while (text.length < STEP_CHARACTERS) {
    const { value, done } = pieces.next();
    if (done === true) return { text, isWhole: true };
    text += value;
  }
  return { text, isWhole: false };
}

class SlicedBody implements HttpStreamBody, LongJob {
  readonly #first: string;
  readonly #pieces: Iterator<string>;
  readonly #work: LongWork;
  #sink: HttpSink | undefined = undefined;

  constructor(first: string, pieces: Iterator<string>, work: LongWork) {
    this.#first = first;
    this.#pieces = pieces;
    this.#work = work;
  }

  start(sink: HttpSink): void {
    this.#sink = sink;
    if (sink.write(this.#first)) this.#work.runLater(this);
  }

  onDrain(): void {
    this.#work.runLater(this);
  }

  onAborted(): void {
    this.#sink = undefined;
  }

  step(): boolean {
    const { text, isWhole } = printStep(this.#pieces);
    const hasRoom = this.#sink?.write(text) ?? false;
    if (isWhole) this.#sink?.end();
    return hasRoom && !isWhole;
  }
}
