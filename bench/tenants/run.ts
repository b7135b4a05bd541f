// `npm run bench:tenants`: how much a noisy tenant slows a quiet one, beside etcd, and what quotas,
// the audit log and fairness cost.

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { printLine } from '../../lib/process/output.ts';
import { scriptOptions } from '../../lib/process/script-options.ts';
import { buildBaseline } from '../runner/baseline-build.ts';
import { rootDirectory } from '../runner/environment.ts';
import { tableLines } from '../runner/markdown-table.ts';
import { withCluster } from '../runner/server-processes.ts';
import { MEMBER_FLAGS, measureCost, type Variant } from './costs.ts';
import { measureNeighbours } from './neighbours.ts';

const USAGE = `Usage: npm run bench:tenants -- [options]
  --only TEXT       "neighbours", or part of the name of a cost
  --rounds N        default: 3
  --seconds N       of one round (default: 4)
  --etcd PATH       default: that of test/compat/fetch-etcd.sh
  --baseline PATH   bin/etcd of a build without fair scheduling, to measure its cost
                    (default: the released build)`;

const options = scriptOptions(USAGE, {
  only: { type: 'string', default: '' },
  rounds: { type: 'string', default: '3' },
  seconds: { type: 'string', default: '4' },
  etcd: { type: 'string', default: '.cache/etcd-debian/root/usr/bin/etcd' },
  baseline: { type: 'string' },
});
const timing = { rounds: Number(options.rounds), durationMs: 1000 * Number(options.seconds) };
const OURS = 'bin/etcd';

if ('neighbours'.includes(options.only)) await compareNeighbours();
const directory = mkdtempSync(join(tmpdir(), 'etcd-bench-audit-'));
await compareCosts().finally(() => rmSync(directory, { recursive: true }));

async function compareNeighbours(): Promise<void> {
  const rows: string[][] = [];
  if (!existsSync(options.etcd)) printLine(`no etcd at ${options.etcd}`);
  for (const binary of [OURS, options.etcd].filter(existsSync)) {
    const isOurs = binary === OURS;
    const found = await withCluster(
      binary,
      1,
      ({ endpoints: [endpoint = ''] }) => measureNeighbours(endpoint, isOurs, timing),
      MEMBER_FLAGS,
    );
    rows.push(
      ...found.map(([phase, ...cells]) => [`${isOurs ? 'etcd-ts' : 'etcd'}, ${phase}`, ...cells]),
    );
  }
  printTable(
    ['quiet tenant', 'put p99, ms', 'ratio', 'list p99, ms', 'ratio', 'noisy puts/s'],
    rows,
    'ratio at most 3, and 1.5 with the limit',
  );
}

async function compareCosts(): Promise<void> {
  const busy = { binary: OURS, tenants: 100, depth: 8, hasAuth: true };
  const pairs: [name: string, base: Variant, change: Partial<Variant>][] = [
    ['quotas for 1,000 tenants', { ...busy, tenants: 1000, depth: 1 }, { hasQuotas: true }],
    ['audit of all writes', busy, { flags: [`--audit-log-path=${join(directory, 'audit.log')}`] }],
  ];
  if ('fairness'.includes(options.only) || options.only.startsWith('fairness')) {
    const old = { ...busy, binary: options.baseline ?? buildBaseline(rootDirectory()) };
    pairs.push(
      ['fairness, no authentication', { ...old, hasAuth: false }, { binary: OURS }],
      ['fairness, no overload', { ...old, tenants: 10, depth: 1 }, { binary: OURS }],
      ['fairness, 100 busy tenants', old, { binary: OURS }],
    );
  }
  const rows: string[][] = [];
  for (const [name, base, change] of pairs) {
    if (name.includes(options.only))
      rows.push([name, ...(await measureCost(base, change, timing))]);
  }
  printTable(
    ['cost of', 'puts/s without', 'puts/s with', 'ratio'],
    rows,
    'ratio at least 0.90, and 0.97 for fairness',
  );
}

function printTable(head: readonly string[], rows: readonly string[][], target: string): void {
  if (rows.length === 0) return;
  const lines = tableLines(
    head.map((_, column) => (column === 0 ? 'left' : 'right')),
    head,
    rows,
  );
  printLine(`${lines.join('\n')}\nTarget: ${target}.\n`);
}
