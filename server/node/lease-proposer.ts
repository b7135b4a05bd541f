// Owns how a leader's decisions about leases reach the log: the end of those that have run out, and
// checkpoints of the others. When they are due is decided in lease-keeper.ts.

import { EtcdError } from '../../lib/base/errors.ts';
import { encodeLeaseCheckpointRequest, encodeLeaseRevokeRequest } from '../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import type { AuthStore } from '../auth/auth-store.ts';
import type { Identity } from '../auth/types.ts';
import type { LeaseCheckpoint } from '../lease/lessor.ts';
import type { OwnProposer, Proposer } from './api.ts';
import type { LeaseProposals } from './lease-keeper.ts';
import type { NodeMetrics } from './metrics.ts';

export interface LeaseProposerDeps {
  readonly auth: AuthStore;
  readonly metrics: NodeMetrics;
}

type ProposingNode = Proposer & OwnProposer & { readonly isLeader: boolean };

export class LeaseProposer implements LeaseProposals {
  readonly #node: ProposingNode;
  readonly #deps: LeaseProposerDeps;

  constructor(node: ProposingNode, deps: LeaseProposerDeps) {
    this.#node = node;
    this.#deps = deps;
  }

  revoke(id: bigint): void {
    this.#confirmLeadership((isLeader) => {
      // Otherwise the lease comes again, if it is still this member's business.
      if (!isLeader) return;
      this.#deps.metrics.leasesExpired.inc();
      const request = encodeLeaseRevokeRequest({ id });
      const proposal = this.#node.prepare(PayloadField.leaseRevoke, request, this.#rootIdentity());
      this.#node.submit(proposal, { onOutcome: () => undefined });
    });
  }

  checkpoint(checkpoints: readonly LeaseCheckpoint[], done: (isApplied: boolean) => void): void {
    this.#confirmLeadership((isLeader) => {
      if (!isLeader) {
        done(false);
        return;
      }
      const all = checkpoints.map(({ id, remainingTtlSeconds: remainingTtl }) => ({
        id,
        remainingTtl,
      }));
      const request = encodeLeaseCheckpointRequest({ checkpoints: all });
      this.#node.proposeOwn(PayloadField.leaseCheckpoint, request, (outcome) =>
        done(!(outcome instanceof EtcdError)),
      );
    });
  }

  /**
   * A leader that was replaced and does not know it yet must not end or shorten a lease that its
   * successor keeps alive: what it proposes would be passed on. etcd: server.go
   * revokeExpiredLeases, ensureLeadership.
   */
  #confirmLeadership(done: (isLeader: boolean) => void): void {
    this.#node.readIndex({
      onReadable: (error) => done(error === undefined && this.#node.isLeader),
    });
  }

  /**
   * In whose name leases end: root may write every key that hangs on them. There is always such a
   * user while authentication is on, and no token is needed. etcd: store.go WithRoot.
   */
  #rootIdentity(): Identity | undefined {
    const { isEnabled, revision } = this.#deps.auth;
    return isEnabled ? { name: 'root', revision } : undefined;
  }
}
