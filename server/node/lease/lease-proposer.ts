// Proposes the leader's lease revocations and checkpoints. lease-keeper.ts decides when they are
// due.

import { EtcdError } from '../../../lib/base/errors.ts';
import {
  encodeLeaseCheckpointRequest,
  encodeLeaseRevokeRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import type { AuthStore } from '../../auth/auth-store.ts';
import type { Identity } from '../../auth/types.ts';
import type { LeaseCheckpoint } from '../../lease/lessor.ts';
import type { Proposer } from '../api.ts';
import type { NodeMetrics } from '../metrics.ts';
import type { Caller } from '../propose/proposals.ts';
import type { LeaseProposals } from './lease-keeper.ts';

export interface LeaseProposerDeps {
  readonly auth: AuthStore;
  readonly metrics: NodeMetrics;
}

type ProposingNode = Proposer & { readonly isLeader: boolean; readonly term: number };

export class LeaseProposer implements LeaseProposals {
  readonly #node: ProposingNode;
  readonly #deps: LeaseProposerDeps;

  constructor(node: ProposingNode, deps: LeaseProposerDeps) {
    this.#node = node;
    this.#deps = deps;
  }

  revoke(id: bigint): void {
    const caller = this.#untilNextTerm();
    this.#confirmLeadership((isLeader) => {
      // The expiry is retried if this member is still the leader.
      if (!isLeader) return;
      const request = encodeLeaseRevokeRequest({ id });
      const proposal = this.#node.prepare(PayloadField.leaseRevoke, request, this.#rootIdentity());
      this.#node.submit(proposal, {
        caller,
        onOutcome: (outcome) => {
          if (!(outcome instanceof EtcdError)) this.#deps.metrics.leasesExpired.inc();
        },
      });
    });
  }

  checkpoint(checkpoints: readonly LeaseCheckpoint[], done: (isApplied: boolean) => void): void {
    const caller = this.#untilNextTerm();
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
      this.#node.submit(this.#node.prepare(PayloadField.leaseCheckpoint, request), {
        caller,
        onOutcome: (outcome) => done(!(outcome instanceof EtcdError)),
      });
    });
  }

  /**
   * A deposed leader's proposals would be forwarded, and could revoke or shorten a lease that its
   * successor keeps alive. etcd: server.go revokeExpiredLeases, ensureLeadership.
   */
  #confirmLeadership(done: (isLeader: boolean) => void): void {
    this.#node.readIndex({
      confirmsLeadership: true,
      onReadable: (error) => done(error === undefined && this.#node.isLeader),
    });
  }

  /**
   * A caller that ends with this term. During a handover, proposals wait for the successor, which
   * counts leases down anew and so must not get these. etcd drops all proposals in a handover.
   */
  #untilNextTerm(): Caller {
    const node = this.#node;
    const { term } = node;
    return {
      get finished(): boolean {
        return node.term !== term;
      },
    };
  }

  /**
   * Expired leases are revoked as root, which may write every attached key. That user always exists
   * while authentication is on, and needs no token. etcd: store.go WithRoot.
   */
  #rootIdentity(): Identity | undefined {
    const { isEnabled, revision } = this.#deps.auth;
    return isEnabled ? { name: 'root', revision } : undefined;
  }
}
