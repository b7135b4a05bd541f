// Raises the revisions of a restored cluster before any of its members serves; see
// lib/base/revision-raise.ts. The leader decides, and the others wait for it.

import { isEtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { RAISE_MARK_KEY, raisedRevision, usedRevision } from '../../../lib/base/revision-raise.ts';
import { encodeRevisionRaiseRequest } from '../../../lib/proto/gen/raft-internal.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import { hasPublished } from '../../cluster/restored-founders.ts';
import type { MemberLinks } from '../parts/member-edges.ts';
import type { Parts } from '../parts/member-parts.ts';

type Member = Parts<
  'host' | 'config' | 'store' | 'auth' | 'membership' | 'node' | 'raft' | 'snapshots'
>;

/** Calls `done` once the member may publish its client URLs. Returns the function that stops it. */
export function raiseRevision(
  member: Member,
  { raiseVerdict = () => 'propose', isRestored }: Pick<MemberLinks, 'raiseVerdict' | 'isRestored'>,
  logger: Logger,
  done: () => void,
): () => void {
  const { config, host, node, raft, store, membership } = member;
  // A JWT is valid until the auth revision exceeds its own, so one of the lost history would stay.
  let hasOldJwts = config.authToken.kind === 'jwt' && isRestored?.() === true;
  // The mark outlives a start of Go etcd. Nothing may be raised once a member has served.
  const isDue = (): boolean =>
    (hasOldJwts || markOf(member) !== undefined) && !membership.members().some(hasPublished);
  if (!isDue()) {
    done();
    return () => undefined;
  }
  let isProposing = false;
  // It polls, because a proposal gets no response if a snapshot brings the raised revision.
  const cancel = host.scheduler.every(config.heartbeatIntervalMs, () => {
    if (!store.isReady || node.leader === 0n) return;
    // An entry that is not applied yet may be a raise, or show that a member has served.
    const verdict = node.isLeader && node.appliedIndex === raft.lastIndex ? raiseVerdict() : 'wait';
    if (!isDue() || verdict === 'skip') {
      cancel();
      // So that an earlier release can start on this directory without replaying the entry.
      member.snapshots.forgetHistory();
      logger.info('the restored cluster begins to serve', { revision: store.revision });
      done();
    } else if (verdict === 'propose' && !isProposing) {
      isProposing = true;
      node.proposeOwn(PayloadField.revisionRaise, raiseRequest(member, hasOldJwts), (outcome) => {
        isProposing = false;
        hasOldJwts &&= isEtcdError(outcome);
      });
    }
  });
  return cancel;
}

function raiseRequest(member: Member, hasOldJwts: boolean): Uint8Array {
  const { host, store, auth } = member;
  const [mark, wallMs] = [markOf(member), host.clock.wallMs()];
  return encodeRevisionRaiseRequest({
    revision: mark === undefined ? 0 : raisedRevision(usedRevision(mark, store.revision), wallMs),
    authRevision: hasOldJwts ? raisedRevision(auth.revision, wallMs) : 0,
  });
}

function markOf({ store }: Member): Uint8Array | undefined {
  return store.backend.get('meta', RAISE_MARK_KEY);
}
