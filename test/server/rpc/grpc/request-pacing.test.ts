// Goal: a burst of large writes waits in its clients, and nobody can make others wait for ever.
// Method: a method that answers when the test says so, over real HTTP/2. A failure means writes
// that are refused or stuck, or a server that takes more of them than it has memory for.
import type { ClientHttp2Session } from 'node:http2';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { UnaryCall } from '../../../../server/rpc/grpc/types.ts';
import { framed, openSession, PacedCall } from '../../../support/paced-call.ts';
import { type Rig, startRig } from './grpc-harness.ts';

const MIB = 1 << 20;
const NOTHING = new Uint8Array(0);

let rig: Rig;
let running: { readonly call: UnaryCall; readonly bytes: Buffer }[];
const sessions: ClientHttp2Session[] = [];

beforeEach(async () => {
  running = [];
  rig = await startRig(
    {
      '/etcdserverpb.T/Write': {
        kind: 'unary',
        handle: (call) =>
          call.write(() => running.push({ call, bytes: Buffer.from(call.message) })),
      },
      '/etcdserverpb.T/Read': { kind: 'unary', handle: (call) => call.respondBytes(NOTHING) },
    },
    { memory: { requests: 20 * MIB, uploads: 4 * MIB, writes: 2 * MIB } },
  );
});

afterEach(async () => {
  for (const session of sessions.splice(0)) session.destroy();
  await rig.close();
});

function connect(): ClientHttp2Session {
  sessions.push(openSession(rig.listeners.urls[0] ?? ''));
  return sessions.at(-1) as ClientHttp2Session;
}

/** Answers all writes until `count` were seen. Returns their bytes. */
async function answer(count: number): Promise<Buffer[]> {
  const seen: Buffer[] = [];
  const step = () => {
    const all = running.splice(0);
    expect(all.slice(1).reduce((sum, { bytes }) => sum + bytes.length, 0)).toBeLessThan(2 * MIB);
    for (const { call, bytes } of all) {
      seen.push(bytes);
      call.respondBytes(NOTHING);
    }
    return seen.length;
  };
  await expect.poll(step).toBe(count);
  return seen;
}

it.each([
  [100, MIB, 1],
  [100, MIB, 20],
  [1000, 40_000, 1],
  [1000, 100_000, 2],
  [4000, 10_000, 2],
])('takes %i writes of %i bytes on %i connections', async (count, sizeBytes, connections) => {
  const all = Array.from({ length: connections }, connect);
  const calls = Array.from({ length: count }, (_, n) => {
    const session = all[n % connections] as ClientHttp2Session;
    return new PacedCall(session, 'T/Write', Buffer.alloc(sizeBytes, n % 256)).status();
  });
  const seen = await answer(count);
  expect(seen.every((bytes) => bytes.equals(Buffer.alloc(sizeBytes, bytes[0])))).toBe(true);
  expect(new Set(await Promise.all(calls))).toEqual(new Set(['0']));
  expect(Object.values(rig.server.memory).map(({ heldBytes }) => heldBytes)).toEqual([
    0, 0, 0, 0, 0,
  ]);
});

it('lets small writes and large reads pass writes that wait', async () => {
  const session = connect();
  for (let i = 0; i < 2; i++) new PacedCall(session, 'T/Write', Buffer.alloc(MIB));
  await expect.poll(() => rig.server.memory.writes.hasWaiters).toBe(true);
  for (const sizeBytes of [100, 4000]) new PacedCall(session, 'T/Write', Buffer.alloc(sizeBytes));
  expect(await new PacedCall(session, 'T/Read', Buffer.alloc(MIB)).status()).toBe('0');
  expect(running.map(({ bytes }) => bytes.length)).toEqual([MIB, 100, 4000]);
});

it('does not wait for senders that stall or leave, and serves them when they go on', async () => {
  const request = framed(Buffer.alloc(MIB, 1));
  const stalled = [connect(), connect(), connect()].flatMap((session) =>
    Array.from({ length: 6 }, () => new PacedCall(session, 'T/Write')),
  );
  for (const { stream } of stalled) stream.write(request.subarray(0, 1000));
  await Promise.all(sessions.map((one) => new PacedCall(one, 'T/Read', NOTHING).status()));
  const other = new PacedCall(connect(), 'T/Write', Buffer.alloc(MIB, 2));
  expect((await answer(1))[0]?.[0]).toBe(2);
  expect(await other.status()).toBe('0');
  sessions[0]?.destroy();
  for (const { stream } of stalled.slice(6)) stream.end(request.subarray(1000));
  await answer(12);
});
