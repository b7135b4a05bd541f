// The reasons of all conditions and events, from which docs/operator/conditions.md is generated.
// Only reasons listed here can be used. Users select and alert on them, so they may be added but
// never renamed.

export const CONDITION_TYPES = [
  'Ready',
  'Available',
  'Progressing',
  'Applied',
  'Degraded',
  'Protected',
  'Secured',
  'Authenticated',
  'Archived',
  'RotatingAuthorities',
  'DisksHealthy',
  'MemberStranded',
  'NeverCompacted',
] as const;
export type ConditionType = (typeof CONDITION_TYPES)[number];

export const CONDITION_MEANINGS: Readonly<Record<ConditionType, string>> = {
  Ready:
    'The cluster matches spec: quorum, every member healthy and its Pod ready, no alarm, nothing left to do. Also True for a cluster that has been scaled to zero.',
  Available:
    'A quorum of the voters answers a linearizable request. Unknown when the operator cannot tell.',
  Progressing:
    'The operator is working towards spec. False with a reason when it is done or blocked.',
  Applied:
    'The API server has every object that the cluster needs, as the operator wrote it. False with the error from the API server, or the name of the conflicting writer.',
  Degraded: 'Something is wrong with a member although the cluster may serve.',
  Protected:
    'A PodDisruptionBudget prevents drains from causing quorum loss, and no node or zone holds so many voters that its loss would.',
  Secured:
    'Both ports use TLS with valid certificates, and clients need a certificate or a password. While members lack a valid certificate, none is added, replaced or rolled.',
  Authenticated:
    'Authentication is enabled, as spec.auth requests. Only on clusters with users. False blocks no other work.',
  Archived:
    'The log is in the archive of spec.archive, up to the last seconds. Only on clusters with an archive. False blocks no other work.',
  RotatingAuthorities:
    'A CA is being rotated. Present only during the rotation; the message says what the next step waits for.',
  DisksHealthy:
    'No member reports a stalled disk or damaged data. Absent while no member reports on its disk; Go etcd does not.',
  MemberStranded:
    'A voter is down and waits for its node, because no other node is free. Unknown when the operator cannot tell whether one is. Present only during the wait.',
  NeverCompacted:
    'The cluster has kept every revision, and uses more than half of its quota. Present only then. It is advice, and affects no other condition.',
};

/** Condition reasons, each with its meaning and remedy. */
export const CONDITION_REASONS = {
  // Available, Ready
  QuorumHealthy: 'A quorum of the voters is healthy. Nothing to do.',
  QuorumLost:
    'Fewer voters than a quorum are alive. The operator recreates missing Pods and otherwise touches nothing. Bring Pods and nodes back; where volumes are permanently lost, recover from the member that is left: docs/operator/recovery.md.',
  NoContact:
    'No member answers the operator, while Kubernetes says that Pods are ready. Look for network policies, DNS or certificates between operator and members. Members are left alone. On DisksHealthy: the named members do not answer, as during a restart.',
  Bootstrapping:
    'The first member has not reported yet. Check its Pod if this persists for minutes.',
  ScaledToZero:
    'spec.replicas is 0: no Pods, volumes kept. Ready is True, Available False. Raise spec.replicas to serve again.',
  ClusterIdMismatch:
    'A member reports another cluster ID than status.clusterID. It is taken out of the client Service and otherwise left alone; find out what its volume holds before deleting it.',
  Restarting:
    'The cluster is briefly unavailable: a restart interrupts a cluster of one or two voters, or the cluster is waking. If a member fails to start, or after five minutes, this becomes QuorumLost.',
  // Ready
  AllMembersReady: 'Every member is healthy and matches spec. Nothing to do.',
  MembersNotReady: 'Some members are unhealthy or do not exist yet. See Degraded and Progressing.',
  // Progressing
  Converged: 'The cluster matches spec.',
  Creating: 'The first member is being started.',
  BackupMissing:
    'bootstrap.restore names an EtcdBackup that does not exist, is incomplete, or is encrypted while backupPods.identitySecretRef is not set. The cluster starts once that is resolved.',
  Restoring:
    'A backup is being fetched and verified, or the cluster is starting on it; the message has the step. The log of the container backup shows the progress.',
  RestoreFailed:
    'The first member does not have the keys of the backup, and so gets no clients and no other members. Abort a restore in place, or request another one; delete a new EtcdCluster with its volume, and try another backup.',
  ScalingOut: 'A member is being added: as a learner first, as a voter once it has caught up.',
  ScalingIn: 'A member is being removed.',
  VolumesAmbiguous:
    'There are volumes of several earlier clusters of this name, or of one beside spec.bootstrap.restore. The message has the commands that choose.',
  TakingOver: 'A takeover is checking the source, adding members, handing over or aborting. Wait.',
  TakeoverWaiting: 'A takeover waits for you; the message names the next step.',
  TakeoverBlocked: 'A takeover cannot go on; the message names each obstacle and its remedy.',
  TakeoverAborted:
    'The new members have left the source. Delete the EtcdCluster, or set the stage to Check to start again.',
  MembersEvicted:
    "Something else removed new members during a takeover, as Bitnami's pre-upgrade job does. They are added again. Suspend upgrades of the source's Helm release.",
  SourceMemberReturned:
    "A removed member of the source has added itself again, as Bitnami's Pods do. Stop the source's members one at a time; each is then removed.",
  Adopting:
    'Pods, volumes and Secrets of an earlier cluster of this name, restored without their owner, are being taken over.',
  EarlierClusterFound:
    'Pods or EtcdMembers of an earlier cluster of this name exist and cannot be adopted; the message says why, and what to do. No new cluster is started beside them.',
  ResizingVolumes:
    'Volumes have grown, and their file systems have not (FileSystemResizePending). If the kubelet does not grow them while they are mounted, Pods are replaced one at a time.',
  ReadFailed:
    'The operator cannot read an object of the cluster from the API server, so the rest of the status is old, and its conditions turn Unknown. The message has the error; check the permissions of the operator.',
  Hibernating: 'Pods are being stopped; volumes are kept.',
  Waking: 'Dormant members are being started.',
  Replacing: 'A member is being removed so that a new one can take its place.',
  ChangingEncryption:
    'Members are switching from plain text to TLS, or back. False when it cannot continue; the message says why.',
  OutsideWindow:
    'A change that restarts members waits for spec.maintenance.window. The cluster serves and is repaired meanwhile. To go on now: kubectl etcd-ts restart --now.',
  RollQueued:
    'A new version of the operator builds Pods differently, and other clusters roll first (--max-concurrent-rolls). The cluster serves and is repaired meanwhile. If this persists, look for the cluster whose roll is stuck; any change of spec skips the queue.',
  RollingConfiguration: 'Pods are being replaced one at a time, the leader last.',
  Upgrading: 'Pods are being replaced by ones of another version one at a time, the leader last.',
  RecoveringQuorum:
    'The quorum is being recovered from one member, as the annotation etcd-ts.io/recover-quorum requested; the message has the step. Pods on nodes that are permanently gone block it: delete their Node objects.',
  Downgrading: 'The cluster is being prepared for the previous minor version.',
  Defragmenting: 'Members are being defragmented one at a time, the leader last.',
  BackingUp:
    'A change of version or image waits for an EtcdBackup, because the cluster has an EtcdBackupSchedule.',
  UpgradeBackupFailed:
    'The backup before a change of version or image failed, and no Pod is replaced. Delete that EtcdBackup to retry, or suspend the EtcdBackupSchedule to continue without it.',
  RollHalted:
    'A member fails since its Pod was rebuilt with a new configuration or image, and no member runs with these. It keeps its volume and no further Pod is replaced. Correct or revert spec; to replace the member all the same, delete its EtcdMember.',
  JoinFailing:
    'The cluster has fewer voters than spec.replicas, and new members fail to join. The message and the events have the cause.',
  UpgradeHalted:
    'The data of the members differs, or could not be compared: no further Pod is replaced. The message says whose; compare with etcdctl endpoint hashkv --cluster.',
  FreeingSpace:
    'The database is full (NOSPACE): its history is compacted, members are defragmented one at a time, then the alarm is disarmed.',
  GrowingStorage:
    'The database is nearly full: its quota or the volumes are being raised by storage.autoGrow.',
  Repairing: 'A missing or changed object (a Pod, a Service, the budget) is being restored.',
  Deleting: 'The cluster is being deleted.',
  Paused: 'spec.paused is set: the operator only updates the status.',
  InvalidSpec:
    'The specification breaks a rule, named in the message, and is not applied. Correct it. Meanwhile the operator heals the cluster from status.lastValidSpec; a cluster that never had a valid one is not started.',
  VersionSkew:
    'spec.version is not a step etcd allows from what is running: at most one minor up or down, and down only from 3.6 on. Change spec.version.',
  WaitingForHealth:
    'The next step would cause quorum loss or needs every voter healthy; it is taken when they are. A roll also waits for members that are short of space or on a cordoned or tainted node. For a member that is down, the message says when it will be replaced, or that it waits for its node.',
  JoinDeadlineExceeded:
    'A learner did not catch up in time and was removed. The operator retries with backoff; check the Pod (image, scheduling, volume).',
  ReplacementCannotJoin:
    'An unhealthy member keeps its place and its volume, because a new member could not join either. The message has the cause; check DNS and network policies.',
  ReplacementsExhausted:
    'As many members as replacement.maxPerHour allows were replaced; the next waits. Find out why members fail.',
  ImageUnavailable:
    'The image cannot be pulled. Correct spec.image or spec.version; a new member would not help.',
  PodRefused:
    'The API server refuses the Pod that the specification describes; the message has its error. The members keep running with the former spec. Correct the specification, or what refuses it (a quota, a policy, a webhook).',
  // Applied
  AllApplied: 'Nothing was refused, and nothing is being reverted. Nothing to do.',
  NameTaken:
    'An object that the operator did not create has a name that the cluster needs. It is left alone. Delete or rename it, or give the EtcdCluster another name.',
  WriteRefused:
    'The API server refuses an object; the message has its error. The operator retries at least every minute.',
  Contested:
    'Another writer keeps reverting an object; the message names the fields and who sets them. Stop that writer. The operator restores it with backoff, at least every five minutes.',
  // Degraded
  AllHealthy: 'No member has a problem.',
  MemberUnhealthy:
    'A member does not answer or is not ready; it is replaced after replacement.unhealthyAfter, unless it waits for its node.',
  MembersMissing:
    'The cluster has fewer voters than spec.replicas, because a member is being replaced or a new one is refused. Progressing has the next step.',
  MemberUnreachable:
    'A member is ready for Kubernetes but does not answer the operator. It is not replaced: unreachable is not dead.',
  VolumeNotEmpty:
    'A new member was given a volume that holds other data, and gets no clients. Empty the volume, or delete the EtcdMember: its claim is kept, and the next member claims another volume.',
  VolumeLost:
    'The volume of a member is gone. Its Pod is not started again; the member is replaced.',
  VolumeTerminating:
    'The volume of a member was deleted. Kubernetes keeps it while the Pod exists, so the Pod is not stopped: a new member joins first, and then takes its place. Nothing to do.',
  CorruptMember:
    'A member has the CORRUPT alarm. It is removed, and another joins with an empty volume.',
  CorruptMembers:
    'So many members have the CORRUPT alarm that removing them would cause quorum loss, or it is not known which. Nothing is touched; compare hashes (etcdctl endpoint hashkv) and restore.',
  DatabaseQuotaExceeded:
    'NOSPACE alarm: writes are refused. The event DatabaseFull names the largest prefixes. With maintenance.noSpaceRemedy the operator compacts, defragments and disarms, with storage.autoGrow it raises the quota and disarms; otherwise do so manually. With options.quotaMode in-use, a compaction or a larger quota is enough.',
  OutOfMemory:
    'A member was killed for exceeding its memory limit. Raise resources.limits.memory; replacing would not help.',
  VolumeFull:
    'The volume of a member is full: it has stepped back, raised NOSPACE or exited. Raise storage.size, or delete keys and compact.',
  VolumeNotShrunk:
    'storage.size is less than a new volume needs for the database of this member: volumes stay as they are. Raise storage.size, or compact and defragment.',
  VolumeNotGrown:
    'A volume is smaller than storage.size, or than storage.autoGrow requires. Either its expansion is refused (allowVolumeExpansion of the storage class; see the events), and the operator retries every minute; or the storage driver has not completed it, and the message has the conditions of the claim. Other work continues.',
  GrowthLimitReached:
    'The database uses more than 80 % of its quota, and storage.autoGrow.limit allows no larger one. Raise the limit, or delete keys.',
  UnknownMember:
    'The member list has a member whose peer URL is not one of this cluster. Remove it by hand if it is not wanted.',
  // Protected
  BudgetApplied: 'The budget is in place.',
  QuorumOnOneNode:
    'The loss of one node would take the quorum. Add a node, and run the command in the message. If the volume can follow its Pod, deleting the Pod is enough; pod.antiAffinity: Required prevents this.',
  QuorumInOneZone:
    'The loss of one zone would take the quorum. With nodes in three zones, set replacement.rolloutAfter to spread the members anew; with fewer zones this cannot be avoided.',
  BudgetDisabled: 'disruption.podDisruptionBudget is Disabled.',
  PolicyApiMissing: 'The API server does not have policy/v1: drains are not blocked.',
  // Secured
  CertificatesValid: 'Every certificate exists, is valid, and is renewed in time. Nothing to do.',
  PortOpen:
    'A port uses plain text, or serves clients without any credential. The cluster stays Ready. Give clients their files, then run the command in the message.',
  PlainTextAccepted:
    'TLS is being turned on or off, and a port accepts both. The message says what delays the change: switch these clients to the new scheme.',
  CertificatesPending:
    'Certificates are being issued. Wait; see Applied if this persists, or the Certificate that the message names.',
  CertManagerNotInstalled:
    'spec.tls names an issuer of cert-manager, and the API server has no Certificates. Install cert-manager; it is found within seconds.',
  SecretMissing:
    'There is no Secret with the name in spec.tls. Create it with tls.crt, tls.key and ca.crt; it is found within seconds.',
  SecretInvalid:
    "A Secret of spec.tls, or that of the operator's user, cannot be used; the message says why. Running members keep using the files they have read.",
  // RotatingAuthorities
  Overlap: 'The new CA is trusted alongside the old one. Nothing to do.',
  Reissue:
    'The new CA signs all certificates. Clients that still present a certificate from the old CA block the next step: have them reload their files.',
  Retire: 'The old CA is no longer trusted. Nothing to do.',
  RotationAborted:
    'The annotation etcd-ts.io/rotate-ca is abort: both CAs are trusted. Remove the annotation to continue.',
  // Secured
  SecretUnreadable:
    'The operator cannot read a Secret; the message has the error from the API server. Check its permissions (get on secrets).',
  // Authenticated
  AuthEnabled: 'Authentication is enabled. Nothing to do.',
  AuthPending: 'Authentication is being enabled or disabled, or a user is being updated. Wait.',
  AuthRequiredNotConfigured:
    'Members require authentication, but spec.auth does not enable it: someone ran "etcdctl auth enable", or the data was restored with its users. Set auth.enabled, and auth.rootSecretRef to a Secret with the current password of root.',
  LoginRefused:
    "Members reject the operator's password and that of root in auth.rootSecretRef. Put the current password of root there; it can be changed afterwards.",
  RootHasNoPassword:
    'Root was added without a password, so auth.rootSecretRef has no effect. Remove that field, or disable authentication and enable it again. The operator keeps its access.',
  RootSecretMissing:
    'There is no Secret with the name in auth.rootSecretRef. Create it with password; it is found within seconds.',
  RootSecretInvalid: 'The password of root cannot be used; the message says why.',
  // DisksHealthy
  NoDiskFaults: 'No member reports a fault of its disk. Nothing to do.',
  DiskStalled: 'The disk of a member does not respond. Check its volume and its node.',
  DiskDamaged:
    'A member has found damaged data. It repairs itself if the others are a quorum; otherwise the message says what to do.',
  DiskRepaired:
    'A member has repaired damaged data within the last hour. Replace the member if it happens again.',
  // MemberStranded
  NoFreeNode:
    'A new member could not be scheduled, or would put more voters on one node or in one zone. End the maintenance, add a node, or replace the member with the command in the message.',
  FreeNodeUnknown:
    'The operator cannot read all Nodes, cannot tell which of them have room, or finds free ones only in another zone. It replaces the member after six times replacement.unhealthyAfter, perhaps beside another voter.',
  // NeverCompacted
  HalfOfQuotaUsed:
    'Writes will stop at the quota. Set options.autoCompactionRetention, let a client compact, or raise options.quotaBackendBytes.',
  // Archived
  LogArchived:
    'The log is archived up to the last seconds. The message and status.archive.restorable have the time ranges that can be restored. Nothing to do.',
  ArchiveIncomplete:
    'Files of the archive are missing or damaged, so its end cannot be restored. The leader writes a new base, after which a gap remains. Check what else deletes from the bucket, such as a lifecycle rule.',
  ArchivePending:
    'The leader has not begun the archive yet, or does not answer at port 2381 (network policies). Wait; if this persists, its log says why.',
  ArchiveBehind:
    'The leader cannot write to the archive: what was written since would be lost with the cluster. Its log says why, most often keys, certificates or a bucket that is missing. The archive catches up from the Raft log, which members keep up to half of the unused quota. A longer outage leaves a gap.',
  BaseNotVerified:
    'The leader could not restore the newest base and the log after it as a test; its log says why. After damage it writes a new base by itself. If disk space or memory is short, raise storage.size or the memory limit, or set archive.verify to false.',
  ArchiveNotSupported:
    'The image of the leader writes no archive, or does not encrypt it: only that of etcd-ts does. Change spec.image, or remove spec.archive and use an EtcdBackupSchedule.',
} as const;
export type ConditionReason = keyof typeof CONDITION_REASONS;

/** Event reasons, one for each action. */
export const EVENT_REASONS = {
  Takeover: 'A takeover has entered another phase, or has passed its check.',
  TakeoverBlocked:
    'The check of a takeover has found an obstacle, or a learner has failed its verification.',
  MembersEvicted: 'Something else removed a new member during a takeover.',
  SourceMemberReturned: 'A removed member of the source has added itself again.',
  ServiceSwitched: 'A takeover pointed a Service at the new members, or back at the source.',
  MemberCreated: 'A member was recorded; it will be started and added.',
  MemberAdopted: 'A member whose object was missing was recorded again.',
  MemberAdded: 'A member was added to the member list as a learner.',
  MemberPromoted: 'A learner became a voter.',
  MemberUpdated: 'The peer URL of a member was updated.',
  MemberRemoved: 'A member was removed from the member list.',
  MemberDeleted:
    'The objects of a removed member were deleted, or kept according to storage.retention.',
  PhaseChanged: 'The status of an EtcdMember was updated.',
  LeaderMoved: 'Leadership was transferred before a planned action, or to a preferred zone.',
  PodCreated: 'A Pod was created.',
  PodNotCreated:
    'The API server refuses to create a Pod (a quota, a policy, a webhook). The operator retries.',
  PodDeleted: 'A Pod was deleted; the message says why.',
  PodUpdated: 'Labels or annotations of a running Pod were changed.',
  VolumeCreated: 'A PersistentVolumeClaim was created.',
  VolumeNotCreated: 'The API server refuses to create a volume. The operator retries.',
  VolumeReleased: 'The volume of a removed member is kept, and labeled as released.',
  VolumeMarked: 'A PersistentVolumeClaim got labels or annotations of spec.storage.',
  VolumeAdopted: 'A volume of an earlier cluster was adopted.',
  VolumeGrown: 'Expansion of a volume was requested.',
  VolumeNotGrown:
    'The API server refuses to grow a volume; the message says why. The operator retries.',
  QuotaRaised: 'The quota of the database was raised by storage.autoGrow.',
  GrowthLimitReached:
    'The database is nearly full, and storage.autoGrow.limit allows no larger quota.',
  VolumeDeleted: 'The PersistentVolumeClaim of a removed member was deleted.',
  ServiceDeleted: 'The Service of a member was deleted.',
  PodRefused:
    'The API server refused the new Pod in a dry run. A roll goes on only if deleting the old Pod makes room in the quota.',
  ServiceApplied: 'A Service was created or changed.',
  AuthorityRotation: 'The CA rotation reached its next step.',
  CertificateRequested: 'The operator requested a certificate from cert-manager.',
  CertificateIssued: 'A Secret got a new certificate, or another CA to trust.',
  SecretCreated: 'A Secret with a password was created.',
  SecretUpdated:
    'The endpoint or the keys of spec.secretKeys were written to the Secret of an EtcdUser, or its name was recorded.',
  AuthEnabled: 'Authentication was enabled.',
  AuthDisabled: 'Authentication was disabled.',
  KeysDeleted: 'The keys of a deleted EtcdUser were deleted (whenDeleted: Delete).',
  UserChanged: 'A user or a role of etcd was created, changed or deleted.',
  BudgetApplied: 'The PodDisruptionBudget was created or changed.',
  BudgetDeleted: 'The PodDisruptionBudget was deleted.',
  AlarmDisarmed: 'An alarm was disarmed: its member is gone, or has space again.',
  VolumeFull:
    'A member raised the NOSPACE alarm for its volume, while the database is below its quota: writes are refused.',
  DatabaseFull:
    'A member raised the NOSPACE alarm: writes are refused. The message names the largest prefixes.',
  Compacted: 'The history of the keys was compacted.',
  DowngradeEnabled: 'The operator enabled a downgrade.',
  DowngradeCanceled: 'The operator canceled a downgrade.',
  DowngradeRefused: 'The cluster cannot be downgraded to spec.version.',
  DataCompared:
    'The hashes of all members were compared before the next one was upgraded, or those of a learner and the source of a takeover.',
  RollHalted: 'A member fails with a new configuration or image: no further Pod is replaced.',
  UpgradeHalted: 'The data of the members differs: no further Pod is replaced.',
  Defragmented: 'The operator requested defragmentation of a member.',
  NameTaken: 'An object that the operator did not create has a name it needs; it is left alone.',
  WriteRefused: 'The API server refuses to write an object; the message says which and why.',
  SecretDeleted:
    'A Secret that the volumes of an earlier cluster had kept was deleted, since this one started without their data.',
  ObjectAdopted:
    'An object without an owner was taken over, or the volumes became co-owners of a Secret.',
  Waiting:
    'The operator has waited for something, or retried it, for 45 seconds. The message has the reasons of the conditions and the last error. Repeated when that changes, and every 30 minutes. On an EtcdBackup or EtcdUser: once, when the wait begins.',
  ReadFailed: 'The operator cannot read an object of the cluster from the API server.',
  ObjectRestored: 'The operator reverted an outside change to an object.',
  FinalizerAdded: 'The operator added its finalizer.',
  FinalizerRemoved: 'The operator removed its finalizer.',
  QuorumLost: 'Fewer voters than a quorum are alive.',
  MemoryLimitTooSmall: 'resources.limits.memory is below what a member needs under load.',
  QuorumRestored: 'The quorum is restored.',
  DiskStalled: 'The disk of a member does not respond.',
  DiskDamaged: 'A member has found damaged data.',
  DiskRepaired: 'A member has repaired damaged data.',
  RecoveryStarted: 'A recovery from one member was requested, and has started.',
  RecoveryRefused: 'A requested recovery is not possible; the message says why.',
  RecoveryFailed: 'The quorum was not recovered; the message says why. Request it again.',
  QuorumRecovered: 'The quorum was recovered from one member; new members join it.',
  MemberUnhealthy: 'A member stopped answering.',
  InvalidSpec: 'The specification was refused.',
  RestoreStarted: 'The cluster is being restored from a backup. Its volumes are kept.',
  RestoreRefused: 'The operator refused to restore the cluster; the message says why.',
  RestoreFailed: 'A restore in place failed, and the old members go on; the message says why.',
  RestoreAborted: 'A restore in place was aborted; the cluster keeps its old data.',
  Restored: 'A new cluster has the keys of the backup that it starts from.',
  ArchiveBehind: 'The leader cannot write to the archive of the log.',
  ArchiveIncomplete: 'Files of the archive are missing or damaged, and its end cannot be restored.',
  BaseVerified: 'A base of the archive was restored as a test, and its HashKV was right.',
  BaseNotVerified:
    'The newest base of the archive or the log after it is damaged, or could not be verified.',
  UpgradeBackupCreated: 'An EtcdBackup was created before a change of version or image.',
  ArchiveCaughtUp: 'The archive of the log is complete again.',
  BackupStarted: 'The operator started a backup Pod.',
  BackupStored: 'A backup was stored.',
  BackupRetried: 'A backup attempt failed; the operator retries.',
  BackupFailed: 'A backup failed permanently.',
  BackupScheduled: 'A schedule created an EtcdBackup.',
  BackupSkipped: 'A backup that was due was not started within startingDeadline.',
  BackupExpired: 'A backup expired under the retention of its schedule.',
  BackupDeleted: 'The files of an expired backup were deleted.',
  BackupNotDeleted: 'The files of an expired backup could not be deleted. The operator retries.',
} as const;
export type EventReason = keyof typeof EVENT_REASONS;
