// Request rates by etcd's own `benchmark` (tools/benchmark of its repository), over mutual TLS.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { usageOf } from '../load/process-usage.ts';
import { fill } from './load-process.ts';
import { withSecureCluster } from './mutual-tls.ts';
import type { Emit } from './samples.ts';

export interface ToolLoad {
  readonly row: string;
  readonly about: string;
  readonly members: number;
  readonly command: string;
  /** Requests of the first warm-up run: enough for V8 to compile what each of them runs. */
  readonly first: number;
  readonly filled?: readonly [keys: number, valueBytes: number];
}

export interface ToolOptions {
  /** The path of `benchmark`. */
  readonly tool: string;
  readonly seconds: number;
}

const PUT = 'put --key-size 32 --key-space-size 100000 --val-size';
const MANY = '--conns 100 --clients 1000';
const LISTED = [20_000, 4096] as const;
const WARM_UP_SECONDS = 3;
/** The tool takes a count, not a time, and a run that ends too early is repeated. */
const COUNT_MARGIN = 1.3;

export const TOOL_LOADS: readonly ToolLoad[] = [
  {
    row: 'tool-put',
    about: 'put, 1 member, 1,000 clients',
    members: 1,
    command: `${PUT} 256 ${MANY}`,
    first: 20_000,
  },
  {
    row: 'tool-get',
    about: 'get, 1 member, 1,000 clients',
    members: 1,
    command: `range ${'k'.repeat(22)}0000000000 ${MANY}`,
    first: 20_000,
    filled: [1000, 256],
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
  },
  {
    row: 'tool-list',
    about: 'list of 20,000 values of 4 KiB, 3 members, 1 client',
    members: 3,
    command: 'range k l',
    first: 6,
    filled: LISTED,
  },
];

export function runTool(
  binary: string,
  emit: Emit,
  load: ToolLoad,
  { tool, seconds }: ToolOptions,
): Promise<void> {
  return withSecureCluster(binary, load.members, async (cluster, { cert, key }) => {
    if (load.filled !== undefined)
      await fill(cluster, load.filled[0], ['--val-size', `${load.filled[1]}`]);
    const argv = [
      ...load.command.split(' '),
      ...['--endpoints', cluster.secureEndpoints.join(), '--precise'],
      ...['--cacert', cert, '--cert', cert, '--key', key],
    ];
    const run = async (count: number): Promise<ToolReport & { readonly cpuUs: number }> => {
      const total = Math.ceil(count);
      const before = usageOf(cluster.pids).cpuSeconds;
      const { stdout } = await promisify(execFile)(tool, [...argv, '--total', `${total}`]);
      return {
        ...readReport(stdout),
        cpuUs: (1e6 * (usageOf(cluster.pids).cpuSeconds - before)) / total,
      };
    };
    let report = await run(WARM_UP_SECONDS * (await run(load.first)).rate);
    do report = await run(COUNT_MARGIN * seconds * report.rate);
    while (report.seconds < seconds);
    emit('rate', report.rate);
    if (report.p99Ms !== undefined) emit('p99 ms', report.p99Ms);
    emit('CPU us per operation', report.cpuUs);
  });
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
