// Says what a takeover does with each setting of etcd. The type of the table's keys is generated
// from the server's flags, so a new flag does not compile until it has a row here.

import type { EtcdSetting } from '../api/gen/etcd-flags.ts';

export type Fate = (
  | { readonly kind: 'field' | 'argument' | 'managed' | 'harmless' }
  /** A switch that became this feature gate. */
  | { readonly kind: 'gate'; readonly gate: string }
  | { readonly kind: 'dropped'; readonly advice: string }
) & {
  /** Losing it weakens the source's protection, so the owner has to accept that by name. */
  readonly isRestriction?: true;
};

const FIELD: Fate = { kind: 'field' };
const RESTRICTING_FIELD: Fate = { kind: 'field', isRestriction: true };
const RESTRICTING: Fate = { kind: 'argument', isRestriction: true };
const CARRIED: Fate = { kind: 'argument' };
const MANAGED: Fate = { kind: 'managed' };
const HARMLESS: Fate = { kind: 'harmless' };
const gate = (name: string): Fate => ({ kind: 'gate', gate: name });
const dropped = (advice: string): Fate => ({ kind: 'dropped', advice });
const lost = (advice: string): Fate => ({ kind: 'dropped', advice, isRestriction: true });
const ARCHIVE: Fate = dropped('set spec.archive');
const AUDIT: Fate = lost('set spec.audit');

const FATES: Readonly<Record<EtcdSetting, Fate>> = {
  // A field of the spec takes the value.
  'auth-token': FIELD,
  'auto-compaction-mode': FIELD,
  'auto-compaction-retention': FIELD,
  'auto-tls': FIELD,
  'client-cert-auth': RESTRICTING_FIELD,
  'client-crl-file': RESTRICTING_FIELD,
  'config-file': FIELD,
  'election-timeout': FIELD,
  'heartbeat-interval': FIELD,
  'log-level': FIELD,
  'max-request-bytes': FIELD,
  'peer-auto-tls': FIELD,
  'peer-crl-file': RESTRICTING_FIELD,
  'quota-backend-bytes': FIELD,
  'trusted-ca-file': RESTRICTING_FIELD,

  // They decide who may connect, and go into options.extraArgs.
  'auth-token-ttl': RESTRICTING,
  'bcrypt-cost': RESTRICTING,
  'cipher-suites': RESTRICTING,
  'client-cert-allowed-hostname': RESTRICTING,
  cors: RESTRICTING,
  'enable-grpc-gateway': RESTRICTING,
  'host-whitelist': RESTRICTING,
  'peer-cert-allowed-cn': RESTRICTING,
  'peer-cert-allowed-hostname': RESTRICTING,
  'tls-max-version': RESTRICTING,
  'tls-min-version': RESTRICTING,

  // Clients or monitoring notice them, and they go into options.extraArgs.
  'compact-hash-check-time': CARRIED,
  'corrupt-auto-recover': CARRIED,
  'corrupt-check-time': CARRIED,
  'disk-repair': CARRIED,
  'quota-mode': CARRIED,
  'store-compression': CARRIED,
  'disk-stall-timeout': CARRIED,
  'distributed-tracing-address': CARRIED,
  'distributed-tracing-instance-id': CARRIED,
  'distributed-tracing-sampling-rate': CARRIED,
  'distributed-tracing-service-name': CARRIED,
  'enable-distributed-tracing': CARRIED,
  'enable-pprof': CARRIED,
  'enable-v2': CARRIED,
  'feature-gates': CARRIED,
  'grpc-gateway-old-errors': CARRIED,
  'grpc-keepalive-interval': CARRIED,
  'grpc-keepalive-min-time': CARRIED,
  'grpc-keepalive-timeout': CARRIED,
  'log-format': CARRIED,
  'max-concurrent-streams': CARRIED,
  'max-pending-response-bytes': CARRIED,
  'max-txn-ops': CARRIED,
  metrics: CARRIED,
  'peer-skip-client-san-verification': CARRIED,
  'raft-read-timeout': CARRIED,
  'raft-write-timeout': CARRIED,
  'scrub-interval': CARRIED,
  'watch-progress-notify-interval': CARRIED,

  // The operator sets them, or does their work itself.
  'advertise-client-urls': MANAGED,
  'cert-file': MANAGED,
  'client-cert-file': MANAGED,
  'client-key-file': MANAGED,
  'cluster-version-max': MANAGED,
  'data-dir': MANAGED,
  discovery: MANAGED,
  'discovery-cacert': MANAGED,
  'discovery-cert': MANAGED,
  'discovery-dial-timeout': MANAGED,
  'discovery-endpoints': MANAGED,
  'discovery-fallback': MANAGED,
  'discovery-insecure-skip-tls-verify': MANAGED,
  'discovery-insecure-transport': MANAGED,
  'discovery-keepalive-time': MANAGED,
  'discovery-keepalive-timeout': MANAGED,
  'discovery-key': MANAGED,
  'discovery-password': MANAGED,
  'discovery-proxy': MANAGED,
  'discovery-request-timeout': MANAGED,
  'discovery-srv': MANAGED,
  'discovery-srv-name': MANAGED,
  'discovery-token': MANAGED,
  'discovery-user': MANAGED,
  'initial-advertise-peer-urls': MANAGED,
  'initial-cluster': MANAGED,
  'initial-cluster-state': MANAGED,
  'initial-cluster-token': MANAGED,
  'key-file': MANAGED,
  'learner-auto-promote-after': MANAGED,
  'learner-lag-entries': MANAGED,
  'learner-serve-reads': MANAGED,
  'learner-standby-after': MANAGED,
  'listen-client-urls': MANAGED,
  'listen-metrics-urls': MANAGED,
  'listen-peer-urls': MANAGED,
  'max-learners': MANAGED,
  name: MANAGED,
  'peer-cert-file': MANAGED,
  'peer-client-cert-auth': MANAGED,
  'peer-client-cert-file': MANAGED,
  'peer-client-key-file': MANAGED,
  'peer-key-file': MANAGED,
  'peer-trusted-ca-file': MANAGED,
  'self-signed-cert-validity': MANAGED,
  'wal-dir': MANAGED,

  // They tune the source's storage or log, or no longer have an effect.
  'backend-batch-interval': HARMLESS,
  'backend-batch-limit': HARMLESS,
  'backend-bbolt-freelist-type': HARMLESS,
  'bootstrap-defrag-threshold-megabytes': HARMLESS,
  'cluster-active-size': HARMLESS,
  'cluster-remove-delay': HARMLESS,
  'cluster-sync-interval': HARMLESS,
  'compaction-batch-limit': HARMLESS,
  'compaction-sleep-interval': HARMLESS,
  config: HARMLESS,
  'downgrade-check-time': HARMLESS,
  'enable-log-rotation': HARMLESS,
  'experimental-snapshot-catch-up-entries': HARMLESS,
  'experimental-txn-mode-write-with-shared-buffer': HARMLESS,
  force: HARMLESS,
  'initial-election-tick-advance': HARMLESS,
  'log-outputs': HARMLESS,
  'log-rotation-config-json': HARMLESS,
  logger: HARMLESS,
  'max-result-buffer': HARMLESS,
  'max-retry-attempts': HARMLESS,
  'max-snapshots': HARMLESS,
  'max-wals': HARMLESS,
  'memory-mlock': HARMLESS,
  'peer-election-timeout': HARMLESS,
  'peer-heartbeat-interval': HARMLESS,
  'pre-vote': HARMLESS,
  'fast-failover': HARMLESS,
  'redirect-when-cut-off': HARMLESS,
  proxy: HARMLESS,
  'proxy-dial-timeout': HARMLESS,
  'proxy-failure-wait': HARMLESS,
  'proxy-read-timeout': HARMLESS,
  'proxy-refresh-interval': HARMLESS,
  'proxy-write-timeout': HARMLESS,
  'retry-interval': HARMLESS,
  snapshot: HARMLESS,
  'snapshot-catchup-entries': HARMLESS,
  'snapshot-count': HARMLESS,
  'socket-reuse-address': HARMLESS,
  'socket-reuse-port': HARMLESS,
  v: HARMLESS,
  'v2-deprecation': HARMLESS,
  version: HARMLESS,
  vv: HARMLESS,
  'warning-apply-duration': HARMLESS,
  'warning-unary-request-duration': HARMLESS,

  // The spec has these in another form.
  'archive-age-identity-file': ARCHIVE,
  'archive-age-recipient': ARCHIVE,
  'archive-age-recipients-file': ARCHIVE,
  'archive-azure-account': ARCHIVE,
  'archive-azure-ca-file': ARCHIVE,
  'archive-azure-endpoint': ARCHIVE,
  'archive-azure-keys-dir': ARCHIVE,
  'archive-interval': ARCHIVE,
  'archive-retention': ARCHIVE,
  'archive-s3-ca-file': ARCHIVE,
  'archive-s3-encryption': ARCHIVE,
  'archive-s3-endpoint': ARCHIVE,
  'archive-s3-keys-dir': ARCHIVE,
  'archive-s3-kms-key-id': ARCHIVE,
  'archive-s3-path-style': ARCHIVE,
  'archive-s3-region': ARCHIVE,
  'archive-url': ARCHIVE,
  'archive-compress': ARCHIVE,
  'archive-verify': ARCHIVE,
  'audit-log-path': AUDIT,
  'audit-log-rotation-config-json': AUDIT,
  'audit-policy': AUDIT,
  'audit-policy-file': AUDIT,

  // The rest.
  'experimental-compact-hash-check-enabled': gate('CompactHashCheck'),
  'experimental-enable-lease-checkpoint': gate('LeaseCheckpoint'),
  'experimental-enable-lease-checkpoint-persist': gate('LeaseCheckpointPersist'),
  'experimental-initial-corrupt-check': gate('InitialCorruptCheck'),
  'experimental-stop-grpc-service-on-defrag': gate('StopGRPCServiceOnDefrag'),
  'client-transport-security.allowed-cn': lost(
    'only a configuration file can set it; --client-cert-allowed-hostname is similar',
  ),
  'client-transport-security.skip-client-san-verification': HARMLESS,
  'experimental-enable-v2v3': dropped('read these keys with the v3 API'),
  'force-new-cluster': dropped(
    'remove it from the source, or a restart there removes the new members',
  ),
  'leader-priority': dropped('see spec.leadership'),
  'listen-client-http-urls': dropped('members serve HTTP and gRPC on port 2379'),
  'listen-console-urls': dropped('see kubectl etcd-ts console'),
  'memory-limit-bytes': dropped('members follow spec.resources'),
  'strict-reconfig-check': dropped('members always check'),
  'unsafe-no-fsync': dropped('members always sync their writes'),
};

/** Variables that the scripts of Bitnami's image read, named like flags. */
const OF_BITNAMI: Readonly<Record<string, Fate>> = {
  'cluster-domain': MANAGED,
  'conf-file': FIELD,
  'disable-prestop': MANAGED,
  'disable-store-member-id': MANAGED,
  'disaster-recovery': FIELD,
  'init-snapshot-filename': MANAGED,
  'init-snapshots-dir': MANAGED,
  'on-k8s': MANAGED,
  'root-password': FIELD,
  'root-password-file': FIELD,
  'start-from-snapshot': MANAGED,
};

export function isEtcdSetting(name: string): name is EtcdSetting {
  return Object.hasOwn(FATES, name);
}

/** Undefined for a name that etcd does not know. */
export function fateOf(name: string): Fate | undefined {
  if (isEtcdSetting(name)) return FATES[name];
  return Object.hasOwn(OF_BITNAMI, name) ? OF_BITNAMI[name] : undefined;
}
