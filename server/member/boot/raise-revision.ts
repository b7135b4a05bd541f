// Raises the revision of a restored cluster before any of its members serves; see
// lib/base/revision-raise.ts. The leader decides, and the others wait for it.

import type { Logger } from '../../../lib/base/logger.ts';
import { RAISE_MARK_KEY, raisedRevision, usedRevision } from '../../../lib/base/revision-raise.ts';
import { encodeRevisionRaiseRequest } from '../../../lib/proto/gen/raft-internal.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import type { MemberLinks } from '../parts/member-edges.ts';
import type { Parts } from '../parts/member-parts.ts';

type Member = Parts<'host' | 'config' | 'store' | 'membership' | 'node' | 'raft' | 'snapshots'>;

/** Calls `done` once the member may publish its client URLs. Returns the function that stops it. */
export function raiseRevision(
  member: Member,
  { raiseVerdict = () => 'propose' }: Pick<MemberLinks, 'raiseVerdict'>,
  logger: Logger,
  done: () => void,
): () => void {
  const { config, host, node, raft, store } = member;
  if (dueMark(member) === undefined) {
    done();
    return () => undefined;
  }
  let isProposing = false;
  // It polls, because a proposal gets no response if a snapshot brings the raised revision.
  const cancel = host.scheduler.every(config.heartbeatIntervalMs, () => {
    if (!store.isReady || node.leader === 0n) return;
    const mark = dueMark(member);
    // An entry that is not applied yet may be a raise, or show that a member has served.
    const verdict = node.isLeader && node.appliedIndex === raft.lastIndex ? raiseVerdict() : 'wait';
    if (mark === undefined || verdict === 'skip') {
      cancel();
      // So that an earlier release can start on this directory without replaying the entry.
      member.snapshots.forgetHistory();
      logger.info('the restored cluster begins to serve', { revision: store.revision });
      done();
    } else if (verdict === 'propose' && !isProposing) {
      isProposing = true;
      const revision = raisedRevision(usedRevision(mark, store.revision), host.clock.wallMs());
      node.proposeOwn(PayloadField.revisionRaise, encodeRevisionRaiseRequest({ revision }), () => {
        isProposing = false;
      });
    }
  });
  return cancel;
}

/** The mark outlives a start of Go etcd, and means nothing once a member has served. */
function dueMark({ store, membership }: Member): Uint8Array | undefined {
  const mark = store.backend.get('meta', RAISE_MARK_KEY);
  if (mark === undefined) return undefined;
  return membership.members().some(({ clientUrls }) => clientUrls.length > 0) ? undefined : mark;
}
