// Goal: a change of the operator or of the spec reaches the Pods that need it, and no others.
// Method: simulated clusters. A failure means a roll to a wrong image, or a restore that stays
// stuck.

import { expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { RELEASE } from '../../../lib/base/release.ts';
import { DEFAULTS } from '../../../operator/api/defaults.ts';
import type { Observed } from '../../../operator/model/observed.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { settle } from '../../operator-sim/history.ts';
import { RestoringWorld } from '../../operator-sim/restoring-world.ts';
import { World } from '../../operator-sim/world.ts';

it.each([
  ['3.7.1', `v${RELEASE}`],
  ['3.8.2', `v${RELEASE}`],
  ['3.7.0', 'v3.7.0'],
  ['3.8.3', 'v3.8.3'],
])('after the default has risen to 3.8.2, version %s runs the tag %s', (version, tag) => {
  const { version: today } = DEFAULTS;
  onTestFinished(() => void Object.assign(DEFAULTS, { version: today }));
  Object.assign(DEFAULTS, { version: '3.8.2' });
  const world = new World({ replicas: 1, version }, new Prng(1));
  settle(world, []);
  const seen = structuredClone(world.observe(0)) as Observed;
  expect(seen.pods[0]?.spec.containers[0].image).toBe(`${DEFAULTS.repository}:${tag}`);
  const container = { waitingReason: 'ImagePullBackOff' };
  Object.assign(seen.pods[0] ?? {}, { status: { phase: 'Pending', ready: false, container } });
  const { conditions } = plan({ ...seen, statuses: new Map() }, world.nowMs).status;
  expect(JSON.stringify(conditions).includes('implements version 3.8.2')).toBe(
    tag !== `v${RELEASE}`,
  );
});

it('replaces a failing restore Pod when backupPods has changed, and leaves a working one', () => {
  const world = new RestoringWorld(new Prng(1));
  world.progress = 'busy';
  world.rounds(8, []);
  const replaces = (backupPods: object | undefined, problem?: string): boolean => {
    const seen = structuredClone(world.observe(0)) as Observed;
    Object.assign(seen.cluster.spec, { backupPods });
    Object.assign(seen.pods[0] ?? {}, { status: { phase: 'Pending', ready: false, problem } });
    const { status } = plan({ ...seen, statuses: new Map() }, world.nowMs);
    return status.conditions?.some(({ reason }) => reason === 'Repairing') === true;
  };
  const larger = { resources: { limits: { memory: '2Gi' } } };
  expect([
    replaces(larger, 'OOMKilled'),
    replaces(larger),
    replaces(undefined, 'OOMKilled'),
  ]).toEqual([true, false, false]);
});
