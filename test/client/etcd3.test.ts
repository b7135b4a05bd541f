// Goal: etcd-ts/etcd3 holds under faults, and differs from etcd3 as docs/etcd3.md says. Method: a
// real member that is killed and restarted. A failure means lost events, two leaders or a hang.
import { EventEmitter, once } from 'node:events';
import { InterceptingCall, type Interceptor } from '@grpc/grpc-js';
import { ConsecutiveBreaker, ConstantBackoff, circuitBreaker, handleWhen, retry } from 'cockatiel';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import * as etcd3 from '../../client/etcd3/index.ts';
import { Renewal } from '../../client/etcd3/renewal.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';

const NOWHERE = '127.0.0.1:1';

let server: ServerProcess;

beforeAll(async () => {
  server = await ServerProcess.start(['--bcrypt-cost=4']);
});

afterAll(() => server.remove());

function connect(options: Partial<etcd3.IOptions> = {}): etcd3.Etcd3 {
  const dialTimeout = PATIENT.dialTimeoutMs;
  const client = new etcd3.Etcd3({ hosts: [NOWHERE, server.endpoint], dialTimeout, ...options });
  onTestFinished(() => client.close());
  return client;
}

it('reports unreachable hosts, deadlines and requests that cannot be encoded', async () => {
  const read = connect({ hosts: NOWHERE, dialTimeout: 20 }).get('a');
  await expect(read.exec()).rejects.toThrow(etcd3.GRPCUnavailableError);
  await expect(read.options({ deadline: 0 }).exec()).rejects.toThrow(
    etcd3.GRPCDeadlineExceededError,
  );
  await expect(connect().put('a').lease('x').exec()).rejects.toThrow(/cannot encode PutRequest/);
});

it("applies gRPC's options and cockatiel's policies", async () => {
  const intercept = vi.fn<Interceptor>((options, next) => new InterceptingCall(next(options)));
  const recoverable = handleWhen(etcd3.isRecoverableError);
  const client = connect({
    hosts: server.endpoint,
    grpcOptions: { 'grpc.max_receive_message_length': 1 },
    defaultCallOptions: () => ({ interceptors: [intercept] }),
    faultHandling: {
      global: retry(recoverable, { maxAttempts: 5 }),
      host: () =>
        circuitBreaker(recoverable, { halfOpenAfter: 1e6, breaker: new ConsecutiveBreaker(2) }),
    },
  });
  await expect(client.get('a').exec()).rejects.toThrow(etcd3.GRPCResourceExhastedError);
  expect(intercept).toHaveBeenCalledTimes(2);
});

it('sends calls to a mock', async () => {
  const client = connect();
  client.mock({ exec: vi.fn().mockResolvedValue({ kvs: [{ value: Buffer.from('mocked') }] }) });
  expect(await client.get('m')).toBe('mocked');
  client.unmock();
  expect(await client.get('m')).toBeNull();
});

it('streams a snapshot', async () => {
  const stream = await connect().maintenance.snapshot();
  const remaining: string[] = [];
  stream.on('data', (part) => remaining.push(part.remaining_bytes));
  await new Promise<void>((resolve) => stream.on('end', resolve));
  expect(remaining.at(-1)).toBe('0');
});

it('loses no update in concurrent software transactions on keys of different ages', async () => {
  const keys = connect().namespace('stm/');
  await keys.put('step').value(2).exec();
  await keys.put('sum').value(0).exec();
  const add = async (tx: etcd3.SoftwareTransaction) =>
    tx.put('sum').value(Number(await tx.get('step')) + Number(await tx.get('sum')));
  await Promise.all([1, 2, 3, 4].map(() => keys.stm({ prefetch: ['sum'] }).transact(add)));
  expect(await keys.get('sum')).toBe('8');
});

it('elects neither a candidate that resigned nor one whose key was deleted', async () => {
  const client = connect();
  const election = client.election('e');
  const leader = await election.campaign('leader').wait();
  const onElected = vi.fn();
  const resigned = election.campaign('resigned').on('elected', onElected);
  const deleted = election.campaign('deleted');
  await Promise.all([once(resigned, '_isWaiting'), once(deleted, '_isWaiting')]);
  const failed = expect(deleted.wait()).rejects.toThrow(etcd3.NotCampaigningError);
  await client
    .delete()
    .key(await deleted.getCampaignKey())
    .exec();
  await Promise.all([resigned.resign(), leader.resign(), failed]);
  expect(onElected).not.toHaveBeenCalled();
});

it('ends a compacted watch and a canceled one, and serves the next', async () => {
  const client = connect();
  await client.kv.compact({ revision: (await client.put('c')).header.revision });
  const compacted = client.watch().key('c').startRevision('1').watcher();
  const canceled = client.watch().key('c').watcher();
  canceled.on('connecting', () => void canceled.cancel());
  const creating = client.watch().key('c').only('delete').create();
  const [[error], watcher] = await Promise.all([once(compacted, 'error'), creating]);
  expect(error.message).toMatch(/compacted/);
  await Promise.all([once(watcher, 'delete'), client.delete().key('c')]);
});

it('delivers past events to listeners that are attached after create()', async () => {
  const client = connect();
  const { header } = await client.put('past').exec();
  const watch = client.watch().key('past').startRevision(header.revision);
  await Promise.all(Array.from({ length: 50 }, async () => once(await watch.create(), 'put')));
});

it('reports the loss of a lease that a put finds revoked', async () => {
  const client = connect();
  const lease = client.lease(600, { autoKeepAlive: false });
  await client.leaseClient.leaseRevoke({ ID: await lease.grant() });
  const refused = expect(lease.put('a').exec()).rejects.toThrow(etcd3.EtcdLeaseInvalidError);
  await Promise.all([once(lease, 'lost'), refused]);
});

it('stops watchers and leases when it is closed', async () => {
  const client = connect();
  const lease = client.lease(600);
  await once(lease, 'keepaliveSucceeded');
  const watcher = await client.watch().key('a').create();
  client.close();
  await once(watcher, 'end');
  expect(lease.revoked()).toBe(true);
  await expect(client.get('a').exec()).rejects.toThrow(etcd3.ClientClosedError);
  await expect(client.watch().key('a').create()).rejects.toThrow(etcd3.ClientClosedError);
});

it('resumes watches and renewals after a restart, and reports a lease that ran out', async () => {
  const client = connect({ faultHandling: { watchBackoff: new ConstantBackoff(10) } });
  const { header } = await client.put('w').value(1).exec();
  const values: string[] = [];
  const watcher = client.watch().key('w').startRevision(header.revision).watcher();
  watcher.on('put', ({ value }) => values.push(String(value)));
  const [long, short] = [client.lease(600), client.lease(1)];
  const lost = once(short, 'lost');
  await Promise.all([
    once(watcher, 'put'),
    once(long, 'keepaliveSucceeded'),
    once(short, 'keepaliveEstablished'),
  ]);
  await Promise.all([once(watcher, 'disconnected'), once(long, 'keepaliveFailed'), server.kill()]);
  expect(await lost).toEqual([expect.any(etcd3.EtcdLeaseInvalidError)]);
  await Promise.all([once(long, 'keepaliveSucceeded'), server.restart()]);
  await Promise.all([once(watcher, 'put'), client.put('w').value(2)]);
  expect(values).toEqual(['1', '2']);
});

it('reports the loss of a lease on a silent link before the lease can expire', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const silent = Object.assign(new EventEmitter(), { write: vi.fn(), cancel: vi.fn() });
  const leaseKeepAlive = vi.fn(async () => silent);
  const onLost = vi.fn();
  const granted = { ttl: 10, askedMs: performance.now() };
  const renewed = { id: '1', ttlMs: 10_000, granted, events: new EventEmitter(), onLost };
  const renewal = new Renewal({ leaseKeepAlive }, renewed);
  // The answer is late, and counts from the time of its request.
  await vi.advanceTimersByTimeAsync(2000);
  silent.emit('data', { ID: '1', TTL: '10' });
  await vi.advanceTimersByTimeAsync(7000);
  expect([leaseKeepAlive.mock.calls.length, onLost.mock.calls.length]).toEqual([2, 0]);
  await vi.advanceTimersByTimeAsync(999);
  expect(onLost).toHaveBeenCalledOnce();
  renewal.stop();
});

it('revokes a list of permissions', async () => {
  const role = await connect().role('r').create();
  const permissions = ['a', 'b'].map((key) => ({ permission: 'Read' as const, key }));
  await role.grant(permissions);
  await role.revoke(permissions);
  expect(await role.permissions()).toEqual([]);
});

it('logs in again when its token is no longer valid, for calls and for watches', async () => {
  const client = connect({ auth: { username: 'root', password: 'secret' } });
  const root = await client.user('root').create('secret');
  await root.addRole('root');
  await client.auth.authEnable();
  await expect(connect().get('t').exec()).rejects.toThrow(/user name is empty/);
  const early = await client.watch().key('t').create();
  await root.setPassword('secret');
  const [late] = await Promise.all([client.watch().key('t').create(), once(early, 'disconnected')]);
  await root.setPassword('secret');
  await Promise.all([once(early, 'put'), once(late, 'put'), client.put('t')]);
  await client.auth.authDisable();
});
