// Goal: HTTP/1.1 requests are answered alike whether our reader takes them or node:http does, and a
// client that reads nothing or leaves costs nothing. Method: every request is sent in one piece and
// in two, over bare sockets; the second way is always node:http's. A failure means that one of the
// two readers sees another request than the other: what request smuggling is made of.

import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, describe, expect, test } from 'vitest';
import type { HttpHandler } from '../../../server/http/types.ts';
import { listen } from '../../../server/listen/listen.ts';
import { SYSTEM_CLOCK } from '../rpc/grpc/grpc-harness.ts';
import { memoryLogger, portOf, TELLING_HANDLER } from './listen-harness.ts';

const cleanups: (() => unknown)[] = [];

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function dial(http: HttpHandler): Promise<Socket> {
  const options = { logger: memoryLogger().logger, clock: SYSTEM_CLOCK, httpBodyBytesMax: 1000 };
  const listeners = await listen(['http://127.0.0.1:0'], { http }, options);
  cleanups.push(() => listeners.close(0));
  const socket = connect(portOf(listeners.urls[0]), '127.0.0.1');
  cleanups.push(() => socket.destroy());
  socket.on('error', () => undefined);
  await once(socket, 'connect');
  return socket;
}

/** Status, fields and body, without what depends on the moment or on who keeps the connection. */
async function answerTo(pieces: readonly string[]): Promise<readonly string[]> {
  const socket = await dial(TELLING_HANDLER);
  let answer = '';
  const whole = new Promise<void>((resolve) => {
    socket.on('close', () => resolve());
    socket.on('data', (chunk: Buffer) => {
      answer += chunk.toString('latin1');
      if (isWhole(answer)) resolve();
    });
  });
  for (const piece of pieces) {
    socket.write(piece, 'latin1');
    await nextTurn();
    await nextTurn();
  }
  await whole;
  const [head = '', body = ''] = answer.split(/\r\n\r\n(.*)/s);
  const fields = head
    .split('\r\n')
    .filter((line) => !/^(?:Date|Connection|Keep-Alive):/.test(line));
  return [...fields.sort(), body.replaceAll(/(?:^|\r\n)[0-9a-f]+\r\n/g, '')];
}

function isWhole(answer: string): boolean {
  const end = answer.indexOf('\r\n\r\n') + 4;
  if (end < 4 || answer.startsWith('HTTP/1.1 100')) return false;
  if (/^Transfer-Encoding: chunked/im.test(answer)) return answer.endsWith('0\r\n\r\n');
  return answer.length >= end + Number(/^Content-Length: (\d+)/im.exec(answer)?.[1] ?? 0);
}

const HOST = 'Host: x\r\n';
const LENGTH_AND_CHUNKS = `${HOST}Content-Length: 4\r\nTransfer-Encoding: chunked\r\n`;

describe('a request in one piece and in two has the same answer', () => {
  test.each([
    ['GET', `GET /a?b=c%20d&e HTTP/1.1\r\n${HOST}\r\n`],
    ['POST with a body', `POST /a HTTP/1.1\r\n${HOST}Content-Length: 4\r\n\r\nbody`],
    ['names and blanks of any form', `GET /a HTTP/1.1\r\nhOsT: \t x \r\nACCEPT:*/*\r\n\r\n`],
    ['an answer without a body', `GET /empty HTTP/1.1\r\n${HOST}\r\n`],
    ['an answer in parts', `GET /stream HTTP/1.1\r\n${HOST}\r\n`],
    ['a handler that throws', `GET /throw HTTP/1.1\r\n${HOST}\r\n`],
    ['keep-alive', `GET /a HTTP/1.1\r\n${HOST}Connection: Keep-Alive\r\n\r\n`],
    ['close', `GET /a HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`],
    ['no host', 'GET /a HTTP/1.1\r\n\r\n'],
    ['two hosts', `GET /a HTTP/1.1\r\n${HOST}Host: y\r\n\r\n`],
    [
      'two lengths',
      `POST /a HTTP/1.1\r\n${HOST}Content-Length: 4\r\nContent-Length: 5\r\n\r\nbody!`,
    ],
    ['a length with a sign', `POST /a HTTP/1.1\r\n${HOST}Content-Length: +4\r\n\r\nbody`],
    ['a length beside chunks', `POST /a HTTP/1.1\r\n${LENGTH_AND_CHUNKS}\r\n0\r\n\r\n`],
    [
      'chunks',
      `POST /a HTTP/1.1\r\n${HOST}Transfer-Encoding: chunked\r\n\r\n4\r\nbody\r\n0\r\n\r\n`,
    ],
    [
      'a body above the limit',
      `POST /a HTTP/1.1\r\n${HOST}Content-Length: 1001\r\n\r\n${'x'.repeat(1001)}`,
    ],
    ['a folded field', `GET /a HTTP/1.1\r\n${HOST}X: a\r\n b\r\n\r\n`],
    ['a blank before the colon', 'GET /a HTTP/1.1\r\nHost : x\r\n\r\n'],
    ['a control character', `GET /a HTTP/1.1\r\n${HOST}X: a\x01b\r\n\r\n`],
    ['a lonely line feed', `GET /a HTTP/1.1\r\n${HOST}X: a\nY: b\r\n\r\n`],
    ['letters beyond ASCII', `GET /a HTTP/1.1\r\n${HOST}X: \xe9\r\n\r\n`],
    [
      'a name that objects have',
      `GET /a HTTP/1.1\r\n${HOST}constructor: a\r\n__proto__: b\r\n\r\n`,
    ],
    ['HTTP/1.0', `GET /a HTTP/1.0\r\n${HOST}\r\n`],
    ['another version', `GET /a HTTP/1.2\r\n${HOST}\r\n`],
    ['a whole URL', `GET http://x/a?b=c HTTP/1.1\r\n${HOST}\r\n`],
    ['a blank in the path', `GET /a b HTTP/1.1\r\n${HOST}\r\n`],
    ['another method', `PUT /a HTTP/1.1\r\n${HOST}Content-Length: 0\r\n\r\n`],
    ['no method', `get /a HTTP/1.1\r\n${HOST}\r\n`],
    [
      'a wish for another protocol',
      `GET /a HTTP/1.1\r\n${HOST}Connection: Upgrade\r\nUpgrade: h2c\r\n\r\n`,
    ],
  ])('%s', async (_name, request) => {
    const answer = await answerTo([request]);
    expect(answer.some((line) => line.startsWith('HTTP/1.1 '))).toBe(true);
    expect(await answerTo([request.slice(0, 2), request.slice(2)])).toEqual(answer);
  });
});

describe('a client that offers HTTP/2', () => {
  const OFFER = `${HOST}Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AA\r\n`;
  const NEXT = `GET /next HTTP/1.1\r\n${HOST}Connection: close\r\n\r\n`;

  test.each([
    ['a length', 'Content-Length: 4\r\n\r\nbody', ['200', '200']],
    ['chunks', 'Transfer-Encoding: chunked\r\n\r\n4\r\nbody\r\n0\r\n\r\n', ['200']],
  ])('with %s has its next request answered, or its connection closed', async (_, rest, codes) => {
    const socket = await dial(TELLING_HANDLER);
    socket.write(`POST /a HTTP/1.1\r\n${OFFER}${rest}${NEXT}`);
    const answers = (await socket.toArray()).join('');
    expect(answers.match(/(?<=HTTP\/1.1 )\d+/g)).toEqual(codes);
  });

  test('behind a request that is not answered yet gets both answers', async () => {
    const socket = await dial(TELLING_HANDLER);
    socket.write(`PUT /a HTTP/1.1\r\n${HOST}\r\nGET /b HTTP/1.1\r\n${OFFER}\r\n`);
    expect((await socket.toArray()).join('').match(/HTTP\/1.1 200/g)).toHaveLength(2);
  });

  test('and leaves within its body is disconnected', async () => {
    const socket = await dial(TELLING_HANDLER);
    socket.end(`POST /a HTTP/1.1\r\n${OFFER}Content-Length: 4\r\n\r\nbo`);
    expect(await socket.toArray()).toEqual([]);
  });
});

describe('a client that', () => {
  test.each([
    ['the usual form', HOST],
    ['another form', `${HOST}Connection: keep-alive, x\r\n`],
  ])('reads no answers has one waiting, however many it asked for: %s', async (_name, fields) => {
    const REQUESTS = 1000;
    const ANSWER_BYTES = 100_000;
    /** What the kernel takes of both ends before anybody has to wait. */
    const KERNEL_BYTES = 40 << 20;
    let asked = 0;
    const body = Buffer.alloc(ANSWER_BYTES, 'x');
    const socket = await dial((_request, respond) => {
      asked += 1;
      respond({ status: 200, headers: {}, body });
    });
    socket.pause();
    // All at once, as many in each read as fit.
    socket.write(`GET /a HTTP/1.1\r\n${fields}\r\n`.repeat(REQUESTS));
    let askedBefore = -1;
    const isStill = (): boolean => {
      const moved = asked - askedBefore;
      askedBefore = asked;
      return moved === 0 && asked > 0;
    };
    await expect.poll(isStill, { interval: 200 }).toBe(true);
    expect(asked).toBeLessThan(KERNEL_BYTES / ANSWER_BYTES);
    let readBytes = 0;
    socket.on('data', (chunk: Buffer) => {
      readBytes += chunk.length;
    });
    socket.resume();
    await expect.poll(() => readBytes > REQUESTS * ANSWER_BYTES).toBe(true);
    expect(asked).toBe(REQUESTS);
  });

  test('leaves before the answer is told of', async () => {
    let isGone = false;
    const socket = await dial(({ exchange }) => {
      if (exchange === undefined) return;
      exchange.onGone = () => {
        isGone = true;
      };
      socket.destroy();
    });
    socket.write(`GET /a HTTP/1.1\r\n${HOST}\r\n`);
    await expect.poll(() => isGone).toBe(true);
  });

  test('leaves while it is answered is told of', async () => {
    let isAborted = false;
    const body = {
      start: () => socket.destroy(),
      onDrain: () => undefined,
      onAborted: () => {
        isAborted = true;
      },
    };
    const socket = await dial((_request, respond) => respond({ status: 200, headers: {}, body }));
    socket.write(`GET /a HTTP/1.1\r\n${HOST}\r\n`);
    await expect.poll(() => isAborted).toBe(true);
  });
});
