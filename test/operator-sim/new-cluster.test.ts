// Goal: only a new, empty cluster with `auto` certificates gets authentication and compaction, and
// keeps them as long as its data. Method: simulated clusters. A failure means clients that are
// locked out, a history that is compacted unasked, or a cluster that fills up.
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import { ANNOTATION_COMPACTION, LABEL_ROLE } from '../../operator/api/labels.ts';
import { openPods, PLAIN_TEXT } from './closed.ts';
import { collectGarbage, deleteCluster } from './garbage-collector.ts';
import { reconcile, settle } from './history.ts';
import { RestoringWorld } from './restoring-world.ts';
import { World } from './world.ts';

const [DEFAULTS, NONE] = [
  [true, '1h'],
  [false, undefined],
];

function round(world: World): void {
  world.pass(10_000);
  reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
  collectGarbage(world);
}

function settled(spec, world = new World(spec, new Prng(1))): World {
  world.api.createCluster({ replicas: 3, ...spec }, world.nowMs);
  settle(world, []);
  return world;
}

/** Whether authentication is on, and the retention that all members have. */
function settingsOf({ users, api }: World) {
  const flags = [...api.pods.values()].map(({ spec }) =>
    spec.containers[0].args.find((arg) => arg.startsWith('--auto-compaction-retention=')),
  );
  expect(new Set(flags).size).toBe(1);
  return [users.isEnabled, flags[0]?.split('=')[1]];
}

function applyAgain(world: World): void {
  deleteCluster(world, 'background');
  while (world.api.cluster !== undefined) round(world);
  collectGarbage(world);
  settled({}, world);
}

function loseStatus(world: World): void {
  world.api.cluster = { ...world.api.cluster, status: undefined };
  settle(world, []);
}

it.each([
  [{}, DEFAULTS],
  [{ storage: { medium: 'EmptyDir' } }, DEFAULTS],
  [{ auth: { enabled: false } }, [false, '1h']],
  [{ options: { autoCompactionRetention: '0' } }, [true, '0']],
  [{ options: { autoCompactionMode: 'revision', autoCompactionRetention: '9' } }, [true, '9']],
  [PLAIN_TEXT, NONE],
  [{ tls: { client: { enabled: false } } }, NONE],
  [{ tls: { client: { clientCertAuth: false } } }, NONE],
  [{ tls: { client: { ignoreCommonName: true } } }, NONE],
])('a new cluster of %j has %j', (spec, expected) => {
  expect(settingsOf(settled(spec))).toEqual(expected);
});

it("an edit that would take root's only login away is not applied", () => {
  const world = settled({ replicas: 1 });
  world.api.editSpec((spec) => ({ ...spec, tls: { client: { clientCertAuth: false } } }));
  for (let count = 0; count < 5; count++) round(world);
  expect(findCondition(world.api.cluster.status.conditions, 'Ready')).toMatchObject({
    reason: 'InvalidSpec',
    message: expect.stringContaining('auth.enabled: false'),
  });
  world.api.editSpec((spec) => ({ ...spec, auth: { enabled: false } }));
  settle(world, []);
  expect(openPods(world, 'client')).toHaveLength(1);
});

const OPEN = { tls: { client: { enabled: false } }, auth: { enabled: false } };

it.each([1, 5, 15, 30, 100])('a rollback closes what an edit has opened %i rounds ago', (count) => {
  const world = settled({});
  world.api.editSpec((spec) => ({ ...spec, ...OPEN }));
  for (let done = 0; done < count; done++) round(world);
  if (count === 100)
    expect([openPods(world, 'client').length, world.users.isEnabled]).toEqual([3, false]);
  world.api.editSpec(() => ({ replicas: 3 }));
  settle(world, []);
  expect([openPods(world, 'client'), world.users.isEnabled]).toEqual([[], true]);
});

function edited(world: World, ...specs): World {
  for (const spec of specs) {
    world.api.editSpec(() => ({ replicas: 1, ...spec }));
    settle(world, []);
  }
  return world;
}

it('authentication stays off while root could not log in', () => {
  const world = edited(settled({ replicas: 1 }), OPEN, { tls: OPEN.tls });
  expect(world.users.isEnabled).toBe(false);
  expect(edited(world, {}).users.isEnabled).toBe(true);
});

it('a rollback brings back authentication that the cluster had kept without a field', () => {
  const world = settled({ replicas: 1, auth: { enabled: false } });
  edited(world, { auth: { enabled: true } }, { auth: { enabled: false } }, {});
  expect(world.users.isEnabled).toBe(false);
  edited(world, { auth: { enabled: true } }, {}, { auth: { enabled: false } }, {});
  expect(world.users.isEnabled).toBe(true);
});

it('a trial of TLS that was undone does not come back', () => {
  const world = settled({ replicas: 1, ...PLAIN_TEXT });
  edited(world, { tls: { client: {} } }, PLAIN_TEXT, { tls: OPEN.tls }, PLAIN_TEXT);
  expect(openPods(world, 'client')).toHaveLength(1);
});

it('a trial of authentication that was undone by its field does not come back', () => {
  const world = settled({ replicas: 1, tls: { client: { clientCertAuth: false } } });
  edited(world, {}, { auth: { enabled: true } }, { auth: { enabled: false } }, {});
  expect(world.users.isEnabled).toBe(false);
});

it('a rollback brings back the authentication of a restored cluster', () => {
  const restored = { bootstrap: { restore: { backupName: 'last' } } };
  const world = new RestoringWorld(new Prng(1));
  world.users.isEnabled = true;
  world.users.users.set('root', { isAdmin: true });
  edited(settled({ replicas: 1, ...restored }, world), { ...restored, auth: { enabled: false } });
  expect(world.users.isEnabled).toBe(false);
  expect(edited(world, restored).users.isEnabled).toBe(true);
});

it('a rollback brings back the authentication of a restored cluster that has returned', () => {
  const world = new RestoringWorld(new Prng(1));
  world.users.isEnabled = true;
  world.users.users.set('root', { isAdmin: true });
  settled({ replicas: 1, bootstrap: { restore: { backupName: 'last' } } }, world);
  deleteCluster(world, 'background');
  while (world.api.cluster !== undefined) round(world);
  collectGarbage(world);
  edited(settled({ replicas: 1 }, world), { auth: { enabled: false } });
  expect(world.users.isEnabled).toBe(false);
  expect(edited(world, {}).users.isEnabled).toBe(true);
});

it('a cluster that has always been open stays so without its opt-outs', () => {
  const world = settled(OPEN);
  world.api.editSpec(() => ({ replicas: 3 }));
  settle(world, []);
  expect([openPods(world, 'client').length, world.users.isEnabled]).toEqual([3, false]);
});

it('a restored cluster has neither', () => {
  const spec = { bootstrap: { restore: { backupName: 'last' } } };
  expect(settingsOf(settled(spec, new RestoringWorld(new Prng(1))))).toEqual(NONE);
});

it('the Service has no member before authentication is on', () => {
  const world = new World({ replicas: 1 }, new Prng(1));
  const isServing = () =>
    [...world.api.pods.values()].some(({ metadata }) => metadata.labels[LABEL_ROLE] === 'voter');
  for (let count = 0; count < 100 && !isServing(); count++) round(world);
  expect([isServing(), world.users.isEnabled]).toEqual([true, true]);
});

it.each([applyAgain, loseStatus])('the defaults last as long as the data: %o', (event) => {
  const world = settled({});
  event(world);
  expect(settingsOf(world)).toEqual(DEFAULTS);
});

it.each([applyAgain, loseStatus])('authentication that was turned off stays off: %o', (event) => {
  const world = settled({ replicas: 1, auth: { enabled: false } });
  world.api.editSpec(() => ({ replicas: 1 }));
  event(world);
  expect(settingsOf(world)).toEqual([false, '1h']);
});

it.each([applyAgain, loseStatus, () => {}])('an older cluster gets neither: %o', (event) => {
  const world = settled({ replicas: 1, tls: { client: { clientCertAuth: false } } });
  world.api.editSpec(() => ({ replicas: 1 }));
  settle(world, []);
  event(world);
  expect(settingsOf(world)).toEqual(NONE);
  for (const { metadata } of world.api.claims.values())
    expect(metadata.annotations).not.toHaveProperty([ANNOTATION_COMPACTION]);
});
