// The search for requests that cost a member too much: named ones that once did, then random
// ones, one after the other over many keys, while another client reads. Prints the slowest turn of
// the event loop that each of them made, and fails when one was longer than allowed.
// `npm run test:slow -- cost --keys 120000 --requests 100 --seed 1`.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { printLine } from '../../lib/process/output.ts';
import { createPutRequest, createRangeRequest } from '../../lib/proto/gen/rpc.ts';
import { EtcdCalls } from '../support/etcd-calls.ts';
import { freePorts } from '../support/free-ports.ts';
import { MemberProcess } from '../support/member-process.ts';
import { ROOT } from '../support/paths.ts';
import { Tally } from '../support/tally.ts';
import { type CostlyRequest, fill, namedRequests, randomRequest } from './costly-requests.ts';
import { checkUntouchedState } from './untouched-state.ts';

const { values } = parseArgs({
  options: {
    keys: { type: 'string', default: '120000' },
    requests: { type: 'string', default: '100' },
    seed: { type: 'string', default: '1' },
    'value-bytes': { type: 'string', default: '100' },
    /** Named requests to be made: those with this text in their names. */
    only: { type: 'string', default: '' },
    /** The longest turn allowed, in milliseconds of work. */
    limit: { type: 'string', default: '50' },
  },
});

const PROBE_MS = 5;
const TURN = /(\d+) turn of (\d+) ms, worked (\d+) ms/g;

interface Turn {
  readonly tookMs: number;
  readonly workedMs: number;
}

function slowestTurn(log: string, sinceMs = 0): Turn {
  let slowest = { tookMs: 0, workedMs: 0 };
  for (const [, at, took, worked] of log.matchAll(TURN)) {
    if (Number(at) < sinceMs) continue;
    const turn = { tookMs: Number(took), workedMs: Number(worked) };
    if (turn.workedMs > slowest.workedMs) slowest = turn;
  }
  return slowest;
}

/** The longest that a read of another client took while `work` went on. */
async function probe(calls: EtcdCalls, work: Promise<unknown>): Promise<number> {
  let isOver = false;
  void work.finally(() => {
    isOver = true;
  });
  let longestMs = 0;
  const request = createRangeRequest({ key: Buffer.from('probe'), serializable: true });
  while (!isOver) {
    const startMs = performance.now();
    await calls.range(request).catch(() => undefined);
    longestMs = Math.max(longestMs, performance.now() - startMs);
    await new Promise((done) => setTimeout(done, PROBE_MS));
  }
  return longestMs;
}

const keys = Number(values.keys);
const limitMs = Number(values.limit);
const dataDir = mkdtempSync(join(tmpdir(), 'etcd-cost-'));
const [clientPort = 0, peerPort = 0] = await freePorts(2);
process.env['ETCD_TS_NODE_FLAGS'] =
  `--import ${pathToFileURL(resolve(ROOT, 'test/robustness/slow-turns.ts'))}`;
const args = ['--quota-backend-bytes=-1', '--snapshot-count=1000000'];
const options = { dataDir, clientPort, peerPort, args };
let member = await MemberProcess.start(options);
const tally = new Tally('cost');

async function measure({ name, run }: CostlyRequest): Promise<void> {
  const calls = new EtcdCalls(member.endpoint);
  const prober = new EtcdCalls(member.endpoint);
  const sinceMs = Date.now();
  const startMs = performance.now();
  const work = run(calls).catch((error: Error) => error.message.slice(0, 80));
  const probeMs = await probe(prober, work);
  const outcome = await work;
  const tookMs = performance.now() - startMs;
  await settled(calls);
  // What was left to be done after the answer: commits, watchers.
  await new Promise((done) => setTimeout(done, 200));
  const turn = slowestTurn(member.log, sinceMs);
  const note = [
    `slowest turn ${turn.workedMs} ms (${turn.tookMs} by the clock)`,
    `others read in ${probeMs.toFixed(0)} ms`,
    `took ${tookMs.toFixed(0)} ms`,
    ...(typeof outcome === 'string' ? [outcome] : []),
  ].join(', ');
  if (turn.workedMs > limitMs) tally.fail(name, note);
  else tally.pass(name, note);
  calls.close();
  prober.close();
}

/** A write waits for all that came before it; what timed out for its client may be going on. */
async function settled(calls: EtcdCalls): Promise<void> {
  const request = createPutRequest({ key: Buffer.from('settled') });
  while ((await calls.put(request).catch(() => undefined)) === undefined);
}

async function refill(): Promise<void> {
  const calls = new EtcdCalls(member.endpoint);
  await fill(calls, keys, Number(values['value-bytes']));
  calls.close();
}

await refill();
const named = namedRequests(keys).filter(({ name }) => name.includes(values.only));
for (const request of named) {
  await measure(request);
  if (request.isDestructive) await refill();
}
for (let i = 0; i < Number(values.requests); i++) {
  const request = randomRequest(keys, Number(values.seed) * 1_000_003 + i);
  await measure(request);
  if (request.isDestructive) await refill();
}
await checkUntouchedState(tally, keys);
await member.kill();
const startMs = performance.now();
member = await MemberProcess.start(options);
const { workedMs } = slowestTurn(member.log);
printLine(
  `started again in ${(performance.now() - startMs).toFixed(0)} ms, slowest turn ${workedMs} ms`,
);
await member.stop();
rmSync(dataDir, { recursive: true });
await tally.finish();
