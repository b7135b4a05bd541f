// Writes the Events that `kubectl describe` shows, without blocking or failing other work. Events
// wait in a bounded queue, and a repeat increments the count of the existing Event. A failed write
// is requeued a limited number of times, unless the error is permanent. Uses core/v1, which every
// version has and which shares its storage with events.k8s.io/v1.

import { messageOf } from '../../lib/base/message-of.ts';
import { formatTime } from '../api/time.ts';
import type { KubeApi, ObjectRef } from './kube-api.ts';
import { KubeError, unlessMissing, unlessThere } from './kube-error.ts';
import type { Log } from './log.ts';
import { pause, retryWaitMs } from './pause.ts';

/**
 * Enough pending Events for hundreds of clusters starting at once. Beyond it the oldest are
 * dropped.
 */
const EVENTS_PENDING_MAX = 10_000;
/** Events remembered for counting repeats. */
const EVENTS_KNOWN_MAX = 1_000;
/** A repeat within this time increments the count of the existing event. */
const EVENT_SERIES_MS = 600_000;
/** client-go's values: an event is dropped after about two minutes of failures. */
const EVENT_ATTEMPTS_MAX = 12;
const EVENT_RETRY_MS_MAX = 10_000;
/** The API server refuses Events with longer messages. */
const EVENT_MESSAGE_LENGTH_MAX = 1024;

export interface Subject extends ObjectRef {
  readonly apiVersion: string;
  readonly kind: string;
}

export interface EventNote {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}

export interface EventRecorderOptions {
  readonly log: Log;
  /** Identifies this operator replica. */
  readonly instance: string;
  readonly onRecord?: (note: EventNote) => void;
  /** Cancels pending writes. */
  readonly signal: AbortSignal;
}

interface Series {
  readonly name: string;
  readonly count: number;
  readonly lastAtMs: number;
}

interface Pending extends EventNote {
  readonly subject: Subject;
  readonly atMs: number;
  /** Stable across attempts, so that a retry after a lost response creates no duplicate. */
  readonly name: string;
  readonly attempts: number;
}

type EventApi = Pick<KubeApi, 'create' | 'patch'>;

const EVENTS = { apiVersion: 'v1', plural: 'events' } as const;
/** The source component of the operator's Events. */
export const EVENT_COMPONENT = 'etcd-ts-operator';

export class EventRecorder {
  readonly #api: EventApi;
  readonly #log: Log;
  readonly #instance: string;
  readonly #onRecord: (note: EventNote) => void;
  readonly #signal: AbortSignal;
  readonly #known: Map<string, Series> = new Map();
  readonly #pending: Pending[] = [];
  #writing: Promise<void> | undefined;
  #counter: number = 0;

  constructor(api: EventApi, options: EventRecorderOptions) {
    this.#api = api;
    this.#log = options.log;
    this.#instance = options.instance;
    this.#onRecord = options.onRecord ?? (() => {});
    this.#signal = options.signal;
  }

  record(subject: Subject, note: EventNote): void {
    this.#onRecord(note);
    const { namespace, name } = subject;
    const { type, reason, message } = note;
    this.#log(type === 'Normal' ? 'info' : 'warn', message, { namespace, name, reason });
    this.#counter += 1;
    const atMs = Date.now();
    const suffix = `${atMs.toString(16)}${(this.#counter % 4096).toString(16).padStart(3, '0')}`;
    this.#wait({ ...note, subject, atMs, name: `${name}.${suffix}`, attempts: 0 });
    this.#writing ??= this.#drain();
  }

  /** Resolves when all recorded events are written or dropped. */
  async flush(): Promise<void> {
    await this.#writing;
  }

  #wait(event: Pending): void {
    if (this.#pending.length >= EVENTS_PENDING_MAX) this.#pending.shift();
    this.#pending.push(event);
  }

  async #drain(): Promise<void> {
    for (let next = this.#pending.shift(); next !== undefined; next = this.#pending.shift()) {
      try {
        await this.#write(next);
      } catch (error) {
        await this.#recover(next, error);
      }
      if (this.#signal.aborted) break;
    }
    this.#writing = undefined;
  }

  async #recover(event: Pending, error: unknown): Promise<void> {
    const attempts = event.attempts + 1;
    const isFinal = !(error instanceof KubeError) || error.isFinal;
    if (this.#signal.aborted || attempts >= EVENT_ATTEMPTS_MAX || isFinal) {
      const fields = { error: messageOf(error), attempts, ...event.subject };
      this.#log('warn', 'failed to write an event', fields);
      return;
    }
    // Requeue it last, since it may be the only event that cannot be written.
    this.#wait({ ...event, attempts });
    await pause(retryWaitMs(attempts, EVENT_RETRY_MS_MAX), this.#signal);
  }

  async #write(event: Pending): Promise<void> {
    const key = JSON.stringify([event.subject.uid, event.type, event.reason, event.message]);
    const series = this.#known.get(key);
    if (series !== undefined && event.atMs - series.lastAtMs < EVENT_SERIES_MS) {
      const lastAtMs = Math.max(event.atMs, series.lastAtMs);
      const next = { name: series.name, count: series.count + 1, lastAtMs };
      if (await this.#count(event, next)) {
        this.#known.set(key, next);
        return;
      }
    }
    await this.#create(event);
    this.#known.delete(key);
    this.#known.set(key, { name: event.name, count: 1, lastAtMs: event.atMs });
    const [oldest] = this.#known.keys();
    if (this.#known.size > EVENTS_KNOWN_MAX && oldest !== undefined) this.#known.delete(oldest);
  }

  /** False when the Event has expired meanwhile. */
  async #count({ subject }: Pending, { name, count, lastAtMs }: Series): Promise<boolean> {
    const place = { ...EVENTS, namespace: subject.namespace, name };
    const change = { count, lastTimestamp: formatTime(lastAtMs) };
    const patched = this.#api.patch(place, change, this.#signal).then(() => true, unlessMissing);
    return (await patched) ?? false;
  }

  async #create({ subject, name, type, reason, message, atMs }: Pending): Promise<void> {
    const { namespace } = subject;
    const event = {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name, namespace },
      involvedObject: subject,
      type,
      reason,
      message: message.slice(0, EVENT_MESSAGE_LENGTH_MAX),
      count: 1,
      firstTimestamp: formatTime(atMs),
      lastTimestamp: formatTime(atMs),
      source: { component: EVENT_COMPONENT },
      reportingComponent: EVENT_COMPONENT,
      reportingInstance: this.#instance,
    };
    await this.#api.create({ ...EVENTS, namespace }, event, this.#signal).catch(unlessThere);
  }
}
