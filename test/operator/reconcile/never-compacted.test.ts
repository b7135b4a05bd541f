// Goal: the status names a cluster that is never compacted before it is full, and changes nothing
// else. Method: a simulated cluster at rest, whose members report other sizes.

import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import { observeCompaction } from '../../../operator/controller/observe-compaction.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { settle } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';

const GIB = 2 ** 30;

function clusterWith(options = { autoCompactionRetention: '0' }) {
  const world = new World({ replicas: 3, version: '3.7.0', options }, new Prng(1));
  settle(world, []);
  const rest = world.observe(0);
  let { cluster } = rest;
  /** `answer` is the leader's to "were you ever compacted?". Without a size, nobody answers. */
  const round = async (bytes: number | undefined, answer: boolean | 'fails', dbQuotaBytes?) => {
    const sizes = { dbSizeBytes: bytes, dbInUseBytes: bytes, dbQuotaBytes };
    const statuses = new Map(
      [...rest.statuses].map(([name, status]) => [
        name,
        bytes === undefined ? { kind: 'failed', message: 'refused' } : { ...status, ...sizes },
      ]),
    );
    const asked: string[] = [];
    const endpoints = [...statuses.keys()].map((name) => ({ name, url: '' }));
    const found = await observeCompaction({ cluster, statuses }, endpoints, async ({ name }) => {
      asked.push(name);
      if (answer === 'fails') throw new Error('deadline exceeded');
      return answer;
    });
    const result = plan({ ...rest, cluster, statuses, ...found }, world.nowMs);
    cluster = { ...cluster, status: result.status };
    return { ...result, asked, note: findCondition(result.status.conditions, 'NeverCompacted') };
  };
  return { round, atRest: rest.cluster.status };
}

it('appears past half of the quota, and leaves the cluster ready and untouched', async () => {
  const { round, atRest } = clusterWith();
  expect(await round(GIB, false, 2 * GIB)).toMatchObject({ asked: [], note: undefined });
  const { note, asked, actions, status } = await round(GIB + 1, false, 2 * GIB);
  expect(note).toMatchObject({ status: 'True', reason: 'HalfOfQuotaUsed' });
  expect(note.message).toContain('set options.autoCompactionRetention');
  expect([asked, actions]).toEqual([[atRest.leader], []]);
  expect(status.conditions.filter((each) => each !== note)).toEqual(atRest.conditions);
});

it('ends with a compaction or a larger quota, but not with a missing answer', async () => {
  const { round } = clusterWith();
  const has = async (...args) => (await round(...args)).note !== undefined;
  expect(await has(1.2 * GIB, 'fails')).toBe(false);
  expect(await has(1.2 * GIB, false)).toBe(true);
  expect(await has(1.2 * GIB, 'fails')).toBe(true);
  expect(await has(undefined, true)).toBe(true);
  expect(await has(1.2 * GIB, false, 4 * GIB)).toBe(false);
  expect(await has(2.1 * GIB, false, 4 * GIB)).toBe(true);
  expect(await has(2.1 * GIB, true, 4 * GIB)).toBe(false);
});

it("takes the spec's quota for members that report none, and names a long retention", async () => {
  const compaction = { autoCompactionMode: 'periodic', autoCompactionRetention: '72h' };
  const { round } = clusterWith({ quotaBackendBytes: '1Gi', ...compaction });
  expect((await round(0.4 * GIB, false)).note).toBeUndefined();
  expect((await round(0.6 * GIB, false)).note.message).toContain('Retention is 72h: shorten it');
});
