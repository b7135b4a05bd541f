// Decides whether this build is clearly worse than another server under the same fault.

import { tableLines } from '../../bench/runner/markdown-table.ts';

/** Less is better in each. */
export interface Figures {
  /** The longest time without an acknowledged write. */
  readonly pauseSeconds: number;
  readonly failedPercent: number;
  /** Of three leases that were renewed throughout. */
  readonly leasesLost: number;
  /** How long an abandoned lease outlived its TTL. Infinity if it did not end. */
  readonly lateSeconds: number;
  /** 1 if some member did not serve again by itself after the fault. */
  readonly needsPerson: number;
}

export type Figure = keyof Figures;

export interface Row {
  /** The fault's name and the role, such as `hang/leader`. */
  readonly name: string;
  readonly title: string;
  readonly role: string;
  readonly ours: Figures;
  readonly others: Readonly<Record<string, Figures>>;
}

export interface TradeOff {
  readonly rows: readonly string[];
  readonly figure: Figure;
  /** The reason excuses no more than this. */
  readonly atMost: number;
  readonly reason: string;
}

export interface WorseCell {
  readonly figure: Figure;
  readonly text: string;
  readonly tradeOff: TradeOff | undefined;
}

/** A figure is clearly worse above `factor` times the other's, plus `margin`. */
const RULES: Readonly<Record<Figure, { title: string; factor: number; margin: number }>> = {
  // Election timeouts are drawn from 1 to 2 s.
  pauseSeconds: { title: 'longest pause (s)', factor: 1.25, margin: 1.5 },
  failedPercent: { title: 'failed (%)', factor: 1.25, margin: 5 },
  leasesLost: { title: 'live leases lost', factor: 1, margin: 0 },
  lateSeconds: { title: 'dead lease late (s)', factor: 1.25, margin: 2 },
  needsPerson: { title: 'needs a person', factor: 1, margin: 0 },
};

const FIGURES = Object.keys(RULES) as readonly Figure[];

export function worseCells(row: Row, tradeOffs: readonly TradeOff[]): WorseCell[] {
  return FIGURES.flatMap((figure) => {
    const { title, factor, margin } = RULES[figure];
    const own = row.ours[figure];
    // Written so that a figure that is missing or NaN counts as worse.
    const better = Object.entries(row.others)
      .filter(([, other]) => !(own <= other[figure] * factor + margin))
      .map(([server, other]) => `${shown(figure, other)} on ${server}`);
    if (better.length === 0) return [];
    const tradeOff = tradeOffs.find(
      (each) => each.figure === figure && each.rows.includes(row.name) && own <= each.atMost,
    );
    const text = `${title}: ${shown(figure, row.ours)}, against ${better.join(' and ')}`;
    return [{ figure, text, tradeOff }];
  });
}

/** The median of each figure. A dead end counts even if only one run met it. */
export function combined(runs: readonly Figures[]): Figures {
  const sorted = (figure: Figure) => runs.map((run) => run[figure]).sort((a, b) => a - b);
  const median = (figure: Figure) => sorted(figure)[Math.floor(runs.length / 2)] ?? Number.NaN;
  return {
    pauseSeconds: median('pauseSeconds'),
    failedPercent: median('failedPercent'),
    leasesLost: median('leasesLost'),
    lateSeconds: median('lateSeconds'),
    needsPerson: Math.max(...sorted('needsPerson')),
  };
}

/** One figure of all servers, ours first. */
export function cellOf({ ours, others }: Row, figure: Figure): string {
  return [ours, ...Object.values(others)].map((figures) => shown(figure, figures)).join(' / ');
}

export function summaryOf(row: Row): string {
  return FIGURES.map((figure) => `${RULES[figure].title} ${cellOf(row, figure)}`).join(', ');
}

/** Worse cells are bold, and those of a trade-off refer to its reason below the table. */
export function markdownOf(rows: readonly Row[], tradeOffs: readonly TradeOff[]): string {
  const used: TradeOff[] = [];
  const lines = rows.map((row) => {
    const worse = worseCells(row, tradeOffs);
    const cells = FIGURES.map((figure) => {
      const found = worse.find((cell) => cell.figure === figure);
      if (found === undefined) return cellOf(row, figure);
      if (found.tradeOff === undefined) return `**${cellOf(row, figure)}**`;
      if (!used.includes(found.tradeOff)) used.push(found.tradeOff);
      return `${cellOf(row, figure)} (${used.indexOf(found.tradeOff) + 1})`;
    });
    return [row.title, row.role, ...cells];
  });
  const head = ['fault', 'on', ...FIGURES.map((figure) => RULES[figure].title)];
  const servers = ['this release', ...Object.keys(rows[0]?.others ?? {})];
  return [
    `Each cell shows ${servers.join(' / ')}.\n`,
    ...tableLines(
      head.map(() => 'left'),
      head,
      lines,
    ),
    '',
    ...used.map(({ reason }, index) => `${index + 1}. ${reason}`),
  ].join('\n');
}

function shown(figure: Figure, figures: Figures): string {
  const value = figures[figure];
  if (figure === 'needsPerson') return value > 0 ? 'yes' : 'no';
  if (value === Number.POSITIVE_INFINITY) return 'never';
  return Number(value).toFixed(figure.endsWith('Seconds') ? 1 : 0);
}
