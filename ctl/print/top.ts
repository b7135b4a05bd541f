// Printers for `etcdctl top`. Keys are quoted, because they may contain control characters.
import type {
  ClientLoad,
  ClientsResponse,
  DatabaseSize,
  HistoryResponse,
  HistorySize,
  HotKey,
  HotKeysResponse,
  KeyBytes,
  KeyBytesResponse,
  PrefixSizesResponse,
} from '../../lib/proto/gen/top.ts';
import { LEADING_FRACTION, LOADED_CORE_FRACTION, UNEXPLAINED_TIME_FACTOR } from '../limits.ts';
import type { Json } from './go-json.ts';
import { humanSize, quoted } from './go-text.ts';
import type { Printer } from './printer.ts';
import { drawTable, type Rows } from './table.ts';

type Counts<Response> = readonly (Response & { readonly endpoint: string })[];
type Load = Omit<KeyBytes, 'key'>;

/** A table, and the sentences that keep its first row from misleading. */
interface Report extends Rows {
  readonly notes: string;
}

/** A row of a member's count. */
interface Line {
  readonly names: readonly string[];
  readonly weight: number;
  readonly figures: readonly string[];
}

function printerOf<Answer>(report: (answer: Answer) => Report): Printer<Answer> {
  return {
    simple: (answer) => [drawTable(report(answer))],
    table: report,
    notes: (answer) => report(answer).notes,
    // Responses consist of numbers, texts and bytes.
    json: (answer) => answer as Json,
  };
}

export const hotKeysPrinter: Printer<Counts<HotKeysResponse>> = printerOf((counts) => {
  const line = (name: string, { reads, writes }: Omit<HotKey, 'key'>): Line => ({
    names: [name],
    weight: reads + writes,
    figures: [`${reads}`, `${writes}`],
  });
  return ranked(['key', 'reads', 'writes'], counts, (count) => [
    line('total', count),
    ...count.keys.map((row) => line(quoted(row.key), row)),
  ]);
});

export function keyBytesPrinter(sortBy: 'bytes' | 'time'): Printer<Counts<KeyBytesResponse>> {
  const line = (name: string, load: Load): Line => ({
    names: [name],
    weight: weightOf(load, sortBy),
    figures: [...loadCells(load), msText(load.timeUs)],
  });
  return printerOf((counts) =>
    ranked(['key', 'requests', 'in', 'out', 'time'], counts, (count) => [
      line('total', count),
      ...count.prefixes.map((row) => line(`${quoted(row.key)}*`, row)),
      ...count.keys.map((row) => line(quoted(row.key), row)),
    ]),
  );
}

export function clientsPrinter(
  sortBy: 'bytes' | 'time' | 'requests' | 'watchers' | 'leases' | 'connections',
  durationMs = 0,
): Printer<Counts<ClientsResponse>> {
  const name = (text: string): string => (text === '' ? '' : quoted(text));
  const field = sortBy === 'leases' ? 'leaseSeconds' : sortBy;
  // A column that only its own order has.
  const extra = sortBy === 'leases' ? ['lease seconds'] : sortBy === 'connections' ? [sortBy] : [];
  const weigh = (row: ClientLoad): number =>
    field === 'bytes' || field === 'time' ? weightOf(row, field) : row[field];
  const line = (row: ClientLoad): Line => ({
    names: [row.address, name(row.certificate), name(row.user)],
    weight: weigh(row),
    figures: [
      ...loadCells(row),
      `${row.watchers}`,
      msText(row.timeUs),
      `${row.leases}`,
      ...extra.map(() => `${weigh(row)}`),
    ],
  });
  const head = ['address', 'certificate', 'user', 'requests', 'in', 'out', 'watchers'];
  return printerOf((counts) => {
    const report = ranked([...head, 'time', 'leases', ...extra], counts, (count) =>
      [{ ...count, address: 'total', certificate: '', user: '' }, ...count.clients].map(line),
    );
    if (sortBy !== 'time') return report;
    return { ...report, notes: report.notes + unexplainedNotes(counts, durationMs) };
  });
}

/** A member also applies the writes that the others counted, so their time explains some. */
function unexplainedNotes(counts: Counts<ClientsResponse>, durationMs: number): string {
  const countedUs = counts.reduce((sum, { timeUs }) => sum + timeUs, 0);
  const floorUs = Math.max(
    UNEXPLAINED_TIME_FACTOR * countedUs,
    1000 * durationMs * LOADED_CORE_FRACTION,
  );
  return counts
    .filter(({ processorUs, timeUs }) => processorUs - timeUs > floorUs)
    .map(
      ({ endpoint, processorUs, timeUs }) =>
        `The first row may not be the cause: ${endpoint} used ${msText(processorUs)} of processor time, and its clients explain ${msText(timeUs)}.\n`,
    )
    .join('');
}

/** With `descends`, a prefix that holds nearly everything is replaced by its parts. */
export function prefixSizesPrinter(descends: boolean): Printer<PrefixSizesResponse> {
  return printerOf(({ prefixes, expanded, keyCount, sizeBytes, database }) => {
    const shown = descends && expanded.length > 0 ? expanded : prefixes;
    const rows = [
      ...shown.map((row) => [quoted(row.prefix), `${row.keyCount}`, humanSize(row.sizeBytes)]),
      ['total', `${keyCount}`, humanSize(sizeBytes)],
    ];
    const notes =
      spreadNote(shown[0]?.sizeBytes, sizeBytes) +
      databaseNote(database, [[sizeBytes, 'current values']], 'history and overhead');
    return { head: ['prefix', 'keys', 'size'], rows, notes };
  });
}

export function historyPrinter(
  descends: boolean,
  sortBy: 'bytes' | 'revisions',
): Printer<HistoryResponse> {
  const cells = (row: Omit<HistorySize, 'name'>): string[] => [
    humanSize(row.sizeBytes),
    `${row.revisions}`,
    humanSize(row.historyBytes),
  ];
  const field = sortBy === 'bytes' ? 'historyBytes' : 'revisions';
  return printerOf(({ prefixes, expanded, keys, database, ...total }) => {
    const shown = descends && expanded.length > 0 ? expanded : prefixes;
    const rows = [
      ...shown.map((row) => ['prefix', quoted(row.name), ...cells(row)]),
      ...keys.map((row) => ['key', quoted(row.name), ...cells(row)]),
      ['total', '', ...cells(total)],
    ];
    const parts: Part[] = [
      [total.historyBytes, 'history'],
      [total.sizeBytes, 'current values'],
    ];
    const notes =
      spreadNote(shown[0]?.[field], total[field]) + databaseNote(database, parts, 'overhead');
    return { head: ['kind', 'name', 'current', 'old revisions', 'history'], rows, notes };
  });
}

/**
 * Orders the rows by the sum of their name on all members, since a client may spread its requests.
 * The first line of a member is its total.
 */
function ranked<Response>(
  head: readonly string[],
  counts: Counts<Response>,
  linesOf: (count: Response) => Line[],
): Report {
  const members = counts.map((count) =>
    linesOf(count).map(({ names, weight, figures }) => ({
      name: names.join(),
      weight,
      cells: [count.endpoint, ...names, ...figures],
    })),
  );
  const totals = members.flatMap((lines) => lines.splice(0, 1));
  const lines = members.flat();
  const sums = new Map<string, number>();
  for (const { name, weight } of lines) sums.set(name, (sums.get(name) ?? 0) + weight);
  const sumOf = ({ name }: { name: string }): number => sums.get(name) ?? 0;
  lines.sort((a, b) => sumOf(b) - sumOf(a) || b.weight - a.weight);
  const whole = totals.reduce((sum, { weight }) => sum + weight, 0);
  return {
    head: ['endpoint', ...head],
    rows: [...lines, ...totals].map(({ cells }) => cells),
    notes: spreadNote(lines[0] && sumOf(lines[0]), whole),
  };
}

function spreadNote(first: number | undefined, whole: number): string {
  if (first === undefined) return '';
  if (whole <= 0) return 'No row stands out: there is nothing to rank by.\n';
  if (first >= LEADING_FRACTION * whole) return '';
  return `No row stands out: the first has ${percentText(first, whole)} of the total.\n`;
}

function percentText(part: number, whole: number): string {
  return `${Math.round((100 * part) / whole)}%`;
}

type Part = [sizeBytes: number, name: string];

/** Divides the database's size, with the largest part first. */
function databaseNote(database: DatabaseSize | undefined, scanned: Part[], rest: string): string {
  if (database === undefined) return '';
  const { sizeBytes, inUseBytes, leases, leaseBytes } = database;
  const parts: Part[] = [
    ...scanned,
    [leaseBytes, `${leases} leases`],
    [sizeBytes - inUseBytes, 'free space'],
  ];
  parts.push([parts.reduce((left, [bytes]) => left - bytes, sizeBytes), rest]);
  const texts = parts
    .filter(([bytes]) => bytes > 0)
    .sort(([a], [b]) => b - a)
    .map(([bytes, name]) => `${name} ${humanSize(bytes)}`);
  return `The database has ${humanSize(sizeBytes)}: ${texts.join(', ')}.\n`;
}

function weightOf(load: Load, sortBy: 'bytes' | 'time'): number {
  return sortBy === 'time' ? load.timeUs : load.receivedBytes + load.sentBytes;
}

function loadCells({ requests, receivedBytes, sentBytes }: Load): string[] {
  return [`${requests}`, humanSize(receivedBytes), humanSize(sentBytes)];
}

function msText(timeUs: number): string {
  return `${Math.round(timeUs / 1000)} ms`;
}
