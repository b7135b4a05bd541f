// The watch that fills an API server's cache of one resource. It has a connection of its own, and
// resumes at another member when that is lost.

import { must } from '../../lib/base/assert.ts';
import {
  createWatchCreateRequest,
  createWatchRequest,
  decodeWatchResponse,
  encodeWatchRequest,
  type WatchResponse,
} from '../../lib/proto/gen/rpc.ts';
import { withTimeout } from '../../test/support/until.ts';
import type { CallStream } from '../load/call-stream.ts';
import { Path } from '../load/task.ts';
import { EventCheck } from './event-check.ts';
import type { MemberLink } from './member-link.ts';
import type { PhaseMeter } from './phase-meter.ts';
import { dueMsOf, isIntact, numberOf, type Resource } from './resource.ts';

/** Kubernetes asks for progress at this interval while a list waits. */
const PROGRESS_REQUEST_MS = 100;
const PROGRESS_REQUEST = encodeWatchRequest(createWatchRequest({ progressRequest: {} }));

export class CacheWatch {
  readonly resource: Resource;
  readonly link: MemberLink;
  readonly check: EventCheck;
  readonly #meter: PhaseMeter;
  /** The lists that wait, with the revision that each needs. */
  readonly #waiting: Map<(isReached: true) => void, number> = new Map();
  #stream: CallStream | undefined = undefined;
  #timer: NodeJS.Timeout | undefined = undefined;

  constructor(resource: Resource, link: MemberLink, meter: PhaseMeter, revision: number) {
    this.resource = resource;
    this.link = link;
    this.check = new EventCheck(revision, resource.revisions);
    this.#meter = meter;
  }

  /** Resolves when the watch is created. It lasts until its link is closed. */
  start(): Promise<void> {
    return new Promise((resolve) => this.#open(resolve));
  }

  /** False if the watch has not reached `revision` in time. */
  async reaches(revision: number, timeoutMs: number): Promise<boolean> {
    if (this.check.revision >= revision) return true;
    let waiter = (_isReached: true): void => undefined;
    const reached = new Promise<true>((resolve) => {
      waiter = resolve;
    });
    this.#waiting.set(waiter, revision);
    if (this.#timer === undefined) this.#requestProgress();
    const isReached = await withTimeout(reached, timeoutMs);
    this.#waiting.delete(waiter);
    return isReached === true;
  }

  #requestProgress(): void {
    this.#timer = undefined;
    if (this.#waiting.size === 0) return;
    this.#stream?.send(PROGRESS_REQUEST, false);
    this.#timer = setTimeout(() => this.#requestProgress(), PROGRESS_REQUEST_MS);
  }

  #open(onCreated: () => void): void {
    this.#stream = undefined;
    this.link.connection().then(
      (connection) => {
        this.#stream = connection.stream(Path.watch, {
          onMessage: (bytes, start, end) => {
            const response = decodeWatchResponse(bytes, start, end);
            if (response.created) onCreated();
            this.#take(response);
          },
          onEnd: () => {
            this.#meter.phaseAt(performance.now()).endedWatches++;
            setImmediate(() => this.#open(onCreated));
          },
        });
        const createRequest = createWatchCreateRequest({
          ...this.resource.range,
          startRevision: this.check.revision + 1,
          prevKv: true,
          progressNotify: true,
        });
        this.#stream.send(encodeWatchRequest(createWatchRequest({ createRequest })), false);
      },
      // The link is closed.
      () => undefined,
    );
  }

  #take({ header, events, created, canceled, cancelReason }: WatchResponse): void {
    const { check } = this;
    if (canceled) check.fault ??= `the watch was canceled: ${cancelReason || 'compacted'}`;
    else if (events.length === 0 && !created) check.takeProgress(header?.revision ?? 0);
    for (const event of events) {
      const kv = must(event.kv, 'an event has a key');
      if (![kv, event.prevKv ?? kv].every(({ value }) => isIntact(value))) {
        check.fault ??= `revision ${kv.modRevision} has a damaged value`;
      }
      check.takeEvent(numberOf(kv.key), kv, event.prevKv);
      this.#meter.completeEvent(kv.modRevision, dueMsOf(kv.value));
    }
    for (const [waiter, revision] of this.#waiting) if (revision <= check.revision) waiter(true);
  }
}
