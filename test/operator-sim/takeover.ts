// One takeover by seed: faults in every phase, and a user who hands over, aborts or deletes in a
// chosen phase. Once the faults stop, the user only does what the status says, and the takeover has
// to reach its end and be quiet.

import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import {
  ANNOTATION_RECOVER_QUORUM,
  ANNOTATION_RESTORE,
  LABEL_ROLE,
} from '../../operator/api/labels.ts';
import type { ObjectMeta } from '../../operator/api/meta.ts';
import { isTakingOver } from '../../operator/api/takeover.ts';
import { formatTime } from '../../operator/api/time.ts';
import type { ActionKind } from '../../operator/model/action.ts';
import { plan } from '../../operator/reconcile/plan.ts';
import { execute } from './executor.ts';
import { rule, type SourceShape, SourceWorld } from './source-world.ts';
import type { World } from './world.ts';

const ROUND_MS = 5_000;
/** After the last fault. */
const END_WITHIN_MS = 20 * 60_000;
const FAULTY_ROUNDS_PER_PHASE = 25;
export const PHASES = ['Checking', 'Joining', 'Joined', 'HandingOver'] as const;

export interface Story extends SourceShape {
  readonly ending: 'HandOver' | 'Abort' | 'Delete';
  /** The phase in which the user aborts or deletes, and after how many rounds of it. */
  readonly at: (typeof PHASES)[number];
  readonly after: number;
  readonly hasFaults?: boolean;
  /** The operator dies after the action of this number. */
  readonly diesAt?: number;
}

function pick<T>(prng: Prng, items: readonly T[]): T {
  return items[prng.below(items.length)] as T;
}

export function storyOf(seed: number): Story {
  const prng = new Prng(seed);
  return {
    ...{ size: pick(prng, [1, 3, 3, 5]), replicas: pick(prng, [1, 3, 3, 5]) },
    ...{ isBitnami: prng.chance(0.5), removeWhenStopped: prng.chance(0.4) },
    ending: pick(prng, ['HandOver', 'HandOver', 'Abort', 'Delete'] as const),
    ...{ at: pick(prng, PHASES), after: prng.below(15), hasFaults: true },
  };
}

/** Returns what ends the fault, if it lasts. */
type Fault = (world: SourceWorld) => unknown;

function during<T>(set: Set<T>, item: T): () => void {
  set.add(item);
  return () => set.delete(item);
}

const flagged =
  (flag: 'isBlind' | 'isOneWay' | 'isReborn'): Fault =>
  (world) => {
    world[flag] = true;
    return () => {
      world[flag] = false;
    };
  };

export const SOURCE_FAULTS = {
  crash: (world) => during(world.crashed, pick(world.prng, world.names)),
  cut: ({ etcd, prng }) =>
    during(etcd.isolated, pick(prng, [...etcd.processes.values()])?.node ?? ''),
  hide: ({ etcd, prng, hidden }) => during(hidden, pick(prng, [...etcd.processes.keys()])),
  refuse: ({ refused, prng }) =>
    during(
      refused,
      pick<ActionKind>(prng, [
        'createPod',
        'createAgent',
        'switchService',
        'patchPod',
        'patchMember',
      ]),
    ),
  blind: flagged('isBlind'),
  oneWay: flagged('isOneWay'),
  reborn: flagged('isReborn'),
  deletePods: (world) => {
    for (const pod of world.api.pods.values()) if (world.prng.chance(0.6)) world.deletePod(pod);
  },
  elect: ({ etcd, prng }) => etcd.moveLeader(etcd.leaderId ?? '', pick(prng, etcd.voters()).id),
  diverge: ({ etcd, diverged }) => diverged.add(etcd.list.find((it) => it.isLearner)?.id ?? ''),
  evict: (world) => {
    if (!world.names.some((name) => world.etcd.processes.has(name))) return;
    for (const entry of world.listed('main')) world.removeByHand(entry);
  },
  // Older charts remove the member whenever its Pod stops.
  leave: (world) => {
    const source = world.listed('old');
    if (world.shape.isBitnami && source.length > 2) world.removeByHand(pick(world.prng, source));
  },
  stranger: (world) => {
    if (world.etcd.hasQuorum() && world.listed('other').length === 0) world.addVoter('other');
  },
  hibernate: ({ api, shape: { replicas }, takeover }) => {
    if (takeover?.phase === 'HandingOver') return undefined;
    api.editSpec((spec) => ({ ...spec, replicas: 0 }));
    return () => api.editSpec((spec) => ({ ...spec, replicas }));
  },
  request: (world) =>
    editMetadata(world, {
      annotations: { [ANNOTATION_RECOVER_QUORUM]: 'auto', [ANNOTATION_RESTORE]: '@latest' },
    }),
  edit: ({ api, prng }) =>
    api.editSpec((spec) => ({ ...spec, options: { snapshotCount: 1 + prng.below(99) } })),
} satisfies Record<string, Fault>;

export function editMetadata({ api }: World, change: Partial<ObjectMeta>): void {
  if (api.cluster)
    api.cluster = api.touch({ ...api.cluster, metadata: { ...api.cluster.metadata, ...change } });
}

export class TakeoverRun {
  readonly world: SourceWorld;
  readonly trace: string[] = [];
  actions = 0;
  readonly #story: Story;
  readonly #rounds = new Map<string, number>();
  #ends: { readonly atMs: number; readonly end: () => void }[] = [];
  #lastFaultMs: number;
  #hasEnded = false;

  constructor(story: Story, seed: number) {
    this.#story = story;
    this.world = new SourceWorld(story, new Prng(seed).fork());
    this.#lastFaultMs = this.world.nowMs;
  }

  /** Returns the time from the last fault to the end. */
  run(): number {
    const { world } = this;
    for (let quiet = 0; quiet < 12 && world.api.cluster !== undefined;) {
      const phase = world.takeover?.phase ?? 'Checking';
      const rounds = this.#rounds.get(phase) ?? 0;
      this.#rounds.set(phase, rounds + 1);
      const isFaulty =
        this.#story.hasFaults === true && rounds < FAULTY_ROUNDS_PER_PHASE && phase !== 'Done';
      this.#breakAndHeal(isFaulty);
      this.#decide(phase, rounds);
      if (this.#ends.length === 0) this.#followAdvice();
      const { writes } = world.api;
      this.round(isFaulty);
      quiet = !isFaulty && this.#isAtEnd() && world.api.writes === writes ? quiet + 1 : 0;
      rule(
        world.nowMs - this.#lastFaultMs < END_WITHIN_MS,
        `no end: ${phase}, ${world.takeover?.next}`,
      );
    }
    this.#checkEnd();
    return world.nowMs - this.#lastFaultMs;
  }

  round(isFaulty = false): void {
    const { world } = this;
    const { prng } = world;
    world.pass(ROUND_MS);
    const seen = world.observe(isFaulty && prng.chance(0.2) ? 1 + prng.below(3) : 0);
    if (seen === undefined) return;
    const planned = plan(seen, world.nowMs);
    const { length } = planned.actions;
    const due = (this.#story.diesAt ?? 0) - this.actions;
    const diesAfter = isFaulty && prng.chance(0.2) ? prng.below(length + 1) : due > 0 ? due : -1;
    rule(
      planned.actions.filter(({ kind }) => /^member[A-Z]/.test(kind)).length <= 1,
      'two changes of membership',
    );
    this.actions += length;
    const { trace } = execute(
      world,
      { plan: planned, seen: seen.cluster },
      { diesAfter, failureChance: isFaulty ? 0.05 : 0 },
    );
    const from = `${seen.cluster.status?.takeover?.phase}@${seen.cluster.metadata.resourceVersion}`;
    this.trace.push(...trace.map((line) => `${from} ${line}`));
    const { recovery, restoring, conditions } = planned.status;
    if (!isTakingOver(seen.cluster)) return;
    rule((recovery ?? restoring) === undefined, 'a recovery or restore starts');
    rule(findCondition(conditions, 'Ready')?.status !== 'True', 'Ready during a takeover');
  }

  #breakAndHeal(isFaulty: boolean): void {
    const { world } = this;
    const { nowMs, prng } = world;
    if (isFaulty || this.#ends.length > 0) this.#lastFaultMs = nowMs;
    for (const { atMs, end } of this.#ends) if (atMs <= nowMs) end();
    this.#ends = this.#ends.filter(({ atMs }) => atMs > nowMs);
    if (!isFaulty || world.listed('old').length === 0 || !prng.chance(0.15)) return;
    const [name, fault] = pick(prng, Object.entries<Fault>(SOURCE_FAULTS));
    this.trace.push(`FAULT ${name}`);
    const end = fault(world);
    if (typeof end === 'function')
      this.#ends.push({ atMs: nowMs + prng.below(20) * ROUND_MS, end: () => end() });
  }

  #decide(phase: string, rounds: number): void {
    const { world } = this;
    const { ending, at, after } = this.#story;
    if (this.#hasEnded || world.takeover === undefined || rounds < after) return;
    const stage = phase === 'Checking' ? 'Join' : phase === 'Joined' ? 'HandOver' : undefined;
    if (ending !== 'HandOver' && phase === at && world.api.cluster?.metadata.finalizers) {
      this.#hasEnded = true;
      this.trace.push(`USER ${ending}`);
      if (ending === 'Abort') world.ask({ stage: 'Abort' });
      else editMetadata(world, { deletionTimestamp: formatTime(world.nowMs) });
    } else if (stage !== undefined && !world.stages.has(stage)) world.ask({ stage });
  }

  #followAdvice(): void {
    const { world } = this;
    const { next = '', phase } = world.takeover ?? {};
    const [, stop] = /^stop (\S+)/.exec(next) ?? [];
    if (stop !== undefined) world.stopped.add(stop);
    if (/start (it|the)/.test(next))
      for (const { name } of world.listed('old')) world.stopped.delete(name);
    for (const entry of world.listed('other')) {
      if (phase === 'Done' || next.includes(`member remove ${entry.id}`)) world.removeByHand(entry);
    }
    const member = world.api.members.get(/delete etcdmember ([-\w]+)/.exec(next)?.[1] ?? '');
    if (member === undefined || member.metadata.deletionTimestamp !== undefined) return;
    const metadata = { ...member.metadata, deletionTimestamp: formatTime(world.nowMs) };
    world.api.update(world.api.members, { ...member, metadata });
  }

  #isAtEnd(): boolean {
    const { metadata, status } = this.world.api.cluster ?? {};
    const { reason } = findCondition(status?.conditions, 'Ready') ?? {};
    return (
      metadata?.deletionTimestamp === undefined &&
      (reason === 'AllMembersReady' || reason === 'TakeoverAborted')
    );
  }

  #checkEnd(): void {
    const { world } = this;
    if (world.listed('old').length > 0) {
      rule(this.#hasEnded && world.takeover?.phase !== 'Done', 'members of the source are left');
      rule(world.listed('main').length === 0, 'our members are left in the source');
      rule(world.isServiceAsBefore, 'the Service is not as it was');
      rule(
        this.#story.ending === 'Delete' || world.removals === 0,
        'the abort has cost the source a member',
      );
    } else if (world.api.cluster !== undefined) {
      rule(world.api.cluster.status?.clusterID === 'c1d', 'the cluster ID has changed');
      rule(world.etcd.healthyVoters().length === this.#story.replicas, 'members are missing');
      rule(world.service.spec.selector[LABEL_ROLE] === 'voter', 'the Service leads nowhere');
    }
  }
}
