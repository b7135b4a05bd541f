// A world with the platform around the cluster: admission, drains that obey the disruption budget,
// the garbage collector, and disks that fill. Every action passes the rules of platform-rules.ts.
import type { Pod } from '../../operator/api/kube-objects.ts';
import { withEtcdFirst } from '../../operator/kube/decode.ts';
import type { Action } from '../../operator/model/action.ts';
import type { Observed } from '../../operator/model/observed.ts';
import { admitted, type Policies } from './admission.ts';
import { collectGarbage, isOwned } from './garbage-collector.ts';
import { reconcile } from './history.ts';
import { PlatformRules } from './platform-rules.ts';
import { World } from './world.ts';

export class PlatformWorld extends World {
  readonly policies: Policies = { quotas: {} };
  /** Nodes whose Pods are evicted as soon as the budget allows. */
  readonly draining: Set<string> = new Set();
  /** Members that are below their disk reserve. */
  readonly short: Set<string> = new Set();
  readonly rules: PlatformRules = new PlatformRules(this);
  readonly trace: string[] = [];
  /** Chance that a controller of Kubernetes is a round late. */
  lateChance = 0.3;
  /** Chance that the operator dies in a round. */
  deathChance = 0;
  /** Pods that are gone, which the quota controller has not subtracted yet. */
  #unsubtracted: readonly Pod[] = [];

  /** Lets the operator work for this long, under the rules. */
  run(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    let stepMs = 1_000;
    while (this.nowMs < endMs) {
      this.pass(stepMs);
      const checkStatus = this.rules.beforeRound();
      const death = this.prng.chance(this.deathChance) && { diesAfter: this.prng.below(3) };
      const interference = { failureChance: 0, ...death };
      const plan = reconcile(this, this.trace, { interference, ageRounds: 0 });
      if (plan !== undefined) checkStatus(plan.status);
      if (!death) this.#evict();
      stepMs = plan?.actions.length ? 1_000 : Math.min(2 * stepMs, 20_000);
    }
  }

  override pass(stepMs: number): void {
    const before = [...this.api.pods.values()];
    const isLate = this.prng.chance(this.lateChance);
    if (!isLate) collectGarbage(this);
    super.pass(stepMs);
    this.#unsubtracted = before.filter(
      ({ metadata }) => isLate && !this.api.pods.has(metadata.name),
    );
    this.space.alarms.clear();
    if (!this.etcd.hasQuorum() || this.takesWrites()) return;
    for (const { name, data } of this.etcd.healthyVoters()) {
      if (this.short.has(name)) this.space.alarms.add(data.memberId);
    }
  }

  /** Whether the running voters with space are a quorum, also without one that is stopped. */
  takesWrites(stopped?: string, quorum: number = this.etcd.quorum()): boolean {
    const running = this.etcd.healthyVoters().map(({ name }) => name);
    return running.filter((name) => name !== stopped && !this.short.has(name)).length >= quorum;
  }

  override observe(ageRounds: number): Observed | undefined {
    const seen = super.observe(ageRounds);
    if (seen === undefined) return undefined;
    for (const name of this.short) {
      const answer = seen.statuses.get(name);
      if (answer?.kind === 'answered') answer.isDiskNearlyFull = true;
    }
    // As operator/kube shows only the objects that the cluster owns.
    for (const key of ['headlessService', 'clientService', 'budget']) {
      if (seen[key] !== undefined && !isOwned(seen[key])) seen[key] = undefined;
    }
    return seen;
  }

  override admit(pod: Pod, isDryRun: boolean): Pod | string {
    if (isDryRun && this.policies.webhook === 'no-dry-run') {
      return 'admission webhook "audit.test" does not support dry run';
    }
    const result = admitted(this.policies, pod, [...this.api.pods.values(), ...this.#unsubtracted]);
    return typeof result === 'string' ? result : withEtcdFirst(result);
  }

  override intercept(action: Action): undefined {
    this.rules.checkAction(action);
  }

  /** The node of a member's Pod, or else of its local volume. */
  nodeOf(name: string): string | undefined {
    const [pod, claim] = [this.api.pods.get(name), this.api.claims.get(`data-${name}`)];
    return this.podNodes.get(pod?.metadata.uid) ?? this.volumeNodes.get(claim?.metadata.uid);
  }

  drain(node: string): void {
    this.cordoned.add(node);
    this.draining.add(node);
  }

  endMaintenance(): void {
    for (const node of this.cordoned) this.nodes.set(node, { isAlive: true, lostAtMs: 0 });
    this.cordoned.clear();
    this.draining.clear();
  }

  #evict(): void {
    const pods = [...this.api.pods.values()].filter(({ metadata }) => !metadata.deletionTimestamp);
    const pod = pods.find(({ metadata }) => this.draining.has(this.podNodes.get(metadata.uid)));
    if (pod === undefined) return;
    const { selector, minAvailable = 0 } = this.api.budget?.spec ?? {};
    const ready = pods.filter((each) => each.status?.ready && selects(selector?.matchLabels, each));
    if (ready.includes(pod) && ready.length <= minAvailable) return;
    if (ready.includes(pod)) this.rules.checkEviction(pod.metadata.name);
    this.deletePod(pod);
    this.stopProcess(pod.metadata.name);
    this.rules.noteChange(`${pod.metadata.name} is evicted`);
  }
}

export function selects(selector: object | undefined, { metadata }: Pod): boolean {
  return Object.entries(selector ?? {}).every(([key, value]) => metadata.labels?.[key] === value);
}
