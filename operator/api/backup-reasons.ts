// Condition reasons of EtcdBackup and EtcdBackupSchedule. docs/operator/conditions.md is generated
// from them.

export const BACKUP_CONDITION_MEANINGS = {
  Complete: 'On an EtcdBackup: the backup is stored.',
  Ready: 'On an EtcdBackup: the same as Complete, for Helm and Flux.',
  Stalled:
    'On an EtcdBackup that has failed permanently, so that Helm and Flux report the failure.',
  Scheduled: 'On an EtcdBackupSchedule: backups start on schedule.',
} as const;

export const BACKUP_REASONS = {
  // Complete
  Stored: 'The backup is in its bucket. Nothing to do.',
  Running: 'A Pod is saving the backup; the message reports any problem with it.',
  ClusterMissing: 'There is no EtcdCluster of this name in the namespace.',
  ClusterUnavailable: 'The EtcdCluster has no quorum. The backup waits for it until spec.timeout.',
  OtherBackupRunning: 'Another backup of the same EtcdCluster is running. This one waits.',
  AttemptFailed: 'The last attempt failed, with the reason in the message. The operator retries.',
  AttemptsExhausted:
    'All attempts (spec.attempts) have failed. The Pod of the last one is kept for its log. Create another EtcdBackup after fixing the cause.',
  TimedOut:
    'The backup was not stored within spec.timeout of its creation; the message says what it was waiting for. Create another EtcdBackup after fixing the cause.',
  // Scheduled
  Scheduled: 'The next backup is scheduled.',
  Suspended: 'spec.suspend is set.',
  ClusterHibernated: 'The EtcdCluster has spec.replicas 0. Backups resume when it wakes.',
  InvalidSchedule: 'schedule or timeZone cannot be read; the message says why.',
  // Both
  WriteRefused:
    'The API server refused a Pod or an EtcdBackup, with the reason in the message. The operator retries; a refused Pod counts as a failed attempt.',
  InvalidSpec: 'The specification breaks a rule, named in the message.',
} as const;
export type BackupReason = keyof typeof BACKUP_REASONS;
