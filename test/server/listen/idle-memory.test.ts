// An idle connection may stay for ever. A failure means that it keeps its last response in memory,
// where no pool counts it.

import { once } from 'node:events';
import { createConnection } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { listen } from '../../../server/listen/listen.ts';
import { memoryBytes } from '../../support/memory-bytes.ts';
import { SYSTEM_CLOCK } from '../rpc/grpc/grpc-harness.ts';
import { memoryLogger, portOf } from './listen-harness.ts';

it.each(['GET', 'PUT'])('a connection forgets a %s that is answered', async (method) => {
  let call: WeakRef<object>;
  const http = ({ exchange }, respond) => {
    exchange.onGone = () => undefined;
    call = new WeakRef(exchange.onGone);
    respond({ status: 200, headers: {}, body: 'a' });
  };
  const options = { logger: memoryLogger().logger, clock: SYSTEM_CLOCK };
  const listeners = await listen(['http://127.0.0.1:0'], { http }, options);
  onTestFinished(() => listeners.close(0));
  const socket = createConnection(portOf(listeners.urls[0]), '127.0.0.1');
  socket.write(`${method} /a HTTP/1.1\r\nHost: x\r\n\r\n`);
  await once(socket, 'data');
  // Measuring collects the garbage.
  memoryBytes();
  expect(call.deref()).toBeUndefined();
  socket.destroy();
});
