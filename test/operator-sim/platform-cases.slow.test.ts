// Goal: the operator does the right thing in single situations of a platform, and says so. Method:
// one situation each in the model, under the rules of platform-rules.ts. A failure means a member
// that is lost or kept down without need, refused writes, or a status that misleads.
import { describe, expect, it } from 'vitest';
import { findCondition } from '../../operator/api/conditions.ts';
import { usageOf, WEBHOOKS } from './admission.ts';
import { settle } from './history.ts';
import { deleteAndApply, edit, MINUTE_MS, platformOf, restart, withMemory } from './platform.ts';

const GIB = 2 ** 30;

function settled(spec = {}, nodes = 3, prepare = (_world) => {}) {
  const world = platformOf({ replicas: 3, ...withMemory('512Mi'), ...spec }, nodes);
  prepare(world);
  settle(world, []);
  return world;
}

function says({ api }, type: string): string {
  const { status, reason, message } = findCondition(api.cluster.status.conditions, type);
  return `${status} ${reason}: ${message}`;
}

const running = ({ etcd }) =>
  etcd
    .healthyVoters()
    .map(({ name }) => name)
    .sort();
const followers = ({ etcd }) =>
  etcd.list.filter(({ id }) => id !== etcd.leaderId).map(({ name }) => name);
const deleted = ({ trace }) =>
  trace.flatMap((line) => /deletePod: deleted (\S+):/.exec(line)?.[1] ?? []);

function editObserved(world, change): void {
  const observe = world.observe.bind(world);
  world.observe = (age) => {
    const seen = observe(age);
    change(seen);
    return seen;
  };
}

function crash(world, name: string): void {
  world.held.set(name, { restartCount: 3, ready: false, waitingReason: 'CrashLoopBackOff' });
  world.stopProcess(name);
}

describe('under a quota', () => {
  it.each(WEBHOOKS)('that is exact, a restart ends, with the webhook %s', (webhook) => {
    const world = settled({}, 3, ({ policies }) => Object.assign(policies, { webhook }));
    world.policies.quotas = { all: usageOf([...world.api.pods.values()]) };
    restart(world);
    world.run(5 * MINUTE_MS);
    expect(deleted(world).sort()).toEqual(running(world));
    expect(says(world, 'Ready')).toMatch(/^True/);
  });

  it.each([
    [{}, 2],
    [{ hiding: { pods: 3 } }, 3],
  ])('for two larger Pods, beside %j, all members run after %i deletions', (others, count) => {
    const world = settled();
    const names = running(world);
    world.policies.quotas = { ...others, memory: { 'limits.memory': 2.5 * GIB } };
    edit(world, withMemory('1Gi'));
    world.run(15 * MINUTE_MS);
    expect([running(world), deleted(world).length]).toEqual([names, count]);
    expect(says(world, 'Progressing')).toMatch(/^False PodRefused: .*exceeded quota: memory/);
    world.finishPod(
      world.api.pods.get(deleted(world)[2] ?? names.find((it) => !deleted(world).includes(it))),
    );
    world.run(2 * MINUTE_MS);
    expect(running(world)).toEqual(names);
    world.policies.quotas = { memory: { 'limits.memory': 3 * GIB } };
    world.rules.noteChange('a larger quota');
    world.run(5 * MINUTE_MS);
    expect(says(world, 'Ready')).toMatch(/^True/);
  });

  it('that refuses its Pod for long, a member keeps its volume', () => {
    const world = settled();
    const names = running(world);
    world.policies.quotas = { all: { pods: 2 } };
    world.finishPod(world.api.pods.get(names[0]));
    world.run(15 * MINUTE_MS);
    expect(says(world, 'Progressing')).toMatch(/exceeded quota.*not replaced while it has no Pod/);
    world.policies.quotas = {};
    world.run(3 * MINUTE_MS);
    expect(running(world)).toEqual(names);
  });

  it('a refused scale-out is reported until it is reverted', () => {
    const world = settled();
    world.policies.quotas = { all: { pods: 3 } };
    edit(world, { replicas: 5 });
    world.run(MINUTE_MS);
    expect(says(world, 'Degraded')).toBe('True MembersMissing: 3 of 5 voters');
    edit(world, { replicas: 3 });
    world.run(MINUTE_MS);
    expect(says(world, 'Ready')).toMatch(/^True/);
  });
});

describe('a member whose node', () => {
  const lose = (world, node) => world.nodes.set(node, { isAlive: false, lostAtMs: world.nowMs });
  const FATES = {
    'is drained': (world, node) => world.drain(node),
    'is lost': lose,
    'is drained and lost': (world, node) => [
      world.drain(node),
      world.run(5_000),
      lose(world, node),
    ],
    'is drained and deleted': (world, node) => {
      world.drain(node);
      world.run(5_000);
      world.endMaintenance();
      world.nodes.delete(node);
    },
    'is drained, and alone in its zone,': (world, node) => {
      for (const name of world.nodes.keys()) world.zones.set(name, name === node ? 'a' : 'b');
      world.drain(node);
    },
  };

  it.each([
    ['is drained', 3, true, undefined],
    ['is drained', 3, false, 30],
    ['is drained', 4, true, 5],
    ['is drained', 4, false, 5],
    ['is drained, and alone in its zone,', 4, true, undefined],
    ['is drained and lost', 3, true, 30],
    ['is drained and deleted', 3, true, 5],
    ['is drained and deleted', 3, false, 5],
    ['is lost', 3, true, 15],
    ['is lost', 3, false, 5],
    ['is lost', 4, true, 5],
  ])(
    '%s with %i nodes (readable: %s) is replaced after %s minutes',
    (fate, nodes, may, minutes) => {
      const world = settled({}, nodes, (fresh) => Object.assign(fresh, { mayReadNodes: may }));
      const [name] = followers(world);
      world.rules.goneNodes.add(world.nodeOf(name));
      FATES[fate](world, world.nodeOf(name));
      world.run(((minutes ?? 45) - 1) * MINUTE_MS);
      const message = says(world, 'Progressing');
      expect(message).toMatch(minutes ? /will be replaced at/ : /is cordoned.*not replaced/);
      if (minutes === undefined) world.endMaintenance();
      world.run(4 * MINUTE_MS);
      expect([running(world).length, running(world).includes(name)]).toEqual([3, !minutes]);
      if (minutes === undefined) return;
      const { atMs } = world.events.find((event) => event.message.startsWith(`replacing ${name}`));
      expect(Math.abs(atMs - Date.parse(/replaced at (\S+)/.exec(message)[1]))).toBeLessThan(
        25_000,
      );
      expect(says(world, 'Protected')).toMatch(
        nodes === 3 ? /kubectl delete etcdmember main-/ : /^True/,
      );
    },
  );

  it('is drained for long outlasts a failed read of the Nodes by a new operator', () => {
    const world = settled();
    const [name] = followers(world);
    world.drain(world.nodeOf(name));
    world.run(35 * MINUTE_MS);
    editObserved(world, (seen) => {
      const unreadNodes = [...seen.nodes.keys()];
      Object.assign(seen, { nodes: new Map(), listedNodes: undefined, unreadNodes });
    });
    world.run(MINUTE_MS);
    expect(world.api.members.get(name).status.phase).toBe('Voter');
  });

  it('has no room for its larger Pod halts the roll', () => {
    const world = settled();
    world.startChance = 0;
    world.rules.checkAction = () => {};
    const problem = 'Unschedulable: 0/3 nodes are available: 3 Insufficient memory.';
    const status = { phase: 'Pending', ready: false, unschedulable: true, problem };
    editObserved(world, (seen) => {
      seen.pods = seen.pods.map((pod) => (pod.status.ready ? pod : { ...pod, status }));
    });
    edit(world, withMemory('64Gi'));
    world.run(8 * MINUTE_MS);
    expect(says(world, 'Progressing')).toMatch(/^False RollHalted: .*Insufficient memory/);
  });

  it('is the last one and has no room for its larger Pod keeps its volume until a revert', () => {
    const world = settled();
    const { name } = world.etcd.list.find(({ id }) => id === world.etcd.leaderId);
    const problem =
      'Unschedulable: 0/3 nodes are available: 1 Insufficient memory, 2 node(s) had volume node affinity conflict.';
    const status = { phase: 'Pending', ready: false, unschedulable: true, problem };
    const isTooLarge = (pod) => pod?.metadata.name === name && /8Gi/.test(JSON.stringify(pod.spec));
    world.rules.checkAction = ({ kind, name: stopped }) => {
      if (kind !== 'deletePod' || stopped !== name) return;
      if (!world.held.delete(name)) world.held.set(name, {});
    };
    editObserved(world, (seen) => {
      seen.pods = seen.pods.map((pod) =>
        isTooLarge(pod) ? { ...pod, spec: { ...pod.spec, nodeName: undefined }, status } : pod,
      );
    });
    const before = running(world);
    edit(world, withMemory('8Gi'));
    world.run(40 * MINUTE_MS);
    expect(world.api.claims.has(`data-${name}`)).toBe(true);
    expect(says(world, 'Progressing')).toMatch('has no room, and no node is known on which');
    edit(world, withMemory('512Mi'));
    world.run(5 * MINUTE_MS);
    expect(running(world)).toEqual(before);
  });

  it('is cordoned is not rolled', () => {
    const world = settled();
    const [name] = followers(world);
    world.cordoned.add(world.nodeOf(name));
    restart(world);
    world.run(10 * MINUTE_MS);
    expect(deleted(world).sort()).toEqual(running(world).filter((each) => each !== name));
    expect(says(world, 'Progressing')).toMatch(/uncordon or drain it/);
  });
});

describe('beside members that are short of space', () => {
  it('a scale-in removes those first', () => {
    const world = settled({ replicas: 5 }, 5);
    for (const name of followers(world).slice(0, 2)) world.short.add(name);
    edit(world, { replicas: 3 });
    world.run(3 * MINUTE_MS);
    expect(running(world).map((name) => world.short.has(name))).toEqual([false, false, false]);
  });

  it('a roll waits, but neither a drain nor the restart that enlarges the volume', () => {
    const world = settled();
    const [name] = followers(world);
    world.short.add(name);
    restart(world);
    world.run(5 * MINUTE_MS);
    expect([deleted(world), world.api.budget.spec.minAvailable]).toEqual([[name], 2]);
    expect(says(world, 'Progressing')).toContain(`would depend on ${name} (short of space)`);
    world.offlineResizes.add(`data-${name}`);
    edit(world, { storage: { size: '16Gi' } });
    world.run(5 * MINUTE_MS);
    expect(world.api.claims.get(`data-${name}`).status.capacity.storage).toBe('16Gi');
  });

  it.each([
    ['steps back is replaced', { fitness: 'unavailable' }, /^False Converged/],
    ['exits on its full volume is replaced', { hasExited: true }, /^False Converged/],
    ['fails for another reason halts the roll', { fitness: 'short' }, /^False RollHalted/],
  ])('one that was rolled and then %s', (_, { fitness, hasExited }, progress) => {
    const world = settled();
    const [name] = followers(world);
    world.short.add(name);
    restart(world);
    world.run(5 * MINUTE_MS);
    expect(deleted(world)).toEqual([name]);
    // The model has no member that steps back, so its rules would take this one for intact.
    world.rules.checkAction = () => {};
    editObserved(world, (seen) => {
      const disk = { fitness, damage: '' };
      Object.assign(seen.statuses.get(name) ?? {}, { leaderId: undefined, disk });
      const status = { ready: false };
      if (hasExited) {
        seen.statuses.delete(name);
        const end = { waitingReason: 'CrashLoopBackOff', wasDiskFull: true };
        status.container = { ready: false, restartCount: 1, ...end };
      }
      seen.pods = seen.pods.map((pod) =>
        pod.metadata.name === name ? { ...pod, status: { ...pod.status, ...status } } : pod,
      );
    });
    world.run(15 * MINUTE_MS);
    expect(world.api.claims.has(`data-${name}`)).toBe(fitness === 'short');
    expect(says(world, 'Progressing')).toMatch(progress);
  });

  it('a roll to larger EmptyDirs goes on', () => {
    const world = settled({ storage: { medium: 'EmptyDir', size: '1Gi' } });
    for (const name of followers(world)) world.short.add(name);
    edit(world, { storage: { medium: 'EmptyDir', size: '2Gi' } });
    world.run(15 * MINUTE_MS);
    expect(says(world, 'Ready')).toMatch(/^True/);
  });

  it.each([
    ['fit', true],
    ['slow', false],
    ['short', false],
    ['damaged', false],
  ])('a %s member in the preferred zone gets the leadership: %s', (fitness, leads) => {
    const world = settled({ leadership: { preferredZones: ['a'] } });
    const [name] = followers(world);
    world.zones.set(world.nodeOf(name), 'a');
    editObserved(world, ({ statuses }) =>
      Object.assign(statuses.get(name), { disk: { fitness, damage: '' } }),
    );
    world.run(10 * MINUTE_MS);
    expect(world.api.cluster.status.leader === name).toBe(leads);
  });

  it('the status names the volume and its failed expansion, not the database', () => {
    const world = settled({ replicas: 1 });
    world.short.add(running(world)[0]);
    world.refused.add('growClaim');
    edit(world, { storage: { size: '16Gi' } });
    world.run(2 * MINUTE_MS);
    expect(says(world, 'Degraded')).toMatch(/^True VolumeFull: .*VolumeNotGrown/);
    expect(world.events.map(({ reason }) => reason).filter((it) => /Full/.test(it))).toEqual([
      'VolumeFull',
    ]);
  });
});

it.each([
  [20_000, false],
  [2 * MINUTE_MS, true],
])(
  'with DNS failing for %i ms of every two minutes, a dead member stays: %s',
  (failingMs, stays) => {
    const world = settled();
    const [name] = followers(world);
    crash(world, name);
    editObserved(world, (seen) => {
      if (world.nowMs % (2 * MINUTE_MS) < failingMs) seen.joinObstacle = 'i/o timeout';
    });
    world.run(10 * MINUTE_MS);
    expect(world.api.members.has(name)).toBe(stays);
  },
);

describe('after a deletion', () => {
  it.each([
    [{ storage: { size: '1Gi', retention: { whenDeleted: 'Delete' } } }],
    [{ storage: { medium: 'Memory' } }],
    [{ storage: { size: '4Gi', autoGrow: { limit: '64Gi' } } }],
  ])('with --cascade=orphan, a cluster of %j is picked up without a restart', (spec) => {
    const world = settled(spec);
    if (spec.storage.autoGrow) world.space.fill(world.etcd, 0.9);
    settle(world, []);
    expect('grown' in world.api.cluster.status).toBe('autoGrow' in spec.storage);
    world.lateChance = 0;
    deleteAndApply(world, 'orphan');
  });
});
