// The options with which a host opens a member's storage. Types only.

import type { StoreCompression } from '../../../lib/base/backend.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { BootstrapLog } from '../../cluster/bootstrap.ts';
import type { Member } from '../../cluster/member.ts';
import type { ServerConfig } from '../../config/config.ts';
import type { SnapMetrics } from '../../storage/snap/snap-directory.ts';
import type { WalOptions } from '../../storage/wal/wal.ts';

export interface StorageOptions {
  readonly dataDir: string;
  /** Empty: member/wal under dataDir. */
  readonly walDir: string;
  readonly logger: Logger;
  /** Defragment at start if that frees this many megabytes. 0 disables it. */
  readonly defragThresholdMegabytes: number;
  /** See MemoryBudget. */
  readonly flushBytes?: number;
  readonly threadCount?: number;
  /** A nearly full disk raises NOSPACE, so temporary files must not fill it. */
  readonly keepsReserve?: boolean;
  readonly quotaBytes?: number;
  readonly compression?: StoreCompression;
  readonly wal: WalOptions;
  readonly snapMetrics?: SnapMetrics;
  /** Called before anything is opened, to review or repair a store that is marked as damaged. */
  readonly recover?: (() => Promise<void>) | undefined;
  /** The settings that the files are checked against before any of them is changed. */
  readonly config?: ServerConfig;
  /** Set with --force-new-cluster. */
  readonly forceNewCluster: LoneMember | undefined;
  /**
   * Bootstraps a member whose disk is empty. Rejects with StartError if the configuration does not
   * allow it.
   */
  readonly foundCluster: () => Promise<FoundCluster>;
}

/** A new member's identity and initial state. */
export interface FoundCluster {
  readonly memberId: bigint;
  readonly clusterId: bigint;
  /** The first entries of a new cluster. Undefined when joining, since the leader sends the log. */
  readonly log: BootstrapLog | undefined;
  /** The peers that a joining member uses until it learns the membership from the log. */
  readonly others: readonly Member[];
}

/** The member that continues alone. */
export interface LoneMember {
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clusterToken: string;
}
