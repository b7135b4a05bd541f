// Goal: a client that takes a large answer as fast as it is written cannot hold the event loop.
// Method: a connection whose socket drains after every write. A failure means: small requests and
// heartbeats wait until all large answers are sent.

import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { RESUMED_WRITES_MAX, SocketPump } from '../../../server/listen/socket-pump.ts';

it('lets the loop turn between writes to a socket that always has room', async () => {
  const pump = new SocketPump();
  const total = 5 * RESUMED_WRITES_MAX;
  let writeCount = 0;
  const connection = {
    flush(): void {
      if (++writeCount < total) process.nextTick(() => pump.resume(connection));
    },
  };
  const turned = nextTurn();
  pump.resume(connection);
  await turned;
  expect(writeCount).toBe(RESUMED_WRITES_MAX);
  await expect.poll(() => writeCount).toBe(total);
});

it('tells the connections for which a turn has no time', async () => {
  const pump = new SocketPump();
  const postponed = [];
  for (let i = 0; i < RESUMED_WRITES_MAX + 2; i++)
    pump.resume({ flush: () => undefined, onPostponed: () => postponed.push(i) });
  await nextTurn();
  expect(postponed).toEqual([RESUMED_WRITES_MAX, RESUMED_WRITES_MAX + 1]);
});
