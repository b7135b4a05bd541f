// Implements `etcdctl check`, which tests a cluster's throughput and memory usage. The output and
// thresholds match etcd's check.go.

import type { EtcdClient } from '../../client/client.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { Exit, ExitError, SilentExit } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeOut } from '../../lib/process/output.ts';
import { atEndpoint } from '../endpoints.ts';
import { clientCall } from '../failure.ts';
import { boolFlag, textFlag } from '../flag-specs.ts';
import {
  type ClientSettings,
  clientSettings,
  endpointsOf,
  openClient,
  PATIENT,
} from '../global-flags.ts';
import { untilInterrupted } from '../interrupt.ts';
import {
  CHECK_CLEANUP_MS,
  CHECK_SECONDS,
  DEVIATION_SECONDS_MAX,
  SLOWEST_SECONDS_MAX,
} from '../limits.ts';
import { Progress } from '../progress.ts';
import { type LoadReport, runLoad } from './check-load.ts';
import { residentBytes } from './check-memory.ts';

type Size = 's' | 'm' | 'l' | 'xl';

const SIZES: Readonly<Record<string, Size>> = {
  s: 's',
  small: 's',
  m: 'm',
  medium: 'm',
  l: 'l',
  large: 'l',
  xl: 'xl',
  xLarge: 'xl',
};

/** For each load size: connections, puts per second and total puts. */
const CLIENTS: Readonly<Record<Size, number>> = { s: 50, m: 200, l: 500, xl: 1000 };
const RATES: Readonly<Record<Size, number>> = { s: 150, m: 1000, l: 8000, xl: 15_000 };
const COUNTS: Readonly<Record<Size, number>> = {
  s: 10_000,
  m: 100_000,
  l: 1_000_000,
  xl: 3_000_000,
};

const RATE_FRACTION = 0.9;
const BYTES_PER_MB = 1024 * 1024;

export const checkCommand: Command = {
  use: 'check <subcommand>',
  short: 'Checks the performance of a cluster',
  group: Group.utility,
  commands: [
    {
      use: 'perf [options]',
      short: 'Checks whether the cluster keeps up with a load, for a minute',
      flags: flagsOf('/etcdctl-check-perf/'),
      run: checkPerf,
    },
    {
      use: 'datascale [options]',
      short: 'Checks how much memory a member takes for the data of a load',
      long: 'Writes keys of 1 KiB and compares the resident memory of the first endpoint.',
      flags: flagsOf('/etcdctl-check-datascale/'),
      run: checkDatascale,
    },
  ],
};

function flagsOf(prefix: string): readonly FlagSpec[] {
  return [
    textFlag('load', 'load: s(mall), m(edium), l(arge), xl(arge)', 's'),
    textFlag('prefix', 'prefix of the keys written', prefix),
    boolFlag('auto-compact', 'compact the history afterwards'),
    boolFlag('auto-defrag', 'defragment the members afterwards'),
  ];
}

async function checkPerf(invocation: Invocation): Promise<void> {
  await withCheck(invocation, async ({ size, clients, prefix, signal }) => {
    const progress = new Progress('checking performance', 'keys');
    progress.expect(RATES[size] * CHECK_SECONDS);
    const end = AbortSignal.any([signal, AbortSignal.timeout(CHECK_SECONDS * 1000)]);
    const report = await runLoad(clients, {
      prefix,
      keyBytes: 256,
      valueBytes: 1024,
      rate: RATES[size],
      countMax: Number.POSITIVE_INFINITY,
      signal: end,
      onPut: () => progress.add(1),
    }).finally(() => progress.end());
    return () => {
      const { text, passed } = verdict(report, RATES[size]);
      writeOut(text);
      if (!passed) throw new SilentExit(Exit.error);
    };
  });
}

/** Formats the result. */
export function verdict(
  { perSecond, slowestSeconds, deviationSeconds, errors }: LoadReport,
  rate: number,
): { readonly text: string; readonly passed: boolean } {
  const slowest = slowestSeconds.toFixed(6);
  const deviation = deviationSeconds.toFixed(6);
  const throughput = `${Math.trunc(perSecond) + 1} writes/s`;
  const isFast = perSecond / rate > RATE_FRACTION;
  const isSteady = slowestSeconds <= SLOWEST_SECONDS_MAX;
  const isEven = deviationSeconds <= DEVIATION_SECONDS_MAX;
  const passed = errors.size === 0 && isFast && isSteady && isEven;
  const lines = [
    ...errorLines(errors),
    isFast ? `PASS: Throughput is ${throughput}` : `FAIL: Throughput too low: ${throughput}`,
    isSteady
      ? `PASS: Slowest request took ${slowest}s`
      : `Slowest request took too long: ${slowest}s`,
    isEven ? `PASS: Stddev is ${deviation}s` : `Stddev too high: ${deviation}s`,
    passed ? 'PASS' : 'FAIL',
  ];
  return { text: `${lines.join('\n')}\n`, passed };
}

function errorLines(errors: ReadonlyMap<string, number>): readonly string[] {
  if (errors.size === 0) return [];
  const each = [...errors].map(([text, count]) => `FAIL: ERROR(${text}) -> ${count}`);
  return ['FAIL: too many errors', ...each];
}

async function checkDatascale(invocation: Invocation): Promise<void> {
  await withCheck(invocation, async ({ size, clients, prefix, signal, settings, endpoint }) => {
    const before = await memoryOf(settings, endpoint, 'before');
    const count = COUNTS[size];
    const load = `${count} key-value pairs, 1024 bytes per key-value, ${clients.length} concurrent clients`;
    writeOut(`Start data scale check for work load [${load}].\n`);
    const progress = new Progress('writing keys', 'keys');
    progress.expect(count);
    const { errors } = await runLoad(clients, {
      prefix,
      keyBytes: 512,
      valueBytes: 512,
      rate: Number.POSITIVE_INFINITY,
      countMax: count,
      signal,
      onPut: () => progress.add(1),
    }).finally(() => progress.end());
    if (signal.aborted) throw new SilentExit(Exit.interrupted);
    const usedMb = ((await memoryOf(settings, endpoint, 'after')) - before) / BYTES_PER_MB;
    return () => {
      if (errors.size > 0) {
        writeOut(`${errorLines(errors).join('\n')}\n`);
        throw new SilentExit(Exit.error);
      }
      writeOut(`PASS: Approximate system memory used : ${usedMb.toFixed(2)} MB.\n`);
    };
  });
}

async function memoryOf(
  settings: ClientSettings,
  endpoint: string,
  when: 'before' | 'after',
): Promise<number> {
  const bytes = await residentBytes(endpoint, settings.tls).catch(() => 0);
  if (bytes > 0) return bytes;
  writeOut(`FAIL: Could not read process_resident_memory_bytes ${when} the put operations.\n`);
  throw new SilentExit(Exit.error);
}

interface Check {
  readonly size: Size;
  readonly clients: readonly EtcdClient[];
  readonly prefix: string;
  readonly signal: AbortSignal;
  readonly settings: ClientSettings;
  readonly endpoint: string;
}

/** Runs `check` under an empty prefix, deletes its keys and then prints the result. */
async function withCheck(
  invocation: Invocation,
  check: (check: Check) => Promise<() => void>,
): Promise<void> {
  const { flags } = invocation;
  const size = new Map(Object.entries(SIZES)).get(flags.text('load'));
  if (size === undefined) {
    throw new ExitError(Exit.badFeature, `unknown load option ${flags.text('load')}`);
  }
  const settings = await clientSettings(invocation);
  const endpoints = await endpointsOf(invocation);
  const prefix = flags.text('prefix');
  await using opened = new AsyncDisposableStack();
  const clients: EtcdClient[] = [];
  for (let i = 0; i < CLIENTS[size]; i++)
    clients.push(opened.use(await openClient({ ...settings, ...PATIENT }, endpoints)));
  const [first] = clients;
  const [endpoint] = endpoints;
  if (first === undefined || endpoint === undefined) return;
  await refuseKeys(first, prefix, settings.requestTimeoutMs);
  const tell = await untilInterrupted(async (signal) => {
    try {
      return await check({ size, clients, prefix, signal, settings, endpoint });
    } finally {
      await cleanUp(first, prefix, flags.bool('auto-compact'));
    }
  });
  if (flags.bool('auto-defrag')) await defragment(settings, endpoints);
  tell();
}

async function refuseKeys(client: EtcdClient, prefix: string, timeoutMs: number): Promise<void> {
  const { kvs } = await clientCall(Exit.error, () =>
    client.kv.get(prefix, { prefix: true, limit: 1, timeoutMs }),
  );
  if (kvs.length === 0) return;
  const quoted = JSON.stringify(prefix);
  throw new ExitError(
    Exit.invalidInput,
    `prefix ${quoted} has keys. Delete with 'etcdctl del --prefix ${prefix}' first`,
  );
}

async function cleanUp(client: EtcdClient, prefix: string, compacts: boolean): Promise<void> {
  try {
    const timeout = { timeoutMs: CHECK_CLEANUP_MS };
    const { header } = await client.kv.delete(prefix, { prefix: true, ...timeout });
    if (!compacts) return;
    const revision = header?.revision ?? 0;
    writeOut(`Compacting with revision ${revision}\n`);
    await client.kv.compact(revision, { physical: true, ...timeout });
    writeOut(`Compacted with revision ${revision}\n`);
  } catch (error) {
    writeOut(`FAIL: Cleanup failed during key deletion: ERROR(${String(error)})\n`);
  }
}

async function defragment(settings: ClientSettings, endpoints: readonly string[]): Promise<void> {
  for (const endpoint of endpoints) {
    writeOut(`Defragmenting ${JSON.stringify(endpoint)}\n`);
    await atEndpoint(settings, endpoint, (client) => client.maintenance.defragment(endpoint));
    writeOut(`Defragmented ${JSON.stringify(endpoint)}\n`);
  }
}
