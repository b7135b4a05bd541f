// One seeded scene: crowds of clients that misbehave, honest readers behind a slow link, and a
// bystander that does ordinary things.

import { Prng } from '../../../lib/base/prng.ts';
import {
  createDeleteRangeRequest,
  createPutRequest,
  createRangeRequest,
  createRequestOp,
  createTxnRequest,
  createWatchCreateRequest,
  createWatchRequest,
  encodeDeleteRangeRequest,
  encodeLeaseGrantRequest,
  encodeLeaseKeepAliveRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  encodeWatchRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { invariant } from '../../support/failure.ts';
import { put as store } from '../../support/mvcc-harness.ts';
import type { SimCall, SimClient } from './sim-client.ts';
import { SimLink } from './sim-link.ts';
import { REQUEST_TIMEOUT_MS, type SimServer, STEP_MS } from './sim-server.ts';

const SCENE_MS = 12_000;
const QUORUM_LOST_MS = 600;
const MB = 1_000_000;

const key = (text: string) => Buffer.from(text);
const under = (name: string) => ({ key: key(`/${name}/`), rangeEnd: key(`/${name}0`) });
const put = (name: string, sizeBytes: number, prevKv = false) =>
  encodePutRequest(createPutRequest({ key: key(name), value: Buffer.alloc(sizeBytes), prevKv }));
const range = (request: object) => encodeRangeRequest(createRangeRequest(request));
const watch = (request: object) =>
  encodeWatchRequest(createWatchRequest({ createRequest: createWatchCreateRequest(request) }));

const LARGE_PUT = put('/large', MB);

export interface Crowd {
  readonly kind: keyof typeof CROWDS;
  readonly count: number;
  /** How a reader stops: it grants no window, it reads no byte, or it reads slowly. */
  readonly manner: 'pause' | 'suspend' | 'trickle';
  readonly windowBytes: number;
  readonly vanishes: boolean;
}

/** Clients that list 900 kB each over one link, and read as fast as it delivers. */
export interface Readers {
  readonly count: number;
  readonly megabitsPerSecond: number;
  readonly windowBytes: number;
}

export interface Scene {
  readonly readers?: Readers;
  readonly seed: number;
  readonly crowds: readonly Crowd[];
  readonly hasUsers: boolean;
  readonly losesQuorum: boolean;
}

/** Each starts the calls of one client. */
export const CROWDS = {
  lists: (client) => [client.call('KV/Range', range(under('big')))],
  sorted: (client) => [client.call('KV/Range', range({ ...under('big'), sortOrder: 2 }))],
  chunks: (client) => [client.call('KV/RangeStream', range(under('big')))],
  pages: (client) => repeat(5, () => client.call('KV/Range', range(under('page')))),
  values: (client) => repeat(10, () => client.call('KV/Range', range({ key: key('/value') }))),
  watchers: (client) => [client.call('Watch/Watch', watch({ ...under('gone'), prevKv: true }))],
  replays: (client) =>
    repeat(3, () => client.call('Watch/Watch', watch({ ...under('big'), startRevision: 2 }))),
  uploads(client, random) {
    client.sendBytesPerMs = [1, 200, 1200][random.below(3)];
    return [client.call('KV/Put', LARGE_PUT)];
  },
  burst: (client, random) =>
    random.chance(0.5)
      ? repeat(2, () => client.call('KV/Put', LARGE_PUT))
      : repeat(100, () => client.call('KV/Put', put('/burst', 10_000))),
  /** It tries again whenever it is refused. */
  limited: (client) => [
    ...repeat(10, () => client.call('KV/Range', range({ key: key('/small/0') }))),
    client.call('KV/Put', LARGE_PUT),
  ],
} satisfies Record<string, (client: SimClient, random: Prng) => SimCall[]>;

const WRITERS = ['uploads', 'burst', 'limited'];

interface Errand {
  readonly name: string;
  readonly boundMs: number;
  readonly start: () => { readonly call: SimCall; readonly isDone?: () => boolean };
  /** Without a quorum it may fail, within the request timeout. */
  readonly needsQuorum?: true;
}

/**
 * Throws if the bystander was held up, if an honest reader was not served, or if memory exceeded
 * its limit or stayed held.
 */
export async function play(server: SimServer, scene: Scene): Promise<void> {
  const random = new Prng(scene.seed);
  await prepare(server, scene);
  const actors = scene.crowds.flatMap((crowd) =>
    repeat(crowd.count, () => actorOf(server, crowd, random)),
  );
  const errands = errandsOf(server, server.connect('quiet', 1 << 20), scene).map((errand) =>
    runnerOf(server, errand),
  );
  const root = server.connect('root', 1 << 20);
  const stepReaders = scene.readers && readersOf(server, scene.readers, random);
  for (let ms = 0; stepReaders?.(ms) || ms < SCENE_MS; ms += STEP_MS) {
    if (ms === 1500) {
      root.call(
        'KV/DeleteRange',
        encodeDeleteRangeRequest(createDeleteRangeRequest(under('gone'))),
      );
    }
    if (ms === QUORUM_LOST_MS && scene.losesQuorum) server.hasQuorum = false;
    for (const act of [...actors, ...errands]) act(ms);
    await server.step();
    checkMemory(server);
  }
  await server.close();
  const { memory, callCount, delayed } = server.grpc;
  for (const [name, pool] of Object.entries(memory)) {
    invariant(pool.heldBytes === 0 && !pool.hasWaiters, `${name} keeps ${pool.heldBytes} bytes`);
  }
  invariant(callCount + delayed.calls.size === 0, 'calls outlive their connections');
  invariant(server.world.store.pins.oldest === Infinity, 'a pin outlives its response');
}

async function prepare(server: SimServer, { hasUsers }: Scene): Promise<void> {
  const { world } = server;
  while (!world.node.isLeader) await server.step();
  const fill = (name: string, count: number, sizeBytes: number) => {
    for (let i = 0; i < count; i++) store(world.store, `/${name}/${i}`, 'v'.repeat(sizeBytes));
  };
  fill('big', 1000, 4000);
  fill('gone', 600, 4000);
  fill('page', 1000, 500);
  fill('small', 10, 10);
  store(world.store, '/value', 'v'.repeat(200_000));
  const grant = server
    .connect('', 1 << 20)
    .call('Lease/LeaseGrant', encodeLeaseGrantRequest({ id: 7n, ttl: 600 }));
  while (grant.status === undefined) await server.step();
  if (hasUsers) server.enableUsers();
}

function actorOf(server: SimServer, crowd: Crowd, random: Prng): (ms: number) => void {
  const { kind, manner } = crowd;
  const client = server.connect(kind === 'limited' ? 'limited' : 'noisy', crowd.windowBytes);
  const startMs = STEP_MS * random.below(25);
  const vanishMs = crowd.vanishes ? STEP_MS * random.below(400) : undefined;
  let calls: SimCall[] = [];
  return (ms) => {
    const isRefused = kind === 'limited' && calls.at(-1)?.status === '8';
    if (ms === startMs || (isRefused && ms % 100 === 0)) calls = CROWDS[kind](client, random);
    if (ms === vanishMs) client.socket.destroy();
    if (ms !== startMs || WRITERS.includes(kind)) return;
    for (const call of calls) call.isPaused = manner === 'pause';
    if (manner !== 'pause')
      client.readBytesPerMs = manner === 'suspend' ? 0 : 5 + random.below(200);
  };
}

/** The time that the link needs for all lists. */
function transferMs({ count, megabitsPerSecond }: Readers): number {
  return (count * 900_000) / (125 * megabitsPerSecond);
}

/** The result moves the link's bytes for one step, and returns true while a list is unfinished. */
function readersOf(server: SimServer, readers: Readers, random: Prng): (ms: number) => boolean {
  const { count, megabitsPerSecond, windowBytes } = readers;
  const link = new SimLink(megabitsPerSecond, random);
  const calls = repeat(count, () => {
    const client = server.connect('noisy', windowBytes);
    link.add(client);
    return client.call('KV/Range', range({ ...under('big'), limit: 225, serializable: true }));
  });
  // Stalled clients may keep their memory for a minute beside the readers.
  const boundMs = 60_000 + 2 * transferMs(readers);
  return (ms) => {
    link.carry(STEP_MS);
    const statuses = new Set(calls.map(({ status }) => status));
    const isReading = statuses.delete(undefined);
    statuses.delete('0');
    invariant(statuses.size === 0, `a reader's list ended with ${[...statuses]}, at ${ms} ms`);
    invariant(!isReading || ms <= boundMs, `a reader's list took over ${boundMs} ms`);
    return isReading;
  };
}

function errandsOf(server: SimServer, client: SimClient, { readers, hasUsers }: Scene): Errand[] {
  const unary = (method: string, message: Uint8Array) => () => ({
    call: client.call(`KV/${method}`, message),
  });
  const local = { serializable: true };
  const get = createRequestOp({
    requestRange: createRangeRequest({ key: key('/small/0'), ...local }),
  });
  const events = client.call('Watch/Watch', watch({ key: key('/signal') }));
  const renewal = encodeLeaseKeepAliveRequest({ id: 7n });
  const renewals = client.call('Lease/LeaseKeepAlive', renewal);
  const untilMore = (call: SimCall, cause: () => void) => () => {
    const { receivedBytes } = call;
    cause();
    return { call, isDone: () => call.receivedBytes > receivedBytes || !server.hasQuorum };
  };
  const signal = untilMore(events, () => client.call('KV/Put', put('/signal', 10)));
  const withQuorum: Errand[] = [
    { name: 'a get', boundMs: 200, start: unary('Range', range({ key: key('/small/0') })) },
    { name: 'a put', boundMs: 200, start: unary('Put', put('/own', 100)) },
    { name: 'a put of 2 KiB', boundMs: 300, start: unary('Put', put('/own/2', 2100)) },
    { name: 'a put of 100 KB', boundMs: 500, start: unary('Put', put('/own/100', 100_000)) },
    { name: 'a put of 1 MB', boundMs: 3000, start: unary('Put', LARGE_PUT) },
    { name: 'a previous value', boundMs: 300, start: unary('Put', put('/node', 20_000, true)) },
    { name: 'an event', boundMs: 200, start: signal },
    { name: 'a renewal', boundMs: 200, start: untilMore(renewals, () => renewals.send(renewal)) },
  ];
  const txn = encodeTxnRequest(createTxnRequest({ success: [get] }));
  return [
    ...withQuorum.map((errand) => ({ ...errand, needsQuorum: true as const })),
    {
      name: 'a short list',
      boundMs: 100,
      start: unary('Range', range({ ...under('small'), ...local })),
    },
    { name: 'a transaction', boundMs: 100, start: unary('Txn', txn) },
    {
      name: 'a long list',
      // Without users it has no share of its own, and takes turns with the readers.
      boundMs: 7000 + (readers === undefined || hasUsers ? 0 : transferMs(readers)),
      start: unary('Range', range({ ...under('big'), ...local })),
    },
  ];
}

/** Repeats an errand, with a second between two runs. */
function runnerOf(server: SimServer, errand: Errand): (ms: number) => void {
  let run: ReturnType<Errand['start']> | undefined;
  let startMs = 200;
  return (ms) => {
    if (run === undefined && ms >= startMs) [run, startMs] = [errand.start(), ms];
    if (run === undefined) return;
    const mayFail = errand.needsQuorum && !server.hasQuorum;
    const boundMs = errand.boundMs + (mayFail ? QUORUM_LOST_MS + REQUEST_TIMEOUT_MS : 0);
    const { status } = run.call;
    invariant(ms - startMs <= boundMs, `${errand.name} took over ${boundMs} ms, at ${ms} ms`);
    invariant(mayFail || (status ?? '0') === '0', `${errand.name} ended with ${status}`);
    if (status !== undefined || run.isDone?.()) [run, startMs] = [undefined, ms + 1000];
  };
}

/** The last message that is admitted may exceed a limit, and so may the order of sorted lists. */
function checkMemory({ grpc }: SimServer): void {
  for (const [name, { heldBytes, limitBytes }] of Object.entries(grpc.memory)) {
    const bytesMax = name === 'requests' ? limitBytes : 2 * limitBytes;
    invariant(heldBytes <= bytesMax, `${name} holds ${heldBytes} of ${limitBytes} bytes`);
  }
}

function repeat<T>(count: number, create: () => T): T[] {
  return Array.from({ length: count }, create);
}
