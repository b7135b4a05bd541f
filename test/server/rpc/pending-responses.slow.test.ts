// Goal: clients that ask for very much at once get all of it, within the memory allowed, and nobody
// beside them suffers. Method: the KV service with a store of one big range, real sockets,
// node:http2 as the client. What is held is looked at whenever something arrives. A failure means
// failed lists, dead watches, or a member out of memory.

import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { afterEach, expect, it } from 'vitest';
import { RESPONSE_PACE } from '../../../lib/base/client-memory.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { PROCESS_SCHEDULER } from '../../../lib/process/scheduler.ts';
import { createRangeRequest, encodeRangeRequest } from '../../../lib/proto/gen/rpc.ts';
import { listen } from '../../../server/listen/listen.ts';
import { KvReader } from '../../../server/node/read/kv-reader.ts';
import { SlowRequests } from '../../../server/node/slow-requests.ts';
import { GrpcServer } from '../../../server/rpc/grpc/grpc-server.ts';
import type { BidiCall } from '../../../server/rpc/grpc/types.ts';
import { createKvEncoders } from '../../../server/rpc/kv-encoders.ts';
import { createKvService, type KvServiceDeps } from '../../../server/rpc/kv-service.ts';
import { put } from '../../support/mvcc-harness.ts';
import { RpcWorld } from '../../support/rpc-harness.ts';
import { type LogLine, memoryLogger } from '../listen/listen-harness.ts';
import { BYTES, SYSTEM_CLOCK } from './grpc/grpc-harness.ts';

const MIB = 1 << 20;
const VALUE = new Uint8Array(MIB);

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

interface Rig {
  readonly server: GrpcServer;
  readonly url: string;
  readonly lines: readonly LogLine[];
  /** Watch streams that clients have opened. */
  readonly watches: BidiCall[];
}

/** A range has `values` values of 1 MiB, a single key has one. */
async function start(responses: number, values: number, clock = SYSTEM_CLOCK): Promise<Rig> {
  const { logger, lines } = memoryLogger();
  const server = new GrpcServer({ clock, logger, memory: { responses } });
  const watches: BidiCall[] = [];
  server.register(createKvService(depsOf(values)));
  server.register({
    '/test.Watch/Watch': {
      kind: 'bidi',
      open: (call) => {
        watches.push(call);
        const ignore = (): void => undefined;
        return { onMessage: ignore, onHalfClosed: ignore, onDrain: ignore, onCancelled: ignore };
      },
    },
  });
  const listeners = await listen(['http://127.0.0.1:0'], { grpc: server }, { logger, clock });
  cleanups.push(() => listeners.close(0));
  return { server, url: listeners.urls[0] ?? '', lines, watches };
}

/** The service uses nothing but these for serializable ranges. */
function depsOf(values: number): KvServiceDeps {
  const { store, metrics, access, header } = new RpcWorld({ store: { streamedBytesMin: 4 * MIB } });
  for (let i = 0; i < values; i++) put(store, 'a'.repeat(i + 1), 'v'.repeat(MIB));
  const slow = new SlowRequests(Infinity, SILENT_LOGGER, metrics.slowApplies);
  const time = { clock: SYSTEM_CLOCK, scheduler: PROCESS_SCHEDULER };
  const reader = new KvReader(store, time, metrics.requests, slow);
  return { access, reader, encoders: createKvEncoders(header) };
}

async function dial(url: string): Promise<ClientHttp2Session> {
  const session = connect(url, { settings: { initialWindowSize: MIB } });
  session.on('error', () => undefined);
  cleanups.push(() => session.destroy());
  await once(session, 'remoteSettings');
  session.setLocalWindowSize(16 * MIB);
  return session;
}

function open(session: ClientHttp2Session, path: string, message: Uint8Array): ClientHttp2Stream {
  const stream = session.request({
    ':path': path,
    ':method': 'POST',
    'content-type': 'application/grpc',
  });
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  stream.write(Buffer.concat([prefix, message]));
  return stream;
}

function range(session: ClientHttp2Session, rangeEnd = ''): ClientHttp2Stream {
  const request = createRangeRequest({
    key: Buffer.from('a'),
    rangeEnd: Buffer.from(rangeEnd),
    serializable: true,
  });
  const stream = open(session, '/etcdserverpb.KV/Range', encodeRangeRequest(request));
  stream.end();
  return stream;
}

/** Reads an answer: its size and status. */
function read(stream: ClientHttp2Stream, look = (): void => undefined): Promise<string> {
  return new Promise((resolve) => {
    let sizeBytes = 0;
    let status: unknown = 'none';
    stream.on('data', (part: Buffer) => {
      sizeBytes += part.length;
      look();
    });
    stream.on('trailers', (fields) => {
      status = fields['grpc-status'];
    });
    stream.on('error', () => {
      status = `reset ${stream.rstCode}`;
    });
    stream.on('close', () => resolve(`${Math.floor(sizeBytes / MIB)} MiB, ${String(status)}`));
  });
}

it.each([
  [1, 100],
  [10, 10],
])(
  '%i connections get %i ranges of 8 MiB each, asked for at once',
  async (count, asked) => {
    const { server, url, lines, watches } = await start(64 * MIB, 8);
    const sessions = await Promise.all(Array.from({ length: count }, () => dial(url)));
    const [first] = sessions as [ClientHttp2Session];
    const watch = open(first, '/test.Watch/Watch', VALUE.subarray(0, 1));
    await expect.poll(() => watches.length).toBe(1);
    let heldBytes = 0;
    const look = (): void => {
      heldBytes = Math.max(heldBytes, server.memory.responses.heldBytes);
    };
    const answers = sessions.flatMap((session) =>
      Array.from({ length: asked }, () => read(range(session, 'b'), look)),
    );
    expect(new Set(await Promise.all(answers))).toEqual(new Set(['8 MiB, 0']));
    // One answer may be above the mark that the one before was below.
    expect(heldBytes).toBeLessThan((64 + 9) * MIB);
    expect(server.memory.responses.heldBytes).toBe(0);
    watches[0]?.send(BYTES, VALUE.subarray(0, 3));
    const [event] = (await once(watch, 'data')) as [Buffer];
    expect(event.length).toBe(8);
    expect(lines.filter((line) => line.level !== 'debug')).toEqual([]);
  },
  120_000,
);

it('holds single values back too, when they are large and not read', async () => {
  const { server, url } = await start(16 * MIB, 1);
  const session = await dial(url);
  let heldBytes = 0;
  const look = (): void => {
    heldBytes = Math.max(heldBytes, server.memory.responses.heldBytes);
  };
  const answers = await Promise.all(Array.from({ length: 200 }, () => read(range(session), look)));
  // Five eighths of the limit, and one more value.
  expect(heldBytes).toBeLessThan(12 * MIB);
  expect(new Set(answers)).toEqual(new Set(['1 MiB, 0']));
});

// The larger one is read from the store while it is sent.
it.each([3, 40])('drops an unread answer of %i MiB only when another waits', async (values) => {
  // Time passes fast: every tick of 100 ms counts as five seconds.
  const clock: Clock = { ...SYSTEM_CLOCK, monotonicMs: () => performance.now() * 50 };
  // The unread answer uses up its connection's share, but not the pool.
  const { server, url, lines, watches } = await start(3.5 * MIB, values, clock);
  const { responses } = server.memory;
  const session = await dial(url);
  open(session, '/test.Watch/Watch', VALUE.subarray(0, 1));
  const unread = range(session, 'b');
  const ended = new Promise((resolve) => unread.on('close', resolve));
  unread.on('error', () => undefined);
  await expect.poll(() => responses.heldBytes).toBeGreaterThan(0);
  const { tickCount } = responses;
  await expect.poll(() => responses.tickCount).toBeGreaterThan(tickCount + RESPONSE_PACE.ticks + 5);
  expect(lines).toEqual([]);
  expect(await read(range(session, 'b'))).toBe(`${values} MiB, 0`);
  expect(lines.map(({ message }) => message)).toEqual(['dropped a response']);
  expect(lines[0]?.fields['remote-addr']).toMatch(/^127\.0\.0\.1:\d+$/);
  expect(lines[0]?.fields['reason']).toBe('the client stopped reading');
  unread.resume();
  await ended;
  // gRPC clients take this code for Internal, which does not say that a write was refused.
  expect(unread.rstCode).toBe(2);
  expect([responses.heldBytes, watches[0]?.finished]).toEqual([0, false]);
});
