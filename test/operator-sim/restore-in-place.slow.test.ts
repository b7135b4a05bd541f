// Goal: a restore in place stops no member before its data is verified, can be replaced and aborted
// at any point, and leaves volumes that a later cluster can adopt. Method: histories by seed in the
// model, with operators that die between any two acts. A failure means an outage, or lost data,
// caused by a rescue.

import { describe, expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import { LABEL_RELEASED } from '../../operator/api/labels.ts';
import { formatTime } from '../../operator/api/time.ts';
import { seedsOr } from '../support/seeds.ts';
import { collectGarbage } from './garbage-collector.ts';
import { reconcile, settle } from './history.ts';
import { BACKUP, RestoringWorld } from './restoring-world.ts';
import { AUTH_SPEC, bringBackUsers } from './users.ts';

const PHASES = ['Fetching', 'Stopping', 'Clearing', 'Starting'] as const;
const HOUR_MS = 3_600_000;
const SEEDS = [1, 3];
const POINTS = PHASES.flatMap((phase) => SEEDS.map((seed) => [phase, seed] as const));

interface Running {
  readonly world: RestoringWorld;
  readonly trace: string[];
  readonly clusterID: string | undefined;
  readonly claims: readonly string[];
  readonly pods: readonly unknown[];
}

function running(seed: number = 1): Running {
  const world = new RestoringWorld(new Prng(seed), false);
  const trace: string[] = [];
  settle(world, trace);
  const { clusterID } = world.status;
  return { world, trace, clusterID, claims: claimsInUse(world), pods: podUids(world) };
}

function podUids({ api }: RestoringWorld): readonly unknown[] {
  return [...api.pods.values()].map(({ metadata }) => metadata.uid);
}

function claimsInUse({ api }: RestoringWorld): readonly string[] {
  return [...api.claims.values()]
    .filter(({ metadata }) => metadata.labels?.[LABEL_RELEASED] === undefined)
    .map(({ metadata }) => metadata.name);
}

/** Some rounds into a phase. The first member never has the right keys, so Starting lasts. */
function at(phase: (typeof PHASES)[number], seed: number): Running {
  const run = running(seed);
  const { world, trace } = run;
  world.hash = 8;
  world.request();
  world.until(() => world.status.restoring?.phase === phase, trace);
  world.rounds((seed - 1) * (phase === 'Starting' ? 4 : 1), trace);
  return run;
}

function expectUntouched({ world, clusterID, claims, pods }: Running): void {
  expect([world.status.clusterID, podUids(world)]).toEqual([clusterID, pods]);
  expect([[...world.api.claims.keys()], world.api.agents.size]).toEqual([claims, 0]);
}

it('starts on the volume that it has verified', () => {
  const { world, trace } = running();
  world.request();
  world.until(() => world.status.restoring?.phase === 'Stopping', trace);
  const { member, volumeUID } = world.status.restoring;
  settle(world, trace);
  const { spec, status } = world.api.members.get(member) ?? {};
  expect([spec?.seed, status?.volumeUID]).toEqual([true, volumeUID]);
});

describe('a restore that cannot be done stops nobody', () => {
  it.each([
    ['fails', 'there is no backup x.db'],
    ['saysNothing', 'reported no source, revision and hash'],
    ['waits', 'has not started: Unschedulable'],
  ] as const)('when its Pod %s', (fetch, why) => {
    const run = running();
    const { world, trace } = run;
    world.fetch = fetch;
    world.request();
    world.until(() => world.status.lastRestore !== undefined, trace);
    settle(world, trace);
    expect(world.status.lastRestore).toMatchObject({ request: 'last', result: 'Failed' });
    expect(world.status.lastRestore?.message).toContain(why);
    expectUntouched(run);
  });

  it('when its volume holds other data, which is kept', () => {
    const { world, trace, pods, claims } = running();
    world.fetch = 'findsData';
    world.request();
    settle(world, trace);
    expect(world.status.lastRestore?.message).toContain('holds other data');
    expect([podUids(world), claimsInUse(world), world.api.claims.size]).toEqual([pods, claims, 4]);
  });

  it.each(['createAgent', 'createClaim'] as const)('when a quota refuses %s', (kind) => {
    const run = running();
    run.world.refused.add(kind);
    run.world.request();
    settle(run.world, run.trace);
    expect(run.world.status.lastRestore?.message).toContain('is refused: forbidden');
    expectUntouched(run);
  });

  it.each([
    ['@abort', 'no restore is in progress'],
    ['@yesterday', 'is not a UTC time'],
    ['@latest', 'needs spec.archive'],
    ['other', 'there is no EtcdBackup other'],
    ['', 'there is no EtcdBackup'],
  ])('when %j is requested', (value, why) => {
    const run = running();
    expect(run.world.ask(value, run.trace)).toContain(why);
    settle(run.world, run.trace);
    expectUntouched(run);
  });

  it('and members are repaired while it fetches', () => {
    const { world, trace } = running();
    world.fetch = 'runs';
    world.ask('last', trace);
    const [lost = ''] = world.api.pods.keys();
    const pod = world.api.pods.get(lost);
    if (pod !== undefined) world.finishPod(pod);
    world.api.claims.delete(`data-${lost}`);
    world.until(() => !world.api.members.has(lost) && world.status.readyReplicas === 3, trace);
    world.rounds(5, trace);
    expect([world.reason(), world.status.restoring?.phase]).toEqual(['Restoring', 'Fetching']);
    expect(findCondition(world.status.conditions, 'Available')?.status).toBe('True');
  });
});

it.each([
  ['waits', 'static', '@abort', true],
  ['runs', 'static', '@abort', true],
  ['runs', 'static', 'last', true],
  ['fails', 'static', undefined, true],
  ['findsData', 'static', '@abort', true],
  ['findsData', 'provisioned', '@abort', true],
  ['succeeds', 'static', '@abort', false],
  ['runs', 'provisioned', '@abort', false],
  ['fails', 'provisioned', undefined, false],
])(
  'a restore whose Pod %s on a %s volume, ended by %s, keeps the claim: %s',
  (fetch, volume, request, isKept) => {
    const { world, trace } = running();
    const { claims, agents } = world.api;
    Object.assign(world, { fetch: 'waits', hash: 8 });
    world.ask('last', trace);
    world.until(() => agents.size > 0, trace);
    const claim = claims.get(`data-${world.status.restoring.member}`);
    const volumeName = volume === 'static' ? 'disk-1' : `pvc-${claim.metadata.uid}`;
    world.api.update(claims, {
      ...claim,
      spec: { ...claim.spec, volumeName },
      status: { phase: 'Bound' },
    });
    world.fetch = fetch;
    if (fetch === 'succeeds') world.until(() => agents.size === 0, trace);
    if (request !== undefined) world.request(request);
    world.rounds(40, trace);
    expect(claims.get(claim.metadata.name)?.metadata.labels[LABEL_RELEASED]).toBe(
      isKept ? 'true' : undefined,
    );
  },
);

describe.each(POINTS)('in phase %s (seed %i)', (phase, seed) => {
  it('an abort returns to the old volumes', () => {
    const { world, trace, clusterID, claims } = at(phase, seed);
    expect(world.ask('@abort', trace)).toBeUndefined();
    settle(world, trace);
    expect(world.status).toMatchObject({ clusterID, lastRestore: { result: 'Aborted' } });
    expect([claimsInUse(world), [...world.api.claims.keys()]]).toEqual([claims, claims]);
    expect([world.status.restoring, world.api.agents.size]).toEqual([undefined, 0]);
  });

  it('a newer request replaces the older', () => {
    const { world, trace, claims } = at(phase, seed);
    const status = { ...BACKUP.status, file: 'newer.db' };
    world.backup = { ...BACKUP, metadata: { name: 'newer' }, status };
    expect(world.ask('newer', trace)).toBeUndefined();
    // What was requested no longer depends on the object.
    world.backup = undefined;
    world.hash = 7;
    settle(world, trace);
    expect(world.status.lastRestore).toMatchObject({ request: 'newer', result: 'Restored' });
    expect(JSON.stringify([...world.api.pods.values()])).toContain('newer.db');
    expect([claimsInUse(world).length, world.api.claims.size]).toEqual([3, claims.length + 3]);
  });

  it('a deleted cluster is adopted with its old volumes, and no blank one', () => {
    const { world, trace, clusterID, claims } = at(phase, seed);
    const { api } = world;
    if (api.cluster === undefined) throw new Error('there is no cluster');
    const metadata = { ...api.cluster.metadata, deletionTimestamp: formatTime(world.nowMs) };
    api.cluster = api.touch({ ...api.cluster, metadata });
    world.until(() => api.cluster === undefined && api.pods.size === 0, trace);
    expect(claimsInUse(world)).toEqual(claims);
    if (world.etcd.clusterId !== clusterID) return;
    collectGarbage(world);
    api.createCluster({ replicas: 3, version: '3.7.0' }, 0);
    settle(world, trace);
    expect([world.status.clusterID, claimsInUse(world)]).toEqual([clusterID, claims]);
  });
});

it('an abort is refused when the old volumes are gone', () => {
  const { world, trace, claims } = at('Starting', 2);
  for (const name of claims.slice(1)) world.api.claims.delete(name);
  expect(world.ask('@abort', trace)).toContain('1 of 3 old volumes are left');
});

it('a cluster that has lost its quorum and its volumes is restored', () => {
  const { world, trace } = running();
  for (const pod of [...world.api.pods.values()].slice(1)) {
    world.finishPod(pod);
    world.api.claims.delete(`data-${pod.metadata.name}`);
  }
  world.until(() => world.reason() === 'QuorumLost', trace);
  world.request();
  settle(world, trace);
  expect(world.status.lastRestore?.result).toBe('Restored');
});

// 45: a request during Returning let the old members serve while they were being removed.
it.each([...seedsOr(101, 110), 45])(
  'random requests, aborts, failed writes and lost Pods of seed %i end with one whole cluster',
  (seed) => {
    const { world, trace } = running(seed);
    const prng = new Prng(seed);
    // Half begin with a restore, and in half of those the next one runs on a slow clock.
    if (seed % 2 === 0) {
      world.request();
      settle(world, trace);
      world.clockBehindMs = seed % 4 === 0 ? HOUR_MS : 0;
    }
    for (let round = 0; round < 100; round++) {
      if (prng.chance(0.08)) world.request(prng.chance(0.6) ? 'last' : '@abort');
      if (prng.chance(0.1)) world.fetch = prng.chance(0.7) ? 'succeeds' : 'fails';
      if (prng.chance(0.03)) world.api.agents.clear();
      const [pod] = world.api.pods.values();
      if (prng.chance(0.03) && pod !== undefined) world.finishPod(pod);
      world.pass(5_000);
      const dies = prng.chance(0.2) ? { diesAfter: prng.below(3) } : {};
      reconcile(world, trace, { interference: { failureChance: 0.1, ...dies }, ageRounds: 0 });
    }
    settle(world, trace);
    const inUse = [...world.api.members.keys()].map((name) => `data-${name}`);
    expect(claimsInUse(world).toSorted()).toEqual(inUse.toSorted());
    expect(JSON.stringify([...world.api.claims.values()])).not.toContain('"restoring"');
    expect([world.status.restoring, world.api.agents.size]).toEqual([undefined, 0]);
  },
);

it.each([0, HOUR_MS])(
  'a second restore on a clock that is %i ms behind exceeds the first, and revives no user',
  (behindMs) => {
    const { world, trace } = running();
    const revisions = [0, behindMs].map((ms) => {
      world.clockBehindMs = ms;
      world.ask('last', trace);
      bringBackUsers(world);
      settle(world, trace);
      expect([...world.users.tenants, ...world.users.marks]).toEqual(['stayer', 'stayer']);
      return world.status.restored.revision;
    });
    expect(revisions[1]).toBeGreaterThan(revisions[0]);
  },
);

it('works with TLS, users and an archive, and finds earlier IDs by their time', () => {
  const world = new RestoringWorld(new Prng(1), false);
  const trace: string[] = [];
  const tls = { client: { auto: true }, peer: { auto: true } };
  const archive = { s3: { bucket: 'logs', prefix: 'main' } };
  world.api.editSpec((spec) => ({ ...spec, tls, archive, ...AUTH_SPEC }));
  settle(world, trace);
  const [first, time] = [world.status.clusterID, formatTime(world.nowMs)];
  expect(world.ask(`@${formatTime(world.nowMs + 3_600_000)}`, trace)).toContain('in the future');
  for (const toTime of [time, time, 'latest']) {
    const id = toTime === 'latest' ? world.status.clusterID : first;
    world.ask(`@${toTime}`, trace);
    world.until(() => world.api.agents.size > 0, trace);
    const pod = JSON.stringify([...world.api.agents.values()]);
    for (const text of [`s3://logs/main/${id}"`, `--to-time=${toTime}`, '--peer-url=https://']) {
      expect(pod).toContain(text);
    }
    settle(world, trace);
    expect(world.status.lastRestore).toMatchObject({ request: `@${toTime}`, result: 'Restored' });
  }
});

describe('a restore that an operator without phases began', () => {
  /** As that operator leaves it: the name of the backup is all that the status has. */
  function begun(phase: (typeof PHASES)[number], seed: number): Running {
    const run = at(phase, seed);
    const { api } = run.world;
    const { restoreRequest: _, ...rest } = run.world.status;
    if (api.cluster === undefined) throw new Error('there is no cluster');
    const metadata = { ...api.cluster.metadata, annotations: {} };
    const status = { ...rest, restoring: { backupName: 'last' } };
    api.cluster = api.touch({ ...api.cluster, metadata, status });
    return run;
  }

  it.each(POINTS)('is finished from %s (seed %i)', (phase, seed) => {
    const { world, trace, clusterID } = begun(phase, seed);
    world.hash = 7;
    settle(world, trace);
    expect(world.status.lastRestore?.result).toBe('Restored');
    expect(world.status.clusterID).not.toBe(clusterID);
  });

  it.each(POINTS)('can be aborted from %s (seed %i)', (phase, seed) => {
    const { world, trace, clusterID, claims } = begun(phase, seed);
    reconcile(world, trace, { interference: { failureChance: 0 }, ageRounds: 0 });
    expect(world.ask('@abort', trace)).toBeUndefined();
    settle(world, trace);
    expect([world.status.clusterID, claimsInUse(world)]).toEqual([clusterID, claims]);
  });
});
