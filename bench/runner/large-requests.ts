// Experiments with very large requests: a RangeStream, a deletion and many concurrent ranges.

import { setTimeout as sleep } from 'node:timers/promises';
import {
  createDeleteRangeRequest,
  createRangeRequest,
  decodeDeleteRangeResponse,
  encodeDeleteRangeRequest,
  encodeRangeRequest,
} from '../../lib/proto/gen/rpc.ts';
import { call } from '../load/call.ts';
import type { Connection } from '../load/connection.ts';
import { usageOf } from '../load/process-usage.ts';
import { Path } from '../load/task.ts';
import { fill, runProber } from './load-process.ts';
import { LoneMember } from './lone-member.ts';
import { SHARED_FILL_ROUNDS } from './rounds.ts';
import type { Emit } from './samples.ts';

const ALL_KEYS = { key: Buffer.from('k'), rangeEnd: Buffer.from('l') };
const VALUE_BYTES = 1024;
const SIZES = ['--key-size', '40', '--val-size', String(VALUE_BYTES)];
const LARGE_RANGE_KEYS = 8000;
const PROBE_SECONDS = 6;
/** The prober's process has this long to start. */
const PROBER_START_MS = 1000;

interface Reading {
  readonly sizeBytes: number;
  readonly firstMs: number;
  readonly totalMs: number;
}

/** Fails with etcd before 3.7, which has no RangeStream. */
export function runRangeStream(binary: string, emit: Emit, keyCount: number): Promise<void> {
  return LoneMember.run(binary, async (member) => {
    const connection = await member.connect();
    // Fail before the fill if this etcd lacks the call.
    await readAll(connection, Path.rangeStream, 0);
    await fill(member.cluster, keyCount, SIZES);
    const growthBytes = await member.growthDuring(async () => {
      for (let round = 0; round < SHARED_FILL_ROUNDS; round++) {
        const before = usageOf(member.cluster.pids).cpuSeconds;
        const { sizeBytes, firstMs, totalMs } = await readAll(
          connection,
          Path.rangeStream,
          keyCount,
        );
        emit('MB/s', sizeBytes / 1000 / totalMs);
        emit('first chunk ms', firstMs);
        emit(
          'CPU us per key',
          (1e6 * (usageOf(member.cluster.pids).cpuSeconds - before)) / keyCount,
        );
      }
    });
    emit('growth MB', growthBytes / 1e6);
  });
}

export function runLargeDeletion(binary: string, emit: Emit, keyCount: number): Promise<void> {
  return LoneMember.run(binary, async (member) => {
    await fill(member.cluster, keyCount, ['--key-size', '40']);
    const connection = await member.connect();
    const request = encodeDeleteRangeRequest(createDeleteRangeRequest(ALL_KEYS));
    await probeBeside(member, emit, async () => {
      const { deleted } = decodeDeleteRangeResponse(
        await call(connection, Path.deleteRange, request),
      );
      if (deleted !== keyCount) throw new Error(`deleted ${deleted} of ${keyCount} keys`);
    });
  });
}

export function runLargeReads(binary: string, emit: Emit, readerCount: number): Promise<void> {
  return LoneMember.run(binary, async (member) => {
    await fill(member.cluster, LARGE_RANGE_KEYS, SIZES);
    const connections = await member.connectMany(readerCount);
    const read = (): Promise<Reading[]> =>
      Promise.all(connections.map((one) => readAll(one, Path.range, LARGE_RANGE_KEYS)));
    emit('growth MB', (await member.growthDuring(() => probeBeside(member, emit, read))) / 1e6);
  });
}

/** Measures how long `work` takes, and the longest that a small read waits meanwhile. */
async function probeBeside(
  { cluster }: LoneMember,
  emit: Emit,
  work: () => Promise<unknown>,
): Promise<void> {
  let isOver = false;
  const timed = async (): Promise<void> => {
    await sleep(PROBER_START_MS);
    const startedAt = performance.now();
    await work().finally(() => {
      isOver = true;
    });
    emit('seconds', (performance.now() - startedAt) / 1000);
  };
  const probed = async (): Promise<void> => {
    let worstMs = 0;
    while (!isOver) worstMs = Math.max(worstMs, (await runProber(cluster, PROBE_SECONDS)).worstMs);
    emit('stall ms', worstMs);
  };
  await Promise.all([timed(), probed()]);
}

/** Reads all keys and drops them; fails when the answer is too small for `keyCount` values. */
function readAll(connection: Connection, path: string, keyCount: number): Promise<Reading> {
  return new Promise((resolve, reject) => {
    const startedAt = performance.now();
    let sizeBytes = 0;
    let firstMs = 0;
    connection.unary(path, encodeRangeRequest(createRangeRequest(ALL_KEYS)), {
      onMessage: (_bytes, start, end) => {
        if (sizeBytes === 0) firstMs = performance.now() - startedAt;
        sizeBytes += end - start;
      },
      onEnd: (status, text) => {
        if (status !== 0) reject(new Error(`${path} failed with status ${status}: ${text}`));
        else if (sizeBytes < keyCount * VALUE_BYTES)
          reject(new Error(`${path} returned only ${sizeBytes} bytes`));
        else resolve({ sizeBytes, firstMs, totalMs: performance.now() - startedAt });
      },
    });
  });
}
