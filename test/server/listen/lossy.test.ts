// Goal: what is lost inside a TLS connection costs the calls it belongs to and no others, as with
// etcd, and a connection that is past saving does not stay. Method: grpc-js through a proxy that
// loses, cuts and splits the bytes of HTTP/2. A failure means that calls hang after a short
// disturbance that they survive with etcd, or that dead clients keep their watches.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Client, type ClientDuplexStream, credentials, status } from '@grpc/grpc-js';
import { afterEach, expect, test } from 'vitest';
import { withoutAddressInSni } from '../../../client/server-name.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { FrameType } from '../../../server/http2/frames.ts';
import { listen } from '../../../server/listen/listen.ts';
import {
  DEFAULT_KEEPALIVE_INTERVAL_MS,
  DEFAULT_KEEPALIVE_TIMEOUT_MS,
  GrpcServer,
  type GrpcServerOptions,
} from '../../../server/rpc/grpc/grpc-server.ts';
import type { ServiceTable } from '../../../server/rpc/grpc/types.ts';
import { BYTES, RAW, SYSTEM_CLOCK } from '../rpc/grpc/grpc-harness.ts';
import { FIXTURES, portOf } from './listen-harness.ts';
import { LOSE, LossyProxy, PASS } from './lossy-proxy.ts';

const TABLE: ServiceTable = {
  '/test.Echo/Unary': { kind: 'unary', handle: (call) => call.respond(BYTES, call.message) },
  '/test.Echo/Fail': { kind: 'unary', handle: (call) => call.fail(5, 'no such thing') },
  '/test.Echo/Bidi': {
    kind: 'bidi',
    open: () => ({
      onMessage: (call, message) => {
        call.send(BYTES, message);
      },
      onHalfClosed: (call) => call.end(),
      onDrain: () => undefined,
      onCancelled: () => undefined,
    }),
  },
};

/** Long enough for a busy machine; a call that hangs ends by it. */
const HANGS_MS = 20_000;

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

interface LossyRig {
  readonly server: GrpcServer;
  readonly proxy: LossyProxy;
  readonly client: Client;
}

async function start(options: Partial<GrpcServerOptions> = {}): Promise<LossyRig> {
  const clock: Clock = options.clock ?? SYSTEM_CLOCK;
  const server = new GrpcServer({ clock, ...options });
  server.register(TABLE);
  const [certFile, keyFile] = [join(FIXTURES, 'server.crt'), join(FIXTURES, 'server.key')];
  const listeners = await listen(
    ['https://127.0.0.1:0'],
    { grpc: server },
    { logger: SILENT_LOGGER, clock, tls: { certFile, keyFile } },
  );
  cleanups.push(() => listeners.close(0));
  const identity = { cert: readFileSync(certFile), key: readFileSync(keyFile) };
  const proxy = await LossyProxy.start(portOf(listeners.urls[0]), identity);
  cleanups.push(() => proxy.close());
  return { server, proxy, client: connectTo(proxy) };
}

function connectTo(proxy: LossyProxy): Client {
  const secure = withoutAddressInSni(credentials.createSsl(readFileSync(join(FIXTURES, 'ca.crt'))));
  // Each client has a connection of its own, and does not wait long before it makes another.
  const client = new Client(`127.0.0.1:${proxy.port}`, secure, {
    'grpc.use_local_subchannel_pool': 1,
    'grpc.initial_reconnect_backoff_ms': 100,
  });
  cleanups.push(() => client.close());
  return client;
}

/** Answers the text echoed, or the code of the failure. */
function ask(client: Client, text: string, method = 'Unary'): Promise<string | number> {
  return new Promise((resolve) => {
    client.makeUnaryRequest(
      `/test.Echo/${method}`,
      RAW.serialize,
      RAW.deserialize,
      Buffer.from(text),
      { deadline: Date.now() + HANGS_MS },
      (error, value) => resolve(error?.code ?? String(value)),
    );
  });
}

/** Makes a call whose answer is lost, and gives it up. */
async function loseAnswer({ proxy, client }: LossyRig, method: string): Promise<void> {
  proxy.answers = LOSE;
  const seen = proxy.answerChunks;
  const call = client.makeUnaryRequest(
    `/test.Echo/${method}`,
    RAW.serialize,
    RAW.deserialize,
    Buffer.from('lost'),
    () => undefined,
  );
  // A small answer is one write and therefore one chunk.
  await expect.poll(() => proxy.answerChunks).toBeGreaterThan(seen);
  proxy.answers = PASS;
  call.cancel();
}

function openStream(client: Client): ClientDuplexStream<Uint8Array, Buffer> {
  const stream = client.makeBidiStreamRequest('/test.Echo/Bidi', RAW.serialize, RAW.deserialize);
  stream.on('error', () => undefined);
  return stream;
}

function nextMessage(stream: ClientDuplexStream<Uint8Array, Buffer>): Promise<string> {
  return new Promise((resolve) => stream.once('data', (message) => resolve(String(message))));
}

test.each(['Unary', 'Fail'])('a lost answer costs its own call only: %s', async (method) => {
  const rig = await start();
  expect(await ask(rig.client, 'first')).toBe('first');
  await loseAnswer(rig, method);
  expect(await ask(rig.client, 'next')).toBe('next');
  expect(await ask(rig.client, '', 'Fail')).toBe(status.NOT_FOUND);
  expect(await ask(rig.client, 'last')).toBe('last');
  expect(rig.proxy.connectionCount).toBe(1);
});

test('a lost answer costs its own call only: a stream, after a failure', async () => {
  const rig = await start();
  expect(await ask(rig.client, '', 'Fail')).toBe(status.NOT_FOUND);
  rig.proxy.answers = LOSE;
  const seen = rig.proxy.answerChunks;
  const lost = openStream(rig.client);
  lost.write(Buffer.from('lost'));
  await expect.poll(() => rig.proxy.answerChunks).toBeGreaterThan(seen);
  rig.proxy.answers = PASS;
  const next = openStream(rig.client);
  next.write(Buffer.from('next'));
  expect(await nextMessage(next)).toBe('next');
  expect(rig.proxy.connectionCount).toBe(1);
});

test('a stream goes on after a lost message, and so do calls beside it', async () => {
  const { proxy, client } = await start();
  expect(await ask(client, 'first')).toBe('first');
  const stream = openStream(client);
  stream.write(Buffer.from('one'));
  expect(await nextMessage(stream)).toBe('one');
  proxy.answers = LOSE;
  const seen = proxy.answerChunks;
  stream.write(Buffer.from('two'));
  await expect.poll(() => proxy.answerChunks).toBeGreaterThan(seen);
  proxy.answers = PASS;
  expect(await ask(client, 'beside')).toBe('beside');
  stream.write(Buffer.from('three'));
  expect(await nextMessage(stream)).toBe('three');
  expect(proxy.connectionCount).toBe(1);
});

test('a connection whose client can read no more answers is closed with its streams', async () => {
  const rig = await start();
  const stream = openStream(rig.client);
  stream.write(Buffer.from('open'));
  expect(await nextMessage(stream)).toBe('open');
  // The first trailers of the connection are lost, and all later ones refer to them.
  await loseAnswer(rig, 'Unary');
  const hanging = rig.client.makeUnaryRequest(
    '/test.Echo/Unary',
    RAW.serialize,
    RAW.deserialize,
    Buffer.from('unreadable'),
    () => undefined,
  );
  cleanups.push(() => hanging.cancel());
  await expect.poll(() => rig.server.sessionCount).toBe(0);
  expect(rig.server.callCount).toBe(0);
  expect(await ask(connectTo(rig.proxy), 'new')).toBe('new');
});

test('a request that arrives cut ends its connection, and the next one serves', async () => {
  const { proxy, client } = await start();
  // Twice: the client's last words on the first exchange are then through.
  for (const text of ['first', 'second']) expect(await ask(client, text)).toBe(text);
  // Without its first two bytes the HEADERS frame seems longer than any may be.
  proxy.requests = (chunk) => [chunk[3] === FrameType.headers ? chunk.subarray(2) : chunk];
  expect(await ask(client, 'cut')).not.toBe(status.DEADLINE_EXCEEDED);
  proxy.requests = PASS;
  await expect.poll(() => ask(client, 'next')).toBe('next');
  expect(proxy.connectionCount).toBeGreaterThan(1);
});

test('a connection that has gone silent is closed, and others are served', async () => {
  let aheadMs = 0;
  const clock: Clock = { wallMs: Date.now, monotonicMs: () => performance.now() + aheadMs };
  const { server, proxy, client } = await start({ clock });
  const stream = openStream(client);
  stream.write(Buffer.from('open'));
  expect(await nextMessage(stream)).toBe('open');
  proxy.requests = LOSE;
  proxy.answers = LOSE;
  const seen = proxy.answerChunks;
  aheadMs += DEFAULT_KEEPALIVE_INTERVAL_MS;
  // The server asks for a sign of life, and none comes.
  await expect.poll(() => proxy.answerChunks).toBeGreaterThan(seen);
  expect(server.sessionCount).toBe(1);
  aheadMs += DEFAULT_KEEPALIVE_TIMEOUT_MS;
  await expect.poll(() => server.sessionCount).toBe(0);
  expect(server.callCount).toBe(0);
  proxy.requests = PASS;
  proxy.answers = PASS;
  expect(await ask(connectTo(proxy), 'new')).toBe('new');
});

test('bytes that come one by one are the same requests and answers', async () => {
  const { proxy, client } = await start();
  const split = (chunk: Buffer): Buffer[] => Array.from(chunk, (octet) => Buffer.from([octet]));
  proxy.requests = split;
  proxy.answers = split;
  const texts = Array.from({ length: 20 }, (_, i) => `text ${i}`);
  expect(await Promise.all(texts.map((text) => ask(client, text)))).toEqual(texts);
  expect(proxy.connectionCount).toBe(1);
});
