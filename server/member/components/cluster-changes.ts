// Handles membership changes that clients request: checks that the quorum is kept, then proposes
// them. etcd: server/etcdserver/server.go AddMember and its neighbours, adapters in
// cluster_util.go.

import { addressOf } from '../../../lib/base/address.ts';
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { type Member, memberContext, newMember, promoteContext } from '../../cluster/member.ts';
import { memberIdOf } from '../../cluster/member-id.ts';
import { problemError } from '../../cluster/membership-problem.ts';
import type { MembershipStore } from '../../cluster/membership-store.ts';
import { parsePeerUrls } from '../../cluster/peer-urls.ts';
import {
  isReadyToAddVoter,
  isReadyToPromote,
  isReadyToRemoveVoter,
} from '../../cluster/readiness.ts';
import type { Node } from '../../node/node.ts';
import type { Caller } from '../../node/propose/proposals.ts';
import type { RawNode } from '../../raft/raw-node.ts';
import { type ConfChange, ConfChangeType } from '../../raft/types.ts';
import type { ClusterPort } from '../../rpc/cluster-service.ts';

/** etcd: HealthInterval. A connection younger than this says nothing about the peer's health. */
const HEALTH_INTERVAL_MS = 5000;

/**
 * Limits on the number and length of a member's peer URLs, which every membership change and
 * snapshot processes. A host name has at most 253 characters and a socket path 108.
 */
export const PEER_URLS_MAX = 64;
const PEER_URL_LENGTH_MAX = 1024;

/**
 * etcd: readyPercentThreshold. The share of the leader's log a learner must have before it may
 * vote.
 */
const READY_FRACTION = 0.9;

export interface ClusterPortDeps {
  readonly node: Node;
  readonly raft: RawNode;
  readonly membership: MembershipStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly strictReconfigCheck: boolean;
  /** Called on the leader when a promotion succeeds or fails. */
  readonly onPromoted?: (error: EtcdError | undefined) => void;
  /** The monotonic time since which a peer has been active, or undefined if it is inactive. */
  readonly activeSinceMs: (id: bigint) => number | undefined;
  /** Forwards a promotion to the leader, which returns its member list. */
  readonly promoteAtLeader: (
    id: bigint,
    authorization: string,
    done: (result: readonly Member[] | EtcdError) => void,
  ) => void;
}

/** May be called synchronously. Invalid URLs throw EtcdError instead. */
type Done = (result: readonly Member[] | EtcdError) => void;

export class ClusterChanges implements ClusterPort {
  readonly #deps: ClusterPortDeps;

  constructor(deps: ClusterPortDeps) {
    this.#deps = deps;
  }

  members(): readonly Member[] {
    return this.#deps.membership.members();
  }

  checkUrls(peerUrls: readonly string[]): void {
    boundedUrls(peerUrls);
  }

  add(
    peerUrls: readonly string[],
    isLearner: boolean,
    done: Parameters<ClusterPort['add']>[2],
    caller?: Caller,
  ): void {
    const urls = boundedUrls(peerUrls);
    const seconds = Math.floor(this.#deps.clock.wallMs() / 1000);
    const member = newMember(memberIdOf(urls, '', seconds), urls, isLearner);
    const refusal = this.#addRefusal(isLearner) ?? this.#addressRefusal(urls, member.id);
    if (refusal !== undefined) {
      this.#deps.logger.warn('rejecting member add request', { error: refusal.message });
      done(refusal);
      return;
    }
    const type = isLearner ? ConfChangeType.addLearnerNode : ConfChangeType.addNode;
    const end: Done = (result) => done(isEtcdError(result) ? result : { member, members: result });
    this.#propose({ type, nodeId: member.id, context: memberContext(member) }, end, caller);
  }

  remove(id: bigint, done: Done, caller?: Caller): void {
    const refusal = this.#removeRefusal(id);
    if (refusal === undefined) {
      this.#propose(
        { type: ConfChangeType.removeNode, nodeId: id, context: EMPTY_BYTES },
        done,
        caller,
      );
      return;
    }
    this.#deps.logger.warn('rejecting member remove request', {
      'requested-member-remove-id': id.toString(16),
      error: refusal.message,
    });
    done(refusal);
  }

  update(id: bigint, peerUrls: readonly string[], done: Done, caller?: Caller): void {
    const urls = boundedUrls(peerUrls);
    const refusal = this.#addressRefusal(urls, id);
    if (refusal !== undefined) {
      done(refusal);
      return;
    }
    const context = memberContext(newMember(id, urls, false));
    this.#propose({ type: ConfChangeType.updateNode, nodeId: id, context }, done, caller);
  }

  promote(id: bigint, authorization: string, done: Done): void {
    if (this.#deps.node.isLeader) this.promoteHere(id, done);
    else this.#deps.promoteAtLeader(id, authorization, done);
  }

  /** Promotes on the leader, which alone knows the learner's progress. */
  promoteHere(id: bigint, done: Done): void {
    const end: Done = (result) => {
      this.#deps.onPromoted?.(result instanceof EtcdError ? result : undefined);
      done(result);
    };
    const refusal = this.#promoteRefusal(id);
    if (refusal === undefined) {
      const context = promoteContext(id);
      this.#propose({ type: ConfChangeType.addNode, nodeId: id, context }, end);
    } else {
      end(refusal);
    }
  }

  #propose(change: Omit<ConfChange, 'id'>, done: Done, caller?: Caller): void {
    this.#deps.node.proposeConfChange(change, (error) => done(error ?? this.members()), caller);
  }

  /**
   * Refuses an address that another member has under a different spelling. Apply must match etcd,
   * so it can refuse only identical URLs.
   */
  #addressRefusal(urls: readonly string[], id: bigint): EtcdError | undefined {
    const addresses = new Map(urls.map((url) => [addressOf(url), url]));
    const isTaken = this.members().some(
      (member) =>
        member.id !== id &&
        member.peerUrls.some((url) => (addresses.get(addressOf(url)) ?? url) !== url),
    );
    return isTaken ? problemError('peerUrlExists') : undefined;
  }

  #addRefusal(isLearner: boolean): EtcdError | undefined {
    const { membership, strictReconfigCheck } = this.#deps;
    if (!strictReconfigCheck) return undefined;
    if (!isLearner && !isReadyToAddVoter(membership.members())) {
      return new EtcdError('memberNotEnoughStarted');
    }
    const voters = membership.voters().length;
    const quorumAfter = Math.floor((voters + 1) / 2) + 1;
    // A cluster of one must be able to grow.
    if (voters > 1 && this.#connectedVoters() < quorumAfter) return new EtcdError('unhealthy');
    return undefined;
  }

  #removeRefusal(id: bigint): EtcdError | undefined {
    const { membership, strictReconfigCheck } = this.#deps;
    if (!strictReconfigCheck || membership.member(id)?.isLearner === true) return undefined;
    if (!isReadyToRemoveVoter(membership.members(), id))
      return new EtcdError('memberNotEnoughStarted');
    // A member that is down is not in the active quorum, so removing it is safe.
    if (id !== membership.localId && this.#deps.activeSinceMs(id) === undefined) return undefined;
    const quorumAfter = 1 + Math.floor((membership.voters().length - 1) / 2);
    return this.#connectedVoters() - 1 < quorumAfter ? new EtcdError('unhealthy') : undefined;
  }

  #promoteRefusal(id: bigint): EtcdError | undefined {
    const { raft, membership, strictReconfigCheck, logger } = this.#deps;
    const { members } = raft.status();
    const learner = members.find((member) => member.id === id);
    const leader = members.find((member) => member.id === membership.localId);
    if (members.length === 0 || leader === undefined) return new EtcdError('notLeader');
    if (learner === undefined) return new EtcdError('memberNotFound');
    if (learner.match < READY_FRACTION * leader.match) {
      logger.error('rejecting promote learner: learner is not ready', {
        'learner-ready-percent': learner.match / leader.match,
        'ready-percent-threshold': READY_FRACTION,
      });
      return new EtcdError('learnerNotReady');
    }
    if (strictReconfigCheck && !isReadyToPromote(membership.members())) {
      return new EtcdError('memberNotEnoughStarted');
    }
    return undefined;
  }

  /** Voters this member has been connected to for long enough, itself included. */
  #connectedVoters(): number {
    const { membership, clock, activeSinceMs } = this.#deps;
    const sinceMs = clock.monotonicMs() - HEALTH_INTERVAL_MS;
    let count = 0;
    for (const { id } of membership.voters()) {
      const activeMs = id === membership.localId ? 0 : activeSinceMs(id);
      if (activeMs !== undefined && activeMs <= sinceMs) count++;
    }
    return count;
  }
}

/** Throws memberBadUrls. */
function boundedUrls(peerUrls: readonly string[]): ReturnType<typeof parsePeerUrls> {
  const isTooExpensive =
    peerUrls.length > PEER_URLS_MAX || peerUrls.some(({ length }) => length > PEER_URL_LENGTH_MAX);
  if (isTooExpensive) throw new EtcdError('memberBadUrls');
  return parsePeerUrls(peerUrls);
}
