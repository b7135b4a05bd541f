// Goal: no legal frame costs more than it should, however many streams are open: none holds up the
// event loop, and with it everybody else. Method: a table of floods against a connection with all
// the streams it may have, each waiting for a window to send its answer. A row limits the most
// expensive turn to a percentage of a fixed amount of work, because machines differ. The best of
// some tries counts: code is compiled and garbage collected at any time. A failure means that one
// client can freeze a member.

import { expect, test } from 'vitest';
import { SPREAD } from '../../../lib/base/number-map.ts';
import { FrameType } from '../../../server/http2/frames.ts';
import { CONCURRENT_STREAMS_MAX } from '../../../server/http2/limits.ts';
import { threadTimeMs } from '../../support/thread-time.ts';
import { frame, setting, uint32 } from '../http2/peer.ts';
import { HostileClient } from './hostile-client.ts';

const TRIES = 20;
const TURNS_MAX = 10;
const ANSWER = '/test.Hostile/Answer';
const NEVER = '/test.Hostile/Never';
const PAUSE = '/test.Hostile/Pause';

/** One attack: its name, the limit of a turn, and what is done after all streams are open. */
type Row = readonly [name: string, percentMax: number, attack: (client: HostileClient) => void];

/** Turn after turn full of frames, until the server has had enough. */
function flood(make: (i: number, client: HostileClient) => Uint8Array) {
  return (client: HostileClient): void => {
    client.open(CONCURRENT_STREAMS_MAX, ANSWER);
    let i = 0;
    for (let turn = 0; turn < TURNS_MAX && !client.isClosed; turn++) {
      client.flood(() => make(i++, client));
    }
  };
}

function manySettings(i: number): number[] {
  return Array.from({ length: 2700 }, (_, k) => setting(1, i + k)).flat();
}

/** Each open stream in turn. */
const streamOf = (i: number): number => 2 * (i % CONCURRENT_STREAMS_MAX) + 1;

/** Frames on a stream whose service takes no more, then the service goes on. */
function holdAndResume(pieceBytes: number) {
  return (client: HostileClient): void => {
    client.open(1, PAUSE);
    const piece = frame(FrameType.data, 0, 1, new Uint8Array(pieceBytes));
    // As many bytes as the stream's window lets through, and a little less.
    const turns = Math.floor(((1 << 20) - 100) / (Math.ceil(65_536 / piece.length) * pieceBytes));
    for (let turn = 0; turn < turns; turn++) client.flood(() => piece);
    client.measure(() => client.calls[0]?.resume());
  };
}

/** Stream ids that have one place in a map that spreads them in the way everybody can read. */
function collidingIds(): number[] {
  let inverse = 1;
  for (let i = 0; i < 5; i++) inverse = Math.imul(inverse, 2 - Math.imul(SPREAD, inverse));
  return Array.from({ length: 1 << 17 }, (_, i) => Math.imul(inverse, (5 << 17) + i))
    .filter((id) => id > 0 && (id & 1) === 1)
    .sort((a, b) => a - b)
    .slice(0, CONCURRENT_STREAMS_MAX);
}

const ROWS: readonly Row[] = [
  [
    'frames on streams with chosen ids',
    30,
    (client) => {
      const ids = collidingIds();
      for (const id of ids) {
        client.skipTo(id);
        client.open(1, ANSWER);
      }
      let i = 0;
      client.flood(() => frame(8, 0, ids.at(-1 - (i++ % 100)) ?? 1, uint32(1)));
    },
  ],
  ['SETTINGS, a larger window each', 50, flood((i) => frame(4, 0, 0, setting(4, i)))],
  ['SETTINGS, a window that comes and goes', 50, flood((i) => frame(4, 0, 0, setting(4, i % 2)))],
  ['SETTINGS without a change', 30, flood(() => frame(4, 0, 0, setting(4, 0)))],
  ['SETTINGS of 2700 settings', 30, flood((i) => frame(4, 0, 0, manySettings(i)))],
  ['acks of SETTINGS', 30, flood(() => frame(4, 1, 0))],
  ['PING', 30, flood(() => frame(6, 0, 0, new Uint8Array(8)))],
  ['PRIORITY', 30, flood((i) => frame(2, 0, streamOf(i), [0, 0, 0, 0, 0]))],
  ['WINDOW_UPDATE of 1 for a stream', 30, flood((i) => frame(8, 0, streamOf(i), uint32(1)))],
  ['WINDOW_UPDATE of 1 for all', 30, flood(() => frame(8, 0, 0, uint32(1)))],
  ['RST_STREAM', 30, flood((i) => frame(3, 0, streamOf(i), uint32(8)))],
  ['GOAWAY', 30, flood(() => frame(7, 0, 0, new Uint8Array(8)))],
  ['unknown frames', 30, flood(() => frame(0x33, 0, 0))],
  ['empty DATA', 30, flood((i) => frame(0, 0, streamOf(i)))],
  ['DATA of padding', 30, flood((i) => frame(0, 8, streamOf(i), [1, 0]))],
  ['DATA of a byte', 30, flood((i) => frame(0, 0, streamOf(i), [0]))],
  ['empty CONTINUATION', 30, flood((i) => frame(i === 0 ? 1 : 9, 0, 1_000_001))],
  ['requests above the limit', 40, flood((_i, client) => client.request('/health'))],
  ['trailers', 30, flood((i) => frame(1, 5, streamOf(i), [0x00, 1, 0x61, 1, 0x62]))],
  ['a broken rule', 30, flood(() => frame(4, 0, 1))],
  [
    'streams that are opened and reset at once',
    50,
    (client) => {
      let id = -1;
      const pair = () => {
        id += 2;
        const head = client.request(NEVER, [['content-type', 'application/grpc']]);
        return Buffer.concat([head, frame(3, 0, id, uint32(8))]);
      };
      for (let turn = 0; turn < TURNS_MAX; turn++) client.flood(pair);
    },
  ],
  [
    'a cut connection',
    40,
    (client) => {
      client.open(CONCURRENT_STREAMS_MAX, ANSWER);
      client.measure(() => client.cut());
    },
  ],
  [
    'deadlines that all pass at once',
    30,
    (client) => {
      client.open(CONCURRENT_STREAMS_MAX, NEVER, [['grpc-timeout', '1S']]);
      client.nowMs += 1000;
      for (let i = 0; i < 20; i++) client.measure(() => client.pass(20));
    },
  ],
  ['a stream held back, in pieces of a byte', 30, holdAndResume(1)],
  ['a stream held back, in messages of no bytes', 60, holdAndResume(5)],
];

const RECORDS = JSON.stringify(
  Array.from({ length: 10_000 }, (_, id) => ({ id, path: ANSWER, queue: [id] })),
);

/** About 100 ms. It uses none of our code, so that a fault of ours cannot raise the limits. */
function fixedWorkMs(): number {
  const beforeMs = threadTimeMs();
  for (let i = 0; i < 20; i++) JSON.parse(RECORDS);
  return threadTimeMs() - beforeMs;
}

test.each(ROWS)('%s: no turn above %i percent', (_name, percentMax, attack) => {
  let percent = Number.POSITIVE_INFINITY;
  for (let i = 0; i < TRIES && percent >= percentMax; i++) {
    // The work is measured around each try, because the load of the machine changes.
    const beforeMs = fixedWorkMs();
    const client = new HostileClient();
    attack(client);
    client.cut();
    percent = (100 * client.turnMs) / Math.min(beforeMs, fixedWorkMs());
  }
  expect(percent).toBeLessThan(percentMax);
});
