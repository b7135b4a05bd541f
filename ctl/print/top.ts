// Printers for `etcdctl top`. Keys are quoted, because they may contain control characters.
import type { HotKeysResponse, PrefixSizesResponse } from '../../lib/proto/gen/top.ts';
import { humanSize, quoted } from './go-text.ts';
import type { Printer } from './printer.ts';
import { drawTable, type Rows } from './table.ts';

type Counts = readonly (HotKeysResponse & { readonly endpoint: string })[];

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
