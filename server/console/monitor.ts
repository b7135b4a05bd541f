// Remembers what happened before anyone opened the console: metrics, and since when members are
// unreachable or the leader is missing. It runs only on members that serve the console.
import type { Cluster, Health, MemberRow } from './api.ts';
import { MetricHistory } from './metric-history.ts';

export interface MonitorDeps {
  readonly describeCluster: () => Promise<Cluster>;
  readonly hasLeader: () => boolean;
  readonly alarms: () => Health['alarms'];
  readonly metricsText: () => string;
}

export class Monitor {
  readonly metrics: MetricHistory = new MetricHistory();
  readonly #deps: MonitorDeps;
  #round: Promise<Cluster> | undefined;
  #members: readonly MemberRow[] = [];
  #leaderlessSinceMs: number | undefined;

  constructor(deps: MonitorDeps) {
    this.#deps = deps;
  }

  sample(): void {
    this.metrics.add(Date.now(), this.#deps.metricsText());
    this.health();
  }

  /** Does not wait for members that may never answer: their state is that of the last round. */
  health(): Health {
    // The caller that awaits the round reports its failure.
    this.cluster().catch(() => undefined);
    if (this.#deps.hasLeader()) this.#leaderlessSinceMs = undefined;
    else this.#leaderlessSinceMs ??= Date.now();
    return {
      members: this.#members,
      alarms: this.#deps.alarms(),
      leaderlessSinceMs: this.#leaderlessSinceMs,
    };
  }

  /** Viewers share one round of status requests to the other members. */
  cluster(): Promise<Cluster> {
    this.#round ??= this.#ask().finally(() => {
      this.#round = undefined;
    });
    return this.#round;
  }

  async #ask(): Promise<Cluster> {
    const cluster = await this.#deps.describeCluster();
    this.#members = cluster.members.map((member) => {
      const earlier = this.#members.find(({ id }) => id === member.id)?.outage;
      if (earlier === undefined || member.outage === undefined) return member;
      return { ...member, outage: { ...member.outage, sinceMs: earlier.sinceMs } };
    });
    return { ...cluster, members: this.#members };
  }
}
