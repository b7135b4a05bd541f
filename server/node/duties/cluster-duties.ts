// Schedules a member's background duties: publishing its name and URLs, maintaining the cluster
// version, and auto-compaction. etcd: server/etcdserver/server.go publishV3,
// monitorClusterVersions, monitorDowngrade, and v3compactor.

import type { Clock } from '../../../lib/base/clock.ts';
import { type EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { Cancel, Scheduler } from '../../../lib/process/scheduler.ts';
import { encodeClusterMemberAttrSetRequest } from '../../../lib/proto/gen/membership.ts';
import { encodeCompactionRequest } from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import type { DutyNode } from '../api.ts';
import type { AutoCompactor } from './auto-compactor.ts';
import { VersionMonitor, type VersionMonitorDeps } from './version-monitor.ts';

/**
 * etcd: server.go monitorVersionInterval, rounded: how often the leader checks whether to raise the
 * cluster version.
 */
const VERSION_MONITOR_INTERVAL_MS = 4000;

/** Delay before retrying a failed publish. etcd: publish waits for the request timeout. */
const PUBLISH_RETRY_MS = 500;

/** A publish with no response from a known leader after this long may be lost, and is repeated. */
const PUBLISH_REPEAT_MS = 1000;

export interface ClusterDutiesDeps extends VersionMonitorDeps {
  readonly node: DutyNode;
  readonly memberId: bigint;
  readonly name: string;
  readonly clientUrls: readonly string[];
  /** 0: a downgrade does not end by itself. */
  readonly downgradeCheckMs: number;
  readonly revision: () => number;
  readonly compactor: AutoCompactor | undefined;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
}

export class ClusterDuties {
  readonly #deps: ClusterDutiesDeps;
  readonly #versions: VersionMonitor;
  readonly #cancels: Cancel[] = [];
  /** Called once, then cleared. */
  #onPublished: (() => void) | undefined = undefined;
  #cancelRepeat: Cancel | undefined = undefined;
  #isStopped = false;

  constructor(deps: ClusterDutiesDeps) {
    this.#deps = deps;
    this.#versions = new VersionMonitor(deps);
  }

  /** Publishes this member, retrying until it succeeds, then calls `onPublished`. */
  start(onPublished: () => void): void {
    const { scheduler, compactor, downgradeCheckMs } = this.#deps;
    this.#onPublished = onPublished;
    this.#repeatPublish(false);
    this.#publish();
    this.#cancels.push(scheduler.every(VERSION_MONITOR_INTERVAL_MS, () => this.monitorVersion()));
    if (downgradeCheckMs > 0) {
      this.#cancels.push(scheduler.every(downgradeCheckMs, () => this.#versions.endDowngrade()));
    }
    if (compactor === undefined) return;
    this.#sampleCompaction(compactor);
    this.#cancels.push(
      scheduler.every(compactor.sampleIntervalMs, () => this.#sampleCompaction(compactor)),
    );
  }

  /**
   * Marks this member as published. Also called when a snapshot includes its proposal, which then
   * gets no response.
   */
  confirmPublished(): void {
    const onPublished = this.#onPublished;
    this.#onPublished = undefined;
    this.#cancelRepeat?.();
    if (!this.#isStopped) onPublished?.();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelRepeat?.();
    this.#versions.stop();
    for (const cancel of this.#cancels) cancel();
  }

  /** Also called when this member becomes the leader. */
  monitorVersion(): void {
    this.#versions.decideVersion();
  }

  get #isPublishing(): boolean {
    return !this.#isStopped && this.#onPublished !== undefined;
  }

  #publish(): void {
    const { memberId, scheduler, logger } = this.#deps;
    this.#proposeAttributes((error) => {
      logger.warn('failed to publish local member to cluster through raft', {
        'local-member-id': memberId.toString(16),
        error: error.message,
      });
      scheduler.after(PUBLISH_RETRY_MS, () => this.#publish());
    });
  }

  /**
   * Repeats the proposal, which a broken stream or failed leader may have lost; clients would
   * otherwise wait for its timeout. It is idempotent. Without a leader it has not been sent yet.
   */
  #repeatPublish(hadLeader: boolean): void {
    const { node, scheduler } = this.#deps;
    const hasLeader = node.leader !== 0n;
    if (hadLeader && hasLeader) this.#proposeAttributes();
    this.#cancelRepeat = scheduler.after(PUBLISH_REPEAT_MS, () => this.#repeatPublish(hasLeader));
  }

  #proposeAttributes(onFailed?: (error: EtcdError) => void): void {
    if (!this.#isPublishing) return;
    const { node, memberId, name, clientUrls, logger } = this.#deps;
    const raw = encodeClusterMemberAttrSetRequest({
      memberId,
      memberAttributes: { name, clientUrls: [...clientUrls] },
      claimsArchive: true,
    });
    node.proposeOwn(PayloadField.clusterMemberAttrSet, raw, (outcome) => {
      if (!this.#isPublishing) return;
      if (isEtcdError(outcome)) {
        onFailed?.(outcome);
        return;
      }
      logger.info('published local member to cluster through raft', {
        'local-member-id': memberId.toString(16),
        'local-member-attributes': `{Name:${name} ClientURLs:[${clientUrls.join(' ')}]}`,
      });
      this.confirmPublished();
    });
  }

  #sampleCompaction(compactor: AutoCompactor): void {
    const { node, clock, logger, revision } = this.#deps;
    const target = compactor.sample(clock.monotonicMs(), revision(), node.isLeader);
    if (target === undefined) return;
    logger.info('starting auto compaction', { revision: target });
    const raw = encodeCompactionRequest({ revision: target, physical: false });
    node.proposeOwn(PayloadField.compaction, raw, (outcome) => {
      if (!isEtcdError(outcome) || outcome.code === 'compacted') {
        compactor.succeeded();
        logger.info('completed auto compaction', { revision: target });
      } else {
        logger.warn('failed auto compaction', { revision: target, error: outcome.message });
      }
    });
  }
}
