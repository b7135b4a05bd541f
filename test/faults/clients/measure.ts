// Times a bystander's requests to one member, while other clients misbehave.

import { randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { type EtcdClient, getOp, putOp } from '../../../client/index.ts';
import { TestCluster } from '../../support/cluster.ts';
import type { MemberSettings, TestMember } from '../../support/cluster-member.ts';
import { Inconclusive } from '../../support/failure.ts';
import { delay } from '../../support/until.ts';
import type { Nuisance } from './table.ts';

const NUISANCE_MS = 8000;
const PAUSE_MS = 400;
const REQUEST = { timeoutMs: 10_000 };
const PREFIX = { ...REQUEST, prefix: true };

/** The longest time of each errand, in seconds. Infinity if one failed. */
export type Waits = Readonly<Record<string, number>>;

export const ERRANDS: Readonly<Record<string, (client: EtcdClient) => Promise<unknown>>> = {
  get: ({ kv }) => kv.get('/small/0', REQUEST),
  'put of 2 KiB': ({ kv }) => kv.put('/own/2', randomBytes(2100), REQUEST),
  'put of 100 kB, with prev_kv': ({ kv }) =>
    kv.put('/own/100', randomBytes(1e5), { ...REQUEST, prevKv: true }),
  'list of 10': ({ kv }) => kv.get('/small/', PREFIX),
  'list of 2 MB': ({ kv }) => kv.get('/big/', { ...PREFIX, limit: 500 }),
  transaction: ({ kv }) => kv.txn({ success: [getOp('/small/0')] }, REQUEST),
  async event({ kv, watches }) {
    const { header } = await kv.put('/signal', '', REQUEST);
    const signal = AbortSignal.timeout(REQUEST.timeoutMs);
    for await (const _ of watches.open('/signal', { startRevision: header?.revision, signal }))
      return;
    throw new Error('no event came');
  },
  renewal: ({ leases }) => leases.keepAliveOnce(7n, REQUEST),
};

export function measure(settings: MemberSettings, nuisance: Nuisance): Promise<Waits> {
  const users = nuisance.hasUsers && { users: { root: 'secret' } };
  return TestCluster.run({ size: 1, ...settings, ...users }, async (cluster) => {
    const member = cluster.member('a');
    const token = await prepare(member, nuisance).catch((cause) =>
      Promise.reject(new Inconclusive(`set-up: ${cause}`, { cause })),
    );
    const end = new AbortController();
    setMaxListeners(0, end.signal);
    // It fails if its member is killed for its memory, which the errands then show.
    const started = Promise.allSettled([nuisance.start({ member, token, signal: end.signal })]);
    const timed = Object.entries(ERRANDS).map(async ([name, run]) => [
      name,
      await longest(() => run(member.client)),
    ]);
    const waits = Object.fromEntries(await Promise.all(timed));
    end.abort();
    await started;
    return waits;
  });
}

async function prepare(member: TestMember, { hasUsers }: Nuisance): Promise<string | undefined> {
  const { kv, leases, auth, tenants } = member.client;
  for (const [name, count, sizeBytes] of [
    ['big', 2000, 4000],
    ['gone', 750, 4000],
    ['small', 10, 10],
  ] as const) {
    for (let first = 0; first < count; first += 125) {
      const keys = Array.from({ length: Math.min(125, count) }, (_, i) => `/${name}/${first + i}`);
      await kv.txn({ success: keys.map((key) => putOp(key, randomBytes(sizeBytes))) });
    }
  }
  await leases.grant(600, { id: 7n });
  for (const run of Object.values(ERRANDS)) await run(member.client);
  if (!hasUsers) return undefined;
  await auth.roleAdd('all');
  await auth.roleGrantPermission('all', { key: '/', prefix: true, type: 'readwrite' });
  await auth.userAdd('noisy', 'secret');
  await auth.userGrantRole('noisy', 'all');
  if (member.kind !== 'etcd') {
    await tenants.setLimits({ user: 'noisy' }, { requestsPerSecond: 50, bytesPerSecond: 1e6 });
  }
  const body = JSON.stringify({ name: 'noisy', password: 'secret' });
  return (
    await (await fetch(`${member.url}/v3/auth/authenticate`, { method: 'POST', body })).json()
  ).token;
}

async function longest(run: () => Promise<unknown>): Promise<number> {
  let seconds = 0;
  for (const endMs = performance.now() + NUISANCE_MS; performance.now() < endMs;) {
    const startMs = performance.now();
    const isOk = await run().then(
      () => true,
      () => false,
    );
    seconds = Math.max(seconds, isOk ? (performance.now() - startMs) / 1000 : Infinity);
    await delay(PAUSE_MS);
  }
  return seconds;
}
