// The rows of the table of clients, as parts of the suite. See README.md.

import { tableLines } from '../../../bench/runner/markdown-table.ts';
import type { Kind } from '../../support/cluster-member.ts';
import { expect } from '../../support/failure.ts';
import type { Part } from '../../support/suite.ts';
import { comparedReleases, needsAnotherRun } from '../runs.ts';
import { ERRANDS, measure, type Waits } from './measure.ts';
import { NUISANCES, type Nuisance, TRADE_OFFS } from './table.ts';
import { cellOf, worseWaits } from './verdict.ts';

const KINDS: readonly Kind[] = ['ours', ...comparedReleases(), 'etcd'];
const LIMITS = { 256: 256 * 2 ** 20, none: undefined };
const LARGE = ['put of 100 kB, with prev_kv', 'list of 2 MB'];
const SMALL = Object.keys(ERRANDS).filter((errand) => !LARGE.includes(errand));

const lines: string[][] = [];

export const CLIENT_PARTS: readonly Part[] = Object.entries(LIMITS).flatMap(([limit, bytes]) =>
  NUISANCES.map((nuisance) => {
    const name = `${nuisance.name}/${limit}`;
    const run = () => compare(name, nuisance, bytes);
    return {
      name: `clients/${name}`,
      groups: ['clients'],
      isAlone: true,
      run: (tally) => tally.run(`clients/${name}`, run),
    };
  }),
);

export function clientsTable(): string {
  if (lines.length === 0) return '';
  const head = ['beside', 'limit', 'small requests', ...LARGE];
  return [
    `The longest wait in seconds. Each cell shows this release / ${KINDS.slice(1).join(' / ')}.\n`,
    ...tableLines(
      head.map(() => 'left'),
      head,
      lines,
    ),
    '',
    ...TRADE_OFFS.map(({ reason }, index) => `${index + 1}. ${reason}`),
  ].join('\n');
}

async function compare(
  name: string,
  nuisance: Nuisance,
  memoryLimitBytes: number | undefined,
): Promise<string> {
  const runs: Waits[][] = [];
  const unexplained = () =>
    worseWaits(name, mediansOf(runs), TRADE_OFFS).filter(({ tradeOff }) => tradeOff === undefined);
  do runs.push(await measureAll(nuisance, memoryLimitBytes));
  while (needsAnotherRun(runs.length, unexplained().length > 0));
  const servers = mediansOf(runs);
  const worse = worseWaits(name, servers, TRADE_OFFS);
  const cells = [SMALL, ...LARGE.map((errand) => [errand])].map((errands) => {
    const cell = cellOf(servers, errands);
    const found = worse.find(({ errand }) => errands.includes(errand));
    if (found === undefined) return cell;
    return found.tradeOff ? `${cell} (${TRADE_OFFS.indexOf(found.tradeOff) + 1})` : `**${cell}**`;
  });
  lines.push([nuisance.title, memoryLimitBytes ? '256 MiB' : 'none', ...cells]);
  expect(
    unexplained().length === 0,
    unexplained()
      .map(({ text }) => text)
      .join('\n'),
  );
  return cells.join(', ');
}

/** One after the other: the servers would slow each other down, and so would their clients. */
async function measureAll(
  nuisance: Nuisance,
  memoryLimitBytes: number | undefined,
): Promise<Waits[]> {
  const servers: Waits[] = [];
  for (const kind of KINDS) {
    const bin = kind === 'etcd' ? process.env['GO_ETCD'] : undefined;
    servers.push(await measure({ kind, bin, memoryLimitBytes }, nuisance));
  }
  return servers;
}

function mediansOf(runs: readonly Waits[][]): Waits[] {
  const median = (server: number, errand: string) =>
    runs.map((run) => run[server][errand]).sort((a, b) => a - b)[Math.floor(runs.length / 2)];
  return KINDS.map((_, server) =>
    Object.fromEntries(Object.keys(ERRANDS).map((errand) => [errand, median(server, errand)])),
  );
}
