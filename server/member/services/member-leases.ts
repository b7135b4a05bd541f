// Connects lease keep-alives and queries to a member and to its leader.

import { EtcdError } from '../../../lib/base/errors.ts';
import { encodeLeaseCheckpointRequest } from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import { type LeaderLeases, LeaseAccess } from '../../node/lease/lease-access.ts';
import { REQUEST_TIMEOUT_BASE_MS } from '../../node/limits.ts';
import type { Parts } from '../parts/member-parts.ts';

/** Leases as clients of this member see them. */
export function createLeaseAccess(
  { lessor, node, raft, config, host }: Parts<'lessor' | 'node' | 'raft' | 'config' | 'host'>,
  leader: () => LeaderLeases,
): LeaseAccess {
  return new LeaseAccess({
    lessor,
    leader: {
      renew: (...request) => leader().renew(...request),
      timeToLive: (...request) => leader().timeToLive(...request),
    },
    readIndex: (listener) => node.readIndex(listener),
    leadership: {
      term: () => raft.leadingTerm,
      isCaughtUp: () => node.appliedIndex >= raft.committed,
      proofMs: config.electionTimeoutMs / 2,
    },
    hasLeader: () => node.leader !== 0n,
    ids: node.ids,
    clock: host.expiryClock,
    leaseClock: node.stalls.leaseClock,
    scheduler: host.scheduler,
    requestTimeoutMs: REQUEST_TIMEOUT_BASE_MS + 2 * config.electionTimeoutMs,
    resetCheckpoint: (id, done) => {
      const raw = encodeLeaseCheckpointRequest({ checkpoints: [{ id, remainingTtl: 0 }] });
      node.proposeOwn(PayloadField.leaseCheckpoint, raw, (outcome) =>
        done(outcome instanceof EtcdError ? outcome : undefined),
      );
    },
  });
}
