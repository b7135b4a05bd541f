// The calls of a running cluster. They start at random moments, and none waits for an earlier one.

import { setTimeout as sleep } from 'node:timers/promises';
import { at } from '../../lib/base/assert.ts';
import { Prng } from '../../lib/base/prng.ts';
import { withTimeout } from '../../test/support/until.ts';
import type { ApiServer } from './api-server.ts';
import type { ControlPlane } from './control-plane.ts';

const CALL_MS_MAX = 30_000;
/** An API server gives up a consistent list if its cache is not current by then. */
const LIST_MS_MAX = 3000;
const LISTS_PER_SECOND = 10;
/** Calls in flight beyond these fail at once, as an API server answers 429. */
const CALLS_MAX = 6000;

/** Pod updates a second for each node. The peak is that of SIG Scalability's scenario for etcd. */
export const POD_RATES: { readonly rest: number; readonly peak: number } = {
  rest: 1 / 50,
  peak: 1 / 5,
};

/** Of each node. */
const RENEWALS_PER_SECOND = 1 / 10;
const NODE_UPDATES_PER_SECOND = 1 / 300;
/** For each Pod update. */
const EVENTS_PER_UPDATE = 1 / 5;
const READS_PER_UPDATE = 1 / 3;

type Start = (server: ApiServer, dueMs: number) => Promise<void>;

export class Traffic {
  /** May be changed at any time. */
  podsPerSecond: number;
  /** The writes and reads that have succeeded. */
  successCount = 0;
  readonly #plane: ControlPlane;
  readonly #random: Prng = new Prng(1);
  readonly #calls: Set<Promise<void>> = new Set();
  readonly #updatedPods: Set<number> = new Set();
  #openCount = 0;
  #isOver = false;

  constructor(plane: ControlPlane, podsPerSecond: number) {
    this.#plane = plane;
    this.podsPerSecond = podsPerSecond;
  }

  /** Sets the rate of Pod updates such that all writes and reads have this rate. */
  offer(callsPerSecond: number): void {
    const nodeCalls = this.#plane.nodes.count * (RENEWALS_PER_SECOND + NODE_UPDATES_PER_SECOND);
    this.podsPerSecond = (callsPerSecond - nodeCalls) / (1 + EVENTS_PER_UPDATE + READS_PER_UPDATE);
  }

  /** Runs beside `work`, and then waits for the calls in flight. */
  async during(work: () => Promise<void>): Promise<void> {
    const lease = await this.#plane.serverOf(0).grantLease();
    const sources = this.#sources(lease).map(([rate, start]) => this.#arrive(rate, start));
    try {
      await work();
    } finally {
      this.#isOver = true;
      await Promise.all(sources);
      await Promise.all(this.#calls);
    }
  }

  #sources(lease: bigint): [perSecond: () => number, start: Start][] {
    const { pods, leases, nodes, events } = this.#plane;
    const random = this.#random;
    let [renewals, eventCount] = [0, 0];
    const write =
      (start: Start): Start =>
      (server, dueMs) =>
        this.#measure('writes', dueMs, () => start(server, dueMs));
    return [
      [
        () => nodes.count * RENEWALS_PER_SECOND,
        write((server, dueMs) => server.write(leases, renewals++ % leases.count, dueMs)),
      ],
      [
        () => nodes.count * NODE_UPDATES_PER_SECOND,
        write((server, dueMs) => server.write(nodes, random.below(nodes.count), dueMs)),
      ],
      [() => this.podsPerSecond, write((server, dueMs) => this.#updatePod(server, dueMs))],
      [
        () => this.podsPerSecond * EVENTS_PER_UPDATE,
        write((server, dueMs) => server.write(events, eventCount++ % events.count, dueMs, lease)),
      ],
      [
        () => this.podsPerSecond * READS_PER_UPDATE,
        (server, dueMs) =>
          this.#measure('reads', dueMs, () => server.read(pods, random.below(pods.count))),
      ],
      [() => LISTS_PER_SECOND, (server, dueMs) => this.#listConsistently(server, dueMs)],
    ];
  }

  /**
   * A kubelet has one update of a Pod in flight. Concurrent ones would conflict, and an overloaded
   * member would get repeated calls that its rate does not count.
   */
  async #updatePod(server: ApiServer, dueMs: number): Promise<void> {
    const { pods } = this.#plane;
    const updated = this.#updatedPods;
    let number = this.#random.below(pods.count);
    while (updated.has(number) && updated.size < pods.count) number = (number + 1) % pods.count;
    updated.add(number);
    await server.write(pods, number, dueMs).finally(() => updated.delete(number));
  }

  async #arrive(perSecond: () => number, start: Start): Promise<void> {
    for (let number = 0, dueMs = performance.now(); !this.#isOver; number++) {
      dueMs -= (1000 * Math.log(1 - this.#random.unit())) / perSecond();
      while (!this.#isOver && performance.now() < dueMs) {
        await sleep(Math.min(1000, Math.max(0, dueMs - performance.now())));
      }
      if (this.#isOver) return;
      const call: Promise<void> = start(this.#plane.serverOf(number), dueMs).then(
        () => void this.#calls.delete(call),
      );
      this.#calls.add(call);
    }
  }

  async #measure(
    operation: 'writes' | 'reads',
    dueMs: number,
    start: () => Promise<void>,
  ): Promise<void> {
    if ((await this.#attempt(dueMs, () => start().then(() => true))) === undefined) return;
    this.successCount++;
    this.#plane.meter.complete(operation, dueMs);
  }

  /** Undefined for a failed call. An error counts in the phase that has caused it. */
  async #attempt<T>(dueMs: number, start: () => Promise<T>): Promise<T | undefined> {
    const { meter } = this.#plane;
    try {
      const isAdmitted = this.#openCount < CALLS_MAX;
      const result = isAdmitted ? await withTimeout(this.#open(start), CALL_MS_MAX) : undefined;
      if (result === undefined) meter.phaseAt(dueMs).failedCalls++;
      return result;
    } catch {
      meter.phaseAt(performance.now()).failedCalls++;
      return undefined;
    }
  }

  /** A call that has timed out is not canceled, so it counts until the member has answered it. */
  #open<T>(start: () => Promise<T>): Promise<T> {
    this.#openCount++;
    return start().finally(() => this.#openCount--);
  }

  /** Every other list is of Pods. */
  async #listConsistently(server: ApiServer, dueMs: number): Promise<void> {
    const { meter } = this.#plane;
    const { watches } = server;
    const watch = at(watches, this.#random.chance(0.5) ? 0 : this.#random.below(watches.length));
    const revision = await this.#attempt(dueMs, () => server.revision());
    if (revision === undefined) return;
    if (await watch.reaches(revision, LIST_MS_MAX)) meter.complete('lists', dueMs);
    else meter.phaseAt(dueMs).failedLists++;
  }
}
