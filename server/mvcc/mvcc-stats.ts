// Counters of the store and the watch hub. They are plain numbers for speed; the metrics layer
// exports them under etcd's names.

export class MvccStats {
  /** Operations, those inside transactions included. A range of keys counts once. */
  puts = 0;
  deletes = 0;
  ranges = 0;
  /** Write transactions with more than one operation. etcd: metrics_txn.go txnCounter. */
  txns = 0;
  /** Bytes of keys and values put. */
  putBytes = 0;
  cacheHits = 0;
  cacheMisses = 0;
  compactedRecords = 0;
  /** Events given to sinks. */
  events = 0;
  watchStreams = 0;
  watchers = 0;
  /** Unsynced watchers. */
  slowWatchers = 0;
  /**
   * Events handed to sinks and not yet taken from them by the rpc layer, which counts them down.
   */
  pendingEvents = 0;

  get operations(): number {
    return this.puts + this.deletes + this.ranges;
  }
}
