// Runs the load generator and the prober in separate processes, to isolate their pauses.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { must } from '../../lib/base/assert.ts';
import type { LoadReport } from '../load/load.ts';
import type { ProbeReport } from './prober.ts';
import type { Cluster } from './server-processes.ts';

const SELF = fileURLToPath(import.meta.url);
const SCRIPT = scriptNamed('../load/load');
const PROBER = scriptNamed('prober');
const OUTPUT_BYTES_MAX = 1 << 20;

/** Runs one load against a cluster, by default on its ports without TLS. */
export async function runLoad(
  cluster: Cluster,
  argv: readonly string[],
  endpoints: readonly string[] = cluster.endpoints,
): Promise<LoadReport> {
  // The load generator prints one line, which is a LoadReport.
  return JSON.parse(await runGenerator(cluster, argv, endpoints)) as LoadReport;
}

/** Measures a load from before `work` begins until it has ended, within the load's `--seconds`. */
export async function runLoadDuring(
  cluster: Cluster,
  argv: readonly string[],
  work: () => Promise<void>,
): Promise<LoadReport> {
  const command = [SCRIPT, ...argv, '--announce', '--endpoints', cluster.endpoints.join(',')];
  const load = promisify(execFile)(process.execPath, [...process.execArgv, ...command]);
  const worked = once(must(load.child.stderr, 'a pipe'), 'data')
    .then(work)
    .finally(() => load.child.kill('SIGINT'));
  const [{ stdout }] = await Promise.all([load, worked]);
  // As above.
  return JSON.parse(stdout) as LoadReport;
}

/** Starts a load that is not measured, for a minute at most; the function returned ends it. */
export function startLoad(endpoints: readonly string[], argv: readonly string[]): () => void {
  const command = [SCRIPT, ...argv, '--seconds', '60', '--endpoints', endpoints.join(',')];
  const child = spawn(process.execPath, [...process.execArgv, ...command], { stdio: 'ignore' });
  return () => child.kill();
}

/** Probes the first member a hundred times per second. */
export async function runProber(cluster: Cluster, seconds: number): Promise<ProbeReport> {
  const [endpoint = ''] = cluster.endpoints;
  // The prober prints one line, which is a ProbeReport.
  return JSON.parse(await runScript([PROBER, endpoint, String(seconds)])) as ProbeReport;
}

/** Puts `keyCount` keys. */
export async function fill(
  cluster: Cluster,
  keyCount: number,
  sizes: readonly string[],
): Promise<void> {
  const argv = ['put', '--fill', 'only', '--key-space-size', String(keyCount), ...sizes];
  await runGenerator(cluster, argv, cluster.endpoints);
}

async function runGenerator(
  cluster: Cluster,
  argv: readonly string[],
  endpoints: readonly string[],
): Promise<string> {
  const servers = ['--endpoints', endpoints.join(','), '--pids', cluster.pids.join(',')];
  return runScript([SCRIPT, ...argv, ...servers]);
}

async function runScript(argv: readonly string[]): Promise<string> {
  const command = [...process.execArgv, ...argv];
  const { stdout } = await promisify(execFile)(process.execPath, command, {
    maxBuffer: OUTPUT_BYTES_MAX,
  }).catch((cause: Error & { readonly stderr?: string }) => {
    // The message begins with the command line, which says nothing and would be published.
    throw new Error(cause.stderr?.trim() || 'the load generator was killed', { cause });
  });
  return stdout;
}

function scriptNamed(name: string): string {
  return path.join(path.dirname(SELF), `${name}${path.extname(SELF)}`);
}
