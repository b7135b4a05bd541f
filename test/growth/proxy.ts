// The axes of the gRPC proxy, and of the client through which it calls the members.
import { EventEmitter, getEventListeners } from 'node:events';
import { Session } from 'node:inspector/promises';
import { setImmediate as settle } from 'node:timers/promises';
import { Client, Metadata } from '@grpc/grpc-js';
import { expect, vi } from 'vitest';
import { Connection } from '../../client/connection.ts';
import { Watches } from '../../client/watch.ts';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { createRangeRequest } from '../../lib/proto/gen/rpc.ts';
import { LeasedKeys } from '../../server/proxy/grpc/leased-keys.ts';
import { RangeCache } from '../../server/proxy/grpc/range-cache.ts';
import { WatchRig } from '../server/proxy/watch-rig.ts';
import { type Axis, Work } from './axis.ts';

const RENEWALS = '/etcdserverpb.Lease/LeaseKeepAlive';

export const PROXY_AXES: readonly Axis[] = [
  {
    name: 'streams on one connection to a member, by the sessions',
    n: 5000,
    cost: (n) => openCalls(n, 'bidiStream', RENEWALS).mostOnOne,
  },
  {
    name: 'calls on one connection to a member, by the clients that wait for a lock',
    n: 5000,
    cost: (n) => openCalls(n, 'unary', '/v3lockpb.Lock/Lock').mostOnOne,
  },
  {
    name: 'listeners that a new stream passes, by the streams',
    n: 100,
    cost: (n) => openCalls(n, 'bidiStream', RENEWALS).mostListeners,
  },
  {
    name: "listeners that a client's new watcher passes, by its watchers",
    n: 100,
    cost: (n) => {
      const closing = new AbortController();
      const watches = new Watches({ bidiStream: () => new Promise(vi.fn()) }, closing.signal);
      for (let i = 0; i < n; i++) watches.open(`${i}`);
      const { length } = getEventListeners(closing.signal, 'abort');
      closing.abort();
      return length;
    },
  },
  {
    name: 'reads of permission for one user, by the watchers that reach a proxy at once',
    n: 200,
    cost: async (n) => {
      const rig = await WatchRig.running();
      await rig.arrive(n);
      return await rig.answerAll();
    },
  },
  {
    name: 'reads of permission at once, by the users that reach a proxy',
    n: 200,
    cost: async (n) => {
      const rig = await WatchRig.running();
      await rig.arrive(n, (i) => ({ token: `${i}` }));
      const { length } = rig.reads;
      expect(await rig.answerAll()).toBe(n);
      return length;
    },
  },
  {
    name: "a proxy's watches for a crowd that begins during a write, by its watchers",
    n: 200,
    cost: async (n) => {
      const rig = await WatchRig.running();
      await rig.arrive(n);
      rig.sources[0].event(11);
      await settle();
      await rig.answerAll();
      return rig.sources.length;
    },
  },
  {
    name: "a proxy's watches for a crowd that resumes from one revision, by its watchers",
    n: 200,
    cost: async (n) => {
      const rig = new WatchRig();
      await rig.arrive(n, () => ({ start: 5 }));
      rig.sources[0].create(10);
      await settle();
      await rig.answerAll();
      return rig.sources.length;
    },
  },
  ...[
    { which: 'catch up', startOf: (i: number) => 1 + i },
    { which: 'begin in the future', startOf: (i: number) => 2e6 - i },
  ].map(({ which, startOf }) => ({
    name: `calls in a proxy for a new watcher, by the watchers of its keys that ${which}`,
    n: 100,
    cost: async (n: number) => {
      const rig = new WatchRig();
      const add = async (i: number): Promise<void> => {
        await rig.arrive(1, () => ({ start: startOf(i) }));
        rig.sources.at(-1).create(1e6);
        await settle();
      };
      for (let i = 0; i < n; i++) await add(i);
      return await proxyCalls(() => add(n));
    },
  })),
  {
    name: "watchers told of one client's progress, by the watchers that share its watch",
    n: 100,
    cost: async (n) => {
      const rig = await WatchRig.running();
      const members = await rig.arrive(n);
      await rig.answerAll();
      rig.groups.requestProgress(members[0]);
      rig.sources[0].progress(11);
      await settle();
      return members.filter(({ told }) => told.includes('progress 11')).length;
    },
  },
  ...['cached', 'pending'].map((state) => ({
    name: `calls in a proxy for a write, by the ${state} reads`,
    n: 200,
    cost: (n: number) => {
      const cache = new RangeCache({ entriesMax: n, bytesMax: 1e9, ageMsMax: 1000 });
      for (let i = 0; i < n; i++) {
        const read = cache.begin(createRangeRequest(rangeOf(`${i}/`, i % 2 === 0)), '');
        if (state === 'cached') cache.end(read, EMPTY_BYTES, 0);
      }
      return proxyCalls(() => {
        for (let i = 0; i < 100; i++) cache.invalidate(rangeOf(`${i}-`, i % 2 === 0));
      });
    },
  })),
  {
    name: 'calls in a proxy for the deletion of a range, by the leased keys',
    n: 200,
    cost: (n) => {
      const keys = new LeasedKeys();
      for (let i = 0; i < n; i++) {
        const key = Buffer.from(`${i}/key`);
        keys.end(keys.begin(key), key, { revision: 1, token: '', bytes: EMPTY_BYTES });
      }
      return proxyCalls(() => {
        for (let i = 0; i < 100; i++) keys.beginWrite([rangeOf(`${i}/`, true)])();
      });
    },
  },
  {
    name: 'reads touched when a proxy gives up a key, by the reads that may lease theirs',
    n: 100,
    cost: (n) => {
      const [keys, work] = [new LeasedKeys(), new Work()];
      for (let i = 0; i < n; i++) {
        const attempt = keys.begin(Buffer.from(`${i}`));
        for (const field of ['id', 'isRevoked']) work.touches(attempt, field);
      }
      return work.of(() => keys.remove(Buffer.from('0'), 1));
    },
  },
];

function rangeOf(text: string, isPrefix: boolean) {
  return { key: Buffer.from(text), rangeEnd: Buffer.from(isPrefix ? `${text}~` : '') };
}

/** How often V8 sees any function of the proxy called during `run`. */
async function proxyCalls(run: () => unknown): Promise<number> {
  const session = new Session();
  session.connect();
  try {
    await session.post('Profiler.enable');
    await session.post('Profiler.startPreciseCoverage', { callCount: true });
    await run();
    const { result } = await session.post('Profiler.takePreciseCoverage');
    await session.post('Profiler.stopPreciseCoverage');
    return result
      .filter(({ url }) => url.includes('/server/proxy/grpc/'))
      .flatMap(({ functions }) => functions)
      .reduce((sum, { ranges }) => sum + ranges[0].count, 0);
  } finally {
    session.disconnect();
  }
}

/** Starts calls that never end, and that grpc-js does not send. */
function openCalls(count: number, kind: 'unary' | 'bidiStream', path: string) {
  const counts = new Map<Client, number>();
  function start(this: Client) {
    counts.set(this, (counts.get(this) ?? 0) + 1);
    return Object.assign(new EventEmitter(), { cancel: () => undefined });
  }
  const spies = [
    vi.spyOn(Client.prototype, 'makeUnaryRequest').mockImplementation(start),
    vi.spyOn(Client.prototype, 'makeBidiStreamRequest').mockImplementation(start),
  ];
  const added = vi.spyOn(EventTarget.prototype, 'addEventListener');
  const connection = new Connection('127.0.0.1:1', { sendBytesMax: 1 }, () => undefined);
  try {
    const method = { path, encode: () => EMPTY_BYTES };
    const context = { metadata: new Metadata(), deadlineMs: Infinity };
    for (let i = 0; i < count; i++) {
      if (kind === 'unary') void connection.unary(method, {}, context);
      else connection.bidiStream(method, context);
    }
    const signals = [...new Set(added.mock.contexts)];
    return {
      mostOnOne: Math.max(...counts.values()),
      mostListeners: Math.max(...signals.map((one) => getEventListeners(one, 'abort').length)),
    };
  } finally {
    connection.close();
    for (const spy of [...spies, added]) spy.mockRestore();
  }
}
