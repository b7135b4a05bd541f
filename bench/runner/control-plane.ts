// A Kubernetes control plane on three members with mutual TLS: finds the highest number of nodes at
// which writes and watch events stay in time.

import { setTimeout as sleep } from 'node:timers/promises';
import { at } from '../../lib/base/assert.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { printErrorLine } from '../../lib/process/output.ts';
import { Connection } from '../load/connection.ts';
import { KubeObjects } from '../load/kube-objects.ts';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { EventCounter } from '../load/watch-load.ts';
import { compact, defragment } from './admin.ts';
import { findLeader } from './failover.ts';
import { identityOf, type TlsFiles, withSecureCluster } from './mutual-tls.ts';
import type { Emit } from './samples.ts';
import { type Cluster, SEPARATE_HTTP } from './server-processes.ts';

const MEMBERS = 3;
const MINUTE_MS = 60_000;
/** A control plane runs for months, so the first seconds of its members are not its usual case. */
const WARM_UP_MS = 20_000;
const WRITE_MS_MAX = 100;
const EVENT_MS_MAX = 1000;
const RESOURCES = [
  { name: 'leases', perNode: 1, valueBytes: 512, intervalMs: 10_000 },
  { name: 'pods', perNode: 10, valueBytes: 4096, intervalMs: 30_000 },
];
/** The search ends once a number that failed is at most this many times one that passed. */
const RESOLUTION = 1.2;
const NODES_MIN = 100;

/** Each program's last result. A search that starts there needs half of the trials. */
const lastFound = new Map<string, number>();

export async function runControlPlane(
  binary: string,
  emit: Emit,
  firstNodes: number,
): Promise<void> {
  const last = lastFound.get(binary);
  const passes = (nodes: number): Promise<boolean> => holdsNodes(binary, nodes);
  const found = await (last
    ? highestPassing(last, passes, RESOLUTION)
    : highestPassing(firstNodes, passes));
  lastFound.set(binary, found);
  emit('nodes', found);
}

/**
 * Goes up or down by the factor `step` until one number passes and one fails, then bisects. 0 if
 * none passes.
 */
export async function highestPassing(
  first: number,
  passes: (nodes: number) => Promise<boolean>,
  step = 2,
): Promise<number> {
  let [passed, failed] = [0, Number.POSITIVE_INFINITY];
  let nodes = first;
  while (nodes >= NODES_MIN && failed > RESOLUTION * passed) {
    if (await passes(nodes)) passed = nodes;
    else failed = nodes;
    nodes =
      passed === 0
        ? Math.ceil(failed / step)
        : Math.floor(Math.min(step * passed, Math.sqrt(passed * failed)));
  }
  return passed;
}

interface Resource {
  readonly objects: KubeObjects;
  readonly writesPerMs: number;
  /** An API server has a connection for each resource, to the member beside it. */
  readonly connections: readonly Connection[];
}

function holdsNodes(binary: string, nodes: number): Promise<boolean> {
  const holds = async (cluster: Cluster, files: TlsFiles): Promise<boolean> => {
    const identity = await identityOf(files);
    const resources: Resource[] = [];
    for (const { name, perNode, valueBytes, intervalMs } of RESOURCES) {
      const objects = new KubeObjects(name, perNode * nodes, valueBytes);
      const connections = await Promise.all(
        cluster.secureEndpoints.map((url) => Connection.open(url, undefined, identity)),
      );
      await objects.create(connections);
      resources.push({ objects, connections, writesPerMs: objects.count / intervalMs });
    }
    const events = new EventCounter();
    for (const { objects, connections } of resources) {
      for (const connection of connections) await objects.watch(connection, events);
    }
    const follower = ((await findLeader(cluster)) + 1) % MEMBERS;
    await new Period(resources, events, WARM_UP_MS).warmUp(follower);
    await cluster.idleRssBytes();
    const minute = new Period(resources, events, MINUTE_MS);
    const problem = await minute.run(follower);
    printErrorLine(`  ${nodes} nodes: ${problem ?? 'in time'}; ${minute.figures}`);
    return problem === undefined;
  };
  return withSecureCluster(binary, MEMBERS, holds, [SEPARATE_HTTP]);
}

/** The load for some time, with each task of maintenance once. */
class Period {
  readonly #resources: readonly Resource[];
  readonly #events: EventCounter;
  readonly #durationMs: number;
  readonly #writes = new LatencyHistogram();
  readonly #over = new AbortController();
  readonly #plannedCount: number;
  readonly #lastEventCount: number;
  #isMaintained = false;
  #slowCount = 0;
  #startMs = 0;

  constructor(resources: readonly Resource[], events: EventCounter, durationMs: number) {
    this.#resources = resources;
    this.#events = events;
    this.#durationMs = durationMs;
    this.#plannedCount = resources.reduce((sum, resource) => sum + this.#writesOf(resource), 0);
    this.#lastEventCount = events.eventCount + MEMBERS * this.#plannedCount;
  }

  get figures(): string {
    const [p99Ms, eventMs] = [this.#writes.percentileUs(0.99), this.#events.histogram.maxUs].map(
      (us) => Math.round(us / 1000),
    );
    return `after ${Math.round(this.#elapsedMs / 1000)} s, p99 of writes ${p99Ms} ms, slowest event ${eventMs} ms`;
  }

  get #elapsedMs(): number {
    return performance.now() - this.#startMs;
  }

  /** Ends when all work is done, even if it was late, or at an error. */
  async warmUp(follower: number): Promise<void> {
    this.#start(follower);
    while (!this.#isComplete && this.#events.errorCount === 0) {
      if (this.#elapsedMs > MINUTE_MS) this.#events.fail('the warm-up did not end');
      await sleep(WRITE_MS_MAX);
    }
    this.#over.abort();
  }

  /** Returns why the cluster did not keep up, as soon as that is certain. */
  async run(follower: number): Promise<string | undefined> {
    this.#events.countFrom(performance.now());
    this.#start(follower);
    while (this.#problem() === undefined && this.#elapsedMs < this.#durationMs + EVENT_MS_MAX)
      await sleep(WRITE_MS_MAX);
    this.#over.abort();
    return this.#problem() ?? (this.#isComplete ? undefined : 'work was left unfinished');
  }

  #start(follower: number): void {
    this.#startMs = performance.now();
    this.#maintain(follower).catch(this.#fail);
    for (const resource of this.#resources) void this.#write(resource);
  }

  get #isComplete(): boolean {
    return (
      this.#isMaintained &&
      this.#writes.count === this.#plannedCount &&
      this.#events.eventCount === this.#lastEventCount
    );
  }

  #writesOf({ writesPerMs }: Resource): number {
    return Math.round(writesPerMs * this.#durationMs);
  }

  #problem(): string | undefined {
    if (this.#slowCount > this.#plannedCount / 100) return 'writes were slow';
    if (this.#events.histogram.maxUs > 1000 * EVENT_MS_MAX) return 'events were late';
    return this.#events.errorCount > 0 ? this.#events.firstError : undefined;
  }

  readonly #fail = (error: unknown): void => this.#events.fail(messageOf(error));

  /** Latency counts from the planned time, and no write waits for an earlier one. */
  async #write(resource: Resource): Promise<void> {
    const { objects, connections, writesPerMs } = resource;
    for (let i = 0; i < this.#writesOf(resource) && !this.#over.signal.aborted; i++) {
      const dueMs = this.#startMs + i / writesPerMs;
      while (performance.now() < dueMs) await sleep(1);
      objects.write(at(connections, i % MEMBERS), i % objects.count, dueMs).then(() => {
        const tookMs = performance.now() - dueMs;
        this.#writes.add(1000 * tookMs);
        if (tookMs > WRITE_MS_MAX) this.#slowCount++;
      }, this.#fail);
    }
  }

  /** Five tasks, evenly spaced: a list by each API server, a compaction and a defragmentation. */
  async #maintain(follower: number): Promise<void> {
    const { objects, connections } = at(this.#resources, this.#resources.length - 1);
    // A watcher that is still in time must not find its revisions compacted.
    const keptRevisions = Math.round((this.#plannedCount * 2 * EVENT_MS_MAX) / this.#durationMs);
    const tasks = [
      ...connections.map((connection) => () => objects.list(connection)),
      () => compact(at(connections, follower), true, keptRevisions),
      () => defragment(at(connections, follower)),
    ];
    for (const [i, task] of tasks.entries()) {
      const waitMs = ((i + 0.5) * this.#durationMs) / (tasks.length + 1) - this.#elapsedMs;
      await sleep(Math.max(0, waitMs), undefined, { signal: this.#over.signal });
      await task();
    }
    this.#isMaintained = true;
  }
}
