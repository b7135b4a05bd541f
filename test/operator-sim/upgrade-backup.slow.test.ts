// Goal: a cluster with a backup schedule is saved before any member gets another version, once for
// each upgrade, and repairs do not wait for that. Method: histories by seed in the model, in which
// operators die and writes fail; the test says how backups end. A failure prints its seed.

import { describe, expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { RELEASE } from '../../lib/base/release.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import { API_VERSION } from '../../operator/api/etcd-cluster.ts';
import { ANNOTATION_IMAGE } from '../../operator/api/labels.ts';
import { reconcile, settle } from './history.ts';
import { BAD_TAG, World } from './world.ts';

class SavedWorld extends World {
  constructor(seed: number, medium: 'Disk' | 'EmptyDir' = 'Disk') {
    super({ replicas: 3, version: '3.7.0', storage: { medium } }, new Prng(seed));
    this.schedule(false);
    settle(this, []);
  }

  schedule(suspend: boolean): void {
    const backup = { clusterName: 'main', bucket: { volume: { claimName: 'backups' } } };
    const spec = { schedule: '0 * * * *', suspend, backup };
    const kind = 'EtcdBackupSchedule';
    this.schedules = [{ apiVersion: API_VERSION, kind, metadata: { name: 'hourly' }, spec }];
  }

  /** Returns the reason of Progressing some minutes later. */
  rounds(): string | undefined {
    for (let round = 0; round < 30; round++) {
      this.pass(10_000);
      const diesAfter = this.prng.chance(0.2) ? { diesAfter: this.prng.below(3) } : {};
      reconcile(this, [], { interference: { failureChance: 0.1, ...diesAfter }, ageRounds: 0 });
    }
    return findCondition(this.api.cluster?.status?.conditions, 'Progressing')?.reason;
  }

  upgrade(version: string): string | undefined {
    this.api.editSpec((spec) => ({ ...spec, version }));
    return this.rounds();
  }

  endBackups(phase: 'Succeeded' | 'Failed'): void {
    for (const [name, backup] of this.backups)
      this.backups.set(name, { ...backup, status: { phase } });
  }

  get tags(): readonly unknown[] {
    return [...this.api.pods.values()].map(
      ({ metadata }) => metadata.annotations?.[ANNOTATION_IMAGE]?.split(':')[1],
    );
  }

  get podUids(): readonly unknown[] {
    return [...this.api.pods.values()].map(({ metadata }) => metadata.uid);
  }
}

describe.each([
  ['Disk', '3.7.1'],
  ['Disk', '3.6.5'],
  ['EmptyDir', '3.7.1'],
] as const)('a change of members on %s to %s', (medium, version) => {
  it.each([1, 2, 3])('of seed %i begins when its backup is stored', (seed) => {
    const world = new SavedWorld(seed, medium);
    const before = world.podUids;
    expect(world.backups.size).toBe(0);
    expect(world.upgrade(version)).toBe('BackingUp');
    world.endBackups('Failed');
    expect(world.rounds()).toBe('UpgradeBackupFailed');
    world.backups.clear();
    expect(world.rounds()).toBe('BackingUp');
    expect(world.podUids).toEqual(before);
    world.endBackups('Succeeded');
    settle(world, []);
    expect(world.api.cluster?.status?.version).toBe(version);
    expect(world.backups.size).toBe(1);
  });
});

it('takes a new backup for a second upgrade to the same version', () => {
  const world = new SavedWorld(1);
  for (const version of ['3.7.1', '3.7.0', '3.7.1']) {
    expect(world.upgrade(version)).toBe('BackingUp');
    world.endBackups('Succeeded');
    settle(world, []);
  }
  expect(world.backups.size).toBe(3);
});

it('adds missing members meanwhile, and goes on when the schedule is suspended', () => {
  const world = new SavedWorld(1);
  world.api.editSpec((spec) => ({ ...spec, replicas: 4 }));
  world.upgrade('3.7.1');
  expect(world.rounds()).toBe('BackingUp');
  expect(world.api.cluster?.status?.readyReplicas).toBe(4);
  world.schedule(true);
  settle(world, []);
  expect(world.api.cluster?.status?.version).toBe('3.7.1');
});

it.each([1, 2, 3])(
  'recreates %i lost Pods with the old image until the backup is stored',
  (count) => {
    const world = new SavedWorld(count);
    world.upgrade('3.7.1');
    for (const pod of [...world.api.pods.values()].slice(0, count)) world.finishPod(pod);
    expect(world.rounds()).toBe('BackingUp');
    expect(world.tags).toEqual(['v3.7.0', 'v3.7.0', 'v3.7.0']);
    world.endBackups('Succeeded');
    settle(world, []);
    expect(world.tags).toEqual(Array(3).fill(`v${RELEASE}`));
  },
);

it('does not hold on to an image that cannot be pulled', () => {
  const world = new SavedWorld(1);
  world.api.editSpec((spec) => ({ ...spec, image: { tag: BAD_TAG } }));
  world.rounds();
  world.endBackups('Succeeded');
  world.rounds();
  expect(world.tags).toContain(BAD_TAG);
  world.api.editSpec((spec) => ({ ...spec, image: {} }));
  world.upgrade('3.7.1');
  expect(world.tags.toSorted()).toEqual([`v${RELEASE}`, 'v3.7.0', 'v3.7.0']);
});
