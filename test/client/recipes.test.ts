// Goal: the recipes keep their promises under contention, lost leases, lost contact and
// compactions. Method: a real member, many contenders at once, and a client whose endpoints are
// taken away. A failure means two holders of a lock, a lost item, or a cache that is wrong.
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  Barrier,
  DoubleBarrier,
  Election,
  EtcdClient,
  Informer,
  jsonCodec,
  Mutex,
  putOp,
  Queue,
  RateLimiter,
  ReadWriteLock,
  register,
  Session,
  transact,
  watchValue,
} from '../../client/index.ts';
import { LIST_PAGE_KEYS } from '../../client/limits.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';

const NOWHERE = ['127.0.0.1:1'];
const SLOW = { timeoutMs: PATIENT.requestTimeoutMs };
const codec = jsonCodec((json) => {
  if (typeof json === 'number') return json;
  throw new Error('no number');
});

let server: ServerProcess;
let client: EtcdClient;
/** No test meets the keys of another, nor of its own first try. */
let names = 0;

beforeAll(async () => {
  server = await ServerProcess.start();
  client = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
});

afterAll(async () => {
  client.close();
  await server.remove();
});

function newName(): string {
  return `name-${++names}-`;
}

function otherClient(): EtcdClient {
  const other = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
  onTestFinished(() => other.close());
  return other;
}

function together<Result>(
  count: number,
  run: (index: number) => Promise<Result>,
): Promise<Result[]> {
  return Promise.all(Array.from({ length: count }, (_, index) => run(index)));
}

async function countOf(prefix: string): Promise<number> {
  return (await client.kv.get(prefix, { prefix: true, countOnly: true })).count;
}

async function compactAll(): Promise<void> {
  await client.kv.put('compacted', '');
  await client.kv.compact((await client.kv.put('compacted', '')).header?.revision ?? 0);
}

describe('sessions and locks', () => {
  it('stop a leader without contact before the next one starts', async () => {
    const [name, cut, steps] = [newName(), otherClient(), [] as string[]];
    const standby = new Election(await Session.open(client), name);
    const master = new Election(await Session.open(cut, { ttlSeconds: 5 }), name);
    await master.lead('a', async ({ signal, fencingToken }) => {
      cut.setEndpoints(NOWHERE);
      await Promise.all([
        once(signal, 'abort').then(() => steps.push('stopped')),
        standby.lead('b', async (next) =>
          steps.push(`later token: ${next.fencingToken > fencingToken}`),
        ),
      ]);
    });
    expect(steps).toEqual(['stopped', 'later token: true']);
  });

  it('give the lock to a waiter whose event was compacted', async () => {
    const [name, cut] = [newName(), otherClient()];
    const first = new Mutex(await Session.open(client), name);
    await first.lock();
    const open = vi.spyOn(cut.watches, 'open');
    const second = new Mutex(await Session.open(cut), name);
    const locked = second.lock();
    await expect.poll(() => open.mock.calls.length).toBe(1);
    await open.mock.results[0]?.value.whenCreated();
    cut.setEndpoints(NOWHERE);
    const { fencingToken } = first;
    await first.unlock();
    await compactAll();
    cut.setEndpoints([server.endpoint]);
    await locked;
    expect(second.fencingToken).toBeGreaterThan(fencingToken);
  });

  it('keep two tasks of one session apart', async () => {
    const [name, session] = [newName(), await Session.open(client)];
    const tokens = await together(5, async () => {
      await using mutex = new Mutex(session, name);
      await mutex.lock();
      expect(await new Mutex(session, name).tryLock()).toBe(false);
      return mutex.fencingToken;
    });
    expect(new Set(tokens).size).toBe(5);
  });

  it('do not take a waiter for the owner, and end its wait with its session', async () => {
    const [name, session] = [newName(), await Session.open(client)];
    await new Mutex(await Session.open(client), name).lock();
    const waiter = new Mutex(session, name);
    const failed = expect(waiter.lock()).rejects.toThrow('session is expired');
    await expect.poll(() => countOf(name)).toBe(2);
    expect((await client.kv.txn({ compare: [waiter.isOwner()] })).succeeded).toBe(false);
    await session.close();
    await failed;
  });

  it('let a lock expire that could not be released', async () => {
    await using cut = new EtcdClient({ endpoints: [server.endpoint], ...PATIENT });
    const session = await Session.open(cut);
    const mutex = new Mutex(session, newName());
    await mutex.lock();
    cut.setEndpoints(['no-port']);
    await expect(mutex.unlock()).rejects.toThrow('no connection');
    expect(session.lost.aborted).toBe(true);
  });

  it('observe a leader that was elected before the last compaction', async () => {
    const election = new Election(await Session.open(client), newName());
    await election.campaign('a');
    await compactAll();
    const observer = election.observe();
    await observer.next();
    await election.proclaim('b');
    expect((await observer.next()).value?.kvs[0]?.version).toBe(2);
    await observer.return();
  });

  it('never let a writer in beside anybody', async () => {
    const lock = new ReadWriteLock(await Session.open(client), newName());
    const inside: string[] = [];
    await together(30, async (index) => {
      const kind = index % 3 === 0 ? 'write' : 'read';
      const held = await lock[kind]();
      inside.push(kind);
      expect(inside.join()).toMatch(/^(write|read(,read)*)$/);
      expect((await client.kv.txn({ compare: [held.isOwner()] })).succeeded).toBe(true);
      inside.pop();
      await held.release();
    });
  });

  it('leave no key of a wait that was aborted', async () => {
    const [name, abort] = [newName(), new AbortController()];
    const lock = new ReadWriteLock(await Session.open(client), name);
    await lock.read();
    const refused = expect(lock.write({ signal: abort.signal })).rejects.toThrow('canceled');
    await expect.poll(() => countOf(name)).toBe(2);
    abort.abort();
    await refused;
    expect(await countOf(name)).toBe(1);
  });
});

it('a client that is closed ends its watches and its sessions', async () => {
  const other = otherClient();
  const [session, watcher] = [await Session.open(other), other.watches.open(newName())];
  await watcher.whenCreated();
  other.close();
  expect(await watcher[Symbol.asyncIterator]().next()).toMatchObject({ done: true });
  expect(session.lost.aborted).toBe(true);
});

describe('transact', () => {
  it('loses no update, and never shows half of one', async () => {
    const [a, b] = [newName(), newName()];
    await together(15, () =>
      transact(client, { codec }, async (keys) => {
        const [left = 0, right = 0] = await Promise.all([keys.get(a), keys.get(b)]);
        expect(left + right).toBe(0);
        keys.put(a, left - 1);
        keys.put(b, right + 1);
        expect(await keys.get(b)).toBe(right + 1);
      }),
    );
    expect(await transact(client, { codec }, (keys) => keys.get(b))).toBe(15);
  });

  it.each([
    ['serializable', 'put', 1],
    ['serializable-snapshot', 'put', 2],
    ['serializable', 'compaction', 2],
  ] as const)('as %s, after a %s, runs %i times', async (isolation, event, wanted) => {
    const key = newName();
    let runs = 0;
    await transact(client, { codec, isolation }, async (keys) => {
      await keys.get('first');
      if (++runs === 1) await (event === 'put' ? client.kv.put(key, '1') : compactAll());
      await keys.get('second');
      keys.delete(key);
    });
    expect([runs, await countOf(key)]).toEqual([wanted, 0]);
  });
});

describe('a queue', () => {
  it('is ordered by priority, then by age', async () => {
    const queue = new Queue(client, newName(), codec);
    for (const [item, priority] of [10, 9, 10, 9, 9, 0].entries())
      await queue.push(item, { priority });
    for (const item of [5, 1, 3, 4, 0, 2]) expect(await queue.pop()).toBe(item);
    await expect(queue.push(1, { priority: -1 })).rejects.toThrow(RangeError);
    await expect(queue.push(Number.NaN)).rejects.toThrow('no number');
  });

  it('gives each item to one of the consumers that wait', async () => {
    const queue = new Queue(client, newName(), codec);
    const popped = together(12, () => queue.pop());
    await together(12, (item) => queue.push(item));
    expect(new Set(await popped).size).toBe(12);
  });
});

describe('barriers', () => {
  it('hold until the session of the holder ends', async () => {
    const [key, session] = [newName(), await Session.open(client)];
    const barrier = new Barrier(client, key);
    expect([await barrier.hold(session), await barrier.hold()]).toEqual([true, false]);
    await expect(barrier.wait({ signal: AbortSignal.timeout(200) })).rejects.toThrow('context');
    await Promise.all([barrier.wait(), session.close()]);
  });

  it('keep a group in step over several rounds', async () => {
    const name = newName();
    let [entering, leaving] = [0, 0];
    await together(4, async (index) => {
      const barrier = new DoubleBarrier(await Session.open(client), name, 4);
      const dawdle = async (): Promise<void> => {
        for (let call = 0; call < 4 * index; call++) await countOf(name);
      };
      for (const all of [4, 8, 12]) {
        await dawdle();
        entering++;
        await barrier.enter();
        expect(entering).toBe(all);
        await dawdle();
        leaving++;
        await barrier.leave();
        expect(leaving).toBe(all);
      }
    });
  });
});

it('a rate limiter gives out the permits of a window and no more', async () => {
  const key = newName();
  const limiter = new RateLimiter(client, key, { permits: 5, windowSeconds: 600 });
  expect((await together(20, () => limiter.tryAcquire())).filter(Boolean)).toHaveLength(5);
  const waiting = limiter.acquire();
  await client.leases.revoke((await client.kv.get(key)).kvs[0]?.lease ?? 0n);
  await waiting;
  expect((await together(20, () => limiter.tryAcquire())).filter(Boolean)).toHaveLength(4);
});

it('a registration returns after its lease was lost', async () => {
  const [key, onError] = [newName(), vi.fn()];
  const registration = await register(client, key, 'here', { ttlSeconds: 6, onError });
  await client.leases.revoke((await client.kv.get(key)).kvs[0]?.lease ?? 0n);
  await expect.poll(() => countOf(key)).toBe(1);
  expect(onError).toHaveBeenCalledWith(expect.objectContaining({ code: 'leaseNotFound' }));
  await registration.close();
  expect(await countOf(key)).toBe(0);
});

it('watchValue passes over an invalid value and a compaction', async () => {
  const key = newName();
  const values = watchValue(client, key, { codec, onInvalid: () => void client.kv.put(key, '2') });
  expect(await values.next()).toEqual({ done: false, value: undefined });
  await client.kv.put(key, '{');
  await compactAll();
  expect((await values.next()).value).toBe(2);
});

describe('an informer', () => {
  it('lists in pages, and reports only what changed behind a compaction', async () => {
    const [name, cut, onChange] = [newName(), otherClient(), vi.fn()];
    await together(LIST_PAGE_KEYS + 2, (index) => client.kv.put(`${name}${index}`, `${index}`));
    const indexes = { size: (value: number) => (value < 3 ? ['small'] : []) };
    const informer = await Informer.open(cut, name, { codec, indexes, onChange });
    expect(informer.values.size).toBe(LIST_PAGE_KEYS + 2);
    onChange.mockClear();
    cut.setEndpoints(NOWHERE);
    await client.kv.delete(`${name}0`);
    await client.kv.put(`${name}1`, '7');
    await compactAll();
    await informer.sync({ maxAgeMs: 600_000 });
    await expect(informer.sync({ timeoutMs: 50 })).rejects.toThrow('deadline');
    expect(onChange).not.toHaveBeenCalled();
    cut.setEndpoints([server.endpoint]);
    await informer.sync(SLOW);
    expect(onChange.mock.calls).toEqual([
      [`${name}0`, undefined],
      [`${name}1`, 7],
    ]);
    expect(informer.find('size', 'small')).toEqual([2]);
  });

  it('shows transactions whole, reports invalid values, and syncs past writes elsewhere', async () => {
    const [name, sizes, onError] = [newName(), [] as number[], vi.fn()];
    const onChange = (): unknown => sizes.push(informer.values.size);
    const informer: Informer<number> = await Informer.open(client, name, {
      codec,
      onChange,
      onError,
    });
    await client.kv.txn({ success: ['1', '2', 'x'].map((each) => putOp(`${name}${each}`, each)) });
    const { header } = await client.kv.put('elsewhere', '');
    await informer.sync(SLOW);
    expect(informer.revision).toBeGreaterThanOrEqual(header?.revision ?? Number.NaN);
    expect(sizes).toEqual([2, 2]);
    expect(onError).toHaveBeenCalledOnce();
    await informer.close();
  });
});
