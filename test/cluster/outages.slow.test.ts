// In an outage, a call with clientv3's headers sees what it would see on etcd. A failure means Go
// programs whose watches end or get empty responses, or whose calls multiply.
import { expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import {
  createPutRequest,
  createWatchCreateRequest,
  createWatchRequest,
  decodeWatchResponse,
  encodeLeaseKeepAliveRequest,
  encodePutRequest,
  encodeWatchRequest,
} from '../../lib/proto/gen/rpc.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { framed, openSession } from '../support/paced-call.ts';
import { PeerNetwork } from '../support/peer-network.ts';
import { until } from '../support/until.ts';

const key = Buffer.from('key');
const WATCH = encodeWatchRequest(
  createWatchRequest({ createRequest: createWatchCreateRequest({ key }) }),
);
const RENEWAL = encodeLeaseKeepAliveRequest({ id: 7n });

/** Starts a call as clientv3 would. Its responses are small, so each arrives in one piece. */
function goCall(member: TestMember, method: string, request: Uint8Array, headers = {}) {
  const session = openSession(member.url);
  onTestFinished(() => session.destroy());
  const stream = session.request({
    ...{ ':method': 'POST', ':path': `/etcdserverpb.${method}` },
    ...{ 'content-type': 'application/grpc', 'user-agent': 'grpc-go/1.82.1' },
    ...{ 'client-api-version': '3.7', ...headers },
  });
  const call = { stream, responses: [] as Buffer[], error: undefined as string | undefined };
  for (const event of ['response', 'trailers']) {
    stream.on(event, ({ 'grpc-message': text }) => (call.error = text && decodeURIComponent(text)));
  }
  stream.on('data', (bytes) => call.responses.push(bytes.subarray(5))).on('error', () => undefined);
  stream.write(framed(request));
  return call;
}

async function errorOf(call: ReturnType<typeof goCall>): Promise<string | undefined> {
  await until('the end of a call', () => call.error !== undefined);
  return call.error;
}

async function login({ url }: TestMember): Promise<{ token: string }> {
  const body = JSON.stringify({ name: 'root', password: 'secret' });
  const response = await fetch(`${url}/v3/auth/authenticate`, { method: 'POST', body });
  return { token: (await response.json()).token };
}

async function cutOff({ network, members }: TestCluster, member: TestMember): Promise<void> {
  const others = members.filter((other) => other !== member).map(({ name }) => name);
  network.isolate(member.name, others);
  await until('the loss of the leader', async () => (await member.status()).leader === 0n);
}

const withProxies = () => ({ size: 3, network: new PeerNetwork(new Prng(1)) });

it('a member that is cut off keeps old and new watches, and sends them only events', () =>
  TestCluster.run({ ...withProxies(), users: { root: 'secret' } }, async (cluster) => {
    const [leader, follower] = await cluster.leaderFirst();
    const token = await login(follower);
    const old = goCall(follower, 'Watch/Watch', WATCH, token);
    await until('the watch', () => old.responses.length > 0);
    await follower.client.kv.compact((await follower.client.kv.put('other', '')).header.revision);
    await cutOff(cluster, follower);
    const late = goCall(follower, 'Watch/Watch', WATCH, await login(leader));
    const redirected = goCall(follower, 'Lease/LeaseKeepAlive', RENEWAL, token);
    // Another client's renewal ends at the request timeout, which outlasts a wait for a token.
    const other = { ...token, 'user-agent': 'other' };
    const renewal = goCall(follower, 'Lease/LeaseKeepAlive', RENEWAL, other);
    expect(await errorOf(redirected)).toBe('etcdserver: this member has no contact with a leader');
    expect(await errorOf(renewal)).toBe('etcdserver: no leader');
    expect([old.error, late.error]).toEqual([undefined, undefined]);

    cluster.network.heal();
    await until('the new watch', () => late.responses.length > 0);
    expect(decodeWatchResponse(late.responses[0]).cancelReason).toBe('');
    await leader.client.kv.put('key', 'value');
    for (const { responses } of [old, late]) {
      await until('the event', () => responses.length > 1);
      expect(responses.map((bytes) => decodeWatchResponse(bytes).events.length)).toEqual([0, 1]);
    }
  }));

it('a put waits for its whole timeout where the other members are down, and counts as failed', () =>
  TestCluster.run({ size: 3 }, async ({ members: [last, ...others] }) => {
    await Promise.all(others.map((member) => member.kill()));
    await until('the loss of the leader', async () => (await last.status()).leader === 0n);
    const failures = async () =>
      Number(
        /^etcd_server_proposals_failed_total (\d+)/m.exec(
          await last.whenProbed('/metrics', 200),
        )[1],
      );
    const [before, startMs] = [await failures(), performance.now()];
    const request = encodePutRequest(createPutRequest({ key }));
    const put = goCall(last, 'KV/Put', request, { 'grpc-timeout': '5S' });
    put.stream.end();
    await errorOf(put);
    expect(performance.now() - startMs).toBeGreaterThan(4500);
    await until('the failed proposal', async () => (await failures()) > before);
  }));
