// A learner joins a compressed store under writes, and so has a long log to catch up with.

import { ok } from 'node:assert';
import { LargeStore } from '../../../bench/large-store/steps.ts';
import { TestCluster } from '../../support/cluster.ts';

const MIB = 2 ** 20;
/** The least at which a store is compressed. */
const LIMIT_BYTES = 1024 * MIB;
/** A member keeps freed memory up to three quarters of its limit. */
const PEAK_BYTES_MAX = 900 * MIB;

export function joinPods(liveBytes: number): Promise<string> {
  const args = [`--quota-backend-bytes=${10 * liveBytes}`];
  return TestCluster.run({ size: 1, memoryLimitBytes: LIMIT_BYTES, args }, async (cluster) => {
    const store = new LargeStore(cluster, liveBytes);
    await store.fill();
    // The member's log keeps only its last lines, and a slow join writes many.
    ok(cluster.member('a').log.includes('compressed from now on'), 'the store is compressed');
    await store.join(true);
    const text = `a peak of ${Math.round(store.peakBytes / MIB)} MiB`;
    ok(store.peakBytes <= PEAK_BYTES_MAX, text);
    return text;
  });
}
