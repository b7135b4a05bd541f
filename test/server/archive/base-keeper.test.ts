// Goal: every base is verified once, a damaged one is replaced, and one that could not be verified
// is kept. Method: stepped time, a bucket in memory, verdicts from a list. A failure means a good
// base that is deleted, or a bad one that stays.
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import {
  BASE_RETRY_MS,
  BaseKeeper,
  type ChainBases,
  VERIFY_FIRST_RETRY_MS,
  VERIFY_RETRY_MS,
} from '../../../server/archive/base-keeper.ts';
import { createArchiveMetrics } from '../../../server/archive/metrics.ts';
import type { Verdict } from '../../../server/archive/verify-base.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';

/** The function lets time pass and the keeper work; it returns what is there then. */
function leader(
  kinds: Verdict['kind'][],
  inherited: Partial<ChainBases> = {},
): (spanMs: number) => Promise<string> {
  const [bucket, clock] = [new MemoryBucket(), new SteppedTime()];
  const chain = { chain: 'c', baseMs: 0, logBytes: 0, unverified: '', verifiedMs: 0, ...inherited };
  let attempts = 0;
  const keeper = new BaseKeeper({
    bucket,
    writer: { clusterId: 1n, memberId: 1n },
    member: {
      databaseBytes: () => 0,
      openBase: async () => ({
        at: { index: 1, term: 1 },
        timeMs: clock.wallMs(),
        digest: Promise.resolve({ revision: 1, compactRevision: -1, hash: 0 }),
        path: '/dev/null',
        sizeBytes: 0,
        close: async () => undefined,
      }),
    },
    verifier: {
      verify: async () => ({ kind: kinds[attempts++] ?? 'unknown', reason: '', segment: 'x.log' }),
      stop: async () => undefined,
    },
    clock,
    logger: SILENT_LOGGER,
    metrics: createArchiveMetrics(new MetricRegistry()),
  });
  keeper.adopt(chain);
  return async (spanMs) => {
    clock.advance(spanMs);
    await keeper.keep(chain);
    return `${bucket.files.size} files, ${attempts} attempts${chain.verifiedMs > 0 ? ', verified' : ''}`;
  };
}

it('replaces a damaged base after a pause', async () => {
  const after = leader(['damaged', 'verified']);
  expect(await after(1)).toBe('0 files, 1 attempts');
  expect(await after(BASE_RETRY_MS - 1)).toBe('0 files, 1 attempts');
  expect(await after(1)).toBe('2 files, 2 attempts, verified');
  expect(await after(VERIFY_RETRY_MS)).toBe('2 files, 2 attempts, verified');
});

it('keeps a base that it could not verify, and retries soon and then rarely', async () => {
  const after = leader(['unknown', 'unknown', 'verified']);
  expect(await after(1)).toBe('2 files, 1 attempts');
  expect(await after(VERIFY_FIRST_RETRY_MS - 1)).toBe('2 files, 1 attempts');
  expect(await after(1)).toBe('2 files, 2 attempts');
  expect(await after(VERIFY_RETRY_MS - 1)).toBe('2 files, 2 attempts');
  expect(await after(1)).toBe('2 files, 3 attempts, verified');
});

it('verifies the base that the leader before it left', async () => {
  const after = leader(['verified'], { baseMs: 1, unverified: 'base.json' });
  expect(await after(1)).toBe('0 files, 1 attempts, verified');
});
