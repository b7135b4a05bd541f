// Goal: a restore begins at the newest base before the moment, takes the segments that lead there
// without a gap, and says what is missing and up to where it could go. Method: listings written by
// hand. A failure means a restore of another moment, or a refusal that helps nobody.
import { describe, expect, it } from 'vitest';
import { at } from '../../../lib/base/assert.ts';
import {
  checkReaches,
  chooseBase,
  type FoundBase,
  segmentsAfter,
} from '../../../server/archive/find-replay.ts';
import {
  baseName,
  type ChainListing,
  listChains,
  segmentName,
  snapshotName,
} from '../../../server/archive/names.ts';
import { expiredFiles, expiredNames } from '../../../server/archive/plan-retention.ts';

const WRITER = { clusterId: 0xabcn, memberId: 1n };
const FIRST = '2026-12-24T10-00-00.000Z';
const SECOND = '2026-12-24T12-00-00.000Z';
const NOON = Date.parse('2026-12-24T12:00:00Z');

function segments(chain: string, ...ranges: readonly (readonly [number, number])[]): string[] {
  return ranges.map(([first, last]) => segmentName(WRITER, chain, first, { index: last, term: 2 }));
}

function base(chain: string, index: number): string {
  return baseName(WRITER, chain, { index, term: 2 });
}

function found(chain: ChainListing, index: number, timeMs: number): FoundBase {
  const digest = { revision: index * 10, compactRevision: -1, hash: 0 };
  return { chain, name: 'x', base: { at: { index, term: 2 }, timeMs, digest } };
}

describe('the names of an archive', () => {
  it('are taken apart by chain, oldest first, and others are left out', () => {
    const names = [
      ...segments(SECOND, [9, 12]),
      ...segments(FIRST, [1, 4], [5, 8]),
      base(FIRST, 4),
      snapshotName(base(FIRST, 4)),
      'abc/head/0000000000000001-1.json',
      'notes.txt',
    ];
    const chains = listChains(names);
    expect(chains.map(({ chain }) => chain)).toEqual([FIRST, SECOND]);
    expect(at(chains, 0).segments.map(({ last }) => last.index)).toEqual([4, 8]);
    expect(at(chains, 0).bases.map(({ at: place }) => place.index)).toEqual([4]);
  });

  it('may be those of the folder of one cluster', () => {
    const [name = ''] = segments(FIRST, [1, 4]);
    expect(listChains([name.slice('abc/'.length)])).toMatchObject([{ cluster: '', chain: FIRST }]);
  });
});

describe('a restore', () => {
  const [chain] = listChains(segments(FIRST, [1, 4], [3, 6], [3, 9], [10, 12], [15, 20]));
  const listing = chain ?? { cluster: '', chain: '', bases: [], segments: [] };

  it('takes the times of who committed, not of who repeats', () => {
    const [restarted] = listChains(segments(FIRST, [1, 4], [5, 5], [6, 7], [1, 9], [10, 10]));
    const run = segmentsAfter(restarted ?? listing, 2);
    expect(run.segments.map(({ firstIndex }) => firstIndex)).toEqual([1, 5, 6, 1, 10]);
  });

  it('takes segments that overlap once, up to a gap', () => {
    const run = segmentsAfter(listing, 2);
    expect(run.segments.map(({ last }) => last.index)).toEqual([6, 9, 12]);
    expect(run.gap).toEqual({ from: 13, to: 14 });
    expect(segmentsAfter(listing, 14).segments.map(({ last }) => last.index)).toEqual([20]);
    expect(segmentsAfter(listing, 20)).toEqual({ segments: [], gap: undefined });
  });

  it('begins at the newest base that does not lie beyond the moment', () => {
    const bases = [found(listing, 1, 1000), found(listing, 5, 2000), found(listing, 9, 3000)];
    const indexOf = (target: Parameters<typeof chooseBase>[1]): number =>
      chooseBase(bases, target).base.at.index;
    expect(indexOf({ kind: 'time', timeMs: 2999 })).toBe(5);
    expect(indexOf({ kind: 'revision', revision: 50 })).toBe(5);
    expect(indexOf({ kind: 'end' })).toBe(9);
    expect(() => indexOf({ kind: 'time', timeMs: 999 })).toThrow(
      'the archive begins at 1970-01-01T00:00:01.000Z, revision 10: 1970-01-01T00:00:00.999Z is before that',
    );
  });

  it('says what is missing and what is possible', () => {
    const end = { gap: undefined, lastMs: NOON, next: undefined, head: undefined };
    const refusal = (timeMs: number, more: Partial<typeof end> | object): unknown => {
      try {
        return checkReaches(timeMs, FIRST, { ...end, ...more });
      } catch (error) {
        return error instanceof Error ? error.message : error;
      }
    };
    expect(refusal(NOON, {})).toBeUndefined();
    expect(refusal(NOON + 1, { gap: { from: 13, to: 14 } })).toBe(
      'entries 13 to 14 of the raft log are missing after 2026-12-24T12:00:00.000Z; can restore up to 2026-12-24T12:00:00.000Z',
    );
    const next = found(listing, 20, NOON + 60_000).base;
    expect(refusal(NOON + 1, { next })).toContain('or from 2026-12-24T12:01:00.000Z on');
    expect(refusal(NOON + 1, {})).toContain('the archive ends at 2026-12-24T12:00:00.000Z');
    // Nothing was written since, and the archive knows it.
    const head = { chain: FIRST, completeMs: NOON + 5000 };
    expect(refusal(NOON + 5000, { head })).toBeUndefined();
    expect(refusal(NOON + 5001, { head })).toContain('the archive ends at');
  });
});

describe('retention', () => {
  it('keeps the newest base that is old enough, and all after it', () => {
    const names = [
      ...[base(FIRST, 1), base(SECOND, 20), base(SECOND, 30), base(SECOND, 40)],
      ...segments(FIRST, [1, 10]),
      ...segments(SECOND, [20, 25], [26, 32], [33, 45]),
    ];
    const chains = listChains(names);
    const timesMs = new Map([
      [base(FIRST, 1), 100],
      [base(SECOND, 20), 200],
      [base(SECOND, 30), 300],
      [base(SECOND, 40), 400],
    ]);
    expect([...expiredNames(expiredFiles(chains, timesMs, 99))]).toEqual([]);
    const expired = [base(FIRST, 1), snapshotName(base(FIRST, 1)), ...segments(FIRST, [1, 10])];
    expect([...expiredNames(expiredFiles(chains, timesMs, 200))]).toEqual(expired);
    expect([...expiredNames(expiredFiles(chains, timesMs, 399))]).toEqual([
      ...expired,
      ...[base(SECOND, 20), snapshotName(base(SECOND, 20))],
      ...segments(SECOND, [20, 25]),
    ]);
  });
});
