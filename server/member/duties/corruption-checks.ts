// Compares hashes between members. Refuses to start with data that differs from the peers', and
// raises the CORRUPT alarm. With --corrupt-auto-recover, an extension, a diverged member receives
// the leader's data. etcd: server/etcdserver/corrupt.go, monitorKVHash and monitorCompactHash.

import type { Clock } from '../../../lib/base/clock.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { Counter } from '../../../lib/base/metrics.ts';
import { resultOf } from '../../../lib/base/result-of.ts';
import type { Cancel, Scheduler } from '../../../lib/process/scheduler.ts';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import {
  corruptMember,
  differingPeers,
  isEqual,
  isOwnOfQuorum,
  judgeCompaction,
  type OwnHash,
  type PeerHash,
} from '../../cluster/corruption.ts';
import type { Member } from '../../cluster/member.ts';
import { MemberRecovery } from '../../cluster/member-recovery.ts';
import type { PeerHashKv } from '../../cluster/transport/types.ts';
import type { FeatureGates, ServerConfig } from '../../config/config.ts';
import { StartError } from '../../host/start-error.ts';
import type { Parts } from '../parts/member-parts.ts';

/** How often a diverged member checks whether it has received the leader's data. */
const RECOVERY_POLL_MS = 1000;

type CheckedMember = Parts<'membership' | 'node' | 'store' | 'raft' | 'registry' | 'disk'>;

export interface CorruptionCheckDeps {
  readonly member: CheckedMember;
  readonly settings: Pick<
    ServerConfig,
    'corruptCheckTimeMs' | 'compactHashCheckTimeMs' | 'corruptAutoRecover'
  > & { readonly features: Pick<FeatureGates, 'initialCorruptCheck' | 'compactHashCheck'> };
  /** Rejects if the peer fails or does not respond. */
  readonly askHash: (peer: Member, revision: number) => Promise<PeerHashKv>;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
}

export class CorruptionChecks {
  readonly #deps: CorruptionCheckDeps;
  readonly #member: CheckedMember;
  readonly #logger: Logger;
  readonly #cancels: Cancel[] = [];
  readonly #recovery: MemberRecovery = new MemberRecovery();
  readonly #recovered: Counter;
  /** Revision of the newest compaction that all members agreed on. */
  #checkedRevision = 0;
  #isBusy = false;

  constructor(deps: CorruptionCheckDeps) {
    this.#deps = deps;
    this.#member = deps.member;
    this.#logger = deps.logger;
    this.#recovered = deps.member.registry.counter(
      'etcd_server_corrupt_members_recovered_total',
      'Diverged members that this leader repaired with a snapshot.',
    );
  }

  /**
   * Compares this member's data with its peers' before it serves. Throws StartError when they
   * differ.
   */
  async checkBeforeServing(): Promise<void> {
    const { membership } = this.#member;
    if (!this.#deps.settings.features.initialCorruptCheck) return;
    // A damaged member does not serve, and has no hash to compare.
    if (this.#member.disk.damage !== '') return;
    const localId = membership.localId.toString(16);
    this.#logger.info('starting initial corruption check', { 'local-member-id': localId });
    const own = await this.#ownHash(0);
    const peers = await this.#peerHashes(own.revision);
    const different = differingPeers(own, peers);
    if (different.length > 0) {
      this.#logger.warn('found different hash values from remote peer', {
        'remote-peer-ids': different.map((id) => id.toString(16)),
      });
      if (!this.#deps.settings.corruptAutoRecover) {
        throw new StartError(`${localId} found data inconsistency with peers`);
      }
      // The minority gets the leader's data. If that includes this member, it waits before serving.
      this.#member.disk.isDiverged = !this.#isOfQuorum(own, peers);
      if (this.#member.disk.isDiverged) {
        this.#logger.warn(
          'this member has diverged from the quorum; waiting for the leader to send its data',
        );
      }
      return;
    }
    this.#logger.info('initial corruption checking passed; no corruption', {
      'local-member-id': localId,
    });
  }

  /** Starts the periodic checks that are enabled. */
  start(): void {
    const { corruptCheckTimeMs, compactHashCheckTimeMs, features } = this.#deps.settings;
    if (corruptCheckTimeMs > 0) this.#every(corruptCheckTimeMs, () => this.#checkNow());
    if (features.compactHashCheck) {
      this.#every(compactHashCheckTimeMs, () => this.#checkCompactions());
    }
  }

  /**
   * Resolves once a member that started with diverged data has the leader's. A leader cannot
   * receive data, so it transfers leadership first.
   */
  whenRecovered(): Promise<void> {
    if (!this.#member.disk.isDiverged) return Promise.resolve();
    return new Promise((resolve) => {
      const poll = async (): Promise<void> => {
        const own = await this.#ownHash(0);
        const peers = await this.#peerHashes(own.revision);
        if (this.#isOfQuorum(own, peers)) {
          this.#member.disk.isDiverged = false;
          cancel();
          this.#logger.info('this member has the data of the quorum again');
          resolve();
        }
      };
      const cancel = this.#repeat(RECOVERY_POLL_MS, poll);
    });
  }

  #isOfQuorum(own: OwnHash, peers: readonly PeerHash[]): boolean {
    const voters = this.#member.membership.voters().map(({ id }) => id);
    return isOwnOfQuorum(own, peers, voters);
  }

  stop(): void {
    for (const cancel of this.#cancels) cancel();
  }

  /** Runs a check periodically on the leader, one at a time. Failures are logged and retried. */
  #every(intervalMs: number, check: () => Promise<void>): void {
    this.#repeat(intervalMs, async () => {
      if (this.#isBusy || !this.#member.node.isLeader) return;
      this.#isBusy = true;
      try {
        await check();
      } finally {
        this.#isBusy = false;
      }
    });
  }

  #repeat(intervalMs: number, poll: () => Promise<void>): Cancel {
    const cancel = this.#deps.scheduler.every(intervalMs, () => {
      poll().catch((error: unknown) => {
        this.#logger.warn('failed to check hash KV', { error });
      });
    });
    this.#cancels.push(cancel);
    return cancel;
  }

  async #checkNow(): Promise<void> {
    const { node, store, membership } = this.#member;
    // HashKV combines stored checksums, so it would not notice damage.
    await this.#member.disk.checks?.checkRecords();
    const before = await this.#ownHash(0);
    const peers = await this.#peerHashes(before.revision);
    await resultOf((onReadable) => node.readIndex({ confirmsLeadership: true, onReadable }));
    const after = await this.#ownHash(0);
    const revisionAfter = store.revision;
    const corrupt = corruptMember(membership.localId, { before, after, revisionAfter }, peers);
    if (corrupt !== undefined) this.#found([corrupt], before, peers);
    this.#noticeRecovered(before, peers);
    this.#logger.info('finished peer corruption check', {
      'number-of-peers-checked': peers.filter(({ answer }) => answer !== undefined).length,
    });
  }

  async #checkCompactions(): Promise<void> {
    const { store, membership } = this.#member;
    const unchecked = store
      .compactionHashes()
      .filter(({ revision }) => revision > this.#checkedRevision)
      .toReversed();
    let checkedCount = 0;
    for (const own of unchecked) {
      checkedCount++;
      const peers = await this.#peerHashes(own.revision);
      if (peers.length === 0) continue;
      const verdict = judgeCompaction(membership.localId, own, peers);
      if (verdict.kind === 'incomplete') continue;
      if (verdict.kind === 'equal') this.#checkedRevision = own.revision;
      else this.#found(verdict.ids, own, peers);
      this.#noticeRecovered(own, peers);
      break;
    }
    this.#logger.info('finished compaction hash check', {
      'number-of-hashes-checked': checkedCount,
    });
  }

  #ownHash(revision: number): Promise<OwnHash> {
    return resultOf<OwnHash>((done) => this.#member.node.background.hashKv(revision, done));
  }

  /** Collects every peer's hash. Peers that fail are listed without one. */
  #peerHashes(revision: number): Promise<PeerHash[]> {
    const { membership } = this.#member;
    const others = membership.members().filter(({ id }) => id !== membership.localId);
    return Promise.all(
      others.map(async (peer): Promise<PeerHash> => {
        const { id } = peer;
        try {
          const answer = await this.#deps.askHash(peer, revision);
          // etcd 3.5 does not say which revision it has hashed.
          if (answer.hashRevision === 0 || answer.hashRevision === revision) return { id, answer };
          throw new Error(`asked for revision ${revision}, got the hash of ${answer.hashRevision}`);
        } catch (error) {
          this.#logger.warn('failed hash kv request', {
            'remote-peer-id': id.toString(16),
            error,
          });
          return { id, answer: undefined };
        }
      }),
    );
  }

  /** Handles diverged members. ID 0 means that the culprit is unknown. */
  #found(ids: readonly bigint[], own: OwnHash, peers: readonly PeerHash[]): void {
    const { membership } = this.#member;
    const mayRecover = this.#deps.settings.corruptAutoRecover && this.#isOfQuorum(own, peers);
    for (const id of ids) {
      if (!mayRecover || id === membership.localId || id === 0n || !this.#recover(id))
        this.#raise(id);
    }
  }

  /** Returns false once the recovery attempts are exhausted. */
  #recover(id: bigint): boolean {
    const { raft, node } = this.#member;
    const nowMs = this.#deps.clock.monotonicMs();
    if (!this.#recovery.isAllowed(id, nowMs)) return false;
    // `renew` returns false while a snapshot is in flight or the member is not following.
    if (!raft.resendSnapshot(id)) return true;
    node.wake();
    this.#recovery.begun(id, nowMs);
    this.#logger.warn('member has diverged from the quorum; sending it the data of the leader', {
      'member-id': id.toString(16),
    });
    return true;
  }

  #noticeRecovered(own: OwnHash, peers: readonly PeerHash[]): void {
    for (const peer of peers) {
      if (!isEqual(own, peer) || !this.#recovery.isDone(peer.id)) continue;
      this.#recovered.inc();
      this.#logger.info('recovered a member that had diverged from the quorum', {
        'member-id': peer.id.toString(16),
      });
    }
  }

  #raise(memberId: bigint): void {
    this.#logger.error('found data corruption; raising alarm', {
      'member-id': memberId.toString(16),
    });
    const request = { action: AlarmAction.activate, memberId, alarm: AlarmType.corrupt };
    this.#member.node.proposeOwn(PayloadField.alarm, encodeAlarmRequest(request));
  }
}
