// The clients of a source, which are never reconfigured: a program with a lease and a watch, and a
// kube-apiserver. Each runs around some work, and then checks that it has lost nothing.

import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../../lib/base/message-of.ts';
import { openConnection } from '../../../operator/kube/connection.ts';
import { recordAt } from '../../../operator/kube/decode.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import { invariant, NotConverged } from '../../support/failure.ts';
import { until } from '../../support/until.ts';
import { startApiServer } from '../control-plane.ts';
import { Kube } from '../kube.ts';
import { Follower } from '../storage/follower.ts';
import { PATH } from '../storage/objects.ts';
import type { TlsFiles } from './authority.ts';
import type { SourceCluster } from './source-cluster.ts';
import { nameOf, STEP_MS } from './workspace.ts';

const WRITE_MS = 50;
const LEASE_SECONDS = 15;

/** On the clock of `performance.now()`. */
export interface Span {
  readonly sinceMs: number;
  readonly untilMs: number;
}

export interface Writes {
  /** Revisions by name. */
  readonly acknowledged: ReadonlyMap<string, number>;
  /** The longest time without any acknowledged write. */
  readonly pauseMs: number;
  readonly failures: readonly (Span & { readonly message: string })[];
  readonly summary: string;
}

/** Starts a write at each interval, as independent clients would, even if the last goes on. */
export async function writeDuring(
  write: (name: string) => Promise<number>,
  work: () => Promise<unknown>,
  intervalMs: number = WRITE_MS,
): Promise<Writes> {
  const acknowledged = new Map<string, number>();
  const started: Promise<void>[] = [];
  let [lastMs, pauseMs, slowestMs] = [performance.now(), 0, 0];
  // For finding the pause in the logs.
  let pauseEnd = '';
  const failures: Writes['failures'][number][] = [];
  const one = async (name: string): Promise<void> => {
    const sinceMs = performance.now();
    const revision = await write(name).catch((error) => {
      failures.push({ sinceMs, untilMs: performance.now(), message: messageOf(error) });
      return undefined;
    });
    const nowMs = performance.now();
    slowestMs = Math.max(slowestMs, nowMs - sinceMs);
    if (revision === undefined) return;
    acknowledged.set(name, revision);
    if (nowMs - lastMs > pauseMs) [pauseMs, pauseEnd] = [nowMs - lastMs, new Date().toISOString()];
    lastMs = nowMs;
  };
  const timer = setInterval(() => started.push(one(`written-${started.length}`)), intervalMs);
  try {
    await work();
    const wanted = acknowledged.size + 2_000 / intervalMs;
    await until('writes go on', () => acknowledged.size > wanted);
  } finally {
    clearInterval(timer);
  }
  const longestMs = Math.round(pauseMs);
  await Promise.all(started);
  const messages = new Set(failures.map(({ message }) => message));
  const summary = [
    `${acknowledged.size} of ${started.length} writes acknowledged`,
    `longest pause ${longestMs} ms until ${pauseEnd}`,
    `slowest request ${Math.round(slowestMs)} ms`,
    ...[...messages].slice(0, 3).map((message) => `failed with "${message.slice(0, 80)}"`),
  ].join(', ');
  return { acknowledged, pauseMs: longestMs, failures, summary };
}

export function checkHeld(
  who: string,
  { acknowledged }: Writes,
  held: ReadonlyMap<string, number>,
): true {
  const lost = [...acknowledged].filter(([name, revision]) => held.get(name) !== revision);
  if (lost.length > 0)
    throw new NotConverged(`${who} lacks ${lost.length} writes, first ${lost[0]}`);
  return true;
}

export async function underProgram(
  source: SourceCluster,
  work: () => Promise<unknown>,
): Promise<Writes> {
  const { kv, leases, watches } = source.client('app');
  const lease = await leases.grant(LEASE_SECONDS);
  const { header } = await kv.put('app/leased', '', { lease: lease.id });
  const renewing = setInterval(() => leases.keepAliveOnce(lease.id).catch(() => {}), 2_000);
  const shortName = (key: Uint8Array): string => Buffer.from(key).toString().slice('app/'.length);
  const watched = new Map<string, number>();
  let ended = '';
  const watch = async (): Promise<void> => {
    for await (const { events } of watches.open('app/', {
      prefix: true,
      startRevision: header?.revision ?? 0,
    })) {
      for (const { kv: pair } of events)
        if (pair) watched.set(shortName(pair.key), pair.modRevision);
    }
  };
  watch().catch((error: unknown) => {
    ended = ` (${messageOf(error)})`;
  });
  try {
    const writes = await writeDuring(
      async (name) => (await kv.put(`app/${name}`, name)).header?.revision ?? 0,
      work,
    );
    const after = await kv.get('app/', { prefix: true });
    const stored = new Map(after.kvs.map(({ key, modRevision }) => [shortName(key), modRevision]));
    invariant(after.header?.clusterId === header?.clusterId, 'the cluster ID has changed');
    invariant(stored.has('leased'), 'the lease has expired');
    checkHeld('the cluster', writes, stored);
    await until('the watch has every write', () => checkHeld(`the watch${ended}`, writes, watched));
    return writes;
  } finally {
    clearInterval(renewing);
  }
}

export async function underApiServer(
  { space, url }: SourceCluster,
  files: TlsFiles,
  work: () => Promise<unknown>,
): Promise<Writes> {
  const folder = mkdtempSync(join(space.rig.folder, 'apiserver-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const plane = await startApiServer(space.rig.assets, folder, [
    `--etcd-servers=${url}`,
    `--etcd-cafile=${folder}/ca.crt`,
    `--etcd-certfile=${folder}/tls.crt`,
    `--etcd-keyfile=${folder}/tls.key`,
  ]);
  const kube = new Kube(new Rest(openConnection(plane.kubeconfig)));
  const before = await cacheLists(kube);
  const follower = await Follower.start(kube);
  const revisionOf = (object: unknown): number =>
    Number(recordAt(object, 'metadata')['resourceVersion']);
  try {
    const writes = await writeDuring(
      async (name) => revisionOf(await kube.create(PATH, { metadata: { name } })),
      work,
    );
    const stored = await kube.list(PATH);
    checkHeld(
      'the API server',
      writes,
      new Map(stored.map((each) => [nameOf(each), revisionOf(each)])),
    );
    await until('the watch has every object', () => follower.objects.length === stored.length);
    invariant(follower.lists === 1, 'a client of the API server had to list again');
    const again = (await cacheLists(kube)).filter((line) => !before.includes(line));
    invariant(
      before.length > 0 && again.length === 0,
      `of ${before.length} watch caches, these listed again: ${again}`,
    );
    return writes;
  } finally {
    follower.stop();
    await plane.stopServer();
  }
}

/** For each resource, how often the API server has listed it from etcd to fill its watch cache. */
async function cacheLists({ rest }: Kube): Promise<readonly string[]> {
  const counts: string[] = [];
  const request = { method: 'GET', path: '/metrics', timeoutMs: STEP_MS } as const;
  for await (const line of rest.lines(request, AbortSignal.timeout(STEP_MS))) {
    if (line.startsWith('apiserver_watch_cache_initializations_total')) counts.push(line);
  }
  return counts;
}
