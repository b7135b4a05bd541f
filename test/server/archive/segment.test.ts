// Goal: a segment gives back exactly the entries and times that went in, and one that is damaged,
// cut off or under a wrong name is refused by name. Method: segments written by RecentLog, then
// changed in every byte and cut at every length. A failure means that a restore could apply a log
// that never was.
import { describe, expect, it } from 'vitest';
import { at } from '../../../lib/base/assert.ts';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { ArchiveError } from '../../../server/archive/archive-error.ts';
import type { SegmentName } from '../../../server/archive/names.ts';
import { RecentLog } from '../../../server/archive/recent-log.ts';
import { readSegment, type Segment } from '../../../server/archive/segment.ts';
import type { Entry } from '../../../server/raft/types.ts';

const LEASES = { minTtlSeconds: 2, keepsCheckpoints: true };
const DIGEST = { revision: 7, compactRevision: 5, hash: 123 };

function entry(index: number, term: number = 3): Entry {
  return { type: 0, index, term, data: utf8Bytes(`command ${index}`) };
}

function write(entries: readonly Entry[], timeMs: number, digests = [DIGEST]): Segment {
  const recent = new RecentLog({ index: at(entries, 0).index - 1, term: 3 }, LEASES);
  recent.add(entries, timeMs);
  recent.finishSegment(digests);
  return at(recent.segmentsAfter(0), 0);
}

function nameOf({ after, last }: Segment): SegmentName {
  return { name: 'x.log', firstIndex: after.index + 1, last };
}

describe('a segment', () => {
  it('gives back entries, times, settings and digests', () => {
    const entries = [entry(5), entry(6), { ...entry(7, 4), data: new Uint8Array() }];
    const segment = write(entries, 1_790_000_000_123);
    const read = readSegment(segment.bytes, nameOf(segment));
    expect(read).toMatchObject({ after: { index: 4, term: 3 }, leases: LEASES, digests: [DIGEST] });
    expect(read.entries).toEqual(entries);
    expect(read.timesMs).toEqual([1_790_000_000_123, 1_790_000_000_123, 1_790_000_000_123]);
  });

  it('is refused when a byte is another one', () => {
    const segment = write([entry(5), entry(6)], 1000);
    const name = nameOf(segment);
    const whole = readSegment(segment.bytes, name);
    for (let position = 0; position < segment.bytes.length; position++) {
      const damaged = segment.bytes.slice();
      damaged[position] = (damaged[position] ?? 0) ^ 1;
      // Padding and bits that say the same thing in another way change nothing.
      const read = attempt(() => readSegment(damaged, name));
      if (!(read instanceof ArchiveError)) expect(read).toEqual(whole);
    }
  });

  it('is refused when it was cut off', () => {
    const segment = write([entry(5), entry(6)], 1000, []);
    for (let length = 0; length < segment.bytes.length; length++) {
      const read = attempt(() => readSegment(segment.bytes.slice(0, length), nameOf(segment)));
      expect(read, `${length} bytes`).toBeInstanceOf(ArchiveError);
    }
  });

  it('is refused under the name of another', () => {
    const segment = write([entry(5), entry(6)], 1000);
    const other = { ...nameOf(segment), last: { index: 7, term: 3 } };
    expect(() => readSegment(segment.bytes, other)).toThrow('x.log is damaged');
  });
});

describe('the recent log', () => {
  const limits = { segmentBytesMax: 300, totalBytesMax: 2000 };

  it('forgets the oldest entries when too many wait', () => {
    const recent = new RecentLog({ index: 0, term: 0 }, LEASES, limits);
    for (let index = 1; index <= 500; index++) recent.add([entry(index)], index);
    recent.finishSegment([]);
    expect(recent.sizeBytes).toBeLessThanOrEqual(limits.totalBytesMax);
    expect(at(recent.segmentsAfter(0), 0).after.index).toBeGreaterThan(0);
    expect(recent.lastFinished?.index).toBe(500);
  });

  it('begins anew behind a snapshot of the leader', () => {
    const recent = new RecentLog({ index: 0, term: 0 }, LEASES);
    recent.add([entry(1), entry(2)], 1);
    recent.add([entry(9)], 2);
    recent.finishSegment([]);
    expect(recent.segmentsAfter(0).map(({ after }) => after)).toEqual([{ index: 8, term: 0 }]);
  });

  it('never dates an entry before the one it follows', () => {
    const recent = new RecentLog({ index: 0, term: 0 }, LEASES);
    recent.add([entry(1)], 2000);
    recent.add([entry(2)], 1000);
    recent.finishSegment([]);
    const segment = at(recent.segmentsAfter(0), 0);
    expect(readSegment(segment.bytes, nameOf(segment)).timesMs).toEqual([2000, 2000]);
  });
});

function attempt<Result>(work: () => Result): Result | unknown {
  try {
    return work();
  } catch (error) {
    return error;
  }
}
