// Each write that its client sees time out counts as one failed proposal.
import { expect, it } from 'vitest';
import { EtcdError } from '../../../lib/base/errors.ts';
import { Proposal, Proposals } from '../../../server/node/propose/proposals.ts';

const appliedAt = (applyMs: number) => (all: Proposals, proposal: Proposal) =>
  all.settle(Object.assign(proposal, { applyMs }), new EtcdError('compacted'));

const ENDS: Record<string, (all: Proposals, proposal: Proposal) => unknown> = {
  applied: appliedAt(1500),
  prompt: appliedAt(20),
  dropped: (all) => all.takeQueue(),
  expired: (all) => all.expire(1, () => new EtcdError('timeout')),
  lost: (all) => all.failForwarded(0, new EtcdError('timeoutDueToLeaderFail')),
};

it.each([
  ['applied', { finished: false }, 0],
  ['applied', { finished: true }, 1],
  ['prompt', { finished: true }, 0],
  ['prompt', { finished: true, deadlineMs: 10 }, 1],
  ['dropped', { finished: true }, 1],
  ['dropped', { finished: true, isRedirected: true }, 0],
  ['expired', { finished: false }, 1],
  ['expired', { finished: true }, 1],
  ['lost', { finished: false }, 1],
])('a proposal that is %s, with the call %j, counts %i', (end, caller, expected) => {
  let failed = 0;
  const all = new Proposals(() => failed++);
  const proposal = new Proposal(new Uint8Array(1), { kind: 'put' }, 1);
  proposal.listener = { caller, onOutcome: () => undefined };
  all.add(proposal);
  ENDS[end](all, proposal);
  expect([proposal.settled, failed]).toEqual([true, expected]);
});
