// The proxy's watch groups in front of a cluster whose every answer a test gives itself.
import { setImmediate } from 'node:timers/promises';
import { AsyncQueue } from '../../../client/async-queue.ts';
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { createEvent, createKeyValue } from '../../../lib/proto/gen/kv.ts';
import { createResponseHeader, createWatchResponse } from '../../../lib/proto/gen/rpc.ts';
import { createProxyMetrics } from '../../../server/proxy/grpc/metrics.ts';
import type { SharedBatch } from '../../../server/proxy/grpc/shared-watch.ts';
import { WatchGroups } from '../../../server/proxy/grpc/watch-groups.ts';

interface Read {
  readonly token: string;
  grant(): void;
  refuse(): void;
}

/** An upstream watch. */
export class Source {
  readonly token: string;
  readonly requireLeader: boolean;
  nextRevision: number;
  isCanceled = false;
  progressRequests = 0;
  readonly #queue = new AsyncQueue();
  readonly #created: Promise<unknown>;
  #onCreated: (response: unknown) => void;

  constructor({ token, startRevision, requireLeader }) {
    this.requireLeader = requireLeader;
    this.token = token;
    this.nextRevision = startRevision;
    this.#created = new Promise((resolve) => {
      this.#onCreated = resolve;
    });
  }

  create(revision: number): void {
    this.nextRevision ||= revision + 1;
    this.#onCreated({ header: createResponseHeader({ revision }) });
  }

  event(revision: number): void {
    this.#push(revision, {
      events: [createEvent({ kv: createKeyValue({ modRevision: revision }) })],
    });
  }

  /** The answer to a request for progress. */
  progress(revision: number): void {
    this.#push(revision, { watchId: -1n });
  }

  refuse(): void {
    this.#onCreated(Promise.reject(new Error('denied')));
    this.#queue.end(new Error('denied'));
  }

  fail(): void {
    this.#queue.end(new Error('compacted'));
  }

  whenCreated(): Promise<unknown> {
    return this.#created;
  }

  requestProgress(): void {
    this.progressRequests++;
  }

  cancel(): void {
    this.isCanceled = true;
    this.#queue.end();
  }

  [Symbol.asyncIterator]() {
    return this.#queue;
  }

  #push(revision: number, fields: object): void {
    this.nextRevision = revision + 1;
    this.#queue.push(
      createWatchResponse({ header: createResponseHeader({ revision }), ...fields }),
    );
  }
}

/** A client's watcher, which notes what it is told. */
export class Member {
  readonly key: Uint8Array;
  readonly rangeEnd = EMPTY_BYTES;
  readonly token: string;
  readonly account = '';
  readonly told: string[] = [];
  nextRevision: number;
  isClosed = false;

  constructor({ key = 'key', token = '', start = 0 }) {
    this.key = Buffer.from(key);
    this.token = token;
    this.nextRevision = start;
  }

  created({ revision }, start: number): void {
    this.nextRevision ||= start;
    if (this.told.length === 0) this.told.push(`created at ${revision}`);
  }

  take({ header, events }: SharedBatch): void {
    if (events.length > 0 && header.revision < this.nextRevision) return;
    this.nextRevision = header.revision + 1;
    this.told.push(`${events.length === 0 ? 'progress' : 'event'} ${header.revision}`);
  }

  fail(): void {
    this.told.push('failed');
  }
}

export class WatchRig {
  revision = 10;
  readonly metrics = createProxyMetrics(new MetricRegistry());
  readonly leader = { isLost: false, listeners: new Set<() => void>() };
  readonly groups: WatchGroups;
  readonly sources: Source[] = [];
  readonly timers: (() => void)[] = [];
  /** Those without an answer yet, unless the test has answered them itself. */
  readonly reads: Read[] = [];

  constructor() {
    const range = (_request: unknown, { token }) =>
      new Promise((resolve, reject) => {
        const header = createResponseHeader({ revision: this.revision });
        this.reads.push({
          token,
          grant: () => resolve({ header }),
          refuse: () => reject(new Error()),
        });
      });
    const open = (_key: unknown, options) => {
      this.sources.push(new Source(options));
      return this.sources.at(-1);
    };
    const wait = () => new Promise<void>((resolve) => this.timers.push(resolve));
    const client = { kv: { range }, watches: { open } };
    this.groups = new WatchGroups({
      client,
      metrics: this.metrics,
      keySpace: undefined,
      leader: this.leader,
      wait,
    });
  }

  /** With one watcher whose watch is created. */
  static async running(): Promise<WatchRig> {
    const rig = new WatchRig();
    await rig.arrive(1);
    rig.sources[0].create(rig.revision);
    await setImmediate();
    return rig;
  }

  async arrive(count: number, optionsOf: (i: number) => object = () => ({})): Promise<Member[]> {
    const members = Array.from({ length: count }, (_, i) => new Member(optionsOf(i)));
    for (const member of members) void this.groups.place(member);
    await setImmediate();
    return members;
  }

  async setLeaderLost(isLost: boolean): Promise<void> {
    this.leader.isLost = isLost;
    for (const listener of this.leader.listeners) listener();
    await setImmediate();
  }

  /** Answers the reads that have been sent, and returns them. */
  async answer(mayRead: (token: string) => boolean = () => true): Promise<Read[]> {
    const reads = this.reads.splice(0);
    for (const read of reads) (mayRead(read.token) ? read.grant : read.refuse)();
    await setImmediate();
    return reads;
  }

  /** Answers reads until there are no more, and returns their number. */
  async answerAll(mayRead?: (token: string) => boolean): Promise<number> {
    let count = 0;
    while (this.reads.length > 0) count += (await this.answer(mayRead)).length;
    return count;
  }
}
