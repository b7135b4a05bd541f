// The two WAL-only messages: etcdserverpb.Metadata (the log's member and cluster) and
// walpb.Snapshot (a starting point for replay). Types only.
import type { ConfState } from '../../raft/types.ts';

/** Identifies the log's member and cluster. */
export interface WalMetadata {
  readonly nodeId: bigint;
  readonly clusterId: bigint;
}

/** A point the log can be replayed from. */
export interface WalSnapshot {
  readonly index: number;
  readonly term: number;
  /**
   * The voters at `index`; absent only in the record {0, 0} of a new log, and in logs of old
   * versions.
   */
  readonly confState?: ConfState | undefined;
}
