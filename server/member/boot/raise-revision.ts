// Raises the revision of a restored cluster before any of its members serves; see
// lib/base/revision-raise.ts. Every member proposes it, and only the first entry has an effect.

import type { Logger } from '../../../lib/base/logger.ts';
import { RAISE_MARK_KEY, raisedRevision } from '../../../lib/base/revision-raise.ts';
import { encodeRevisionRaiseRequest } from '../../../lib/proto/gen/raft-internal.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import type { MemberLinks } from '../parts/member-edges.ts';
import type { Parts } from '../parts/member-parts.ts';

type Member = Parts<'host' | 'config' | 'store' | 'membership' | 'node' | 'snapshots'>;

/** Calls `done` once the member may publish its client URLs. Returns the function that stops it. */
export function raiseRevision(
  member: Member,
  { hasPeerWithoutRaise }: Pick<MemberLinks, 'hasPeerWithoutRaise'>,
  logger: Logger,
  done: () => void,
): () => void {
  const { config, host, node, store } = member;
  if (!isDue(member)) {
    done();
    return () => undefined;
  }
  let isProposing = false;
  // It polls, because a proposal gets no response if a snapshot brings the raised revision.
  const cancel = host.scheduler.every(config.heartbeatIntervalMs, () => {
    // Not every peer can apply the entry. By the time there is a leader, they have connected.
    if (!store.isReady || node.leader === 0n) return;
    if (!isDue(member) || hasPeerWithoutRaise?.() === true) {
      cancel();
      // A member that starts later gets a snapshot in place of the entry.
      member.snapshots.forgetHistory();
      logger.info('the restored cluster begins to serve', { revision: store.revision });
      done();
    } else if (!isProposing) {
      isProposing = true;
      const revision = raisedRevision(store.revision, host.clock.wallMs());
      node.proposeOwn(PayloadField.revisionRaise, encodeRevisionRaiseRequest({ revision }), () => {
        isProposing = false;
      });
    }
  });
  return cancel;
}

/** The mark outlives a start of Go etcd, and means nothing once a member has served. */
function isDue({ store, membership }: Member): boolean {
  if (store.backend.get('meta', RAISE_MARK_KEY) === undefined) return false;
  return membership.members().every(({ clientUrls }) => clientUrls.length === 0);
}
