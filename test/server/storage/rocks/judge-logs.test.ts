// Goal: the judgement of a store's logs tells a whole store, one whose end comes back from the raft
// log, and one that lost writes for good. Method: a table of logs by hand, each case one change of
// a whole store. A failure means a start on a store with a hole, or none on a good one.

import { expect, it } from 'vitest';
import {
  judgeLogs,
  type LogSummary,
  type ManifestView,
} from '../../../../server/storage/rocks/opening/validate-logs.ts';

/** Tables hold all before 12.log, and the column of small records all before 13.log. */
const MANIFEST: ManifestView = {
  number: 5,
  columns: new Map([
    [0, { name: 'default', logNumber: 12, hasTables: true }],
    [1, { name: 'meta', logNumber: 13, hasTables: true }],
  ]),
  tablesSequence: 899,
  firstLogNumber: 12,
  isFirstLogNamed: true,
  firstLogAfter: 799,
};

/** A log with the writes from `first` up to the one before `next`. */
function log(number: number, first?: number, next?: number, end: LogSummary['end'] = 'clean') {
  const goodBytes = (next ?? 0) * 10;
  return { name: `${number}.log`, number, first, next, end, goodBytes, tailStart: 0 };
}

const LOGS = [log(12, 800, 900), log(13, 900, 950), log(15, 950, 990)];
const [L12, L13, L15] = LOGS;
const SYNCED = new Map([['12.log', 9000]]);

it.each<[string, readonly (LogSummary | undefined)[], ReadonlyMap<string, number>, string]>([
  ['all logs', LOGS, SYNCED, 'whole'],
  ['a write under way', [L12, L13, log(15, 950, 980, 'torn')], SYNCED, 'whole'],
  ['a new log without writes', [...LOGS, log(17)], SYNCED, 'whole'],
  ['a synced log that is in tables by now', LOGS, new Map([['11.log', 5]]), 'whole'],
  ['the first log missing', [L13, L15], new Map(), 'lost: 000012.log is missing'],
  ['no log', [], new Map(), 'lost: its log is missing'],
  [
    'a synced log cut',
    [log(12, 800, 890), L13, L15],
    SYNCED,
    'lost: 12.log ends at byte 8900 of 9000',
  ],
  ['a log between others empty', [L12, log(13), L15], SYNCED, 'early: 13.log is empty'],
  [
    'the end of the last log damaged',
    [L12, L13, log(15, 950, 960, 'damaged')],
    SYNCED,
    'early: 15.log is damaged at byte 9600',
  ],
  [
    'a log cut that tables go beyond',
    [log(12, 800, 880, 'torn'), L13],
    new Map(),
    'lost: 12.log is damaged at byte 8800',
  ],
  [
    'the last logs gone, and tables go beyond',
    [log(12, 800, 850)],
    new Map(),
    'lost: 12.log was cut',
  ],
])('%s', (_, logs, synced, expected) => {
  const found = logs.filter((one) => one !== undefined);
  const verdict = judgeLogs(MANIFEST, found, synced);
  expect('reason' in verdict ? `${verdict.kind}: ${verdict.reason}` : verdict.kind).toBe(expected);
});

it('names what must go before the store is opened', () => {
  const hole = [log(12, 800, 920, 'damaged'), log(13, 930, 950), log(15, 950, 990)];
  expect(judgeLogs(MANIFEST, hole, SYNCED)).toMatchObject({
    kind: 'early',
    damaged: [{ name: '12.log' }],
    unusable: [{ name: '13.log' }, { name: '15.log' }],
  });
});
