// Goal: a takeover replays old membership changes without a warning. Method: a membership store
// that has the member, as etcd 3.5 leaves it, and a log that adds and promotes it. A failure means
// that a normal swap reads like damage, or that a voter stays a learner.
import { expect, it, vi } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { EntryType, encodeConfChange } from '../../../lib/proto/gen/raft.ts';
import { memberContext, newMember, promoteContext } from '../../../server/cluster/member.ts';
import { MembershipStore } from '../../../server/cluster/membership-store.ts';
import { adoptMembership } from '../../../server/member/boot/adopt-membership.ts';
import { ConfChangeType } from '../../../server/raft/types.ts';
import { SimBackend } from '../../sim/sim-backend.ts';

it('applies what the database lacks, and does not warn of what it has', async () => {
  const logger = { ...SILENT_LOGGER, warn: vi.fn() };
  const backend = Object.assign(new SimBackend(), { sync: vi.fn() });
  const membership = new MembershipStore(backend, { clusterId: 7n, localId: 1n, logger });
  const context = memberContext(newMember(1n, ['http://m1:2380'], true));
  const add = { id: 1n, type: ConfChangeType.addLearnerNode, nodeId: 1n, context };
  const promote = { ...add, type: ConfChangeType.addNode, context: promoteContext(1n) };
  membership.applyConfChange(add);
  const entries = [add, promote].map((change) => ({
    type: EntryType.confChange,
    data: encodeConfChange(change),
  }));
  const storage = {
    backend,
    isTakenOver: true,
    snapshotIndex: 0,
    snapshotData: new Uint8Array(0),
    position: { index: entries.length },
    log: { slice: () => entries },
    finishTakeover: vi.fn(),
  };
  await adoptMembership(membership, storage, logger);
  expect(membership.isLocalLearner()).toBe(false);
  expect(logger.warn.mock.calls).toEqual([]);
});
