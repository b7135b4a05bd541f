// Goal: pacing slows large writes down, and neither holds them for long nor delays anything else.
// Method: a screen whose timers the test runs. A failure means a full disk or a stalled client.

import { expect, it } from 'vitest';
import { createDeleteRangeRequest, createPutRequest } from '../../../lib/proto/gen/rpc.ts';
import { ProposalScreen } from '../../../server/node/propose/proposal-screen.ts';

const put = (bytes) => ({
  kind: 'put',
  request: createPutRequest({ value: new Uint8Array(bytes) }),
});
const removal = { kind: 'deleteRange', request: createDeleteRangeRequest({}) };

it.each([
  ['a large write until the removal ends', put(4096), 300, 300],
  ['a large write for a second at most', put(4096), 60_000, 1000],
  ['no small write', put(100), 60_000, 0],
  ['no delete', removal, 60_000, 0],
])('delays %s', (_, command, pacedMs, expectedMs) => {
  const timers = [];
  const proposedAtMs = [];
  let nowMs = 0;
  const screen = new ProposalScreen({
    applier: {
      needsMeasuring: () => false,
      predictRefusal: () => undefined,
      tenants: { quotas: { isMeasured: true } },
    },
    scheduler: { after: (delayMs, run) => timers.push({ delayMs, run }) },
    isStopped: () => false,
    propose: () => proposedAtMs.push(nowMs),
  });
  screen.isPaced = true;
  screen.submit({ command }, {});
  for (const { delayMs, run } of timers) {
    nowMs += delayMs;
    screen.isPaced = nowMs < pacedMs;
    run();
  }
  expect(proposedAtMs).toEqual([expectedMs]);
});
