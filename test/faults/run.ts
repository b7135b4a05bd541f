// Compares this build with the previous release and Go etcd under the same faults, and prints a
// table. A failure means that a protection makes things worse.

import { printLine } from '../../lib/process/output.ts';
import { expect } from '../support/failure.ts';
import { builtRelease, debianEtcd } from '../support/releases.ts';
import { runSuite } from '../support/suite.ts';
import { CLIENT_PARTS, clientsTable } from './clients/parts.ts';
import { measure } from './measure.ts';
import { OUTAGE_PARTS } from './network/outages/parts.ts';
import { NETWORK_PARTS, networkTable } from './network/parts.ts';
import { comparedReleases, needsAnotherRun } from './runs.ts';
import { FAULTS, type Fault, TRADE_OFFS } from './table.ts';
import { combined, type Figures, markdownOf, type Row, summaryOf, worseCells } from './verdict.ts';

const RELEASES = comparedReleases();
const KINDS = ['ours', ...RELEASES, 'etcd'] as const;

const ROWS = FAULTS.flatMap((fault) =>
  (fault.isOnAll ? ['all'] : ['leader', 'follower']).map((role) => {
    return { name: `${fault.name}/${role}`, fault, role };
  }),
);

const results = new Map<string, Row>();
await Promise.all([...RELEASES.map((release) => builtRelease(release)), debianEtcd()]);
await runSuite({
  title: 'faults',
  // Each lane has nine members: the servers of a row run at the same time, and share any noise.
  lanes: 2,
  shares: 4,
  parts: [
    ...ROWS.map(({ name, fault, role }) => ({
      name,
      groups: [fault.name],
      run: (tally) => tally.runBeside(name, () => compare(name, fault, role)),
    })),
    ...NETWORK_PARTS,
    ...OUTAGE_PARTS,
    ...CLIENT_PARTS,
  ],
  async around(_tally, runParts) {
    await runParts();
    const rows = ROWS.flatMap(({ name }) => results.get(name) ?? []);
    if (rows.length > 0) printLine(`\n${markdownOf(rows, TRADE_OFFS)}`);
    printLine(networkTable());
    printLine(clientsTable());
  },
});

async function compare(name: string, fault: Fault, role: string): Promise<string> {
  const runs: Figures[][] = [];
  let worse: string[] = [];
  do {
    const settled = await Promise.allSettled(KINDS.map((kind) => measure(kind, fault, role)));
    runs.push(
      settled.map((each) => (each.status === 'fulfilled' ? each.value : raise(each.reason))),
    );
    const [ours, ...rest] = KINDS.map((_, i) => combined(runs.map((run) => run[i])));
    const others = Object.fromEntries([...RELEASES, 'Go etcd'].map((each, i) => [each, rest[i]]));
    results.set(name, { name, title: fault.title, role, ours, others });
    const cells = worseCells(results.get(name), TRADE_OFFS);
    worse = cells.filter(({ tradeOff }) => tradeOff === undefined).map(({ text }) => text);
  } while (needsAnotherRun(runs.length, worse.length > 0));
  const summary = summaryOf(results.get(name));
  expect(worse.length === 0, [...worse, summary].join('\n'));
  return summary;
}

function raise(error: unknown): never {
  throw error;
}
