// Goal: calls are retried as the table in docs/client.md says, and no others. Method: a member in
// this process fails the calls that a test names.
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { type ClientOptions, EtcdClient, GrpcStatus } from '../../client/index.ts';
import { useEtcd } from '../../server/testing/index.ts';

const etcd = useEtcd({ beforeAll, afterEach, afterAll });
const ROOT = { user: 'root', password: 'secret' };
const UNAVAILABLE = { status: GrpcStatus.unavailable };

/** By RPC, one call of each kind. */
const CALLS = Object.entries<(client: EtcdClient, lease: bigint) => Promise<unknown>>({
  Put: ({ kv }) => kv.put('a', '1'),
  Status: ({ maintenance }) => maintenance.status({ endpoint: etcd.url }),
  RangeStream: ({ kv }) => kv.getStream('a').next(),
  Snapshot: ({ maintenance }) => maintenance.snapshot().next(),
  Watch: ({ watches }) => watches.open('a').whenCreated(),
  LeaseKeepAlive: ({ leases }, lease) => leases.keepAliveOnce(lease),
});

describe('an unavailable member', () => {
  it('fails a write, unless that is idempotent', async () => {
    await etcd.failNext('Put', 'unavailable');
    await expect(etcd.client.kv.put('a', '1')).rejects.toMatchObject(UNAVAILABLE);
    await etcd.failNext('Put', 'unavailable');
    await etcd.client.kv.put('a', '1', { idempotent: true });
  });

  it('fails no read', async () => {
    await etcd.failNext('Range', 'noLeader');
    expect((await etcd.client.kv.get('a')).count).toBe(0);
    await etcd.failNext('RangeStream', 'noLeader');
    expect((await connect({}).kv.getStream('a').next()).value).toMatchObject({ count: 0 });
  });

  it('fails a grant only if the caller chose the ID', async () => {
    await etcd.failNext('LeaseGrant', 'unavailable');
    expect((await etcd.client.leases.grant(60)).ttl).toBe(60);
    await etcd.failNext('LeaseGrant', 'unavailable');
    await expect(etcd.client.leases.grant(60, { id: 7n })).rejects.toMatchObject(UNAVAILABLE);
  });

  it('fails no login, not even that of a write', async () => {
    await enableAuth();
    await etcd.failNext('Authenticate', 'unavailable');
    await connect({ credentials: ROOT }).kv.put('a', '1');
  });
});

it('a write that a learner refuses is retried if there is another endpoint', async () => {
  const code = 'notSupportedForLearner';
  await etcd.failNext('Put', code);
  await expect(etcd.client.kv.put('a', '1')).rejects.toMatchObject({ code });
  await etcd.failNext('Put', code);
  await connect({ endpoints: [etcd.url, new URL(etcd.url).host] }).kv.put('a', '1');
});

describe.each(CALLS)('%s', (method, call) => {
  it('logs in when authentication was enabled, and when its token was revoked', async () => {
    const client = connect({ credentials: ROOT });
    const { id } = await client.leases.grant(60);
    await enableAuth();
    await call(client, id);
    await client.auth.userChangePassword(ROOT.user, ROOT.password);
    await call(client, id);
  });

  it('is retried without credentials while permissions change', async () => {
    const { id } = await etcd.client.leases.grant(60);
    await etcd.failNext(method, 'authOldRevision');
    await etcd.failNext(method, 'authOldRevision');
    await call(connect({}), id);
  });

  it('fails when a fixed token is refused', async () => {
    await etcd.failNext(method, 'invalidAuthToken');
    const client = connect({ credentials: { token: 'expired' } });
    await expect(call(client, 1n)).rejects.toThrow('invalid auth token');
  });
});

it.each(['userEmpty', 'authOldRevision'] as const)('a lease is kept after %s', async (code) => {
  const { leases } = connect({ credentials: ROOT });
  const { id, ttl } = await leases.grant(60);
  await etcd.failNext('LeaseKeepAlive', code);
  const keeper = leases.keepAlive(id, { ttl, askedMs: performance.now() });
  await new Promise((resolve, reject) => keeper.on('renewed', resolve).on('lost', reject));
});

it('an aborted login fails no other call', async () => {
  const client = connect({ credentials: ROOT });
  const login = client.authenticate({ signal: AbortSignal.abort() });
  await Promise.all([expect(login).rejects.toThrow('canceled'), client.kv.get('a')]);
});

function connect(options: Partial<ClientOptions>): EtcdClient {
  const client = new EtcdClient({ endpoints: [etcd.url], ...options });
  onTestFinished(() => client.close());
  return client;
}

async function enableAuth(): Promise<void> {
  const { auth } = etcd.client;
  await auth.userAdd(ROOT.user, ROOT.password);
  await auth.userGrantRole(ROOT.user, 'root');
  await auth.enable();
}
