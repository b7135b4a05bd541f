// The network table of the `faults` suite: each row runs on this build, the previous release and Go
// etcd in turn. A failure means that a bad network costs more here than there.

import { join } from 'node:path';
import { tableLines } from '../../../bench/runner/markdown-table.ts';
import { expect } from '../../support/failure.ts';
import { SERVER_BIN } from '../../support/paths.ts';
import { builtRelease, debianEtcd } from '../../support/releases.ts';
import type { Part } from '../../support/suite.ts';
import { comparedReleases, needsAnotherRun } from '../runs.ts';
import { FIGURES, type Figures, medians, meetsGoal, RULES, worseFigures } from './figures.ts';
import { builtLoad, runTrial } from './run-trial.ts';
import { NETWORK_ROWS, TRADE_OFFS } from './table.ts';

type Row = (typeof NETWORK_ROWS)[number];

const RELEASES = comparedReleases();

/** The figures of each row that has run: ours, the previous release's and Go etcd's. */
const results = new Map<Row, readonly Figures[]>();

export const NETWORK_PARTS: readonly Part[] = NETWORK_ROWS.map((row) => ({
  name: row.name,
  groups: ['network', row.fault.name],
  isAlone: true,
  run: (tally) => tally.run(row.name, () => compare(row)),
}));

/** Empty if no row has run. */
export function networkTable(): string {
  if (results.size === 0) return '';
  const head = ['fault', 'on', ...FIGURES.map((figure) => RULES[figure].title)];
  const rows = [...results].map(([{ fault, role }, all]) => [
    ...[fault.title, role],
    ...FIGURES.map((figure) => cellOf(all, figure)),
  ]);
  const lines = tableLines(
    head.map(() => 'left'),
    head,
    rows,
  );
  const servers = ['this release', ...RELEASES, 'Go etcd'];
  return `\nEach cell shows ${servers.join(' / ')}.\n\n${lines.join('\n')}`;
}

async function compare(row: Row): Promise<string> {
  const { GO_ETCD, GO_LOAD } = process.env;
  const load = GO_LOAD ?? (await builtLoad('load.go'));
  const previous = await Promise.all(
    RELEASES.map(async (release) => join(await builtRelease(release), 'bin/etcd')),
  );
  const servers = [SERVER_BIN, ...previous, GO_ETCD ?? (await debianEtcd())];
  const runs: Figures[][] = [];
  let problems: string[];
  do {
    // Twelve members at once would measure how little processor time each server can live on.
    const run: Figures[] = [];
    for (const server of servers) run.push(await runTrial('trial.ts', row.name, server, load));
    runs.push(run);
    const [ours, ...others] = servers.map((_, i) => medians(runs.map((run) => run[i])));
    results.set(row, [ours, ...others]);
    problems = worseFigures(ours, others, TRADE_OFFS[row.name]).map(
      (figure) => `worse: ${RULES[figure].title}`,
    );
    if (row.fault.cutsOff?.includes(row.role) && !meetsGoal(ours)) {
      problems.push('Go clients have not left the member after five seconds');
    }
  } while (needsAnotherRun(runs.length, problems.length > 0));
  const all = results.get(row);
  const summary = [
    ...FIGURES.map((figure) => `${RULES[figure].title} ${cellOf(all, figure)}`),
    `after 5 s: failed (%) ${cellOf(all, 'settledFailed')}`,
    `watch delay (s) ${cellOf(all, 'settledWatch')}`,
  ].join(', ');
  expect(problems.length === 0, [...problems, summary].join('\n'));
  return summary;
}

function cellOf(all: readonly Figures[], figure: keyof Figures): string {
  const hasTenths = /pause|watch|late|settled/i.test(figure);
  return all.map((figures) => Number(figures[figure]).toFixed(hasTenths ? 1 : 0)).join(' / ');
}
