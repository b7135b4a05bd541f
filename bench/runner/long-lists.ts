// Lists of 20,000 values of 4 KiB that were updated in a random order, on three members with mutual
// TLS: whole, by RangeStream and in part, and what they do to the latency of a small get.

import { createRangeRequest, encodeRangeRequest } from '../../lib/proto/gen/rpc.ts';
import { Connection } from '../load/connection.ts';
import { usageOf } from '../load/process-usage.ts';
import { Path } from '../load/task.ts';
import { fill, runProber } from './load-process.ts';
import { identityOf, type TlsFiles, withSecureCluster } from './mutual-tls.ts';
import type { Side } from './requests.ts';
import { orderOf } from './rounds.ts';
import { type Cluster, SEPARATE_HTTP } from './server-processes.ts';
import { OURS } from './systems.ts';

const KEY_COUNT = 20_000;
const VALUE_BYTES = 4096;
const ALL_KEYS = { key: Buffer.from('k'), rangeEnd: Buffer.from('l') };
const WARM_UP_SECONDS = 2;
/** gRPC's status for a method that the server lacks. */
const UNIMPLEMENTED = 12;

interface ListKind {
  readonly name: string;
  readonly path: string;
  readonly count: number;
}

const WHOLE: ListKind = { name: 'Range', path: Path.range, count: KEY_COUNT };
const KINDS: readonly ListKind[] = [
  WHOLE,
  { name: 'RangeStream', path: Path.rangeStream, count: KEY_COUNT },
  { name: '500 values', path: Path.range, count: 500 },
];

interface Contender {
  readonly side: Side;
  readonly cluster: Cluster;
  readonly connection: Connection;
}

interface Rounds {
  readonly seconds: number;
  readonly rounds: number;
}

/** All programs run at once and take the load in turn, so that a slow minute affects each. */
export function runLongLists(
  sides: readonly Side[],
  options: Rounds,
  started: readonly Contender[] = [],
): Promise<void> {
  const side = sides[started.length];
  if (side === undefined) return runRounds(started, options);
  const use = async (cluster: Cluster, files: TlsFiles): Promise<void> => {
    await fill(cluster, KEY_COUNT, ['--val-size', `${VALUE_BYTES}`, '--scatter']);
    const identity = await identityOf(files);
    const connection = await Connection.open(cluster.secureEndpoints[0] ?? '', undefined, identity);
    await runLongLists(sides, options, [...started, { side, cluster, connection }]).finally(() =>
      connection.close(),
    );
  };
  return withSecureCluster(side.binary, 3, use, [SEPARATE_HTTP]);
}

async function runRounds(contenders: readonly Contender[], options: Rounds): Promise<void> {
  const { seconds, rounds } = options;
  for (const { connection } of contenders) {
    for (const kind of KINDS) await listFor(connection, kind, WARM_UP_SECONDS);
  }
  for (let round = 0; round < rounds; round++) {
    for (const kind of KINDS) {
      for (const one of orderOf(contenders, round)) await measure(one, kind, seconds);
    }
    for (const one of orderOf(contenders, round)) await probe(one, seconds);
  }
}

async function measure(one: Contender, kind: ListKind, seconds: number): Promise<void> {
  const { side, cluster, connection } = one;
  const [startMs, before] = [performance.now(), usageOf(cluster.pids)];
  const count = await listFor(connection, kind, seconds);
  if (count === 0) return;
  side.emit(`${kind.name}: rate`, (1000 * count) / (performance.now() - startMs));
  // Work that the members put off counts for them, and must not slow down the next program.
  await cluster.idleRssBytes();
  const { cpuSeconds, mainThreadSeconds } = usageOf(cluster.pids);
  side.emit(`${kind.name}: CPU ms`, (1000 * (cpuSeconds - before.cpuSeconds)) / count);
  if (side.name === OURS) {
    const mainMs = 1000 * (mainThreadSeconds - before.mainThreadSeconds);
    side.emit(`${kind.name}: main thread ms`, mainMs / count);
  }
}

/** The prober asks the member that serves the lists. */
async function probe({ side, cluster, connection }: Contender, seconds: number): Promise<void> {
  const alone = await runProber(cluster, seconds);
  let isProbing = true;
  const probing = runProber(cluster, seconds).finally(() => {
    isProbing = false;
  });
  const listing = async (): Promise<void> => {
    while (isProbing) await list(connection, WHOLE);
  };
  const [beside] = await Promise.all([probing, listing()]);
  side.emit('get beside lists: p99 ms', beside.p99Ms);
  side.emit('get beside lists: p99 to that alone', beside.p99Ms / alone.p99Ms);
}

/** Returns the number of lists, which is 0 if the server lacks the method. */
async function listFor(connection: Connection, kind: ListKind, seconds: number): Promise<number> {
  const endMs = performance.now() + 1000 * seconds;
  let count = 0;
  while (performance.now() < endMs && (await list(connection, kind))) count++;
  return count;
}

function list(connection: Connection, { path, count }: ListKind): Promise<boolean> {
  const request = createRangeRequest({ ...ALL_KEYS, limit: count < KEY_COUNT ? count : 0 });
  return new Promise((resolve, reject) => {
    let sizeBytes = 0;
    connection.unary(path, encodeRangeRequest(request), {
      onMessage: (_bytes, start, end) => {
        sizeBytes += end - start;
      },
      onEnd: (status, text) => {
        if (status === UNIMPLEMENTED) resolve(false);
        else if (status === 0 && sizeBytes > count * VALUE_BYTES) resolve(true);
        else reject(new Error(`${path} ended with ${status} after ${sizeBytes} bytes: ${text}`));
      },
    });
  });
}
