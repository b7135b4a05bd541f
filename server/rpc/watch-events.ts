// Encodes watch responses with events. Work is shared at three levels: each event is encoded once,
// each list is measured once, and consecutive watchers with the same list and watch ID get the same
// bytes.

import { allocateBytes } from '../../lib/base/slab.ts';
import { noteBuffers } from '../../lib/process/garbage.ts';
import {
  encodeEventParts,
  sizeWatchResponseParts,
  type WatchResult,
  writeWatchResult,
} from '../../lib/proto/hot.ts';
import { sizeBytes } from '../../lib/proto/writer.ts';
import type { RevisionPin } from '../mvcc/revision-pins.ts';
import type { EventSpan, StreamedEvents } from '../mvcc/watch/streamed-events.ts';
import type { WatchEvent, WatchResponse } from '../mvcc/watch/watch-types.ts';
import type { BidiCall, MessageEncoder } from './grpc/types.ts';
import { RESPONSE_ROWS_AT_ONCE } from './limits.ts';
import type { ResponseHeaderWriter } from './response-header.ts';
import { PAUSE, type Pieces } from './response-pieces.ts';

/** Events per piece of a large watch response, at up to 0.5 us each. */
export const EVENTS_PER_PIECE = 2000;

/** A watch response up to this size is kept for the next watcher; a larger one pins too much. */
const SHARED_EVENTS_BYTES_MAX = 256 * 1024;

/**
 * The maximum size of a response without events: a 48-byte header, the watch ID and the fragment
 * flag.
 */
const RESPONSE_OVERHEAD_BYTES = 64;

/** Tag and length of an event inside a response, at most. */
const EVENT_OVERHEAD_BYTES = 6;

/** The events [from, to) of a list, and the bytes they take in a response. */
interface Span {
  readonly from: number;
  to: number;
  sizeBytes: number;
}

const NO_EVENTS = { events: [], from: 0, to: 0, eventsBytes: 0 } as const;

/** A response, or one of its fragments. */
interface EventsMessage extends WatchResult {
  readonly revision: number;
  readonly eventsBytes: number;
}

/** A response or a fragment whose events are still in the store. */
interface StreamedEventsMessage {
  readonly head: EventsMessage;
  readonly streamed: StreamedEvents;
  readonly span: EventSpan;
  readonly pin: RevisionPin;
}

/** A list of events, encoded, measured and divided into fragments as it grows. */
class EncodedList {
  readonly events: Uint8Array[] = [];
  readonly whole: Span = { from: 0, to: 0, sizeBytes: 0 };
  #open: Span = { from: 0, to: 0, sizeBytes: 0 };
  readonly fragments: Span[] = [this.#open];
  /** An upper bound of the open fragment's size. */
  #openBytes = 0;

  /** Takes the events that were appended to `source` since the last call. */
  extend(source: readonly WatchEvent[], fragmentBytes: number): this {
    for (let i = this.events.length; i < source.length; i++) {
      const bytes = eventBytes(source[i] as WatchEvent);
      const boundBytes = bytes.length + EVENT_OVERHEAD_BYTES;
      if (i > 0 && this.#openBytes + boundBytes >= fragmentBytes) {
        this.#open = { from: i, to: i, sizeBytes: 0 };
        this.#openBytes = 0;
        this.fragments.push(this.#open);
      }
      this.#openBytes += boundBytes;
      this.events.push(bytes);
      widen(this.#open, bytes);
      widen(this.whole, bytes);
    }
    return this;
  }
}

/** Sends events for all streams of a member. */
export class EventSender {
  /** The events of a fragment stay below this size, unless there is only one. */
  readonly fragmentBytes: number;
  readonly #encoder: MessageEncoder<EventsMessage>;
  readonly #streamedEncoder: MessageEncoder<StreamedEventsMessage>;
  readonly #prepared: WeakMap<readonly WatchEvent[], EncodedList> = new WeakMap();
  /** The last small response: the hub serves the watchers of a range one after the other. */
  #last: { response: WatchResponse; list: EncodedList; bytes: Uint8Array } | undefined = undefined;

  /** From `fragmentBytes` on a response is split for clients that asked for fragments. */
  constructor(header: ResponseHeaderWriter, fragmentBytes: number) {
    this.#encoder = createEventsEncoder(header);
    this.#streamedEncoder = createStreamedEncoder(this.#encoder);
    this.fragmentBytes = fragmentBytes - RESPONSE_OVERHEAD_BYTES;
  }

  /** Encodes the new events of a growing list, so that sending it needs no further pass. */
  prepare(events: readonly WatchEvent[]): void {
    this.#prepared.set(events, this.#listOf(events));
  }

  /** False when the call has no room for more. */
  send(call: BidiCall, response: WatchResponse): boolean {
    const last = this.#last?.response.events === response.events ? this.#last : undefined;
    if (last !== undefined && hasSameHead(last.response, response)) {
      return call.sendBytes(last.bytes);
    }
    const list = last?.list ?? this.#listOf(response.events);
    if (list.fragments.length > 1 || list.whole.sizeBytes > SHARED_EVENTS_BYTES_MAX) {
      return this.#sendLarge(call, response, list);
    }
    const message = messageOf(response, list, list.whole);
    const bytes = allocateBytes(this.#encoder.sizeBytes(message));
    this.#encoder.write(message, bytes, 0);
    this.#last = { response, list, bytes };
    return call.sendBytes(bytes);
  }

  /** The caller holds the pin until the call has drained or ended. */
  sendStreamed(
    call: BidiCall,
    { watchId, revision, fragment }: WatchResponse,
    streamed: StreamedEvents,
    pin: RevisionPin,
  ): boolean {
    const spans = fragment ? streamed.fragments : [streamed.whole];
    let hasRoom = true;
    for (const span of spans) {
      const head = { ...NO_EVENTS, watchId, revision, fragment: span !== spans.at(-1) };
      if (!call.send(this.#streamedEncoder, { head, streamed, span, pin })) hasRoom = false;
    }
    return hasRoom;
  }

  #sendLarge(call: BidiCall, response: WatchResponse, list: EncodedList): boolean {
    let hasRoom = true;
    for (const span of response.fragment ? list.fragments : [list.whole]) {
      if (!call.send(this.#encoder, messageOf(response, list, span))) hasRoom = false;
    }
    return hasRoom;
  }

  #listOf(events: readonly WatchEvent[]): EncodedList {
    return (this.#prepared.get(events) ?? new EncodedList()).extend(events, this.fragmentBytes);
  }
}

function eventBytes(event: WatchEvent): Uint8Array {
  event.encoded ??= encodeEventParts(event.tombstone ? 1 : 0, event.kv, event.prevKv);
  return event.encoded;
}

function widen(span: Span, event: Uint8Array): void {
  span.to++;
  span.sizeBytes += 1 + sizeBytes(event);
}

function hasSameHead(a: WatchResponse, b: WatchResponse): boolean {
  return a.revision === b.revision && a.watchId === b.watchId;
}

function messageOf(response: WatchResponse, { events }: EncodedList, span: Span): EventsMessage {
  const { watchId, revision } = response;
  const { from, to } = span;
  const fragment = to < events.length;
  return { watchId, fragment, events, from, to, revision, eventsBytes: span.sizeBytes };
}

/** The message without its events. */
function headOf({ watchId, fragment, events }: EventsMessage): WatchResult {
  return { watchId, fragment, events, from: 0, to: 0 };
}

function createEventsEncoder(header: ResponseHeaderWriter): MessageEncoder<EventsMessage> {
  return {
    sizeBytes: (message) =>
      sizeWatchResponseParts(header.sizeBytes(message.revision), headOf(message)) +
      message.eventsBytes,
    write: (message, out, offset) =>
      writeWatchResult(message, out, header.write(message.revision, out, offset)),
    // Decide by the whole list. Otherwise all fragments of a long one would be encoded in one turn.
    pieces: (message) =>
      message.events.length > RESPONSE_ROWS_AT_ONCE ? eventPieces(header, message) : undefined,
  };
}

/** The same bytes in pieces: the deletion of a million keys is one response. */
function* eventPieces(
  header: ResponseHeaderWriter,
  message: EventsMessage,
): Generator<Uint8Array, void> {
  const head = headOf(message);
  const first = new Uint8Array(sizeWatchResponseParts(header.sizeBytes(message.revision), head));
  writeWatchResult(head, first, header.write(message.revision, first, 0));
  yield first;
  for (let from = message.from; from < message.to; from += EVENTS_PER_PIECE) {
    yield encodeEvents(message.events, from, Math.min(message.to, from + EVENTS_PER_PIECE));
    yield PAUSE;
  }
}

function createStreamedEncoder(
  heads: MessageEncoder<EventsMessage>,
): MessageEncoder<StreamedEventsMessage> {
  function* piecesOf({ head, streamed, span }: StreamedEventsMessage): Pieces {
    const first = new Uint8Array(heads.sizeBytes(head));
    heads.write(head, first, 0);
    yield first;
    for (const batch of streamed.batches(span)) {
      if (batch.length > 0) yield encodeEvents(batch.map(eventBytes), 0, batch.length);
      yield PAUSE;
    }
  }
  return {
    sizeBytes: ({ head, span }) => heads.sizeBytes(head) + span.sizeBytes,
    write: (message, out, offset) => {
      let o = offset;
      for (const piece of piecesOf(message)) {
        out.set(piece, o);
        o += piece.length;
      }
      return o;
    },
    stream: (message) => ({
      pieces: piecesOf(message),
      heldBytes: 0,
      pin: message.pin,
      close: () => undefined,
    }),
  };
}

/** Some events of a response, without its other fields. */
function encodeEvents(events: readonly Uint8Array[], from: number, to: number): Uint8Array {
  const part = { watchId: 0n, fragment: false, events, from, to };
  const piece = new Uint8Array(sizeWatchResponseParts(0, part));
  noteBuffers(piece.length);
  writeWatchResult(part, piece, 0);
  return piece;
}
