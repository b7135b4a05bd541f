// What a Go program that renews leases gets in each outage, here and on etcd. README.md explains
// outcomes.txt; UPDATE=1 rewrites it. A failure means a changed row, or one that is worse than
// etcd's.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tableLines } from '../../../../bench/runner/markdown-table.ts';
import { Client } from './client.ts';
import { Cluster, type Outage } from './members.ts';

const FILE = join(import.meta.dirname, 'outcomes.txt');
const TTL_MS = 12_000;
const INTERVAL_MS = TTL_MS / 3;

/** How long before the outage the client starts, so that it meets each phase of a renewal. */
const LEADS_MS = [4000, 4150, 4300, 6500];

const OUTAGES: Record<string, [Outage, number]> = {
  'cut, brief': ['cut', 3500],
  cut: ['cut', 20_000],
  split: ['split', 20_000],
  'lost, brief': ['lost', 3500],
  lost: ['lost', 20_000],
};
const CALLS = { KeepAlive: 0, KeepAliveOnce: Infinity, 'KeepAliveOnce, 5 s': 5000 };

interface Row {
  readonly outage: string;
  readonly call: string;
  readonly password: string;
  readonly endpoints: number;
  readonly leases: number;
}

interface Outcome {
  hasErrors: boolean;
  /**
   * Some lease went unrenewed for its TTL, although a member that the client has could renew it.
   */
  losesLease: boolean;
  longestMs: number;
}

const ROWS: Row[] = Object.keys(OUTAGES).flatMap((outage) =>
  Object.keys(CALLS).flatMap((call) =>
    ['no', 'yes', ...(call === 'KeepAliveOnce' ? ['expired'] : [])].flatMap((password) =>
      [1, 3].flatMap((endpoints) =>
        [1, 20].map((leases) => ({ outage, call, password, endpoints, leases })),
      ),
    ),
  ),
);

/** Adds one run to the outcome. */
function run(row: Row, isEtcd: boolean, first: number, leadMs: number, outcome: Outcome): void {
  const [outage, spanMs] = OUTAGES[row.outage];
  const hasPassword = row.password !== 'no';
  const cluster = new Cluster(outage, hasPassword, isEtcd);
  const options = { endpointCount: row.endpoints, first, hasPassword, isKnown: !isEtcd };
  const client = new Client(cluster, options);
  const ids = Array.from({ length: row.leases }, (_, i) => BigInt(i + 1));
  const renewedMs = new Map(ids.map((id) => [id, cluster.nowMs]));
  const calledMs = new Map<bigint, number>();
  const hasWayOut = spanMs < INTERVAL_MS || (outage === 'cut' && row.endpoints > 1);
  const noteRenewal = (id: bigint): void => {
    outcome.losesLease ||= hasWayOut && cluster.nowMs - renewedMs.get(id) > TTL_MS;
    renewedMs.set(id, cluster.nowMs);
  };
  const noteEnd = (id: bigint): void => {
    outcome.longestMs = Math.max(outcome.longestMs, cluster.nowMs - calledMs.get(id));
    calledMs.delete(id);
  };
  function* holdOnce(id: bigint, index: number) {
    yield* client.sleep((index * INTERVAL_MS) / ids.length);
    for (;;) {
      calledMs.set(id, cluster.nowMs);
      const error = yield* client.keepAliveOnce(id, CALLS[row.call]);
      noteEnd(id);
      if (error === undefined) noteRenewal(id);
      else outcome.hasErrors = true;
      yield* client.sleep(error === undefined ? INTERVAL_MS : 500);
    }
  }
  const onRenewed = (id: bigint): void => {
    if (calledMs.has(id)) noteEnd(id);
    noteRenewal(id);
    calledMs.set(id, cluster.nowMs + INTERVAL_MS);
  };
  if (row.call === 'KeepAlive') client.go(client.keepAlive(ids, INTERVAL_MS, onRenewed));
  else for (const [index, id] of ids.entries()) client.go(holdOnce(id, index));
  cluster.time.advance(leadMs);
  [cluster.startMs, cluster.endMs] = [cluster.nowMs, cluster.nowMs + spanMs];
  if (row.password === 'expired') cluster.tokens.clear();
  cluster.time.advance(spanMs + INTERVAL_MS);
  for (const id of ids) noteRenewal(id);
  for (const id of calledMs.keys()) noteEnd(id);
}

/** The worst of all runs. */
function outcomeOf(row: Row, isEtcd: boolean): Outcome {
  const outcome = { hasErrors: false, losesLease: false, longestMs: 0 };
  // Many leases meet every phase and endpoint in one run.
  for (let first = 0; first < row.endpoints; first++) {
    const leadsMs = row.leases === 1 ? LEADS_MS : [LEADS_MS[first]];
    for (const leadMs of leadsMs) run(row, isEtcd, first, leadMs, outcome);
  }
  return outcome;
}

function textOf({ hasErrors, losesLease, longestMs }: Outcome): string {
  const wait = longestMs >= 1000 && `waits ${Math.round(longestMs / 1000)} s`;
  return (
    [losesLease && 'loses a lease', hasErrors && 'errors', wait].filter(Boolean).join(', ') || '-'
  );
}

/** A redirected call may be on its way to this member when its time is up. */
const LATE_MS_MAX = 1500;

/**
 * Among many calls, one may miss a member for over a second, and then looks like a new one. Waiting
 * longer for it would fail the renewals of clients that other members serve (ADR 28).
 */
const PRICES = ['split, KeepAliveOnce, no, 3, 20'];

function isWorse(ours: Outcome, etcd: Outcome): boolean {
  const isLate = ours.longestMs > etcd.longestMs + LATE_MS_MAX;
  return isLate || ours.hasErrors > etcd.hasErrors || ours.losesLease > etcd.losesLease;
}

it('renewals in outages have the recorded outcomes, and only their price is worse than on etcd', () => {
  const results = ROWS.map((row) => [row, outcomeOf(row, false), outcomeOf(row, true)] as const);
  const head = ['outage', 'call', 'password', 'endpoints', 'leases', 'etcd-ts', 'etcd'];
  const cells = results.map(([row, ...both]) => [
    ...Object.values(row).map(String),
    ...both.map(textOf),
  ]);
  const table = `${tableLines(
    head.map(() => 'left'),
    head,
    cells,
  ).join('\n')}\n`;
  if (process.env.UPDATE === '1') writeFileSync(FILE, table);
  expect(table).toBe(readFileSync(FILE, 'utf8'));
  const worse = results.filter(([, ours, etcd]) => isWorse(ours, etcd));
  expect(worse.map(([row]) => Object.values(row).join(', '))).toEqual(PRICES);
}, 120_000);
