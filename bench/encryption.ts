// `npm run bench:encryption`: what encryption adds to a backup and to the archive. Backups
// alternate in pairs. The two archiving members are loaded at the same time, so that whatever else
// the machine does slows both alike; a second figure is the processor time of each put.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { cpus, loadavg, tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { at } from '../lib/base/assert.ts';
import { printLine } from '../lib/process/output.ts';
import { metricValue } from '../operator/member/metrics-text.ts';
import { usageOf } from './load/process-usage.ts';
import { fill, runLoad } from './runner/load-process.ts';
import { type Cluster, withCluster } from './runner/server-processes.ts';

const ETCD = resolve('bin/etcd');
const PAIRS = Number(process.argv[2] ?? 5);
const DATABASE_MEBIBYTES = 128;
const PUTS = 'put --val-size 256 --conns 10 --clients 500 --warmup 2 --seconds 8'.split(' ');

type Figures = Readonly<Record<string, number>>;
type Pair = readonly Figures[];

const recipient = await identityToRecipient(await generateIdentity());
printLine(
  `${cpus().length} x ${cpus()[0]?.model}, load ${loadavg()[0]}, Node.js ${process.version}`,
);
await withCluster(ETCD, 1, async (cluster) => {
  await fill(cluster, DATABASE_MEBIBYTES * 256, ['--val-size', '4096']);
  await backUp(cluster, false);
  await compare(`backup of ${DATABASE_MEBIBYTES} MiB`, async (isFirst) => [
    await backUp(cluster, isFirst),
    await backUp(cluster, !isFirst),
  ]);
});
await compare('archive', (isFirst) =>
  withArchive(isFirst, (one) =>
    withArchive(!isFirst, (other) => Promise.all([one, other].map(load))),
  ),
);

/** `measure` is told whether the encrypted side comes first. */
async function compare(title: string, measure: (isFirst: boolean) => Promise<Pair>): Promise<void> {
  const pairs: Pair[] = [];
  for (let i = 0; i < PAIRS; i++)
    pairs.push(i % 2 === 0 ? await measure(false) : (await measure(true)).toReversed());
  const sorted = (read: (pair: Pair) => number): number[] => pairs.map(read).sort((a, b) => a - b);
  const middle = (figures: number[]): number => Number(at(figures, PAIRS >> 1).toPrecision(3));
  for (const name of Object.keys(at(at(pairs, 0), 0))) {
    const of = (pair: Pair, side: number): number => at(pair, side)[name] ?? Number.NaN;
    const [plain, encrypted] = [0, 1].map((side) => middle(sorted((pair) => of(pair, side))));
    const ratios = sorted((pair) => of(pair, 1) / of(pair, 0));
    printLine(
      `${title}, ${name}: plain ${plain}, encrypted ${encrypted}, median ratio ${middle(ratios)} of ${ratios.map((each) => each.toFixed(2)).join(' ')}`,
    );
  }
}

async function backUp(
  { directory, endpoints, pids }: Cluster,
  isEncrypted: boolean,
): Promise<Figures> {
  const usedSeconds = (): number => childSeconds() + usageOf(pids).cpuSeconds;
  const [startMs, startSeconds] = [performance.now(), usedSeconds()];
  await promisify(execFile)(`${ETCD}-ts-backup`, [
    ...['save', 'backup', `--bucket=file://${directory}`, `--endpoints=${endpoints.join()}`],
    ...(isEncrypted ? [`--age-recipient=${recipient}`] : []),
  ]);
  const figures = {
    seconds: (performance.now() - startMs) / 1000,
    'processor seconds': usedSeconds() - startSeconds,
  };
  await rm(join(directory, 'backup'));
  return figures;
}

/** Of the children that have ended: cutime and cstime of proc(5), in hundredths. */
function childSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'latin1')
    .replace(/^.*\) /, '')
    .split(' ');
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

async function withArchive(
  isEncrypted: boolean,
  use: (cluster: Cluster) => Promise<Pair>,
): Promise<Pair> {
  const folder = await mkdtemp(join(tmpdir(), 'etcd-bench-archive-'));
  return await withCluster(ETCD, 1, use, [
    ...[`--archive-url=file://${folder}`, '--archive-interval=1s', '--archive-verify=false'],
    ...(isEncrypted ? [`--archive-age-recipient=${recipient}`] : []),
  ]).finally(() => rm(folder, { recursive: true }));
}

async function load(cluster: Cluster): Promise<Figures> {
  const { operationsPerSecond, serverCpuUs } = await runLoad(cluster, PUTS);
  const metrics = await (await fetch(`http://${cluster.endpoints[0]}/metrics`)).text();
  const figure = (name: string): number => metricValue(metrics, `etcd_archive_${name}_total`) ?? 0;
  if (figure('failures') > 0 || figure('written_bytes') === 0)
    throw new Error('the archive did not keep up');
  return { 'puts a second': operationsPerSecond, 'processor us per put': serverCpuUs };
}
