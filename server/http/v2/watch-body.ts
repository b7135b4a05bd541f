// The response to a v2 watch: one event, or a stream with one per line. Headers are sent
// immediately so that the client learns the starting index. etcd:
// server/etcdserver/api/v2http/client.go handleKeyWatch.

import type { V2Event } from '../../v2/event.ts';
import { eventJson } from '../../v2/event-json.ts';
import type { WatchListener } from '../../v2/watchers.ts';
import type { HttpSink, HttpStreamBody } from '../types.ts';

/** Events buffered for a slow client before its stream is closed. Same as etcd. */
export const WAITING_EVENTS_MAX = 100;

export class WatchBody implements HttpStreamBody, WatchListener {
  readonly #isStream: boolean;
  /** Events not yet sent. */
  #waiting: V2Event[] = [];
  #sink: HttpSink | undefined = undefined;
  #isFull = true;
  #isEnding = false;
  #cancel: (() => void) | undefined = undefined;

  constructor(isStream: boolean) {
    this.#isStream = isStream;
  }

  /** Sets the historical events and the function that cancels the watch. */
  begin(past: readonly V2Event[], cancel: () => void): void {
    this.#waiting = [...past];
    this.#cancel = cancel;
  }

  // ---- the store's side

  onEvent(event: V2Event): void {
    this.#waiting.push(event);
    // Ending the stream signals to a slow client that it has fallen behind.
    if (this.#waiting.length > WAITING_EVENTS_MAX) this.#end();
    else this.#send();
  }

  onCleared(): void {
    this.#end();
  }

  // ---- the client's side

  start(sink: HttpSink): void {
    this.#sink = sink;
    this.#isFull = false;
    this.#send();
  }

  onDrain(): void {
    this.#isFull = false;
    this.#send();
  }

  onAborted(): void {
    this.#sink = undefined;
    this.#cancel?.();
  }

  #end(): void {
    this.#cancel?.();
    this.#isEnding = true;
    this.#waiting = [];
    this.#send();
  }

  #send(): void {
    const sink = this.#sink;
    if (sink === undefined) return;
    while (!this.#isFull && this.#waiting.length > 0) {
      const event = this.#waiting.shift() as V2Event;
      this.#isFull = !sink.write([...eventJson(event, false)].join(''));
      if (!this.#isStream) this.#isEnding = true;
    }
    if (!this.#isEnding || this.#waiting.length > 0) return;
    this.#sink = undefined;
    sink.end();
    this.#cancel?.();
  }
}
