// Updates a membership imported from another member or from Go etcd. Members of 3.5 record only
// additions and removals in their database; promotions, names and addresses are in the snapshot's
// v2 store and the following log. Mistaking a voter for a learner would make this member compute a
// different quorum.

import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { decodeConfChange, EntryType } from '../../../lib/proto/gen/raft.ts';
import { decodeCommand } from '../../apply/command.ts';
import type { MembershipStore } from '../../cluster/membership-store.ts';
import { parseV2Store } from '../../cluster/v2-store-reader.ts';
import type { Membership } from '../../node/ports.ts';
import type { Entry } from '../../raft/types.ts';
import { V2Store } from '../../v2/store.ts';
import { createRaftMembership } from '../components/raft-membership.ts';
import type { MemberStorage } from '../parts/member-storage.ts';

/** Does nothing for a store that this member wrote itself. */
export async function adoptMembership(
  membership: MembershipStore,
  storage: MemberStorage,
  logger: Logger,
): Promise<void> {
  const { snapshotIndex, position, backend, isTakenOver } = storage;
  // The process may have died between installing a snapshot and adopting its membership.
  const isInstalled = snapshotIndex > 0 && position.index === snapshotIndex;
  if (!isInstalled && !isTakenOver) return;
  const view = parseV2Store(storage.snapshotData);
  if (view !== undefined && isInstalled) membership.adopt(view);
  else if (view !== undefined) membership.amend(view);
  // The database has most of these changes already, so refusals are normal here.
  const port = createRaftMembership(membership, new V2Store(() => 0n), SILENT_LOGGER, {
    onChanged: nothing,
    onLowered: nothing,
  });
  for (const entry of storage.log.slice(snapshotIndex + 1, position.index + 1)) {
    replay(entry, port);
  }
  backend.commit();
  if (!isTakenOver) return;
  await backend.sync();
  storage.finishTakeover(logger);
}

const nothing = (): void => undefined;

/**
 * Reapplies an entry's membership or v2 changes. Member changes that are already applied are
 * refused without effect.
 */
export function replay(entry: Entry, membership: Membership): void {
  if (entry.type === EntryType.confChange) {
    membership.applyConfChange(decodeConfChange(entry.data));
    return;
  }
  if (entry.data.length === 0) return;
  const command = decodeCommand(entry.data);
  if (command.kind === 'clusterMemberAttrSet') membership.setMemberAttributes(command.request);
  else if (command.kind === 'clusterVersionSet') membership.setClusterVersion(command.request);
  else if (command.kind === 'v2') membership.applyV2(command.request);
}
