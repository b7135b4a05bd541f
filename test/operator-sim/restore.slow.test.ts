// Goal: a cluster that starts from a backup has one member until that one has the keys of the
// backup, whatever happens on the way; and then it is a cluster like any other. Method: histories
// by seed in the model, where the container that restores says what it did, and the member what its
// keys hash to. A failure prints its seed.
import { describe, expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import { ANNOTATION_RESTORE, LABEL_RELEASED } from '../../operator/api/labels.ts';
import { seedsOr } from '../support/seeds.ts';
import { reconcile, settle } from './history.ts';
import { BACKUP, isRestoring, RestoringWorld } from './restoring-world.ts';
import { bringBackUsers } from './users.ts';

const SEEDS = seedsOr(1, 20);

describe('a cluster from a backup', () => {
  it.each(SEEDS)('of the random seed %i is born', (seed) => {
    const world = new RestoringWorld(new Prng(seed));
    const trace: string[] = [];
    bringBackUsers(world);
    world.rounds(20, trace);
    settle(world, trace);
    expect(world.api.cluster?.status?.restored).toEqual({ file: 'x.db', revision: 15, hash: 7 });
    expect([...world.api.pods.values()].filter(isRestoring).length).toBeLessThanOrEqual(1);
  });

  it('gets no other members while the first has other keys', () => {
    const world = new RestoringWorld(new Prng(1));
    world.hash = 8;
    world.rounds(60, []);
    expect(world.reason()).toBe('RestoreFailed');
    expect(world.api.members.size).toBe(1);
    expect(world.api.cluster?.status?.clusterID).toBeUndefined();
  });

  it.each([
    [7, 'Normal', /at revision 15$/],
    ['compacted', 'Warning', /its hash was not compared$/],
  ] as const)('says whether the hash %s was compared', (hash, type, message) => {
    const world = new RestoringWorld(new Prng(1));
    world.hash = hash;
    world.rounds(20, []);
    expect(world.events.filter(({ reason }) => reason === 'Restored')).toMatchObject([
      { type, message: expect.stringMatching(message) },
    ]);
  });

  it('has the progress in its status until the data is there', () => {
    const world = new RestoringWorld(new Prng(1));
    const shown = (): unknown => world.api.cluster?.status?.restoreProgress;
    const first = { phase: 'fetching backup', bytes: 10, totalBytes: 90, bytesPerSecond: 5 };
    world.progress = first;
    world.rounds(7, []);
    expect(shown()).toMatchObject(first);
    world.progress = 'busy';
    world.rounds(3, []);
    expect(shown()).toMatchObject(first);
    for (const bytes of [20, 30]) {
      world.progress = { ...first, bytes };
      reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
      // No time passes between the two.
      expect(shown()).toMatchObject({ bytes: 20 });
    }
    world.progress = undefined;
    settle(world, []);
    expect(shown()).toBeUndefined();
  });

  it('waits for its backup', () => {
    const world = new RestoringWorld(new Prng(1));
    world.backup = undefined;
    world.rounds(5, []);
    expect(world.reason()).toBe('BackupMissing');
    expect(world.api.members.size).toBe(0);
    world.backup = BACKUP;
    const trace: string[] = [];
    settle(world, trace);
    expect(world.api.cluster?.status?.readyReplicas).toBe(3);
  });
});

describe('a cluster that runs', () => {
  it.each(SEEDS)(
    'of the random seed %i starts again from a backup, once, and its volumes are kept',
    (seed) => {
      const world = new RestoringWorld(new Prng(seed), false);
      const trace: string[] = [];
      settle(world, trace);
      const before = world.api.cluster?.status?.clusterID;
      const claims = [...world.api.claims.keys()];
      world.request();
      world.rounds(40, trace);
      settle(world, trace);
      const { status, metadata } = world.api.cluster ?? {};
      expect(status?.restored, trace.slice(-60).join('\n')).toEqual({
        file: 'x.db',
        revision: expect.any(Number),
        hash: 7,
      });
      expect(status?.restoring).toBeUndefined();
      expect(metadata?.annotations?.[ANNOTATION_RESTORE]).toBeUndefined();
      expect(status?.clusterID).not.toBe(before);
      for (const name of claims) {
        expect(world.api.claims.get(name)?.metadata.labels?.[LABEL_RELEASED]).toBe('true');
      }
    },
  );

  it('keeps its members while the request cannot be taken off, and says so', () => {
    const world = new RestoringWorld(new Prng(1), false);
    settle(world, []);
    const before = world.api.cluster?.status?.clusterID;
    world.refused.add('answerRequest');
    world.request();
    world.rounds(60, []);
    const { clusterID, conditions } = world.api.cluster?.status ?? {};
    expect([clusterID, world.api.pods.size]).toEqual([before, 3]);
    expect(findCondition(conditions, 'Applied')?.reason).toBe('WriteRefused');
    world.refused.clear();
    world.rounds(60, []);
    settle(world, []);
    expect(world.api.cluster?.status?.restored).toMatchObject({ file: 'x.db', hash: 7 });
  });

  it('keeps its members when no new Pod could be created', () => {
    const world = new RestoringWorld(new Prng(1), false);
    const trace: string[] = [];
    settle(world, trace);
    world.refused.add('createPod');
    world.api.editSpec((spec) => ({ ...spec, pod: { priorityClassName: 'unknown' } }));
    world.request();
    world.rounds(40, trace);
    expect(world.api.pods.size).toBe(3);
    expect(world.api.cluster?.status?.restoring).toBeUndefined();
    expect(trace.join('\n')).toContain('not restored: no Pod could be created');
  });

  it('goes on when the backup is not there', () => {
    const world = new RestoringWorld(new Prng(1), false);
    const trace: string[] = [];
    settle(world, trace);
    world.backup = undefined;
    world.request();
    world.rounds(5, trace);
    expect(world.api.cluster?.metadata.annotations?.[ANNOTATION_RESTORE]).toBeUndefined();
    expect(trace.some((line) => line.includes('not restored'))).toBe(true);
    expect(world.reason()).toBe('Converged');
  });
});
