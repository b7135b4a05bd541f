// `npm run bench:client`: runs our client and npm's etcd3 alternately against one member and prints
// the medians as a Markdown table.

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { EtcdClient } from '../../client/client.ts';
import { putOp } from '../../client/op.ts';
import { flushOutput, writeOut } from '../../lib/process/output.ts';
import { type Cluster, withCluster } from '../runner/server-processes.ts';
import { DRIVERS } from './drivers.ts';
import { installedBytes } from './installed-size.ts';

const ROOT = process.cwd();
const ROUNDS = 3;
const EVENTS = 100_000;
const EVENTS_PER_TXN = 100;
const NAMES = Object.keys(DRIVERS);
const execute = promisify(execFile);

writeOut(await withCluster(join(ROOT, 'bin/etcd'), 1, compare));
await flushOutput();
process.exit();

async function compare(cluster: Cluster): Promise<string> {
  const [endpoint = ''] = cluster.endpoints;
  const client = new EtcdClient({ endpoints: [endpoint] });
  const success = Array.from({ length: EVENTS_PER_TXN }, (_, key) => putOp(`events/${key}`, 'v'));
  for (let count = 0; count < EVENTS; count += EVENTS_PER_TXN) await client.kv.txn({ success });
  client.close();
  const rounds = NAMES.map((): Record<string, number>[] => []);
  for (let round = 0; round < ROUNDS; round++) {
    for (const [index, name] of NAMES.entries()) {
      const args = [join(import.meta.dirname, 'measure.js'), name, endpoint, String(EVENTS)];
      const { stdout } = await execute(process.execPath, args, { timeout: 120_000 });
      rounds[index]?.push(JSON.parse(stdout));
    }
  }
  const rows = Object.keys(rounds[0]?.[0] ?? {}).map((title) => [
    title,
    ...rounds.map((own) => shown(median(own.map((figures) => figures[title] ?? Number.NaN)))),
  ]);
  const table = [['', ...NAMES], ['---', '---:', '---:'], ...rows, sizeRow()];
  return table.map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

function sizeRow(): string[] {
  const sizes = ['dist/package', 'node_modules/etcd3'].map((folder) =>
    installedBytes(join(ROOT, folder)),
  );
  return [
    'whole package with required dependencies, MB',
    ...sizes.map((bytes) => shown(bytes / 1e6)),
  ];
}

function median(figures: number[]): number {
  return figures.sort((a, b) => a - b)[figures.length >> 1] ?? Number.NaN;
}

function shown(figure: number): string {
  return figure.toLocaleString('en', { maximumSignificantDigits: 3 });
}
