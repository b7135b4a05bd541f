// Goal: the controller carries plans out as they are meant. Method: the real controller and planner
// over the model of test/operator-sim, behind the ports, with a stepped clock. A failure means acts
// that go on after a failed one, a status that is not told, calls without an end, or a cluster that
// is never quiet.
import { expect, it } from 'vitest';
import { must } from '../../../lib/base/assert.ts';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import { Controller } from '../../../operator/controller/controller.ts';
import type { KubePort, MemberPort } from '../../../operator/controller/ports.ts';
import { endpointsOf, type RoundResult } from '../../../operator/controller/round.ts';
import { RoundLoop } from '../../../operator/controller/round-loop.ts';
import type { Action } from '../../../operator/model/action.ts';
import { perform } from '../../operator-sim/executor.ts';
import { settle } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';
import { StepClock } from './step-clock.ts';

const KEY = { namespace: 'db', name: 'main' };

class Bench {
  readonly world: World;
  readonly clock: StepClock;
  readonly controller: Controller;
  readonly results: RoundResult[];
  readonly events: string[];
  /** Kinds of acts that fail. */
  readonly broken: Set<string>;
  /** Members that never answer. */
  readonly silent: Set<string>;
  /** How often it was asked which alarms there are. */
  alarmQuestions: number;
  /** Kinds of acts that never end by themselves. */
  readonly endless: Set<string>;
  /** What the API server takes to write a status. */
  statusWriteMs: number;
  /** What admission webhooks add to any other write. */
  admissionMs = 0;
  /** The URLs to which connections may stay open; undefined once the cluster is forgotten. */
  connected: readonly string[] | undefined = [];
  /** The turns of the event loop that a member's answer takes. */
  answerTurns = 0;

  constructor(replicas: number) {
    this.world = new World({ replicas, version: '3.7.0' }, new Prng(1));
    this.world.startChance = 1;
    this.clock = new StepClock(this.world.nowMs);
    this.results = [];
    this.events = [];
    this.broken = new Set();
    this.silent = new Set();
    this.alarmQuestions = 0;
    this.endless = new Set();
    this.statusWriteMs = 0;
    this.controller = new Controller({
      kube: this.#kube(),
      member: this.#member(),
      clock: this.clock,
      log: { info: () => undefined, error: () => undefined },
      random: () => 0,
      onRound: (_key, result) => this.results.push(result),
    });
  }

  async pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      this.world.pass(1000);
      await this.clock.pass(1000);
    }
  }

  #act(action: Action): void {
    if (this.broken.has(action.kind)) throw new Error(`${action.kind} is broken`);
    const problem = perform(this.world, action);
    if (problem !== undefined && problem !== 'not ready') throw new Error(problem);
  }

  #kube(): KubePort {
    const { world } = this;
    return {
      observe: () => world.observe(0),
      complete: async (seen) => {
        if (this.broken.has('complete')) throw new Error('pods is forbidden');
        return seen;
      },
      perform: async (_cluster, action, signal) => {
        if (this.endless.has(action.kind)) await never(signal);
        if (this.admissionMs > 0)
          await Promise.race([never(signal), this.#after(this.admissionMs)]);
        this.#act(action);
      },
      writeStatus: async (seen, status, signal) => {
        if (this.statusWriteMs > 0)
          await Promise.race([never(signal), this.#after(this.statusWriteMs)]);
        const { cluster } = world.api;
        if (cluster?.metadata !== seen.metadata) throw new Error('conflict');
        world.api.cluster = world.api.touch({ ...cluster, status });
      },
      recordEvent: (_cluster, event) => this.events.push(event.reason),
    };
  }

  #after(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.clock.after(delayMs, resolve));
  }

  #member(): MemberPort {
    const { world, silent } = this;
    return {
      status: async ({ name }, signal) => {
        if (silent.has(name)) await never(signal);
        for (let turn = 0; turn < this.answerTurns; turn++) {
          await Promise.race([never(signal), this.#after(1)]);
        }
        return world.observe(0)?.statuses.get(name) ?? { kind: 'failed', message: 'no such Pod' };
      },
      keepOnly: (_key, urls) => {
        this.connected = urls;
      },
      forget: () => {
        this.connected = undefined;
      },
      hashKv: () => Promise.resolve(0),
      memberList: async () => world.observe(0)?.memberList ?? { kind: 'unknown', message: '' },
      connectAnew: async () => {
        if (this.broken.has('dns')) throw new Error('lookup: server misbehaving');
      },
      silentReport: async ({ name }) => ({ hasFailingLookups: this.broken.has(`dns ${name}`) }),
      alarms: async () => {
        this.alarmQuestions += 1;
        return world.observe(0)?.alarms;
      },
      account: async () => ({}),
      auth: async () => world.observe(0)?.auth ?? { kind: 'unknown', message: '' },
      archive: async () => world.observe(0)?.archive?.figures,
      isCompacted: async () => true,
      restoreProgress: async () => undefined,
      perform: async (_endpoints, action) => {
        this.#act(action);
        return undefined;
      },
      loaded: async ({ name }) => {
        const found = world.observe(0)?.loaded?.get(name);
        if (found === undefined) throw new Error('no such Pod');
        return found;
      },
    };
  }
}

/** Rejects when `signal` is aborted, and not before. */
function never(signal: AbortSignal): Promise<never> {
  return new Promise((_resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason));
  });
}

function readiness({ world }: Bench): string | undefined {
  return findCondition(world.api.cluster?.status?.conditions, 'Ready')?.reason;
}

it('brings a cluster of three to life within a minute, and is quiet then', async () => {
  const bench = new Bench(3);
  bench.controller.enqueue(KEY);
  await bench.pass(60);
  expect(readiness(bench)).toBe('AllMembersReady');
  expect(bench.events.filter((reason) => reason === 'MemberAdded')).toHaveLength(2);
  const { writes } = bench.world.api;
  const events = bench.events.length;
  await bench.pass(120);
  expect(bench.world.api.writes).toBe(writes);
  expect(bench.events.length).toBe(events);
});

it('ends the acts at a record that cannot be written, tells the status, and backs off', async () => {
  const bench = new Bench(3);
  bench.controller.enqueue(KEY);
  while (bench.world.api.claims.size === 0) await bench.pass(1);
  bench.broken.add('patchMember');
  bench.results.length = 0;
  await bench.pass(10);
  expect(bench.world.api.claims.size).toBe(1);
  expect(bench.world.api.pods.size).toBe(0);
  expect(readiness(bench)).toBe('Bootstrapping');
  const failures = bench.results.filter((result) => result.kind === 'failed').length;
  expect(failures).toBeGreaterThan(3);
  expect(failures).toBeLessThan(15);
  bench.broken.clear();
  await bench.pass(90);
  expect(readiness(bench)).toBe('AllMembersReady');
});

it('gives up a learner whose Pod is refused, and tells each refusal but no fence', async () => {
  const bench = new Bench(3);
  bench.controller.enqueue(KEY);
  await bench.pass(60);
  bench.broken.add('createPod');
  bench.world.api.editSpec((spec) => ({ ...spec, replicas: 4 }));
  await bench.pass(60);
  const told = bench.events.length;
  await bench.pass(300);
  expect(new Set(bench.events.slice(told))).toEqual(new Set(['PodNotCreated']));
  const learners = (): number => bench.world.etcd.list.filter((entry) => entry.isLearner).length;
  expect(learners()).toBe(1);
  await bench.pass(300);
  expect(learners()).toBe(0);
});

it('makes Pods again while it is refused the volume of another member', async () => {
  const bench = new Bench(3);
  bench.controller.enqueue(KEY);
  await bench.pass(60);
  bench.broken.add('createClaim');
  bench.world.api.editSpec((spec) => ({ ...spec, replicas: 4 }));
  await bench.pass(30);
  expect(bench.events).toContain('VolumeNotCreated');
  for (const pod of [...bench.world.api.pods.values()]) bench.world.finishPod(pod);
  await bench.pass(60);
  expect(bench.world.api.pods.size).toBe(3);
  expect(readiness(bench)).toBe('MembersNotReady');
});

it('tells that volumes cannot grow, at most once a minute, and goes on', async () => {
  const bench = new Bench(3);
  bench.controller.enqueue(KEY);
  await bench.pass(60);
  bench.broken.add('growClaim');
  bench.world.api.editSpec((spec) => ({ ...spec, storage: { size: '9Gi' } }));
  const refusals = (): number =>
    bench.events.filter((reason) => reason === 'VolumeNotGrown').length;
  // The model shows what was written a second later; the first rounds after the refusal ask again.
  await bench.pass(30);
  const early = refusals();
  expect(early).toBeGreaterThanOrEqual(3);
  await bench.pass(25);
  expect(refusals()).toBe(early);
  const { conditions } = bench.world.api.cluster?.status ?? {};
  expect(findCondition(conditions, 'Degraded')?.reason).toBe('VolumeNotGrown');
  expect(bench.results.at(-1)).toMatchObject({ kind: 'done', acts: 0 });
  await bench.pass(60);
  expect(refusals()).toBeGreaterThan(early);
});

it('does not wait for a member that never answers', async () => {
  const bench = new Bench(3);
  bench.controller.enqueue(KEY);
  await bench.pass(60);
  const [name = ''] = bench.world.api.members.keys();
  bench.silent.add(name);
  await bench.pass(25);
  expect(readiness(bench)).toBe('MembersNotReady');
});

it('blames no member for its own delays, and still finds one that never answers', async () => {
  const bench = new Bench(3);
  bench.controller.enqueue(KEY);
  await bench.pass(60);
  const { writes } = bench.world.api;
  const slowly = async (rounds: number): Promise<void> => {
    const wanted = bench.results.length + rounds;
    while (bench.results.length < wanted) await bench.clock.turnAfter(1000);
  };
  bench.answerTurns = 8;
  await slowly(3);
  expect(bench.world.api.writes).toBe(writes);
  const [name = ''] = bench.world.api.members.keys();
  bench.silent.add(name);
  await slowly(2);
  const unhealthy = bench.world.api.cluster?.status?.members?.filter(({ healthy }) => !healthy);
  expect(unhealthy?.map((member) => member.name)).toEqual([name]);
});

it('admits no more rounds because its own are late', async () => {
  const clock = new StepClock(0);
  const log = { info: () => undefined, error: () => undefined };
  const loop = new RoundLoop({ clock, log, random: () => 0, concurrency: 2 }, (_key, signals) =>
    signals.awaitMembers(new Promise<never>(() => {})),
  );
  for (const name of 'abcdef') loop.enqueue({ namespace: 'db', name });
  for (let turn = 0; turn < 3; turn++) await clock.turnAfter(1000);
  expect(loop.queue.activeCount).toBe(2);
  await clock.pass(100);
  expect(loop.queue.activeCount).toBe(4);
});

it('keeps connections to the present members only, and to none of a deleted cluster', async () => {
  const bench = new Bench(3);
  bench.controller.enqueue(KEY);
  await bench.pass(60);
  expect(bench.connected).toHaveLength(3);
  bench.world.api.editSpec((spec) => ({ ...spec, replicas: 1 }));
  await bench.pass(90);
  const [name] = bench.world.api.members.keys();
  expect(bench.connected).toEqual([`https://${name}.main-peers.db.svc:2379`]);
  bench.world.api.cluster = undefined;
  await bench.pass(15);
  expect(bench.connected).toBeUndefined();
});

it('waits for an API server that takes 5 s to write a status', async () => {
  const bench = new Bench(1);
  bench.statusWriteMs = 5_000;
  bench.controller.enqueue(KEY);
  await bench.pass(60);
  expect(readiness(bench)).toBe('AllMembersReady');
});

it('stops after the round in work', async () => {
  const bench = new Bench(1);
  bench.controller.enqueue(KEY);
  await bench.pass(3);
  await bench.controller.stop();
  const rounds = bench.results.length;
  bench.controller.enqueue(KEY);
  await bench.pass(10);
  expect(bench.results).toHaveLength(rounds);
});

it('asks which alarms there are only when a member tells of some', async () => {
  const bench = new Bench(3);
  bench.controller.enqueue(KEY);
  await bench.pass(60);
  expect(bench.alarmQuestions).toBe(0);
  const { alarms, list } = bench.world.etcd;
  alarms.add(list.at(-1)?.id ?? '');
  await bench.pass(12);
  expect(bench.alarmQuestions).toBeGreaterThan(0);
  expect(bench.events).toContain('PhaseChanged');
  expect(bench.events).toContain('MemberRemoved');
});

it('cancels its questions when it is stopped', async () => {
  const bench = new Bench(3);
  bench.controller.enqueue(KEY);
  await bench.pass(60);
  for (const name of bench.world.api.members.keys()) bench.silent.add(name);
  bench.controller.enqueue(KEY);
  // The clock stands still: no deadline ends the round.
  await bench.controller.stop();
  expect(bench.results.at(-1)).toEqual({ kind: 'stopped', acts: 0 });
});

it('gives an act its time when it is stopped, and cancels it then', async () => {
  const bench = new Bench(1);
  bench.endless.add('addFinalizer');
  bench.controller.enqueue(KEY);
  await bench.pass(3);
  let isStopped = false;
  const stopping = bench.controller.stop().then(() => {
    isStopped = true;
  });
  await bench.pass(1);
  expect(isStopped).toBe(false);
  await bench.pass(5);
  await stopping;
  expect(bench.results.at(-1)).toMatchObject({ kind: 'stopped' });
  expect(bench.world.api.cluster.metadata.finalizers).toBeUndefined();
});

it.each([
  ['Replacing', true, 0],
  ['Replacing', false, 1],
  ['Voter', true, 1],
] as const)('asks a member in phase %s, Pod deleted: %s, %i times', (phase, isDeleted, count) => {
  const world = new World({ replicas: 1, version: '3.7.0' }, new Prng(1));
  settle(world, []);
  const seen = must(world.observe(0), 'a cluster');
  const deletion = isDeleted ? { deletionTimestamp: '2026-01-01T00:00:00Z' } : {};
  const members = seen.members.map((member) => ({ ...member, status: { phase } }));
  const pods = seen.pods.map((pod) => ({ ...pod, metadata: { ...pod.metadata, ...deletion } }));
  expect(endpointsOf({ ...seen, members, pods })).toHaveLength(count);
});

it.each([8, 30])('a cluster starts behind a webhook that takes %i s', async (seconds) => {
  const bench = new Bench(1);
  bench.admissionMs = seconds * 1000;
  bench.statusWriteMs = seconds * 1000;
  bench.controller.enqueue(KEY);
  await bench.pass(seconds * 40);
  const ready = findCondition(bench.world.api.cluster?.status?.conditions, 'Ready');
  expect(ready?.reason).toBe('AllMembersReady');
  expect(bench.events).not.toContain('PodNotCreated');
});

it('a call that members keep refusing is in the status and in an event within a minute', async () => {
  const bench = new Bench(2);
  bench.broken.add('memberPromote');
  bench.controller.enqueue(KEY);
  await bench.pass(90);
  const progress = findCondition(bench.world.api.cluster?.status?.conditions, 'Progressing');
  expect(progress?.message).toContain('last error: memberPromote: memberPromote is broken');
  expect(bench.events).toContain('Waiting');
});

it('objects that cannot be read are in the status and in an event', async () => {
  const bench = new Bench(1);
  bench.broken.add('complete');
  bench.controller.enqueue(KEY);
  await bench.pass(2);
  const progress = findCondition(bench.world.api.cluster?.status?.conditions, 'Progressing');
  expect(progress).toMatchObject({ reason: 'ReadFailed', message: 'pods is forbidden' });
  expect(bench.events).toContain('ReadFailed');
});

async function settled(): Promise<Bench> {
  const bench = new Bench(3);
  settle(bench.world, []);
  await bench.clock.pass(bench.world.nowMs - bench.clock.nowMs());
  bench.controller.enqueue(KEY);
  await bench.pass(1);
  return bench;
}

function conditionOf({ world }: Bench, type: string) {
  return findCondition(world.api.cluster?.status?.conditions, type);
}

it('conditions that cannot be refreshed turn Unknown, and come back', async () => {
  const bench = await settled();
  bench.broken.add('complete');
  bench.controller.enqueue(KEY);
  await bench.pass(10);
  expect(conditionOf(bench, 'Ready')?.status).toBe('True');
  await bench.pass(50);
  expect(conditionOf(bench, 'Ready')).toMatchObject({ status: 'Unknown', reason: 'ReadFailed' });
  bench.broken.clear();
  await bench.pass(25);
  expect(conditionOf(bench, 'Ready')?.status).toBe('True');
});

it.each([
  ['the operator', () => ['dns'], 'server misbehaving'],
  ['the members', (names) => names.map((name) => `dns ${name}`), 'DNS does not answer'],
])('a member keeps its volume while DNS fails for %s', async (_, faultsOf, cause) => {
  const bench = await settled();
  const { api, held } = bench.world;
  const names = [...api.members.keys()];
  for (const fault of faultsOf(names)) bench.broken.add(fault);
  held.set(names[1], { restartCount: 3, ready: false, waitingReason: 'CrashLoopBackOff' });
  bench.world.stopProcess(names[1]);
  await bench.pass(700);
  expect(conditionOf(bench, 'Progressing')).toMatchObject({
    reason: 'ReplacementCannotJoin',
    message: expect.stringContaining(cause),
  });
  // It gets time to come back, but no more than that.
  bench.broken.clear();
  await bench.pass(90);
  expect(api.members.get(names[1])?.status?.phase).toBe('Voter');
  expect(api.claims.has(`data-${names[1]}`)).toBe(true);
  await bench.pass(400);
  expect(api.members.has(names[1])).toBe(false);
});

it('a member that alone has no DNS is replaced', async () => {
  const bench = await settled();
  const [, name] = bench.world.api.members.keys();
  bench.broken.add(`dns ${name}`);
  bench.world.held.set(name, { restartCount: 3, ready: false, waitingReason: 'CrashLoopBackOff' });
  bench.world.stopProcess(name);
  await bench.pass(450);
  expect(bench.world.api.members.has(name)).toBe(false);
});

it('clusters whose members are silent leave the workers to the others', async () => {
  const clock = new StepClock(0);
  const done: string[] = [];
  const options = {
    clock,
    log: { info: () => undefined, error: () => undefined },
    random: () => 0,
  };
  const loop = new RoundLoop({ ...options, concurrency: 2 }, async ({ name }, signals) => {
    const waited = new Promise((resolve) => clock.after(4000, () => resolve(undefined)));
    if (name.startsWith('silent')) await signals.awaitMembers(waited);
    // A slow API server keeps its limit.
    if (name.startsWith('writing')) await waited;
    done.push(name);
    return { kind: 'gone' };
  });
  const names = ['silent1', 'silent2', 'silent3', 'well', 'writing1', 'writing2', 'last'];
  for (const name of names) loop.enqueue({ namespace: 'db', name });
  for (let i = 0; i < 10; i++) await clock.pass(100);
  expect(done).toEqual(['well']);
  for (let i = 0; i < 100; i++) await clock.pass(100);
  expect(done.toSorted()).toEqual(names.toSorted());
});
