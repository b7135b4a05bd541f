// On a busy machine, a member checks its disk late. A failure means that it then forgets that a
// peer is down, and steps back although the quorum needs it.

import { expect, it } from 'vitest';
import { SpaceScene } from './space-scene.ts';

it('a full member that holds the quorum stays while its checks are slow', async () => {
  const scene = new SpaceScene('in-use', {
    ...{ members: 3, data: 0.18, level: 0.05 },
    ...{ backlog: 'snapshot', load: 'idle', second: 'down' },
  });
  await scene.play();
  expect(await scene.outShareWhileSlow(700)).toBe(0);
});
