// Goal: outside its maintenance window no healthy member is restarted, and nothing else waits for
// the window. Method: the planner in the model, with the clock moved into and out of the window. A
// failure means a restart at peak time, or a repair that waits for the weekend.
import { describe, expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import type { EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import { ANNOTATION_IGNORE_WINDOW, ANNOTATION_IMAGE } from '../../operator/api/labels.ts';
import { formatTime } from '../../operator/api/time.ts';
import { fill } from './faults.ts';
import { reconcile, settle } from './history.ts';
import { World } from './world.ts';

const WINDOW = { days: ['Sat'], from: '22:00', until: '04:00', timeZone: 'Europe/Berlin' } as const;
/** The model starts on Friday, 15 January 2027, at 08:00 UTC. */
const OPEN_MS = Date.parse('2027-01-16T21:00:00Z');
const CHANGES: readonly EtcdClusterSpec[] = [
  { options: { snapshotCount: 5_000 } },
  { pod: { annotations: { 'kubectl.kubernetes.io/restartedAt': 'now' } } },
  { version: '3.7.1' },
  { version: '3.6.12' },
  { replacement: { rolloutAfter: '2027-01-15T08:30:00Z' } },
];

function changed(change: EtcdClusterSpec, base: EtcdClusterSpec = {}): World {
  const spec = { replicas: 3, version: '3.7.0', maintenance: { window: WINDOW }, ...base };
  const world = new World(spec, new Prng(1));
  settle(world, []);
  world.pass(3_600_000);
  world.api.editSpec((old) => ({ ...old, ...change }));
  return world;
}

function rounds(world: World, count: number): void {
  for (let round = 0; round < count; round++) {
    world.pass(10_000);
    reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
  }
}

function pods({ api }: World): readonly unknown[] {
  return [...api.pods.values()].map(({ metadata }) => metadata.uid);
}

function reason({ api }: World): string | undefined {
  return findCondition(api.cluster?.status?.conditions, 'Progressing')?.reason;
}

it.each(CHANGES)('%j waits for the window', (change) => {
  const world = changed(change);
  const before = pods(world);
  rounds(world, 20);
  expect([reason(world), pods(world)]).toEqual(['OutsideWindow', before]);
  expect(world.etcd.downgradeTarget).toBeUndefined();
  world.pass(OPEN_MS - world.nowMs);
  settle(world, []);
  expect(pods(world).filter((uid) => before.includes(uid))).toEqual([]);
});

it.each([
  ['2027-01-16T20:59:00Z', false],
  ['2027-01-16T21:00:00Z', true],
  ['2027-01-17T02:59:00Z', true],
  ['2027-01-17T03:00:00Z', false],
  ['2027-01-17T21:30:00Z', false],
  ['2027-01-16T01:00:00Z', false],
  // Summer time.
  ['2027-07-17T20:00:00Z', true],
  ['2027-07-18T02:00:00Z', false],
])('at %s the window is open: %s', (time, isOpen) => {
  // Certificates would expire in the months that pass at once.
  const world = changed({ version: '3.7.1' }, { tls: { default: 'PlainText' } });
  world.pass(Date.parse(time) - 10_000 - world.nowMs);
  rounds(world, 1);
  expect([formatTime(world.nowMs), reason(world) !== 'OutsideWindow']).toEqual([time, isOpen]);
});

it('a time zone that does not exist is reported', () => {
  const window = { ...WINDOW, timeZone: 'Mars/Olympus' };
  const world = changed({ version: '3.7.1', maintenance: { window } });
  rounds(world, 3);
  expect(JSON.stringify(world.api.cluster?.status)).toContain('Mars/Olympus is not a time zone');
});

it('the window is ignored for the generation that is named, and no later one', () => {
  const world = changed({ version: '3.7.1' });
  const { api } = world;
  if (api.cluster === undefined) throw new Error('there is no cluster');
  const annotations = { [ANNOTATION_IGNORE_WINDOW]: String(api.cluster.metadata.generation) };
  api.cluster = { ...api.cluster, metadata: { ...api.cluster.metadata, annotations } };
  settle(world, []);
  api.editSpec((spec) => ({ ...spec, version: '3.7.2' }));
  rounds(world, 10);
  expect([reason(world), api.cluster.status?.version]).toEqual(['OutsideWindow', '3.7.1']);
});

describe('while an upgrade waits for the window', () => {
  it('a lost Pod returns with the image it had', () => {
    const world = changed({ version: '3.7.1' });
    for (const pod of [...world.api.pods.values()].slice(0, 1)) world.finishPod(pod);
    rounds(world, 20);
    const images = [...world.api.pods.values()].map(
      ({ metadata }) => metadata.annotations?.[ANNOTATION_IMAGE]?.split(':')[1],
    );
    expect(images).toEqual(['v3.7.0', 'v3.7.0', 'v3.7.0']);
  });

  it('a lost member is replaced, and the cluster scales', () => {
    const world = changed({ version: '3.7.1' });
    const [lost] = world.api.pods.values();
    if (lost === undefined) throw new Error('there is no Pod');
    world.finishPod(lost);
    world.api.claims.delete(`data-${lost.metadata.name}`);
    for (const replicas of [3, 5, 3]) {
      world.api.editSpec((spec) => ({ ...spec, replicas }));
      rounds(world, 80);
      expect(world.etcd.healthyVoters()).toHaveLength(replicas);
    }
    expect(world.api.members.has(lost.metadata.name)).toBe(false);
  });
});

it('a full database gets its larger quota at once', () => {
  const world = changed({}, { storage: { autoGrow: { limit: '64Gi' } } });
  const before = pods(world);
  for (let count = 0; count < 20 && world.api.cluster?.status?.grown === undefined; count++) {
    fill(world);
    rounds(world, 5);
  }
  settle(world, []);
  expect(world.nowMs).toBeLessThan(OPEN_MS);
  expect(pods(world).filter((uid) => before.includes(uid))).toEqual([]);
});
