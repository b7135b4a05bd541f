// The structural schema of EtcdCluster: what `kubectl explain etcdcluster` prints and the API
// server enforces.

import { ARCHIVE_SCHEMA } from './archive-schema.ts';
import { AUTH_SCHEMA } from './auth-schema.ts';
import { AUTO_GROW_SCHEMA } from './auto-grow-schema.ts';
import { BACKUP_PODS_SCHEMA } from './backup-pod-schema.ts';
import { core } from './core-schemas.ts';
import { DEFAULTS } from './defaults.ts';
import { LEADERSHIP_SCHEMA } from './leader-schema.ts';
import { EXTRA_ARG_LENGTH_MAX, EXTRA_ARGS_MAX, LIST_ITEMS_MAX, REPLICAS_MAX } from './limits.ts';
import { MAINTENANCE_SCHEMA } from './maintenance-schema.ts';
import { objectName, POD_SCHEMA } from './pod-schema.ts';
import { QUANTITY_PATTERN } from './quantity.ts';
import { RESTORE_SCHEMA } from './restore-schema.ts';
import { RULES } from './rules.ts';
import {
  type CelRule,
  flag,
  keyedList,
  labelMap,
  list,
  record,
  type Schema,
  stringMap,
  text,
  whole,
} from './schema.ts';
import { MEMBER_SERVICES_SCHEMA, SERVICE_SCHEMA } from './service-schema.ts';
import { STATUS_SCHEMA } from './status-schema.ts';
import { TAKEOVER_SCHEMA } from './takeover-schema.ts';
import { AUDIT_SCHEMA } from './tenant-schema.ts';
import { DURATION_PATTERN } from './time.ts';
import { TLS_SCHEMA } from './tls-schema.ts';
import { VERSION_PATTERN } from './versions.ts';

const TIME_PATTERN = '^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}Z$';

/** A registry with its port, and a path. A colon after the last slash would start a tag. */
const REPOSITORY_PATTERN =
  '^(([-A-Za-z0-9.]+|\\[[0-9a-fA-F:]+\\])(:[0-9]+)?/)?[a-z0-9]+([-._]+[a-z0-9]+)*(/[a-z0-9]+([-._]+[a-z0-9]+)*)*$';
const DIGEST_PATTERN = 'sha256:[0-9a-f]{64}';

const IMAGE = record('Image of the members: any image with etcd in its PATH.', {
  repository: text('Repository without a tag, like quay.io/coreos/etcd.', {
    pattern: REPOSITORY_PATTERN,
    default: DEFAULTS.repository,
  }),
  tag: text(
    'Tag (default: "v" and the release of the operator for the etcd-ts image with a spec.version that is or was the default, else "v" and spec.version).',
    {
      pattern: `^[A-Za-z0-9_][-A-Za-z0-9_.]*(@${DIGEST_PATTERN})?$`,
      maxLength: 200,
    },
  ),
  digest: text(
    'Digest, like sha256:4f5a... It takes precedence over the tag: change it with spec.version.',
    { pattern: `^${DIGEST_PATTERN}$`, maxLength: 71 },
  ),
  pullPolicy: text('Image pull policy.', {
    enum: ['Always', 'IfNotPresent', 'Never'],
    default: DEFAULTS.pullPolicy,
  }),
  pullSecrets: keyedList(
    'Secrets for pulling the image.',
    record('A Secret in the same namespace.', { name: text('Name.') }, { required: ['name'] }),
    { key: 'name', maxItems: LIST_ITEMS_MAX },
  ),
});

const STORAGE = record(
  'Storage of the members.',
  {
    size: text(
      'Size of each volume, or its limit with medium EmptyDir or Memory. Volumes grow in place; for smaller ones the members are replaced one at a time.',
      {
        pattern: QUANTITY_PATTERN,
        maxLength: 32,
        default: DEFAULTS.storageSize,
      },
    ),
    autoGrow: AUTO_GROW_SCHEMA,
    storageClassName: objectName(
      'Storage class (default: the default StorageClass). When it changes, the members are replaced one at a time.',
    ),
    medium: text(
      'Disk: a PersistentVolumeClaim for each member. EmptyDir and Memory: disk or memory of the node; a member whose Pod is deleted loses its data and is replaced. Immutable.',
      { enum: ['Disk', 'EmptyDir', 'Memory'], default: DEFAULTS.medium },
    ),
    labels: labelMap(
      'Labels of the PersistentVolumeClaims; those of the operator take precedence. Existing claims keep labels that are removed here.',
    ),
    annotations: stringMap(
      'Annotations of the PersistentVolumeClaims. Existing claims keep annotations that are removed here.',
    ),
    retention: record(
      'Retention of unused volumes.',
      {
        whenScaled: text('Volumes of removed members.', {
          enum: ['Retain', 'Delete'],
          default: DEFAULTS.whenScaled,
        }),
        whenDeleted: text('Volumes of a deleted EtcdCluster.', {
          enum: ['Retain', 'Delete'],
          default: DEFAULTS.whenDeleted,
        }),
      },
      { default: {} },
    ),
  },
  { default: {} },
);

const OPTIONS = record(
  'Settings of etcd. A change rolls the members one at a time, the leader last.',
  {
    quotaBackendBytes: text(
      'Maximum size of the database, like 2Gi; a larger one raises the NOSPACE alarm (default: status.defaultQuota, or 2Gi).',
      {
        pattern: QUANTITY_PATTERN,
        maxLength: 32,
      },
    ),
    quotaMode: text(
      'What counts toward the quota. With in-use, only data in use: no defragmentation is needed, and NOSPACE clears by itself and is also raised for a nearly full volume (default: status.defaultQuotaMode, or size).',
      { enum: ['size', 'in-use'] },
    ),
    autoCompactionMode: text(
      'Unit of autoCompactionRetention: time (periodic, the default) or revisions.',
      {
        enum: ['periodic', 'revision'],
      },
    ),
    autoCompactionRetention: text(
      'History to keep: a duration, or a number of revisions. "0" keeps all (default: status.defaultCompaction, or all).',
      {
        pattern: '^[0-9]+(m|h|s)?$',
        maxLength: 16,
      },
    ),
    snapshotCount: whole('Applied entries between two snapshots.', {
      minimum: 1,
      maximum: 10_000_000,
    }),
    heartbeatInterval: text('Interval between heartbeats of the leader (default: 100ms).', {
      pattern: DURATION_PATTERN,
      maxLength: 16,
    }),
    electionTimeout: text(
      'Time without a heartbeat before a member starts an election (default: 1s).',
      {
        pattern: DURATION_PATTERN,
        maxLength: 16,
      },
    ),
    maxRequestBytes: whole('Maximum size of a client request, in bytes.', {
      minimum: 1024,
      maximum: 134_217_728,
    }),
    logLevel: text('Log level.', { enum: ['debug', 'info', 'warn', 'error'] }),
    extraArgs: list(
      'Additional flags, as --name=value. Flags that the operator sets or that are fields here are refused, except --quota-mode, which overrides its field.',
      text('One flag.', { maxLength: EXTRA_ARG_LENGTH_MAX }),
      EXTRA_ARGS_MAX,
    ),
  },
);

const SPEC_FIELDS: Readonly<Record<string, Schema>> = {
  replicas: whole(
    'Number of voting members, preferably odd. 0 deletes all Pods and keeps the volumes.',
    { minimum: 0, maximum: REPLICAS_MAX, default: DEFAULTS.replicas },
  ),
  version: text('Version of etcd, at most one minor version above or below the running one.', {
    pattern: VERSION_PATTERN,
    maxLength: 64,
    default: DEFAULTS.version,
  }),
  image: IMAGE,
  storage: STORAGE,
  options: OPTIONS,
  resources: core(
    'ResourceRequirements',
    'Resource requests and limits of etcd.',
    'pod.spec.containers.resources',
  ),
  pod: POD_SCHEMA,
  tls: TLS_SCHEMA,
  auth: AUTH_SCHEMA,
  archive: ARCHIVE_SCHEMA,
  audit: AUDIT_SCHEMA,
  backupPods: BACKUP_PODS_SCHEMA,
  service: SERVICE_SCHEMA,
  memberServices: MEMBER_SERVICES_SCHEMA,
  disruption: record('Protection from drains.', {
    podDisruptionBudget: text(
      'Whether the operator creates a PodDisruptionBudget for the voters.',
      {
        enum: ['Enabled', 'Disabled'],
        default: DEFAULTS.podDisruptionBudget,
      },
    ),
    singleMember: text(
      'With one replica: Evictable allows drains, with downtime; Protected blocks them.',
      { enum: ['Evictable', 'Protected'], default: DEFAULTS.singleMember },
    ),
  }),
  replacement: record('Replacement of unhealthy members.', {
    unhealthyAfter: text(
      'Time after which an unhealthy member is replaced, unless it waits for a node under maintenance. Only while replacement is absent from the spec does a failed node get 15m if no other is free.',
      {
        pattern: DURATION_PATTERN,
        maxLength: 16,
        default: DEFAULTS.unhealthyAfter,
      },
    ),
    rolloutAfter: text(
      'Time like 2026-01-31T12:00:00Z: all members that were created before are replaced one at a time, with new volumes, once it has passed. For moving to other nodes, zones or disks.',
      { pattern: TIME_PATTERN, maxLength: 32 },
    ),
    maxPerHour: whole('Maximum number of replacements per hour; 0 disables replacement.', {
      minimum: 0,
      maximum: 60,
      default: DEFAULTS.replacementsPerHour,
    }),
  }),
  leadership: LEADERSHIP_SCHEMA,
  maintenance: MAINTENANCE_SCHEMA,
  bootstrap: record(
    'Initial data, in place of the volumes that a deleted EtcdCluster of this name has left. Except for takeover, it is read only when the cluster is created.',
    {
      restore: RESTORE_SCHEMA,
      takeover: TAKEOVER_SCHEMA,
    },
  ),
  paused: flag('Pauses the operator for this cluster: it only updates the status.', {
    default: false,
  }),
};

export const SPEC_SCHEMA: Schema = record('Desired state of the cluster.', SPEC_FIELDS, {
  'x-kubernetes-validations': celRules('spec'),
});

export const CLUSTER_SCHEMA: Schema = {
  type: 'object',
  description: 'An etcd cluster.',
  required: ['spec'],
  properties: {
    apiVersion: { type: 'string', description: 'etcd-ts.io/v1alpha1.' },
    kind: { type: 'string', description: 'EtcdCluster.' },
    metadata: { type: 'object' },
    spec: SPEC_SCHEMA,
    status: STATUS_SCHEMA,
  },
  'x-kubernetes-validations': celRules('object'),
};

function celRules(scope: 'object' | 'spec'): readonly CelRule[] {
  return RULES.flatMap(({ scope: its, cel, message }) =>
    its === scope && cel !== undefined ? [{ rule: cel, message }] : [],
  );
}
