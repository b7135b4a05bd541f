// The report with which the Pod that checks a takeover's source ends. ctl/backup/check-source.ts
// writes it, and the operator reads it.

export interface SourceObstacle {
  readonly check: 'Reachability' | 'Trust' | 'Tokens';
  readonly message: string;
}

export interface SourceReport {
  readonly obstacles: readonly SourceObstacle[];
  /** 0 if the source does not say. etcd 3.5 reports its quota only as a metric. */
  readonly quotaBytes: number;
}
