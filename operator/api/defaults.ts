// The defaults of EtcdCluster. The CustomResourceDefinition has the same values, where users see
// them. They are applied again here for objects that were stored before a default existed.
import type { EtcdClusterSpec, ResolvedSpec } from './etcd-cluster.ts';
import { parseDuration, parseTime } from './time.ts';
import { compareVersions } from './versions.ts';

export const DEFAULTS = {
  replicas: 3,
  version: '3.7.1',
  repository: 'ghcr.io/etcd-ts/etcd-ts',
  pullPolicy: 'IfNotPresent',
  storageSize: '8Gi',
  medium: 'Disk',
  whenScaled: 'Delete',
  whenDeleted: 'Retain',
  serviceType: 'ClusterIP',
  memberServiceType: 'LoadBalancer',
  clientCertAuth: true,
  reloadWithin: '5m',
  issuerKind: 'Issuer',
  issuerGroup: 'cert-manager.io',
  podDisruptionBudget: 'Enabled',
  singleMember: 'Evictable',
  unhealthyAfter: '5m',
  replacementsPerHour: 3,
  /** More than any cluster writes in the time since its backup. */
  bumpRevision: 1_000_000_000,
  /** For a new cluster with users, who may not compact. */
  compaction: '1h',
  leaderMoveAfter: '2m',
  defragMinFree: '200Mi',
  archiveInterval: '5s',
  archiveRetention: '168h',
} as const;

/**
 * Whether the operator's own image serves this spec.version. The API server has stored the default
 * of its time in every cluster, so all defaults since the first count.
 */
export function followsRelease(version: string): boolean {
  const isPlain = !version.includes('-');
  return (
    isPlain &&
    compareVersions(version, '3.7.1') >= 0 &&
    compareVersions(version, DEFAULTS.version) <= 0
  );
}

export function resolveSpec(spec: EtcdClusterSpec): ResolvedSpec {
  const { image = {}, service = {}, memberServices, disruption = {}, replacement = {} } = spec;
  const { retention = {}, ...storage } = spec.storage ?? {};
  const { client, peer } = spec.tls ?? {};
  const clientCertAuth = client?.clientCertAuth ?? DEFAULTS.clientCertAuth;
  const reloadWithinMs = parseDuration(client?.reloadWithin ?? DEFAULTS.reloadWithin);
  const unhealthyAfterMs = parseDuration(replacement.unhealthyAfter ?? DEFAULTS.unhealthyAfter);
  return {
    replicas: spec.replicas ?? DEFAULTS.replicas,
    version: spec.version ?? DEFAULTS.version,
    image: {
      ...image,
      repository: image.repository ?? DEFAULTS.repository,
      pullPolicy: image.pullPolicy ?? DEFAULTS.pullPolicy,
    },
    storage: {
      ...storage,
      size: storage.size ?? DEFAULTS.storageSize,
      medium: storage.medium ?? DEFAULTS.medium,
      whenScaled: retention.whenScaled ?? DEFAULTS.whenScaled,
      whenDeleted: retention.whenDeleted ?? DEFAULTS.whenDeleted,
    },
    options: spec.options ?? {},
    ...(spec.resources === undefined ? {} : { resources: spec.resources }),
    pod: spec.pod ?? {},
    ...(spec.backupPods === undefined ? {} : { backupPods: spec.backupPods }),
    service: { ...service, type: service.type ?? DEFAULTS.serviceType },
    ...(memberServices === undefined
      ? {}
      : {
          memberServices: {
            ...memberServices,
            type: memberServices.type ?? DEFAULTS.memberServiceType,
          },
        }),
    tls: {
      ...(client === undefined
        ? {}
        : {
            client: {
              ...client,
              clientCertAuth,
              reloadWithinMs: reloadWithinMs ?? Number.MAX_SAFE_INTEGER,
            },
          }),
      ...(peer === undefined ? {} : { peer }),
    },
    budgetEnabled: (disruption.podDisruptionBudget ?? DEFAULTS.podDisruptionBudget) === 'Enabled',
    singleMemberEvictable: (disruption.singleMember ?? DEFAULTS.singleMember) === 'Evictable',
    // Validation rejects an unparsable duration. Until then, the longest wait is the safest.
    unhealthyAfterMs: unhealthyAfterMs ?? Number.MAX_SAFE_INTEGER,
    replacementsPerHour: replacement.maxPerHour ?? DEFAULTS.replacementsPerHour,
    rolloutAfterMs: parseTime(replacement.rolloutAfter) ?? Number.NEGATIVE_INFINITY,
    ...(spec.maintenance?.defrag === undefined ? {} : { defrag: spec.maintenance.defrag }),
    ...(spec.archive === undefined
      ? {}
      : {
          archive: {
            ...spec.archive,
            interval: spec.archive.interval ?? DEFAULTS.archiveInterval,
            retention: spec.archive.retention ?? DEFAULTS.archiveRetention,
            verify: spec.archive.verify ?? true,
          },
        }),
    leadership: spec.leadership,
    audit: spec.audit,
    noSpaceRemedy: spec.maintenance?.noSpaceRemedy ?? false,
    paused: spec.paused ?? false,
  };
}
