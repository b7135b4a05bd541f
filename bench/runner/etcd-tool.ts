// Request rates by etcd's own `benchmark` (tools/benchmark of its repository), over mutual TLS.

import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { at } from '../../lib/base/assert.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { requireLogin } from '../load/login.ts';
import { usageOf } from '../load/process-usage.ts';
import { fill } from './load-process.ts';
import { type TlsFiles, withSecureCluster } from './mutual-tls.ts';
import type { Side } from './requests.ts';
import { orderOf } from './rounds.ts';
import { type Cluster, SEPARATE_HTTP } from './server-processes.ts';
import { BASELINE, OURS } from './systems.ts';

export interface ToolLoad {
  readonly row: string;
  readonly about: string;
  readonly members: number;
  readonly command: string;
  /** Requests of the first warm-up run: enough for V8 to compile what each of them runs. */
  readonly first: number;
  readonly filled?: readonly [keys: number, valueBytes: number];
  /** The filled keys are then updated in a random order. */
  readonly isScattered?: true;
  /** gRPC and HTTP share a port, which is etcd's default and its slow path. */
  readonly hasOnePort?: true;
  /** Clients log in as a user. Our members also have an archive and a memory limit. */
  readonly hasFeatures?: true;
}

export interface ToolOptions {
  /** The path of `benchmark`. */
  readonly tool: string;
  readonly seconds: number;
  readonly rounds: number;
}

const PUT = 'put --key-size 32 --key-space-size 100000 --val-size';
const MANY = '--conns 100 --clients 1000';
const LISTED = [20_000, 4096] as const;
const MEMORY_BYTES = 512 * 2 ** 20;
const FIRST_PUT_COUNT = 1000;
const WARM_UP_SECONDS = 3;
/** The tool takes a count, not a time, and a run that ends too early is repeated. */
const COUNT_MARGIN = 1.3;

const MANY_PUTS = { members: 1, command: `${PUT} 256 ${MANY}`, first: 20_000 };
const MANY_GETS = {
  members: 1,
  command: `range ${'k'.repeat(22)}0000000000 ${MANY}`,
  first: 20_000,
  filled: [1000, 256],
} as const;

const LONG_LIST = { members: 3, command: 'range k l', first: 6, filled: LISTED };

export const TOOL_LOADS: readonly ToolLoad[] = [
  { row: 'tool-put-split', about: 'put, 1 member, 1,000 clients', ...MANY_PUTS },
  { row: 'tool-get-split', about: 'get, 1 member, 1,000 clients', ...MANY_GETS },
  {
    row: 'tool-put-features',
    about: 'put, 3 members, 200 clients, features on',
    members: 3,
    command: `${PUT} 256 --conns 10 --clients 200`,
    first: 20_000,
    hasFeatures: true,
  },
  {
    row: 'tool-put-large',
    about: 'put of 4 KiB, 3 members, 200 clients',
    members: 3,
    command: `${PUT} 4096 --conns 10 --clients 200`,
    first: 10_000,
  },
  {
    row: 'tool-put-lone',
    about: 'put, 3 members, 1 client',
    members: 3,
    command: `${PUT} 256`,
    first: 8000,
  },
  {
    row: 'tool-page',
    about: 'list of 500 values of 4 KiB, 3 members, 8 clients',
    members: 3,
    command: 'range k l --limit 500 --conns 8 --clients 8',
    first: 800,
    filled: LISTED,
    isScattered: true,
  },
  {
    row: 'tool-list',
    about: 'list of 20,000 values of 4 KiB, written in order, 3 members',
    ...LONG_LIST,
  },
  {
    row: 'tool-list-scattered',
    about: 'list of 20,000 values of 4 KiB, updated at random, 3 members',
    ...LONG_LIST,
    isScattered: true,
  },
  {
    row: 'tool-put',
    about: 'put, 1,000 clients, port shared with HTTP',
    ...MANY_PUTS,
    hasOnePort: true,
  },
  {
    row: 'tool-get',
    about: 'get, 1,000 clients, port shared with HTTP',
    ...MANY_GETS,
    hasOnePort: true,
  },
];

/** One program's cluster, and the tool's last rate on it. */
interface Contender {
  readonly side: Side;
  readonly cluster: Cluster;
  readonly argv: readonly string[];
  rate: number;
}

/** All programs run at once and take the load in turn, so that a slow minute affects each. */
export async function runTool(
  sides: readonly Side[],
  load: ToolLoad,
  options: ToolOptions,
  started: readonly Contender[] = [],
): Promise<void> {
  const side = sides[started.length];
  if (side === undefined) return runRounds(started, load, options);
  const use = async (cluster: Cluster, files: TlsFiles): Promise<void> => {
    if (load.filled !== undefined) {
      const [keyCount, valueBytes] = load.filled;
      const order = load.isScattered ? ['--scatter'] : [];
      await fill(cluster, keyCount, ['--val-size', `${valueBytes}`, ...order]).catch(blame(side));
    }
    const argv = argumentsOf(load.command, cluster, files);
    if (load.hasFeatures) argv.push('--user', await requireLogin(at(cluster.endpoints, 0)));
    await runTool(sides, load, options, [...started, { side, cluster, argv, rate: 0 }]);
  };
  const archive = await mkdtemp(join(tmpdir(), 'etcd-bench-archive-'));
  const flags = load.hasOnePort ? [] : [SEPARATE_HTTP];
  if (load.hasFeatures && [OURS, BASELINE].includes(side.name)) {
    flags.push(`--archive-url=${pathToFileURL(archive)}`, `--memory-limit-bytes=${MEMORY_BYTES}`);
  }
  await withSecureCluster(side.binary, load.members, use, flags).finally(() =>
    rm(archive, { recursive: true }),
  );
}

function argumentsOf(command: string, cluster: Cluster, { cert, key }: TlsFiles): string[] {
  return [
    ...command.split(' '),
    ...['--endpoints', cluster.secureEndpoints.join(), '--precise'],
    ...['--cacert', cert, '--cert', cert, '--key', key],
  ];
}

/** One client's first puts on a new cluster, without a warm-up. */
export async function runFirstPuts(sides: readonly Side[], { tool }: ToolOptions): Promise<void> {
  for (const side of sides) {
    const use = async (cluster: Cluster, files: TlsFiles): Promise<void> => {
      const argv = argumentsOf(`${PUT} 256`, cluster, files);
      emitReport(side, await runOnce(tool, { side, cluster, argv, rate: 0 }, FIRST_PUT_COUNT));
    };
    await withSecureCluster(side.binary, 3, use, [SEPARATE_HTTP]);
  }
}

function emitReport({ emit }: Side, { rate, p99Ms, cpuUs }: MeasuredRun): void {
  emit('rate', rate);
  if (p99Ms !== undefined) emit('p99 ms', p99Ms);
  emit('CPU us per operation', cpuUs);
}

async function runRounds(
  contenders: readonly Contender[],
  load: ToolLoad,
  { tool, seconds, rounds }: ToolOptions,
): Promise<void> {
  for (const one of contenders) {
    await runOnce(tool, one, load.first);
    await runOnce(tool, one, WARM_UP_SECONDS * one.rate);
  }
  for (let round = 0; round < rounds; round++) {
    for (const one of orderOf(contenders, round)) {
      let report: MeasuredRun;
      do report = await runOnce(tool, one, COUNT_MARGIN * seconds * one.rate);
      while (report.seconds < seconds);
      emitReport(one.side, report);
    }
  }
}

type MeasuredRun = ToolReport & { readonly cpuUs: number };

async function runOnce(tool: string, one: Contender, count: number): Promise<MeasuredRun> {
  const { cluster, side } = one;
  const total = Math.ceil(count);
  const before = usageOf(cluster.pids).cpuSeconds;
  const report = await promisify(execFile)(tool, [...one.argv, '--total', `${total}`])
    .then(({ stdout }) => readReport(stdout))
    .catch(blame(side));
  one.rate = report.rate;
  // Work that the members put off counts for them, and must not slow down the next program.
  await cluster.idleRssBytes();
  return { ...report, cpuUs: (1e6 * (usageOf(cluster.pids).cpuSeconds - before)) / total };
}

/** A failure ends the row for all programs, so its message names the one that caused it. */
function blame({ name }: Side): (cause: unknown) => never {
  return (cause) => {
    throw new Error(`against ${name}: ${messageOf(cause)}`, { cause });
  };
}

interface ToolReport {
  readonly rate: number;
  readonly seconds: number;
  /** The tool prints none for few requests. */
  readonly p99Ms: number | undefined;
}

/** Throws if any request failed: the tool exits with 0 even then. */
export function readReport(text: string): ToolReport {
  const errors = /Error distribution:\s*(.*)/.exec(text);
  if (errors !== null) throw new Error(`requests failed: ${errors[1]}`);
  const after = (label: string): number => Number(new RegExp(`${label}\\s+(\\S+)`).exec(text)?.[1]);
  const [rate, seconds, p99] = [after('Requests/sec:'), after('Total:'), after(' 99% in')];
  if (!(rate > 0 && seconds > 0)) throw new Error("the output is not that of etcd's benchmark");
  return { rate, seconds, p99Ms: p99 > 0 ? 1000 * p99 : undefined };
}
