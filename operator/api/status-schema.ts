// The schema of EtcdCluster's status.

import { ARCHIVE_STATUS_SCHEMA } from './archive-schema.ts';
import { GROWN_SCHEMA } from './auto-grow-schema.ts';
import { CONDITION_SCHEMA } from './condition-schema.ts';
import { MEMBER_PHASES } from './etcd-member.ts';
import { LEADERSHIP_STATUS_SCHEMA } from './leader-schema.ts';
import { SPACE_STATUS_SCHEMA } from './maintenance-schema.ts';
import { CONDITION_TYPES } from './reasons.ts';
import { RESTORE_STATUS_FIELDS } from './restore-status-schema.ts';
import { flag, keyedList, list, record, type Schema, text, whole } from './schema.ts';
import { TAKEOVER_STATUS_SCHEMA } from './takeover-schema.ts';
import { CLOSED_PARTS, ROTATION_PHASES, SURFACES } from './tls.ts';

/**
 * Fencing: the other members are removed, and all Pods are deleted. Forcing: the survivor starts as
 * a single-member cluster. Restarting: it restarts normally.
 */
export const RECOVERY_PHASES = ['Fencing', 'Forcing', 'Restarting', 'Done', 'Failed'] as const;

const RECOVERY = record(
  'Last recovery from a lost quorum.',
  {
    survivor: text('Name of the member whose data was kept.'),
    phase: text('Phase of the recovery.', { enum: [...RECOVERY_PHASES] }),
    keepsRevision: flag('Whether the revision is left as it is, as was requested.'),
    started: text('Start time.', { maxLength: 32 }),
    phaseSince: text('Time of the last change of phase.', { maxLength: 32 }),
  },
  { required: ['survivor', 'phase', 'started', 'phaseSince'] },
);

const RESTORE_PROGRESS = record(
  'Progress of a running restore.',
  {
    phase: text('Current phase, like "fetching backup".', { maxLength: 64 }),
    bytes: { ...whole('Bytes processed in this phase.'), format: 'int64' },
    totalBytes: { ...whole('Bytes to process in this phase; 0 if unknown.'), format: 'int64' },
    bytesPerSecond: { ...whole('Average rate of this phase.'), format: 'int64' },
    time: text('Time of this report.', { maxLength: 32 }),
  },
  { required: ['phase', 'bytes', 'totalBytes', 'bytesPerSecond', 'time'] },
);

const MEMBER_ENTRY = record(
  'One member.',
  {
    name: text('Name of its EtcdMember and its Pod.'),
    id: text('Member ID, hexadecimal.'),
    role: text('Role in the member list.', { enum: ['Leader', 'Voter', 'Learner', 'None'] }),
    phase: text('Phase of its EtcdMember.', { enum: [...MEMBER_PHASES] }),
    healthy: flag('Whether it answers, has a leader and belongs to this cluster.'),
    fitness: text('Problem of a serving member: slow, short (of disk space) or damaged.'),
    version: text('Running version.'),
    image: text('Image that its Pod was created with.', { maxLength: 1024 }),
    dbSizeBytes: { ...whole('Size of its database, updated in steps.'), format: 'int64' },
    raftIndexLag: {
      ...whole('Number of entries behind the leader, updated in steps.'),
      format: 'int64',
    },
    alarms: list('Active alarms.', text('NOSPACE or CORRUPT.', { maxLength: 16 }), 4),
  },
  { required: ['name', 'role', 'phase', 'healthy'] },
);

export const STATUS_SCHEMA: Schema = record('Last observed state of the cluster.', {
  observedGeneration: {
    ...whole('Generation of spec that was observed.'),
    format: 'int64',
  },
  replicas: whole('Number of members, including learners.'),
  readyReplicas: whole('Number of healthy voters.'),
  selector: text('Selector of the Pods, for the scale subresource.', { maxLength: 1024 }),
  encrypted: list('Ports that use TLS: client, peer.', text('A port.', { enum: [...SURFACES] }), 2),
  opened: record(
    'Ports that accept both TLS and plain text while TLS is being enabled or disabled.',
    {
      ports: list(
        'Ports that accept both TLS and plain text: client, peer.',
        text('A port.', { enum: [...SURFACES] }),
        2,
      ),
      since: text('Time from which all members use the new URL scheme.', { maxLength: 32 }),
    },
    { required: ['ports', 'since'] },
  ),
  certificates: keyedList(
    'Certificates of the cluster.',
    record(
      'A Secret with a certificate.',
      {
        secret: text('Name of the Secret.'),
        expires: text('Time until which its certificate is valid.', { maxLength: 32 }),
      },
      { required: ['secret', 'expires'] },
    ),
    { key: 'secret', maxItems: 16 },
  ),
  authEnabled: flag('Whether the operator is enabling authentication, or has enabled it.'),
  closedByDefault: list(
    'What has been on without a field in the spec. It is turned on again when an enabled: false is removed; auth also needs a login for root.',
    text('A port, or authentication.', { enum: [...CLOSED_PARTS] }),
    3,
  ),
  caRotation: record(
    'CA rotation in progress.',
    {
      phase: text('Step.', { enum: [...ROTATION_PHASES] }),
      since: text('Start time.', { maxLength: 32 }),
    },
    { required: ['phase', 'since'] },
  ),
  clusterID: text('Cluster ID, hexadecimal.', { maxLength: 16 }),
  defaultQuota: text(
    'Default of spec.options.quotaBackendBytes for a cluster that was created empty on volumes below 3Gi. It rises when the database needs it and the volumes have grown.',
    { maxLength: 32 },
  ),
  defaultQuotaMode: text(
    'Default of spec.options.quotaMode: in-use, unless the cluster or its adopted volumes had another default, or it was taken over.',
    { maxLength: 16 },
  ),
  defaultCompaction: text(
    'Default of spec.options.autoCompactionRetention for a cluster that was created empty with auto certificates.',
    { maxLength: 16 },
  ),
  clusterToken: text('The --initial-cluster-token of adopted members.', { maxLength: 256 }),
  lastValidSpec: {
    type: 'object',
    description: 'The spec that the operator heals from while the current one is invalid.',
    'x-kubernetes-preserve-unknown-fields': true,
  },
  waiting: record(
    'Present while the operator waits for something, or retries it.',
    {
      since: text('Start time.', { maxLength: 32 }),
      reportedAt: text('Time of the last Event about it.', { maxLength: 32 }),
      digest: text('Fingerprint of the last Waiting Event.', { maxLength: 32 }),
    },
    { required: ['since'] },
  ),
  plannedStop: record(
    'Present while the quorum is away for a planned restart.',
    { since: text('Start time.', { maxLength: 32 }) },
    { required: ['since'] },
  ),
  leader: text('Name of the leader.'),
  leadership: LEADERSHIP_STATUS_SCHEMA,
  version: text('Lowest running version.', { maxLength: 64 }),
  operatorVersion: text('Version of etcd-ts that manages the cluster.', { maxLength: 64 }),
  targetVersion: text('Version being rolled out.', { maxLength: 64 }),
  endpoints: list('Client URLs, one for each voter.', text('A URL.', { maxLength: 512 }), 32),
  members: keyedList('All members.', MEMBER_ENTRY, { key: 'name', maxItems: 64 }),
  conditions: keyedList(`${CONDITION_TYPES.join(', ')}.`, CONDITION_SCHEMA, {
    key: 'type',
    maxItems: 16,
  }),
  recentReplacements: list(
    'Times of recent replacements, for maxPerHour.',
    text('A time.', { maxLength: 32 }),
    64,
  ),
  joinFailures: whole('Consecutive learners that failed to become voters.'),
  lastJoinFailure: text('Time of the last such failure.', { maxLength: 32 }),
  ...RESTORE_STATUS_FIELDS,
  restoreProgress: RESTORE_PROGRESS,
  archive: ARCHIVE_STATUS_SCHEMA,
  restored: record('Backup that the cluster started from.', {
    file: text('Name of the file, or the moment of the archive.', { maxLength: 1024 }),
    revision: { ...whole('Revision it started at.'), format: 'int64' },
    hash: { ...whole('HashKV of the restored data at that revision.'), format: 'int64' },
  }),
  seedsLost: whole('Number of first members lost before the cluster ID was known.'),
  recovery: RECOVERY,
  takeover: TAKEOVER_STATUS_SCHEMA,
  space: SPACE_STATUS_SCHEMA,
  grown: GROWN_SCHEMA,
  volumeSize: text('Largest size that volumes were requested with, while one still has it.', {
    maxLength: 32,
  }),
  growthSize: text('Last requested size of volumes, while one is smaller.', {
    maxLength: 32,
  }),
  lastGrowth: text('Time of the last request to expand the volumes.', { maxLength: 32 }),
});
