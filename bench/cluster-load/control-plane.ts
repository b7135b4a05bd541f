// The API servers of a Kubernetes cluster, with their objects and watches, on members that are set
// up as by kubeadm.

import { setTimeout as sleep } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';
import { at } from '../../lib/base/assert.ts';
import { Prng } from '../../lib/base/prng.ts';
import { inParallel } from '../calls/call-kind.ts';
import { identityOf, RSA_KEY, withSecureCluster } from '../runner/mutual-tls.ts';
import type { Cluster } from '../runner/server-processes.ts';
import { ApiServer } from './api-server.ts';
import { CacheWatch } from './cache-watch.ts';
import { MemberLink, type Members } from './member-link.ts';
import { PhaseMeter } from './phase-meter.ts';
import { Resource } from './resource.ts';

const API_SERVERS = 3;
const QUIET_WATCHES = 60;
const PODS_PER_NODE = 30;
const EVENTS_MAX = 1_000_000;
const FILLING_CLIENTS = 48;
const CATCH_UP_MS_MAX = 300_000;
const KUBEADM_FLAGS = ['--snapshot-count=10000', '--watch-progress-notify-interval=5s'];

/** A throttled API server stops reading for this long in each interval. */
const PAUSE_MS = 500;
const PAUSE_INTERVAL_MS = 2000;

export interface ClusterSize {
  readonly nodes: number;
  readonly members: number;
  /** Only our server has such a flag. */
  readonly memoryLimitBytes?: number;
}

export class ControlPlane {
  readonly cluster: Cluster;
  readonly meter: PhaseMeter = new PhaseMeter();
  readonly servers: readonly ApiServer[];
  readonly pods: Resource;
  readonly leases: Resource;
  readonly nodes: Resource;
  /** Kubernetes' Events, which no API server caches. */
  readonly events: Resource = new Resource('events', EVENTS_MAX, 700);
  readonly #members: Members;

  constructor(cluster: Cluster, members: Members, nodeCount: number) {
    this.cluster = cluster;
    this.#members = members;
    this.pods = new Resource('pods', PODS_PER_NODE * nodeCount, 10_000);
    this.leases = new Resource('leases', nodeCount, 900);
    this.nodes = new Resource('minions', nodeCount, 20_000);
    this.servers = Array.from(
      { length: API_SERVERS },
      (_, position) => new ApiServer(new MemberLink(members, position), this.meter),
    );
  }

  serverOf(number: number): ApiServer {
    return at(this.servers, number % API_SERVERS);
  }

  /** Creates the objects in a random order, in which a real cluster has last updated them. */
  async fill(): Promise<void> {
    const random = new Prng(1);
    for (const resource of [this.pods, this.leases, this.nodes]) {
      const ranks = Array.from(resource.revisions, () => random.next());
      const order = [...ranks.keys()].sort((a, b) => at(ranks, a) - at(ranks, b));
      await inParallel(resource.count, FILLING_CLIENTS, (i) =>
        this.serverOf(i).write(resource, at(order, i), performance.now()),
      );
    }
  }

  /** No write may be in flight. Each API server watches its own member, or all watch `member`. */
  async watch(member?: number): Promise<void> {
    const revision = await this.serverOf(0).revision();
    const quiet = Array.from({ length: QUIET_WATCHES }, (_, i) => new Resource(`quiet-${i}`, 0, 0));
    for (const [position, { watches }] of this.servers.entries()) {
      for (const resource of [this.pods, this.leases, this.nodes, ...quiet]) {
        const link = new MemberLink(this.#members, member ?? position);
        const watch = new CacheWatch(resource, link, this.meter, revision);
        watches.push(watch);
        await watch.start();
      }
    }
  }

  /** Makes the API servers stop reading their watches, each at other moments. */
  async pauseWatches(durationMs: number): Promise<void> {
    const endMs = performance.now() + durationMs;
    const pauses = this.servers.map(async ({ watches }, position) => {
      const connections = await Promise.all(watches.map(({ link }) => link.connection()));
      await sleep((position * PAUSE_INTERVAL_MS) / API_SERVERS);
      while (performance.now() + PAUSE_MS < endMs) {
        for (const connection of connections) connection.pause();
        await sleep(PAUSE_MS);
        for (const connection of connections) connection.resume();
        await sleep(Math.min(PAUSE_INTERVAL_MS - PAUSE_MS, endMs - performance.now()));
      }
    });
    await Promise.all(pauses);
  }

  /** Waits for the last events, and throws unless every watch has had all of its own. */
  async checkEvents(): Promise<void> {
    const revision = await this.serverOf(0).revision();
    for (const watch of this.servers.flatMap(({ watches }) => watches)) {
      const { check, resource } = watch;
      if (check.fault === undefined && !(await watch.reaches(revision, CATCH_UP_MS_MAX))) {
        check.fault = `it has not caught up from revision ${check.revision} to ${revision}`;
      }
      check.finish(resource.revisions);
      if (check.fault !== undefined) throw new Error(`a watch of ${resource.name}: ${check.fault}`);
    }
  }
}

export function withControlPlane(
  binary: string,
  { nodes, members, memoryLimitBytes }: ClusterSize,
  use: (plane: ControlPlane) => Promise<void>,
): Promise<void> {
  const limit = memoryLimitBytes === undefined ? [] : [`--memory-limit-bytes=${memoryLimitBytes}`];
  return withSecureCluster(
    binary,
    members,
    async (cluster, files) => {
      const identity = { secureContext: createSecureContext(await identityOf(files)) };
      const endpoints = cluster.secureEndpoints;
      const plane = new ControlPlane(cluster, { endpoints, identity }, nodes);
      try {
        await use(plane);
      } finally {
        for (const server of plane.servers) server.close();
      }
    },
    [...KUBEADM_FLAGS, ...limit],
    RSA_KEY,
  );
}
