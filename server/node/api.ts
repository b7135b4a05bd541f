// The interfaces through which rpc, http and duties use the node without knowing its internals.

import type { PayloadFieldNumber } from '../../lib/proto/payload-field.ts';
import type { ApplyOutcome } from '../apply/result.ts';
import type { Identity } from '../auth/types.ts';
import type { Proposal, ProposalListener } from './propose/proposals.ts';
import type { ReadListener } from './read/read-index.ts';

/** This member's Raft state, for Status, health checks and metrics. */
export interface RaftView {
  readonly term: number;
  /** 0n: none known. */
  readonly leader: bigint;
  readonly isLeader: boolean;
  readonly isLearner: boolean;
  readonly commitIndex: number;
  readonly appliedIndex: number;
}

/** Proposes requests and orders linearizable reads after them. */
export interface Proposer {
  /**
   * Copies the encoded request `raw` into payload `field` and decodes it for the caller to check.
   * Throws DecodeError on malformed bytes. The request has no effect until submitted. `identity` is
   * the authenticated user, whose permissions every member checks on apply.
   */
  prepare(field: PayloadFieldNumber, raw: Uint8Array, identity?: Identity): Proposal;
  /**
   * Proposes the request. The listener gets the apply's outcome, or the error that prevented it.
   */
  submit(proposal: Proposal, listener: ProposalListener): void;
  /**
   * Calls back once this member has applied everything that was committed anywhere when this was
   * called.
   */
  readIndex(listener: ReadListener): void;
}

/** Proposes the member's internal commands, which have no client. */
export interface OwnProposer {
  proposeOwn(
    field: PayloadFieldNumber,
    raw: Uint8Array,
    done?: (outcome: ApplyOutcome) => void,
  ): void;
}

/** What a background duty needs of the node. */
export interface DutyNode
  extends OwnProposer,
    Pick<Proposer, 'readIndex'>,
    Pick<RaftView, 'leader' | 'isLeader'> {}
