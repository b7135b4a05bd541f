// A world whose scheduler filters nodes as Kubernetes 1.34 does, and reports in its words. The
// operator sees only the Nodes that operator/kube/node-reader.ts would read.
import { Prng } from '../../../lib/base/prng.ts';
import type { EtcdClusterSpec } from '../../../operator/api/etcd-cluster.ts';
import type { Pod } from '../../../operator/api/kube-objects.ts';
import { nodesToExamine } from '../../../operator/kube/node-reader.ts';
import type { Action } from '../../../operator/model/action.ts';
import type { Observed } from '../../../operator/model/observed.ts';
import { admitted, type Policies } from '../admission.ts';
import { selects } from '../platform-world.ts';
import { World } from '../world.ts';

const TAINTED = 'node(s) had untolerated taint(s)';
/** Tainted nodes of other workloads, which fill the first page of a list. */
const FOREIGN_NODES = 150;

export class NodeWorld extends World {
  readonly policies: Policies = { quotas: {} };
  readonly tainted: Set<string> = new Set();
  /** Nodes without room for any new Pod. */
  readonly full: Set<string> = new Set();
  /** Members that are below their disk reserve, until their volume is expanded. */
  readonly short: Set<string> = new Set();
  /** True if no node has room for a second member. */
  areNodesSmall = false;
  hasManyNodes = false;

  constructor(spec: EtcdClusterSpec) {
    super(spec, new Prng(1));
    this.startChance = 1;
    this.nodes.clear();
  }

  addNode(name: string, zone: string | undefined): void {
    this.setPower(name, true);
    if (zone !== undefined) this.zones.set(name, zone);
  }

  /** As a cluster autoscaler does, adds a node only if a Pending Pod could run on it. */
  addNodeOnDemand(): void {
    const needsNode = (pod: Pod): boolean =>
      pod.status?.unschedulable === true &&
      !this.volumeNodes.has(this.volumeOf(pod)) &&
      this.chooseNode(pod) === undefined;
    if ([...this.api.pods.values()].some(needsNode)) this.addNode(`new${this.nowMs}`, undefined);
  }

  setPower(name: string, isAlive: boolean): void {
    this.nodes.set(name, { isAlive, lostAtMs: this.nowMs });
  }

  open(node: string): void {
    for (const closed of [this.cordoned, this.tainted, this.full]) closed.delete(node);
    if (this.nodes.has(node)) this.setPower(node, true);
  }

  podsOn(node: string): readonly Pod[] {
    return [...this.api.pods.values()].filter((pod) => this.nodeOf(pod) === node);
  }

  nodeOf(pod: Pod | undefined): string | undefined {
    return this.podNodes.get(pod?.metadata.uid);
  }

  /** Evicts the Pods that the disruption budget allows. Returns true if the node is empty. */
  evict(node: string): boolean {
    const { selector, minAvailable } = this.api.budget.spec;
    for (const pod of this.podsOn(node)) {
      const ready = [...this.api.pods.values()].filter(
        (each) =>
          each.status?.ready &&
          !each.metadata.deletionTimestamp &&
          selects(selector.matchLabels, each),
      );
      if (!ready.includes(pod) || ready.length > minAvailable) this.finishPod(pod);
    }
    return this.podsOn(node).length === 0;
  }

  takesWrites(): boolean {
    return this.space.alarms.size === 0 && this.#hasQuorumWithSpace();
  }

  override intercept(action: Action): undefined {
    if (action.kind === 'growClaim') this.short.delete(action.name.replace('data-', ''));
  }

  override admit(pod: Pod): Pod | string {
    return admitted(this.policies, pod, [...this.api.pods.values()]);
  }

  override chooseNode(pod: Pod): string | undefined {
    const nodes = [...this.nodes.keys()];
    const inZoneOf = (node: string): number =>
      nodes
        .filter((other) => this.zones.get(other) === this.zones.get(node))
        .flatMap((other) => this.podsOn(other)).length;
    return nodes
      .filter((node) => this.#refusal(node, pod) === undefined)
      .sort(
        (a, b) => this.podsOn(a).length - this.podsOn(b).length || inZoneOf(a) - inZoneOf(b),
      )[0];
  }

  override schedulerMessage(pod: Pod): string {
    const reasons = [
      ...[...this.nodes.keys()].map((node) => this.#refusal(node, pod)),
      ...new Array(this.hasManyNodes ? FOREIGN_NODES : 0).fill(TAINTED),
    ];
    const counts = [...new Set(reasons)].map(
      (reason) => `${reasons.filter((each) => each === reason).length} ${reason}`,
    );
    const none = `0/${reasons.length} nodes are available:`;
    return `Unschedulable: ${none} ${counts.sort().join(', ')}. no new claims to deallocate, preemption: ${none} ${reasons.length} Preemption is not helpful for scheduling.`;
  }

  override observe(ageRounds: number): Observed {
    const seen = super.observe(ageRounds);
    for (const name of this.short) {
      const answer = seen.statuses.get(name);
      if (answer?.kind !== 'answered') continue;
      answer.isDiskNearlyFull = true;
      if (this.#hasQuorumWithSpace()) continue;
      seen.alarms?.push({ memberId: answer.memberId, type: 'NOSPACE' });
    }
    return this.mayReadNodes ? { ...seen, ...this.#readNodes(seen) } : seen;
  }

  #readNodes({ nodes, pods, members }: Observed): Pick<Observed, 'nodes' | 'listedNodes'> {
    const own = [
      ...pods.map(({ spec }) => spec.nodeName),
      ...members.map(({ status }) => status?.nodeName),
    ];
    const isSought =
      pods.some(({ status }) => status?.unschedulable) ||
      own.some((name) => nodes.get(name)?.isReady === false || this.tainted.has(name));
    const listedNodes = isSought ? (this.hasManyNodes ? 'some' : 'all') : undefined;
    const read = [...nodes].filter(
      ([name, { isCordoned }]) => own.includes(name) || (listedNodes === 'all' && !isCordoned),
    );
    for (const [name, node] of read) {
      const keys = [
        this.tainted.has(name) && 'maintenance',
        node.isCordoned && 'node.kubernetes.io/unschedulable',
        !node.isReady && 'node.kubernetes.io/unreachable',
      ];
      node.taints = keys.filter(Boolean).map((key) => ({ key, effect: 'NoSchedule' }));
    }
    const known = new Map(read);
    for (const [name, node] of nodesToExamine(known, pods, new Set(own))) {
      known.set(name, { ...node, mayBeFull: this.full.has(name) });
    }
    return { nodes: known, listedNodes };
  }

  #hasQuorumWithSpace(): boolean {
    const { etcd, short } = this;
    return etcd.healthyVoters().filter(({ name }) => !short.has(name)).length >= etcd.quorum();
  }

  /** The reason of the first filter that refuses the node. */
  #refusal(node: string, pod: Pod): string | undefined {
    const isUsed = this.podsOn(node).length > 0;
    if (this.cordoned.has(node)) return 'node(s) were unschedulable';
    if (this.tainted.has(node) || !this.nodes.get(node).isAlive) return TAINTED;
    if (this.full.has(node) || (isUsed && this.areNodesSmall)) return 'Insufficient cpu';
    if ((this.volumeNodes.get(this.volumeOf(pod)) ?? node) !== node) {
      return "node(s) didn't match PersistentVolume's node affinity";
    }
    const rules =
      pod.spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
    return rules && isUsed ? "node(s) didn't match pod anti-affinity rules" : undefined;
  }
}
