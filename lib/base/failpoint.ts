// Failpoints let a test crash or pause a member at every durability boundary. They have etcd's
// names where etcd has the same boundary. An unset failpoint costs one comparison. Only the cli
// folder sets them, when GOFAIL_HTTP is set. The idea is gofail's (go.etcd.io/gofail).

export class Failpoint {
  readonly name: string;
  /**
   * Runs when the failpoint is hit. Returns true if the caller must wait for `resume`. Without
   * `resume`, it blocks the thread and the wait is over on return.
   */
  action: ((resume?: () => void) => boolean) | undefined = undefined;
  /** The terms it was set with, for listing. */
  terms = '';

  constructor(name: string) {
    this.name = name;
  }

  /** Lets hot paths create the callback for `holds` only when it is needed. */
  get isSet(): boolean {
    return this.action !== undefined;
  }

  /** For code where the thread itself must block. */
  hit(): void {
    if (this.action !== undefined) this.action();
  }

  /** For asynchronous code. */
  passed(): Promise<void> {
    return new Promise((resolve) => {
      if (!this.holds(resolve)) resolve();
    });
  }

  /**
   * For code that pauses while other work continues, like one goroutine in etcd. Returns true if
   * the caller must wait.
   */
  holds(resume: () => void): boolean {
    return this.action?.(resume) ?? false;
  }
}

/** All failpoints. Tests depend on these names. */
export const FAILPOINTS: {
  readonly raftBeforeSave: Failpoint;
  readonly raftAfterSave: Failpoint;
  readonly raftBeforeLeaderSend: Failpoint;
  readonly raftBeforeFollowerSend: Failpoint;
  readonly raftBeforeSaveSnap: Failpoint;
  readonly raftAfterSaveSnap: Failpoint;
  readonly raftBeforeApplySnap: Failpoint;
  readonly raftAfterApplySnap: Failpoint;
  readonly raftAfterWALRelease: Failpoint;
  readonly applyBeforeOpenSnapshot: Failpoint;
  readonly applyAfterOpenSnapshot: Failpoint;
  readonly ownSnapshotBeforeSave: Failpoint;
  readonly ownSnapshotAfterSave: Failpoint;
  readonly ownSnapshotAfterRelease: Failpoint;
  readonly beforeCheckpointInLeaseRenew: Failpoint;
  readonly compactAfterAcquiredBatchTxLock: Failpoint;
  readonly beforeApplyOneEntryNormal: Failpoint;
  readonly beforeApplyOneConfChange: Failpoint;
  readonly beforeCommit: Failpoint;
  readonly afterCommit: Failpoint;
  readonly compactBeforeCommitBatch: Failpoint;
  readonly compactAfterCommitBatch: Failpoint;
  readonly compactBeforeSetFinishedCompact: Failpoint;
  readonly compactAfterSetFinishedCompact: Failpoint;
  readonly defragBeforeCopy: Failpoint;
  readonly beforeSendWatchResponse: Failpoint;
  readonly transferAfterFiles: Failpoint;
  readonly transferAfterVerify: Failpoint;
  readonly repairAfterDownload: Failpoint;
  readonly repairBeforeSnapshot: Failpoint;
  readonly repairAfterSnapshot: Failpoint;
  readonly repairAfterSetAside: Failpoint;
  readonly repairBeforePointer: Failpoint;
  readonly repairAfterSwap: Failpoint;
} = {
  raftBeforeSave: new Failpoint('raftBeforeSave'),
  raftAfterSave: new Failpoint('raftAfterSave'),
  raftBeforeLeaderSend: new Failpoint('raftBeforeLeaderSend'),
  raftBeforeFollowerSend: new Failpoint('raftBeforeFollowerSend'),
  raftBeforeSaveSnap: new Failpoint('raftBeforeSaveSnap'),
  raftAfterSaveSnap: new Failpoint('raftAfterSaveSnap'),
  raftBeforeApplySnap: new Failpoint('raftBeforeApplySnap'),
  raftAfterApplySnap: new Failpoint('raftAfterApplySnap'),
  raftAfterWALRelease: new Failpoint('raftAfterWALRelease'),
  applyBeforeOpenSnapshot: new Failpoint('applyBeforeOpenSnapshot'),
  applyAfterOpenSnapshot: new Failpoint('applyAfterOpenSnapshot'),
  // etcd has no failpoints for local snapshots; the raft...Snap ones cover snapshots from the
  // leader.
  ownSnapshotBeforeSave: new Failpoint('ownSnapshotBeforeSave'),
  ownSnapshotAfterSave: new Failpoint('ownSnapshotAfterSave'),
  ownSnapshotAfterRelease: new Failpoint('ownSnapshotAfterRelease'),
  beforeCheckpointInLeaseRenew: new Failpoint('beforeCheckpointInLeaseRenew'),
  compactAfterAcquiredBatchTxLock: new Failpoint('compactAfterAcquiredBatchTxLock'),
  beforeApplyOneEntryNormal: new Failpoint('beforeApplyOneEntryNormal'),
  beforeApplyOneConfChange: new Failpoint('beforeApplyOneConfChange'),
  beforeCommit: new Failpoint('beforeCommit'),
  afterCommit: new Failpoint('afterCommit'),
  compactBeforeCommitBatch: new Failpoint('compactBeforeCommitBatch'),
  compactAfterCommitBatch: new Failpoint('compactAfterCommitBatch'),
  compactBeforeSetFinishedCompact: new Failpoint('compactBeforeSetFinishedCompact'),
  compactAfterSetFinishedCompact: new Failpoint('compactAfterSetFinishedCompact'),
  defragBeforeCopy: new Failpoint('defragBeforeCopy'),
  beforeSendWatchResponse: new Failpoint('beforeSendWatchResponse'),
  // A member has written the files of a peer's store, and has verified them.
  transferAfterFiles: new Failpoint('transferAfterFiles'),
  transferAfterVerify: new Failpoint('transferAfterVerify'),
  // The steps of a repair, in order; etcd has none.
  repairAfterDownload: new Failpoint('repairAfterDownload'),
  repairBeforeSnapshot: new Failpoint('repairBeforeSnapshot'),
  repairAfterSnapshot: new Failpoint('repairAfterSnapshot'),
  repairAfterSetAside: new Failpoint('repairAfterSetAside'),
  repairBeforePointer: new Failpoint('repairBeforePointer'),
  repairAfterSwap: new Failpoint('repairAfterSwap'),
};
