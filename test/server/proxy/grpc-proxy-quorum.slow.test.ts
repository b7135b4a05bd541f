// Goal: watches through a proxy behave as on a member when the leader is lost. A failure means a
// client that waits without end, or one that loses its watch in an ordinary election.
import { expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import {
  createWatchCreateRequest,
  createWatchRequest,
  decodeWatchResponse,
  encodeWatchRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { TestCluster } from '../../support/cluster.ts';
import { Proxies } from '../../support/grpc-proxy.ts';
import { PATIENT } from '../../support/server-process.ts';
import { retried, until } from '../../support/until.ts';

const WATCH = {
  path: '/etcdserverpb.Watch/Watch',
  encode: encodeWatchRequest,
  decode: decodeWatchResponse,
  repeatable: true,
};

/** One stream, which is not opened again. */
async function watch({ caller }: EtcdClient, requireLeader: boolean) {
  const { call } = await caller.bidiStream(WATCH, { requireLeader });
  const seen = { values: [] as string[], error: '' };
  call.on('data', ({ events }) =>
    seen.values.push(...events.map(({ kv }) => `${Buffer.from(kv.value)}`)),
  );
  call.on('error', ({ details }) => (seen.error = details));
  const createRequest = createWatchCreateRequest({ key: Buffer.from('key'), startRevision: 1 });
  call.write(createWatchRequest({ createRequest }));
  return seen;
}

it('keeps watches in an election, and without a quorum ends only those that require a leader', () =>
  TestCluster.run({ size: 3, users: { root: 'secret' } }, async (cluster) => {
    const [first, second, third] = await cluster.leaderFirst();
    const proxies = new Proxies();
    onTestFinished(() => proxies.stop());
    const { address } = await proxies.start([first, second, third].map((m) => m.endpoint).join());
    const credentials = { user: 'root', password: 'secret' };
    await using client = new EtcdClient({ endpoints: [address], credentials, ...PATIENT });
    const put = (value: string) => retried('a put', () => client.kv.put('key', value));
    await put('one');
    const [strict, patient] = [await watch(client, true), await watch(client, false)];
    await until('the first event', () => strict.values.length > 0 && patient.values.length > 0);

    await first.kill();
    await cluster.leaderFirst();
    await put('two');
    await until('the event after the election', () => strict.values.includes('two'));

    await second.kill();
    await until('the end of the stream', () => strict.error !== '');
    const [refused, late] = [await watch(client, true), await watch(client, false)];
    await until(
      'the refusal and the history',
      () => refused.error !== '' && late.values.length > 0,
    );
    expect([strict.error, refused.error]).toEqual(Array(2).fill('etcdserver: no leader'));

    await cluster.restart(second);
    await put('three');
    const again = await watch(client, true);
    await until('its answer', () => again.error !== '' || again.values.includes('three'));
    expect(again.error).toBe('');
    await put('four');
    await until('the last event', () =>
      [patient, late].every(({ values }) => values.includes('four')),
    );
    expect([late, patient]).toEqual(
      Array(2).fill({ values: strict.values.concat('three', 'four'), error: '' }),
    );
  }));
