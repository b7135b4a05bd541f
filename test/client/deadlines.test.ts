// Goal: calls end at their deadline or signal, and one that arrives late does no harm. Method: a
// member in this process holds the calls of one RPC for longer than any test runs.
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  Barrier,
  type CallOptions,
  Election,
  EtcdClient,
  GrpcStatus,
  Informer,
  Mutex,
  ReadWriteLock,
  register,
  Session,
  textCodec,
} from '../../client/index.ts';
import { useEtcd } from '../../server/testing/index.ts';

const etcd = useEtcd({ beforeAll, afterEach, afterAll });
const HOUR_MS = 3_600_000;

type Held = Awaited<ReturnType<typeof holdEverything>>;
type Case = [
  name: string,
  rpc: string,
  call: (held: Held, options: CallOptions) => Promise<unknown>,
];

const CASES: Case[] = [
  ['unlock', 'Txn', ({ mutex }, options) => mutex.unlock(options)],
  ['proclaim', 'Txn', ({ election }, options) => election.proclaim('b', options)],
  ['resign', 'Txn', ({ election }, options) => election.resign(options)],
  ['leader', 'Range', ({ election }, options) => election.leader(options)],
  ['Session.open', 'LeaseGrant', ({ client }, options) => Session.open(client, options)],
  ['Session.close', 'LeaseRevoke', ({ session }, options) => session.close(options)],
  ['Barrier.hold', 'Txn', ({ barrier, session }, options) => barrier.hold(session, options)],
  ['Barrier.release', 'DeleteRange', ({ barrier }, options) => barrier.release(options)],
  ['register', 'Put', ({ client }, options) => register(client, 'b', '', options)],
  ['Registration.close', 'LeaseRevoke', ({ entry }, options) => entry.close(options)],
  [
    'Informer.open',
    'Range',
    ({ client }, options) => Informer.open(client, 'a', { codec: textCodec, ...options }),
  ],
  ['syncEndpoints', 'MemberList', ({ client }, options) => client.syncEndpoints(options)],
  // Only a new stream is delayed, and the holders have opened that of their client.
  ['whenCreated', 'Watch', (_, options) => connect().watches.open('a').whenCreated(options)],
  [
    'keepAliveOnce',
    'LeaseKeepAlive',
    ({ client }, options) => client.leases.keepAliveOnce(1n, options),
  ],
];

describe.each(CASES)('%s', (_name, rpc, call) => {
  it.each([
    ['deadline', () => ({ timeoutMs: 20 }), GrpcStatus.deadlineExceeded],
    ['signal', () => ({ signal: AbortSignal.timeout(20) }), GrpcStatus.canceled],
  ])('ends at its %s', async (_end, options, status) => {
    const held = await holdEverything();
    await etcd.delay(rpc, HOUR_MS);
    await expect(call(held, options())).rejects.toMatchObject({ status });
  });
});

it("keepAliveOnce ends at the client's default deadline", async () => {
  await etcd.delay('LeaseKeepAlive', HOUR_MS);
  await expect(connect(50).leases.keepAliveOnce(1n)).rejects.toThrow('deadline exceeded');
});

it('a release that times out orphans the session', async () => {
  const session = await Session.open(connect());
  const held = await new ReadWriteLock(session, 'lock').write();
  await etcd.delay('DeleteRange', HOUR_MS);
  await held.release({ timeoutMs: 20 });
  await session.done;
});

it('the signal of a start does not end a registration or an informer', async () => {
  const client = connect();
  const starting = new AbortController();
  const { signal } = starting;
  const informer = await Informer.open(client, 'a', { codec: textCodec, signal });
  await register(client, 'a', '', { signal });
  starting.abort();
  await client.kv.put('ab', '');
  await informer.sync();
  expect([...informer.values.keys()]).toEqual(['a', 'ab']);
});

it("an unlock that arrives late does not release the session's next lock", async () => {
  const { client, mutex } = await holdEverything();
  const sent = vi.spyOn(client.caller, 'unary');
  await mutex.unlock();
  const requests = [...sent.mock.calls];
  expect(requests).toHaveLength(1);
  await mutex.lock();
  for (const request of requests) await client.caller.unary(...request);
  expect((await client.kv.txn({ compare: [mutex.isOwner()] })).succeeded).toBe(true);
});

function connect(requestTimeoutMs = HOUR_MS): EtcdClient {
  const client = new EtcdClient({ endpoints: [etcd.url], requestTimeoutMs });
  onTestFinished(() => client.close());
  return client;
}

async function holdEverything() {
  const client = connect();
  const session = await Session.open(client);
  const mutex = new Mutex(session, 'lock');
  await mutex.lock();
  const election = new Election(session, 'election');
  await election.campaign('a');
  const entry = await register(client, 'entry', '');
  return { client, session, mutex, election, entry, barrier: new Barrier(client, 'barrier') };
}
