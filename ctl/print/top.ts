// Printers for `etcdctl top`. Keys are quoted, because they may contain control characters.
import type {
  ClientsResponse,
  HistoryResponse,
  HistorySize,
  HotKeysResponse,
  KeyBytes,
  KeyBytesResponse,
  PrefixSizesResponse,
} from '../../lib/proto/gen/top.ts';
import { humanSize, quoted } from './go-text.ts';
import type { Printer } from './printer.ts';
import { drawTable, type Rows } from './table.ts';

type Counts<Response = HotKeysResponse> = readonly (Response & { readonly endpoint: string })[];

export const hotKeysPrinter: Printer<Counts> = {
  simple: (counts) => [drawTable(hotRows(counts))],
  table: hotRows,
  json: (counts) =>
    counts.map((count) => ({ ...count, keys: count.keys.map((row) => ({ ...row })) })),
};

export const prefixSizesPrinter: Printer<PrefixSizesResponse> = {
  simple: (sizes) => [drawTable(sizeRows(sizes))],
  table: sizeRows,
  json: (sizes) => ({ ...sizes, prefixes: sizes.prefixes.map((row) => ({ ...row })) }),
};

export const keyBytesPrinter: Printer<Counts<KeyBytesResponse>> = {
  simple: (counts) => [drawTable(keyBytesRows(counts))],
  table: keyBytesRows,
  json: (counts) =>
    counts.map((count) => ({ ...count, keys: count.keys.map((row) => ({ ...row })) })),
};

export const clientsPrinter: Printer<Counts<ClientsResponse>> = {
  simple: (counts) => [drawTable(clientRows(counts))],
  table: clientRows,
  json: (counts) =>
    counts.map((count) => ({ ...count, clients: count.clients.map((row) => ({ ...row })) })),
};

export const historyPrinter: Printer<HistoryResponse> = {
  simple: (history) => [drawTable(historyRows(history))],
  table: historyRows,
  json: (history) => ({
    ...history,
    prefixes: history.prefixes.map((row) => ({ ...row })),
    keys: history.keys.map((row) => ({ ...row })),
  }),
};

function hotRows(counts: Counts): Rows {
  const rows = counts.flatMap(({ endpoint, keys, reads, writes }) => [
    ...keys.map((row) => [endpoint, quoted(row.key), `${row.reads}`, `${row.writes}`]),
    [endpoint, 'total', `${reads}`, `${writes}`],
  ]);
  return { head: ['endpoint', 'key', 'reads', 'writes'], rows };
}

function sizeRows({ prefixes, keyCount, sizeBytes }: PrefixSizesResponse): Rows {
  const rows = [
    ...prefixes.map((row) => [quoted(row.prefix), `${row.keyCount}`, humanSize(row.sizeBytes)]),
    ['total', `${keyCount}`, humanSize(sizeBytes)],
  ];
  return { head: ['prefix', 'keys', 'size'], rows };
}

function loadCells({ requests, receivedBytes, sentBytes }: Omit<KeyBytes, 'key'>): string[] {
  return [`${requests}`, humanSize(receivedBytes), humanSize(sentBytes)];
}

function keyBytesRows(counts: Counts<KeyBytesResponse>): Rows {
  const rows = counts.flatMap(({ endpoint, keys, ...total }) => [
    ...keys.map((row) => [endpoint, quoted(row.key), ...loadCells(row)]),
    [endpoint, 'total', ...loadCells(total)],
  ]);
  return { head: ['endpoint', 'key', 'requests', 'in', 'out'], rows };
}

function clientRows(counts: Counts<ClientsResponse>): Rows {
  const name = (text: string): string => (text === '' ? '' : quoted(text));
  const rows = counts.flatMap(({ endpoint, clients, ...total }) =>
    [...clients, { address: 'total', certificate: '', user: '', ...total }].map((row) => [
      endpoint,
      row.address,
      name(row.certificate),
      name(row.user),
      ...loadCells(row),
      `${row.watchers}`,
    ]),
  );
  return {
    head: ['endpoint', 'address', 'certificate', 'user', 'requests', 'in', 'out', 'watchers'],
    rows,
  };
}

function historyRows({ prefixes, keys, ...total }: HistoryResponse): Rows {
  const cells = (row: Omit<HistorySize, 'name'>): string[] => [
    humanSize(row.sizeBytes),
    `${row.revisions}`,
    humanSize(row.historyBytes),
  ];
  const rows = [
    ...prefixes.map((row) => ['prefix', quoted(row.name), ...cells(row)]),
    ...keys.map((row) => ['key', quoted(row.name), ...cells(row)]),
    ['total', '', ...cells(total)],
  ];
  return { head: ['kind', 'name', 'current', 'old revisions', 'history'], rows };
}
