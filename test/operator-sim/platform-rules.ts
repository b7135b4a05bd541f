// Three rules for an operator on a platform, checked against the true state of the model:
//
// 1. No action lowers the number of failures that the cluster survives for longer than the action
//    takes, or makes it refuse writes.
// 2. No disruptive action is repeated without progress.
// 3. The conditions agree with the truth, above all on whether a write would succeed.
import { findCondition } from '../../operator/api/conditions.ts';
import type { EtcdClusterStatus } from '../../operator/api/etcd-cluster.ts';
import type { Action } from '../../operator/model/action.ts';
import { podVersion } from '../../operator/reconcile/view/outcomes.ts';
import { Violation } from './etcd-model.ts';
import type { PlatformWorld } from './platform-world.ts';

/** For a Pod to be refused, to fall back to the former spec, and to start late. */
const RESTART_MS_MAX = 280_000;
/** A roll and two removals may each move the leadership between the same members. */
const TRANSFERS_MAX = 3;

export class PlatformRules {
  readonly #world: PlatformWorld;
  /** When the operator stopped each member that is not back yet. */
  readonly #stoppedAtMs: Map<string, number> = new Map();
  /** How often each disruptive action was taken since the last change from outside. */
  readonly #repeats: Map<string, number> = new Map();
  /** Nodes that will not return. */
  readonly goneNodes: Set<string> = new Set();

  constructor(world: PlatformWorld) {
    this.#world = world;
  }

  /** A change from outside may keep a member down, and justifies another attempt. */
  noteChange(text: string): void {
    this.#world.trace.push(`-- ${text}`);
    this.#stoppedAtMs.clear();
    this.#repeats.clear();
  }

  checkAction(action: Action): void {
    const { api, etcd, nowMs, short } = this.#world;
    if (api.cluster?.metadata.deletionTimestamp !== undefined) return;
    if (action.kind === 'deletePod' && api.pods.has(action.name)) {
      // The deletion after a member's removal does not repeat an earlier restart.
      const role = etcd.list.some(({ name }) => name === action.name) ? 'member' : 'former member';
      const version = podVersion(api.pods.get(action.name).metadata);
      this.#count(`deleting the ${role} ${action.name} of ${version}`, 1);
      if (!etcd.healthyVoters().some(({ name }) => name === action.name)) return;
      this.checkStop(action.name, 'the operator');
      if (!this.#isDrainedUnseen(action.name)) this.#stoppedAtMs.set(action.name, nowMs);
    }
    if (action.kind === 'moveLeader') {
      this.#count(`moving leadership to ${action.targetId}`, TRANSFERS_MAX);
      const { name } = etcd.list.find(({ id }) => id === action.targetId);
      if (short.has(name) && this.#world.takesWrites())
        throw new Violation(`${name} is made leader, and is short of space`);
    }
    if (action.kind === 'patchMember' && api.members.get(action.name)?.status?.phase === 'Voter') {
      this.#checkLeaving(action.name, action.status.leaveReason);
    }
  }

  /** The budget protects the quorum, but not disk space: see ADR 28. */
  checkEviction(name: string): void {
    const { etcd } = this.#world;
    const staying = etcd.healthyVoters().filter((voter) => voter.name !== name);
    if (etcd.voters().length > 2 && etcd.hasQuorum() && staying.length < etcd.quorum()) {
      throw new Violation(`a drain within the budget stops ${name}, and the quorum is lost`);
    }
  }

  checkStop(name: string, by: string, quorum?: number): void {
    const world = this.#world;
    if (world.etcd.voters().length > 2 && world.takesWrites() && !world.takesWrites(name, quorum)) {
      throw new Violation(`${by} stops ${name}, and writes are refused`);
    }
  }

  /** Returns the check of the round's status, which describes the world before its actions. */
  beforeRound(): (status: EtcdClusterStatus) => void {
    const { api, etcd, nowMs, short } = this.#world;
    for (const [name, atMs] of this.#stoppedAtMs) {
      if (etcd.processes.has(name) || !api.members.has(name)) this.#stoppedAtMs.delete(name);
      else if (nowMs - atMs > RESTART_MS_MAX)
        throw new Violation(`the operator stopped ${name}, which is still down`);
    }
    const takesWrites = this.#world.takesWrites();
    const well = etcd.healthyVoters().filter(({ name }) => !short.has(name)).length;
    const { spec, metadata, status: stored } = api.cluster ?? {};
    return ({ conditions }) => {
      if (metadata.deletionTimestamp !== undefined || stored?.clusterID === undefined) return;
      const [ready, available, degraded] = ['Ready', 'Available', 'Degraded'].map((type) =>
        findCondition(conditions, type),
      );
      const promisesWrites =
        available.status === 'True' && !/writes are refused/.test(available.message);
      if (promisesWrites !== takesWrites || (ready.status === 'True' && !takesWrites)) {
        throw new Violation(
          `writes ${takesWrites ? 'succeed' : 'fail'}, with ${JSON.stringify([ready, available])}`,
        );
      }
      if (degraded.reason === 'AllHealthy' && well < spec.replicas) {
        throw new Violation(`AllHealthy while ${well} of ${spec.replicas} members are well`);
      }
    };
  }

  /**
   * True if the member's volume is bound to a node that is being drained, and the operator may not
   * read Nodes. Nothing shows the drain then: see docs/operator/node-maintenance.md.
   */
  #isDrainedUnseen(name: string): boolean {
    const world = this.#world;
    return !world.mayReadNodes && world.hasLocalDisks && world.draining.has(world.nodeOf(name));
  }

  #checkLeaving(name: string, reason: string | undefined): void {
    const world = this.#world;
    const others = world.etcd.voters().filter((voter) => voter.name !== name);
    if (reason === 'ScaleIn') this.checkStop(name, 'a scale-in', Math.floor(others.length / 2) + 1);
    const own = world.nodeOf(name);
    if (reason !== 'Unhealthy' || this.goneNodes.has(own) || world.held.has(name)) return;
    if (own === undefined || world.schedulableNodes().includes(own)) {
      throw new Violation(`${name} is replaced, although its volume and its node are intact`);
    }
    // Refused writes are worse than a shared node, if a new member would end them.
    const withSpace = others.filter((voter) => !world.short.has(voter.name)).length;
    if (!world.takesWrites() && withSpace + 1 >= world.etcd.quorum()) return;
    const votersOn = (node: string): number =>
      others.filter((voter) => world.nodeOf(voter.name) === node).length;
    if (!world.schedulableNodes().some((node) => votersOn(node) <= votersOn(own))) {
      throw new Violation(
        `${name} is replaced during maintenance, and its successor must share a node`,
      );
    }
  }

  #count(action: string, countMax: number): void {
    const count = (this.#repeats.get(action) ?? 0) + 1;
    if (count > countMax) throw new Violation(`${action} is repeated without progress`);
    this.#repeats.set(action, count);
  }
}
