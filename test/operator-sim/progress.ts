// The progress property. A cluster that is whole meets two or three faults at once, of which some
// never end. Once no more begin, it has all its voters again within PROGRESS_MS_MAX, and is Ready
// unless a condition names a cause that only a person can remove. Meanwhile no wait is silent.

import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import type { EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import { Violation } from './etcd-model.ts';
import { reconcile, whyUnfinished } from './history.ts';
import { type Lasting, PROGRESS_FAULTS, type Trial } from './progress-faults.ts';
import { AUTH_SPEC } from './users.ts';
import { World } from './world.ts';

/** With replacement.unhealthyAfter of two minutes; docs/operator/failures.md states it. */
export const PROGRESS_MS_MAX = 1_200_000;
const SILENCE_MS_MAX = 60_000;
const STORM_MS = 360_000;
/** Pods tolerate a lost node for five minutes, from the time it is noticed. */
const EVICTION_MS = 340_000;
const START_ROUNDS_MAX = 200;
const REPEATS = 4;
const LASTING_MS = 40_000;
const ROUND_MS_MIN = 3_000;

/** Returns the time from the end of the faults to the goal. Throws Violation with the trace. */
export function runProgress(seed: number): number {
  const prng = new Prng(seed);
  const replicas = prng.chance(0.7) ? 3 : 5;
  const spec: EtcdClusterSpec = {
    replicas,
    version: '3.7.0',
    replacement: { unhealthyAfter: '2m' },
    ...(prng.chance(0.5) ? { tls: { client: { auto: true }, peer: { auto: true } } } : {}),
    ...(prng.chance(0.5) ? AUTH_SPEC : {}),
  };
  const world = new World(spec, prng);
  world.mayReadNodes = prng.chance(0.7);
  const trial: Trial = { world, replicas, writeMs: 0, causes: new Set() };
  const run = new Run(trial);
  try {
    start(world);
    run.storm();
    return run.recover();
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    const faults = run.trace.filter((line) => line.includes('FAULT'));
    const tail = [...faults, '...', ...run.trace.slice(-25)].join('\n');
    throw new Violation(`seed ${seed}: ${error.message}\n${tail}`, { cause: error });
  }
}

/** Returns the time of each recovery from one fault that comes back as soon as it is remedied. */
export function runRepeated(fault: (trial: Trial) => Lasting, replicas: number): readonly number[] {
  const maintenance = { noSpaceRemedy: true };
  const world = new World({ replicas, version: '3.7.0', maintenance }, new Prng(replicas));
  const trial: Trial = { world, replicas, writeMs: 0, causes: new Set() };
  const run = new Run(trial);
  start(world);
  world.startChance = 1;
  return Array.from({ length: REPEATS }, () => {
    const end = fault(trial);
    if (end !== undefined) run.endure(LASTING_MS);
    end?.();
    return run.recover();
  });
}

/** Without delays: history.ts has the faults of a start. */
function start(world: World): void {
  const { startChance } = world;
  world.startChance = 1;
  for (let round = 0; round === 0 || whyUnfinished(world) !== undefined; round++) {
    if (round > START_ROUNDS_MAX) throw new Violation('the cluster does not start');
    world.pass(10_000);
    reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
  }
  world.startChance = startChance;
}

class Run {
  readonly trace: string[] = [];
  readonly #trial: Trial;
  readonly #world: World;
  /** What Progressing has said, and for how long of the operator's own time without a break. */
  #said = { reason: 'Converged', forMs: 0 };
  #brokenForMs = 0;
  #nextMs = 0;
  #aheadMs = 0;

  constructor(trial: Trial) {
    this.#trial = trial;
    this.#world = trial.world;
  }

  storm(): void {
    const { prng, nowMs: startMs } = this.#world;
    const choice = Object.entries(PROGRESS_FAULTS);
    const plans = Array.from({ length: prng.between(2, 3) }, () => {
      const [[name, begin] = ['', () => undefined]] = choice.splice(prng.below(choice.length), 1);
      const beginMs = startMs + prng.between(0, 90_000);
      const endMs = prng.between(beginMs + 30_000 - startMs, STORM_MS) + startMs;
      return { name, begin, beginMs, endMs, lasting: undefined as Lasting, state: 'planned' };
    });
    while (plans.some(({ state }) => state !== 'over')) {
      for (const plan of plans) {
        const dueMs = plan.state === 'planned' ? plan.beginMs : plan.endMs;
        if (plan.state === 'over' || this.#world.nowMs < dueMs) continue;
        if (plan.state === 'planned') plan.lasting = plan.begin(this.#trial);
        else plan.lasting?.();
        plan.state = plan.state === 'planned' ? 'begun' : 'over';
        this.trace.push(`${this.#world.nowMs / 1000 - 1.8e9}s FAULT ${plan.name}: ${plan.state}`);
      }
      this.#round();
    }
  }

  endure(spanMs: number): void {
    for (const endMs = this.#world.nowMs + spanMs; this.#world.nowMs < endMs;) this.#round();
  }

  recover(): number {
    const startMs = this.#world.nowMs;
    for (;;) {
      this.#round();
      const missing = this.#missing();
      if (missing === undefined) return this.#world.nowMs - startMs;
      if (this.#world.nowMs - startMs > PROGRESS_MS_MAX) throw new Violation(missing);
    }
  }

  #round(): void {
    const world = this.#world;
    const [stepMs, writes] = [this.#nextMs, world.api.writes];
    world.pass(stepMs);
    this.#evict();
    const plan = reconcile(world, this.trace, { interference: { failureChance: 0 }, ageRounds: 0 });
    const slowMs = (world.api.writes > writes ? 1 : 0) * this.#trial.writeMs;
    this.#nextMs = Math.max(ROUND_MS_MIN, plan?.requeueAfterMs ?? 0) + slowMs;
    // A slow write delays the report too, and a clock that is set starts the minute over.
    const isTimed = this.#trial.writeMs === 0 && world.clockAheadMs === this.#aheadMs;
    this.#aheadMs = world.clockAheadMs;
    this.#checkSilence(isTimed ? stepMs : undefined);
  }

  #evict(): void {
    const world = this.#world;
    for (const pod of world.api.pods.values()) {
      const node = world.nodes.get(world.podNodes.get(pod.metadata.uid ?? '') ?? '');
      const isDue = node?.isAlive === false && world.nowMs - node.lostAtMs > EVICTION_MS;
      if (isDue && pod.metadata.deletionTimestamp === undefined) world.deletePod(pod, 30_000);
    }
  }

  #checkSilence(stepMs: number | undefined): void {
    const { api, events, nowMs } = this.#world;
    const { reason = '', message = '' } =
      findCondition(api.cluster?.status?.conditions, 'Progressing') ?? {};
    const isSame = stepMs !== undefined && reason === this.#said.reason;
    this.#said = { reason, forMs: isSame ? this.#said.forMs + stepMs : 0 };
    this.#brokenForMs = stepMs === undefined || this.#isWhole() ? 0 : this.#brokenForMs + stepMs;
    if (reason === 'Converged') {
      if (this.#brokenForMs > SILENCE_MS_MAX) throw new Violation('members are missing silently');
      return;
    }
    if (this.#said.forMs <= SILENCE_MS_MAX) return;
    const isTold = events.some(
      (event) =>
        event.reason === 'Waiting' &&
        event.message.includes(reason) &&
        nowMs - event.atMs <= 3_600_000,
    );
    if (!isTold) throw new Violation(`no Event for ${reason}: ${message}`);
    const failures = this.trace.slice(-6).filter((line) => line.endsWith('(not leader)'));
    const isFailing = failures.length > 3 && this.trace.at(-1) === failures.at(-1);
    if (isFailing && !message.includes('not leader')) {
      throw new Violation(`the last error is not in the condition: ${message}`);
    }
  }

  #isWhole(): boolean {
    const { etcd } = this.#world;
    const { replicas } = this.#trial;
    return etcd.list.length === replicas && etcd.healthyVoters().length === replicas;
  }

  /** Undefined at the goal. */
  #missing(): string | undefined {
    const { conditions = [] } = this.#world.api.cluster?.status ?? {};
    const said = conditions.map(({ type, reason, message }) => `${type} ${reason}: ${message}`);
    if (!this.#isWhole()) return `not ${this.#trial.replicas} healthy voters\n${said.join('\n')}`;
    const { causes } = this.#trial;
    const reason = findCondition(conditions, 'Ready')?.reason ?? '';
    const degraded = findCondition(conditions, 'Degraded')?.reason;
    // A file system that grows offline needs a new Pod, which that mistake keeps from coming.
    const isWell =
      degraded === 'AllHealthy' || (degraded === 'VolumeNotGrown' && causes.has('PodRefused'));
    const isNamed = causes.size === 0 ? reason === 'AllMembersReady' : causes.has(reason);
    const isPremature = [...this.#world.api.secrets.values()].some(
      ({ notBeforeMs }) => notBeforeMs > this.#world.nowMs,
    );
    if (isPremature) return 'a certificate is not valid yet';
    return isWell && isNamed ? undefined : `not at rest\n${said.join('\n')}`;
  }
}
