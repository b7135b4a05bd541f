// Promotes the learner that `etcdctl member replace` has put in a voter's place.

import type { Logger } from '../../../lib/base/logger.ts';
import { ConfChangeType } from '../../../lib/proto/gen/raft.ts';
import { formatId, promoteContext } from '../../cluster/member.ts';
import { readReplacement, writeReplacement } from '../../storage/disk-records.ts';
import type { Parts } from '../parts/member-parts.ts';

/** How often a replacement asks for its promotion. */
const PROMOTION_RETRY_MS = 1000;

/** To be called once the member has applied its own first proposal, and so has caught up. */
export function finishReplacement(
  member: Parts<'host' | 'config' | 'membership' | 'node'>,
  logger: Logger,
): void {
  const { config, membership, node, host } = member;
  const record = readReplacement(config.dataDir);
  const nodeId = membership.localId;
  if (record?.newId !== formatId(nodeId)) return;
  if (!record.wasVoter || !membership.isLocalLearner()) {
    writeReplacement(config.dataDir, undefined);
    logger.info('this member has replaced its predecessor', { 'replaced-member-id': record.oldId });
    return;
  }
  const change = { type: ConfChangeType.addNode, nodeId, context: promoteContext(nodeId) };
  node.proposeConfChange(change, (error) => {
    if (error?.code === 'stopped') return;
    host.scheduler.after(error === undefined ? 0 : PROMOTION_RETRY_MS, () =>
      finishReplacement(member, logger),
    );
  });
}
