// The form in which simple tokens are written to the journal and sent to other members: lines of
// JSON. A table is an object, followed by arrays of a user's name and pairs of hash and idle time.
// The hash of a local token begins with a mark.

import { TOKENS_PER_LINE } from './limits.ts';

const LOCAL_MARK = '?';

export interface TokenRecord {
  readonly hash: string;
  readonly name: string;
  /** The time since its login or last use. */
  readonly idleMs: number;
  /** Only this member accepts it. */
  readonly isLocal: boolean;
}

export interface TableHead {
  /** The cluster's ID, in the journal. The transport checks that of a peer. */
  readonly cluster?: string;
  /** Every revocation raises the auth revision, so the tokens are valid at this one. */
  readonly revision: number;
  /** Every valid token up to this log index is listed; 0 if some may be missing. */
  readonly index: number;
  readonly ttlMs: number;
  /** The writer's time, which means nothing to another member. */
  readonly wallMs: number;
}

export interface TokenTable extends TableHead {
  readonly records: TokenRecord[];
}

export function encodeTable(head: TableHead, records: readonly TokenRecord[]): string {
  const rows: (string | number)[][] = [];
  const openRows = new Map<string, (string | number)[]>();
  for (const { hash, name, idleMs, isLocal } of records) {
    let row = openRows.get(name);
    if (row === undefined || row.length > 2 * TOKENS_PER_LINE) {
      row = [name];
      rows.push(row);
      openRows.set(name, row);
    }
    row.push(isLocal ? LOCAL_MARK + hash : hash, idleMs);
  }
  return [head, ...rows].map((line) => `${JSON.stringify(line)}\n`).join('');
}

/**
 * Reads up to the first malformed line, such as one that a crash has cut short. A token that was
 * written under a TTL shorter than `ttlMs` is aged by the difference, so that it still ends in
 * time.
 */
export function decodeTables(text: string, ttlMs: number): TokenTable[] {
  const tables: TokenTable[] = [];
  for (const line of text.split('\n')) {
    const value = maybeJson(line);
    const table = tables.at(-1);
    if (isHead(value)) tables.push({ ...value, records: [] });
    else if (table === undefined || !addRow(table, value, Math.max(0, ttlMs - table.ttlMs))) break;
  }
  return tables;
}

function addRow({ records }: TokenTable, row: unknown, extraMs: number): boolean {
  if (!Array.isArray(row)) return false;
  const name: unknown = row[0];
  for (let i = 1; i < row.length; i += 2) {
    const [hash, idleMs]: unknown[] = [row[i], row[i + 1]];
    if (typeof name !== 'string' || typeof hash !== 'string' || !isCount(idleMs)) return false;
    const isLocal = hash.startsWith(LOCAL_MARK);
    records.push({ hash: hash.slice(Number(isLocal)), name, idleMs: idleMs + extraMs, isLocal });
  }
  return true;
}

function isHead(value: unknown): value is TableHead {
  const { revision, index, ttlMs, wallMs }: Partial<Record<string, unknown>> = Object(value);
  return [revision, index, ttlMs, wallMs].every(isCount);
}

function isCount(value: unknown): value is number {
  return typeof value === 'number' && value >= 0;
}

function maybeJson(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
