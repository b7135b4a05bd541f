// Goal: a namespace hides all other keys, diagnostics tell of each call, and a login does not
// outlast the call that waits for it. Method: a real member. A failure means keys of another
// tenant, secrets in traces, or a call that hangs.
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { callChannel, compareValue, EtcdClient, getOp, txnOp } from '../../client/index.ts';
import { utf8Text } from '../../lib/base/bytes.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';

let server: ServerProcess;
let root: EtcdClient;

beforeAll(async () => {
  server = await ServerProcess.start();
  root = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
});

afterAll(async () => {
  root.close();
  await server.remove();
});

function keysOf(kvs: readonly ({ readonly key: Uint8Array } | undefined)[] = []): unknown[] {
  return kvs.map((kv) => kv && utf8Text(kv.key));
}

it('confines every call to the namespace', async () => {
  await using app = new EtcdClient({ endpoints: [server.endpoint], namespace: 'n/', ...PATIENT });
  const all = { prefix: true, prevKv: true };
  const watcher = app.watches.open('', all);
  await watcher.whenCreated();
  const { id: lease } = await app.leases.grant(600);
  for (const key of ['n', 'n0']) await root.kv.put(key, '', { lease });
  await app.kv.put('a', '1', { lease });
  expect(keysOf((await root.kv.get('', all)).kvs)).toEqual(['n', 'n/a', 'n0']);
  expect(keysOf((await app.kv.get('a', { fromKey: true })).kvs)).toEqual(['a']);
  expect(keysOf((await app.kv.getStream('', all).next()).value?.kvs)).toEqual(['a']);
  expect((await app.leases.timeToLive(lease, { keys: true })).keys.map(utf8Text)).toEqual(['a']);
  const { responses } = await app.kv.txn({
    compare: [compareValue('a', '=', '1')],
    success: [txnOp({ success: [getOp('', all)] })],
  });
  expect(keysOf(responses[0]?.responseTxn?.responses[0]?.responseRange?.kvs)).toEqual(['a']);
  const { value } = await watcher[Symbol.asyncIterator]().next();
  expect(keysOf(value?.events.map(({ kv }) => kv))).toEqual(['a']);
  expect(keysOf((await app.kv.delete('', all)).prevKvs)).toEqual(['a']);
  await expect(app.kv.put('', '')).rejects.toMatchObject({ code: 'emptyKey' });
});

it('publishes calls and their failures, without their contents', async () => {
  const traces: unknown[] = [];
  const take = (trace: unknown): number => traces.push(trace);
  callChannel.asyncEnd.subscribe(take);
  onTestFinished(() => void callChannel.asyncEnd.unsubscribe(take));
  await root.kv.get('secret');
  const error = await root.kv.get('').catch((failure: unknown) => failure);
  const call = { method: '/etcdserverpb.KV/Range', endpoint: server.endpoint, attempts: 1 };
  expect(traces).toEqual([call, { ...call, error }]);
});

it('gives up waiting for a token at the deadline or the signal', async () => {
  const credentials = { user: 'a', password: 'b' };
  const never = {
    dialTimeoutMs: Number.POSITIVE_INFINITY,
    requestTimeoutMs: Number.POSITIVE_INFINITY,
  };
  await using client = new EtcdClient({ endpoints: ['127.0.0.1:1'], credentials, ...never });
  await expect(client.kv.get('a', { timeoutMs: 20 })).rejects.toThrow('deadline exceeded');
  await expect(client.kv.get('a', { signal: AbortSignal.timeout(20) })).rejects.toThrow('canceled');
});
