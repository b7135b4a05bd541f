// Holders learn that their key is gone, waiters that their session is, and an informer reports bad
// values. A failure means two leaders at once, or a silent loss.
import { once } from 'node:events';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import {
  DoubleBarrier,
  Election,
  Informer,
  jsonCodec,
  type Leading,
  Mutex,
  ReadWriteLock,
  runForLeader,
  Session,
} from '../../client/index.ts';
import { useEtcd } from '../../server/testing/index.ts';

const etcd = useEtcd({ beforeAll, afterEach, afterAll });
const contenders = async () => (await etcd.client.kv.get('x/', { prefix: true })).count;
const deleteKeys = () => etcd.client.kv.delete('x/', { prefix: true });

const HOLDERS = Object.entries<(session: Session, options?: object) => Promise<AbortSignal>>({
  mutex: async (session, options) => {
    const mutex = new Mutex(session, 'x');
    await mutex.lock(options);
    return mutex.lost;
  },
  election: async (session, options) => {
    const election = new Election(session, 'x');
    await election.campaign('a', options);
    await election.proclaim('b');
    return election.lost;
  },
  lock: async (session, options) => (await new ReadWriteLock(session, 'x').write(options)).lost,
});

it.each(HOLDERS)('%s: the holder sees its key deleted', async (_, hold) => {
  await using session = await Session.open(etcd.client);
  const lost = await hold(session);
  expect([await contenders(), lost.aborted]).toEqual([1, false]);
  await Promise.all([once(lost, 'abort'), deleteKeys()]);
  expect(lost.reason.message).toMatch(/key x\/.* was deleted/);
  expect(session.lost.aborted).toBe(false);
});

it.each(HOLDERS)('%s: a waiter tells a timeout from a lost session', async (name, hold) => {
  await using first = await Session.open(etcd.client);
  await using second = await Session.open(etcd.client);
  await hold(first);
  await expect(hold(second, { timeoutMs: 50 })).rejects.toThrow('canceled');
  const waiting = hold(second);
  await expect.poll(contenders).toBe(2);
  second.orphan();
  await expect(waiting).rejects.toThrow(`${name}: session is expired`);
});

it('a double barrier names a lost session', async () => {
  await using session = await Session.open(etcd.client);
  const entering = new DoubleBarrier(session, 'x', 2).enter();
  session.orphan();
  await expect(entering).rejects.toThrow('session is expired');
});

it('runForLeader stops the work at a loss, leads again, and resigns when aborted', async () => {
  const terms: number[] = [];
  const stop = new AbortController();
  const onError = vi.fn();
  const work = ({ signal, fencingToken }: Leading) => {
    terms.push(fencingToken);
    return once(signal, 'abort');
  };
  const running = runForLeader(etcd.client, 'x', 'a', work, { signal: stop.signal, onError });
  await expect.poll(() => terms.length).toBe(1);
  await deleteKeys();
  await expect.poll(() => terms.length).toBe(2);
  stop.abort();
  await running;
  expect(String(onError.mock.calls)).toMatch(/was deleted$/);
  expect(await contenders()).toBe(0);
  await expect(
    runForLeader(etcd.client, 'x', 'a', () => Promise.reject(new Error('bug'))),
  ).rejects.toThrow('bug');
});

it('an informer merges no keys that are not text', async () => {
  const { client } = etcd;
  const onInvalid = vi.fn();
  await client.kv.put('bytes/\ufffd', '1');
  for (const last of [0xfe, 0xff])
    await client.kv.put(Buffer.from([...Buffer.from('bytes/'), last]), '2');
  await using informer = await Informer.open(client, 'bytes/', { codec: jsonCodec(), onInvalid });
  expect([...informer.values]).toEqual([['bytes/\ufffd', 1]]);
  expect(onInvalid).toHaveBeenCalledTimes(2);
  await client.kv.delete('bytes/', { prefix: true });
});

it('an informer keeps the last good value, and reports the bad one', async () => {
  const { client } = etcd;
  const [codec, onInvalid] = [jsonCodec(), vi.fn()];
  await client.kv.put('a', '1');
  await using informer = await Informer.open(client, '', { codec, onInvalid });
  await client.kv.put('a', '{');
  await informer.sync();
  expect([...informer.values]).toEqual([['a', 1]]);
  expect(onInvalid.mock.calls).toEqual([[expect.any(SyntaxError), 'a']]);
  const warn = vi.spyOn(process, 'emitWarning').mockImplementationOnce(() => undefined);
  await (await Informer.open(client, '', { codec })).close();
  expect(warn.mock.calls[0]?.[0]).toBe('invalid value of key a');
});
