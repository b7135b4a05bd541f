// Prints limits, quotas and usage by user. Names are quoted: they may hold control characters.

import type { AccountLimits, QuotaUsage, UserUsage } from '../../lib/proto/gen/tenants.ts';
import { humanSize, quoted } from './go-text.ts';
import type { Printer } from './printer.ts';
import { drawTable, type Rows } from './table.ts';

/** The counters hold the increase over `seconds`. */
export type UserRate = UserUsage & { readonly endpoint: string; readonly seconds: number };

function tablePrinter<Row extends AccountLimits | QuotaUsage | UserRate>(
  head: readonly string[],
  cells: (row: Row) => string[],
): Printer<readonly Row[]> {
  const table = (all: readonly Row[]): Rows => ({ head, rows: all.map(cells) });
  return {
    simple: (all) => [drawTable(table(all))],
    table,
    json: (all) => all.map((row) => Object.fromEntries(Object.entries(row))),
  };
}

const count = (limit: number): string => (limit === 0 ? '-' : `${limit}`);
const size = (limit: number): string => (limit === 0 ? '-' : humanSize(limit));

export const limitsPrinter: Printer<readonly AccountLimits[]> = tablePrinter(
  ['kind', 'name', 'requests/s', 'bytes/s', 'watchers', 'leases'],
  (row) => [
    row.user === '' ? 'role' : 'user',
    quoted(row.user || row.role),
    count(row.requestsPerSecond),
    size(row.bytesPerSecond),
    count(row.watchers),
    count(row.leases),
  ],
);

export const quotasPrinter: Printer<readonly QuotaUsage[]> = tablePrinter(
  ['prefix', 'size', 'max size', 'keys', 'max keys'],
  (row) => [
    quoted(row.prefix),
    humanSize(row.usedBytes),
    size(row.maxBytes),
    `${row.usedKeys}`,
    count(row.maxKeys),
  ],
);

export const userRatesPrinter: Printer<readonly UserRate[]> = tablePrinter(
  ['endpoint', 'user', 'requests/s', 'refused/s', 'in/s', 'out/s', 'queued', 'watchers', 'leases'],
  (row) => [
    row.endpoint,
    quoted(row.user),
    ...[row.requests, row.refused].map((total) => (total / row.seconds).toFixed(1)),
    ...[row.receivedBytes, row.sentBytes].map((total) =>
      humanSize(Math.round(total / row.seconds)),
    ),
    ...[row.queued, row.watchers, row.leases].map(String),
  ],
);

export const tenantChangePrinter: Printer<string> = {
  simple: (message) => [`${message}\n`],
  json: (message) => ({ message }),
};
