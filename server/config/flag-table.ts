// The flag table: etcd 3.7's names, types and defaults, with our own usage text. Environment
// variables, configuration file keys, --help and validation are derived from it. As a table, it is
// exempt from the file size limit.

import { BUCKET_ADDRESSES, BUCKET_OPTION_FLAGS } from '../../lib/base/bucket-options.ts';
/** How the value of a flag is written and read. */
export type FlagKind =
  | 'string'
  | 'path'
  | 'bool'
  | 'int'
  | 'uint'
  | 'uint32'
  | 'duration'
  | 'urls'
  | 'origins'
  | 'list'
  | 'set'
  | 'features'
  | 'void';

export interface FlagOptions {
  /** The configuration file key, if it differs from the name. Empty if a file cannot set it. */
  readonly fileKey?: string;
  /** Accepted, has no effect here; the text is logged when the flag is set. */
  readonly ignored?: string;
  /** Can be set only in a file, not by a flag or environment variable. */
  readonly fileOnly?: boolean;
  /** Not shown by --help. */
  readonly hidden?: boolean;
  /** Repeating the flag appends to the list instead of replacing it. */
  readonly appends?: boolean;
  /** The allowed values. */
  readonly choices?: readonly string[];
  /** etcd: the error for an invalid value repeats the value. */
  readonly repeatsValue?: boolean;
}

/** The default is in command-line notation. */
export type FlagRow = readonly [
  name: string,
  kind: FlagKind,
  defaultText: string,
  usage: string,
  options?: FlagOptions,
];

export interface FlagGroup {
  readonly title: string;
  readonly rows: readonly FlagRow[];
}

const CLIENT_TLS = 'client-transport-security';
const PEER_TLS = 'peer-transport-security';
const DISCOVERY = 'discovery-config';
const OBSOLETE: FlagOptions = {
  ignored: 'flag is no longer supported - ignoring',
  hidden: true,
  fileKey: '',
};

/** Not in etcd, and off by default. See docs/operations.md. */
const LEARNERS: readonly FlagRow[] = [
  [
    'learner-auto-promote-after',
    'duration',
    '0s',
    'Promote learners that have been in sync for this long (0: disabled).',
  ],
  [
    'learner-standby-after',
    'duration',
    '0s',
    'Replace voters that have been unreachable for this long with a learner in sync (0: disabled).',
  ],
  ['learner-lag-entries', 'uint', '100', 'Maximum lag in raft entries of a learner in sync.'],
  ['learner-serve-reads', 'bool', 'false', 'Serve linearizable reads and watches on learners.'],
];

const MEMBER: readonly FlagRow[] = [
  ['name', 'string', 'default', 'Human-readable name of this member.'],
  ['data-dir', 'path', '', 'Data directory (default: <name>.etcd).'],
  ['wal-dir', 'path', '', 'WAL directory, if separate.'],
  [
    'snapshot-count',
    'uint',
    '10000',
    'Number of applied entries that triggers a snapshot and truncates the raft log.',
  ],
  [
    'snapshot-catchup-entries',
    'uint',
    '5000',
    'Number of entries kept for slow followers when the raft log is truncated.',
  ],
  ['heartbeat-interval', 'uint', '100', 'Heartbeat interval in milliseconds.'],
  ['election-timeout', 'uint', '1000', 'Election timeout in milliseconds.'],
  [
    'initial-election-tick-advance',
    'bool',
    'true',
    'Shorten the first election timeout after a start.',
  ],
  ['listen-peer-urls', 'urls', 'http://localhost:2380', 'URLs to listen on for peer traffic.'],
  [
    'listen-client-urls',
    'urls',
    'http://localhost:2379',
    'URLs to listen on for client traffic: gRPC, and HTTP unless --listen-client-http-urls is set.',
  ],
  [
    'listen-client-http-urls',
    'urls',
    '',
    'URLs to listen on for HTTP only; --listen-client-urls then serve gRPC only.',
  ],
  [
    'max-wals',
    'uint',
    '5',
    'Maximum number of WAL files to retain (0: unlimited). Fewer stay on a nearly full disk, and more for an archive that lags.',
  ],
  [
    'max-snapshots',
    'uint',
    '5',
    'Accepted for compatibility; no effect.',
    { ignored: '--max-snapshots is deprecated in 3.6 and will be decommissioned in 3.8.' },
  ],
  [
    'memory-mlock',
    'bool',
    'false',
    'Accepted for compatibility; no effect.',
    { ignored: '--memory-mlock has no effect: the database is not memory-mapped' },
  ],
  [
    'quota-backend-bytes',
    'int',
    '0',
    'Database size in bytes that raises the NOSPACE alarm (0: 2 GiB, negative: unlimited).',
  ],
  [
    'backend-bbolt-freelist-type',
    'string',
    'map',
    'Accepted for compatibility; no effect.',
    { ignored: '--backend-bbolt-freelist-type has no effect: the backend is not bbolt' },
  ],
  [
    'backend-batch-interval',
    'duration',
    '0s',
    'Maximum time before changes are committed to the store (0: 100ms).',
  ],
  [
    'backend-batch-limit',
    'int',
    '0',
    'Maximum number of requests per backend batch (0: 64, the maximum).',
  ],
  ['max-txn-ops', 'uint', '128', 'Maximum number of operations in a transaction.'],
  ['max-request-bytes', 'uint', '1572864', 'Maximum size of a client request in bytes.'],
  [
    'max-concurrent-streams',
    'uint32',
    '4294967295',
    'Maximum concurrent streams per client connection (4294967295: 10000).',
  ],
  // Not in etcd, which buffers unread responses without a limit.
  [
    'max-pending-response-bytes',
    'uint',
    '268435456',
    'Memory for responses that clients have not read yet; further large ones wait (0: no limit).',
  ],
  // Not in etcd.
  [
    'memory-limit-bytes',
    'uint',
    '0',
    'Memory to size caches and buffers for (0: the limit of the cgroup, or all memory).',
  ],
  [
    'grpc-keepalive-min-time',
    'duration',
    '5s',
    'Minimum interval of client pings; clients that ping more often are disconnected. With TLS, it needs --listen-client-http-urls.',
  ],
  [
    'grpc-keepalive-interval',
    'duration',
    '2h0m0s',
    'Interval of server pings to idle clients (0: disabled).',
  ],
  [
    'grpc-keepalive-timeout',
    'duration',
    '20s',
    'Timeout of server pings before the connection is closed.',
  ],
  [
    'socket-reuse-port',
    'bool',
    'false',
    'Set SO_REUSEPORT on listeners.',
    { fileKey: 'socket-options.reuse-port' },
  ],
  [
    'socket-reuse-address',
    'bool',
    'false',
    'Set SO_REUSEADDR on listeners (always on with this server).',
    { fileKey: 'socket-options.reuse-address' },
  ],
  ['enable-grpc-gateway', 'bool', 'true', 'Serve the HTTP/JSON gateway.'],
  ['raft-read-timeout', 'duration', '5s', 'Read timeout of connections between members.'],
  [
    'raft-write-timeout',
    'duration',
    '5s',
    'Write timeout of connections between members.',
    { ignored: '--raft-write-timeout has no effect: connections end by --raft-read-timeout' },
  ],
  ['feature-gates', 'features', '', 'Feature gates, such as Name=true,Other=false.'],
];

const CLUSTERING: readonly FlagRow[] = [
  [
    'initial-advertise-peer-urls',
    'urls',
    'http://localhost:2380',
    'Peer URLs to advertise to the other members.',
  ],
  [
    'initial-cluster',
    'string',
    'default=http://localhost:2380',
    'Initial members of the cluster: name=url,name=url.',
  ],
  [
    'initial-cluster-state',
    'string',
    'new',
    "'new' to create a cluster, 'existing' to join one. Ignored by members that have data.",
    { choices: ['existing', 'new'] },
  ],
  [
    'initial-cluster-token',
    'string',
    'etcd-cluster',
    'Token that distinguishes this cluster from others.',
  ],
  [
    'advertise-client-urls',
    'urls',
    'http://localhost:2379',
    'Client URLs to advertise; required with --listen-client-urls.',
  ],
  [
    'strict-reconfig-check',
    'bool',
    'true',
    'Reject membership changes that would cause quorum loss.',
  ],
  [
    'pre-vote',
    'bool',
    'true',
    'Run an additional election phase that keeps returning members from disrupting the cluster.',
  ],
  // Not in etcd.
  [
    'fast-failover',
    'bool',
    'true',
    "Elect a new leader at once when the leader's peer addresses refuse connections.",
  ],
  [
    'redirect-when-cut-off',
    'bool',
    'true',
    'Make Go clients try their other endpoints while this member has no contact with a leader.',
  ],
  [
    'leader-priority',
    'int',
    '0',
    'Leadership moves to the healthy voter with the highest priority, which may be negative.',
  ],
  ['auto-compaction-retention', 'string', '0', 'Retention of automatic compaction (0: disabled).'],
  [
    'auto-compaction-mode',
    'string',
    'periodic',
    "'periodic' for a duration (hours if no unit is given), 'revision' for a number of revisions.",
  ],
  [
    'discovery-token',
    'string',
    '',
    'Discovery: token of the new cluster.',
    { fileKey: `${DISCOVERY}.token` },
  ],
  [
    'discovery-endpoints',
    'set',
    '',
    'Discovery: endpoints of the etcd cluster in which members find each other.',
    discovery('endpoints'),
  ],
  [
    'discovery-dial-timeout',
    'duration',
    '2s',
    'Discovery: dial timeout.',
    discovery('dial-timeout'),
  ],
  [
    'discovery-request-timeout',
    'duration',
    '5s',
    'Discovery: request timeout.',
    discovery('request-timeout'),
  ],
  [
    'discovery-keepalive-time',
    'duration',
    '2s',
    'Discovery: ping interval.',
    discovery('keepalive-time'),
  ],
  [
    'discovery-keepalive-timeout',
    'duration',
    '6s',
    'Discovery: ping timeout.',
    discovery('keepalive-timeout'),
  ],
  [
    'discovery-insecure-transport',
    'bool',
    'true',
    'Discovery: connect without TLS unless certificates are given.',
    discovery('secure.insecure-transport'),
  ],
  [
    'discovery-insecure-skip-tls-verify',
    'bool',
    'false',
    'Discovery: skip verification of server certificates.',
    discovery('secure.insecure-skip-tls-verify'),
  ],
  ['discovery-cert', 'path', '', 'Discovery: client certificate.', discovery('secure.cert')],
  ['discovery-key', 'path', '', 'Discovery: client key.', discovery('secure.key')],
  ['discovery-cacert', 'path', '', 'Discovery: CA bundle.', discovery('secure.cacert')],
  ['discovery-user', 'string', '', 'Discovery: name[:password].', discovery('auth.username')],
  ['discovery-password', 'string', '', 'Discovery: password.', discovery('auth.password')],
  [
    'discovery-fallback',
    'string',
    'exit',
    'Accepted for compatibility; a member always exits when discovery fails.',
    { choices: ['exit', 'proxy'], fileKey: '' },
  ],
  ['discovery-srv', 'string', '', 'DNS domain whose SRV records list the initial members.'],
  ['discovery-srv-name', 'string', '', 'Suffix of the service name in the queried SRV records.'],
];

const SECURITY: readonly FlagRow[] = [
  ['cert-file', 'path', '', 'Certificate for client connections.', clientTls('cert-file')],
  ['key-file', 'path', '', 'Key for client connections.', clientTls('key-file')],
  [
    'client-cert-auth',
    'bool',
    'false',
    'Require client certificates.',
    clientTls('client-cert-auth'),
  ],
  [
    'client-cert-file',
    'path',
    '',
    'Client certificate of this member (default: cert-file).',
    clientTls('client-cert-file'),
  ],
  ['client-key-file', 'path', '', 'Key of client-cert-file.', clientTls('client-key-file')],
  ['client-crl-file', 'path', '', 'Certificate revocation list for client certificates.'],
  [
    'client-cert-allowed-hostname',
    'list',
    '',
    'Client certificates must contain one of these host names.',
    clientTls('allowed-hostname'),
  ],
  [
    'trusted-ca-file',
    'path',
    '',
    'CA bundle that client certificates are verified with.',
    clientTls('trusted-ca-file'),
  ],
  [
    'auto-tls',
    'bool',
    'false',
    'Create a self-signed certificate for client connections.',
    clientTls('auto-tls'),
  ],
  [
    `${CLIENT_TLS}.allowed-cn`,
    'list',
    '',
    'Client certificates must have one of these common names.',
    { fileOnly: true, hidden: true },
  ],
  [
    `${CLIENT_TLS}.skip-client-san-verification`,
    'bool',
    'false',
    'Skip the check of client certificates against the client address.',
    { fileOnly: true, hidden: true },
  ],
  ['peer-cert-file', 'path', '', 'Certificate for peer connections.', peerTls('cert-file')],
  ['peer-key-file', 'path', '', 'Key for peer connections.', peerTls('key-file')],
  [
    'peer-client-cert-auth',
    'bool',
    'false',
    'Require peer certificates.',
    peerTls('client-cert-auth'),
  ],
  [
    'peer-client-cert-file',
    'path',
    '',
    'Certificate for outgoing peer connections (default: peer-cert-file).',
    peerTls('client-cert-file'),
  ],
  ['peer-client-key-file', 'path', '', 'Key of peer-client-cert-file.', peerTls('client-key-file')],
  [
    'peer-trusted-ca-file',
    'path',
    '',
    'CA bundle that peer certificates are verified with.',
    peerTls('trusted-ca-file'),
  ],
  [
    'peer-cert-allowed-cn',
    'list',
    '',
    'Peer certificates must have one of these common names.',
    peerTls('allowed-cn'),
  ],
  [
    'peer-cert-allowed-hostname',
    'list',
    '',
    'Peer certificates must contain one of these host names.',
    peerTls('allowed-hostname'),
  ],
  [
    'peer-auto-tls',
    'bool',
    'false',
    'Create a self-signed certificate for peer connections.',
    peerTls('auto-tls'),
  ],
  ['peer-crl-file', 'path', '', 'Certificate revocation list for peer certificates.'],
  [
    'peer-skip-client-san-verification',
    'bool',
    'false',
    'Skip the check of peer certificates against the peer address.',
    peerTls('skip-client-san-verification'),
  ],
  ['self-signed-cert-validity', 'uint', '1', 'Validity of self-signed certificates in years.'],
  ['cipher-suites', 'list', '', 'TLS 1.2 cipher suites to allow, in order of preference.'],
  ['cors', 'origins', '', 'Origins of the web pages that may call the client port (*: all).'],
  [
    'host-whitelist',
    'set',
    '*',
    'Host names accepted from HTTP clients without TLS (* or empty: all).',
  ],
  ['tls-min-version', 'string', 'TLS1.2', 'Minimum TLS version: TLS1.2 or TLS1.3.'],
  ['tls-max-version', 'string', '', 'Maximum TLS version: TLS1.2 or TLS1.3.'],
];

const AUTH: readonly FlagRow[] = [
  [
    'auth-token',
    'string',
    'simple',
    "Tokens of users and their options: 'simple' or 'jwt,sign-method=RS256,pub-key=FILE,...'.",
  ],
  ['bcrypt-cost', 'uint', '10', 'bcrypt cost of password hashes, 4 to 31.'],
  ['auth-token-ttl', 'uint', '300', 'Time to live of simple tokens in seconds.'],
  // Not in etcd.
  ['audit-log-path', 'path', '', "File for the audit log, or '-' for standard output."],
  [
    'audit-policy-file',
    'path',
    '',
    'YAML file that selects the audited requests (default: writes, administration and logins).',
  ],
  ['audit-policy', 'string', '', 'The audit policy itself, as YAML or JSON, instead of a file.'],
  [
    'audit-log-rotation-config-json',
    'string',
    '{"maxsize": 100, "maxbackups": 10}',
    'Rotation of the audit log, with the fields of --log-rotation-config-json.',
  ],
];

const MONITORING: readonly FlagRow[] = [
  ['enable-pprof', 'bool', 'false', 'Serve /debug/pprof/ on the client URLs.'],
  ['metrics', 'string', 'basic', "'extensive' adds histograms of gRPC calls."],
  [
    'listen-metrics-urls',
    'urls',
    '',
    'Additional URLs that serve /metrics and health checks only.',
  ],
  [
    'listen-console-urls',
    'urls',
    '',
    'URLs that serve the web console; http://:2390 listens on loopback (empty: off).',
  ],
];

const LOGGING: readonly FlagRow[] = [
  ['logger', 'string', 'zap', "Logger; only 'zap' is supported."],
  [
    'log-outputs',
    'set',
    'default',
    "'stdout', 'stderr', 'systemd/journal' or file paths, separated by commas ('default': stderr).",
  ],
  ['log-level', 'string', 'info', 'Log level: debug, info, warn, error, panic or fatal.'],
  ['log-format', 'string', 'json', "'json' or 'console'."],
  ['enable-log-rotation', 'bool', 'false', 'Rotate the log file.'],
  [
    'log-rotation-config-json',
    'string',
    '{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}',
    'Log rotation settings.',
  ],
  [
    'warning-unary-request-duration',
    'duration',
    '300ms',
    'Duration above which a unary request is logged with a warning.',
  ],
];

const TRACING: readonly FlagRow[] = [
  ['enable-distributed-tracing', 'bool', 'false', 'Send traces to a collector.'],
  [
    'distributed-tracing-address',
    'string',
    'localhost:4317',
    'Collector: host:port for OTLP over gRPC, http://host:port for OTLP over HTTP.',
  ],
  ['distributed-tracing-service-name', 'string', 'etcd', 'Service name in traces.'],
  ['distributed-tracing-instance-id', 'string', '', 'Name of this member in traces.'],
  ['distributed-tracing-sampling-rate', 'int', '0', 'Number of traces sampled per million.'],
];

const FEATURES: readonly FlagRow[] = [
  // Not in etcd.
  [
    'disk-stall-timeout',
    'duration',
    '2m0s',
    'Exit when the disk has not responded for this long (0 to never exit).',
  ],
  [
    'quota-mode',
    'string',
    'size',
    "What counts toward the quota: 'size' (also compacted history, until a defragmentation) or 'in-use' (only data in use; NOSPACE clears by itself, and a member with a nearly full disk steps back or raises it).",
  ],
  [
    'store-compression',
    'string',
    'auto',
    "When the store is compressed: 'auto' (once it is large, and its values compress), 'on' or 'off'.",
  ],
  [
    'disk-repair',
    'string',
    'quorum',
    "When to replace a damaged store with a peer's copy: 'quorum' (while the others have a healthy quorum), 'any-peer', or 'off' (report damage and keep serving).",
  ],
  [
    'scrub-interval',
    'duration',
    '6h0m0s',
    'Time between passes that verify the checksums of the data directory (0 to disable).',
  ],
  [
    'corrupt-auto-recover',
    'bool',
    'false',
    'Repair a member that diverges from the quorum with a snapshot before raising a CORRUPT alarm.',
  ],
  [
    'corrupt-check-time',
    'duration',
    '0s',
    'Interval of corruption checks across members (0: disabled).',
  ],
  [
    'compact-hash-check-time',
    'duration',
    '1m0s',
    'Interval of corruption checks after compactions.',
  ],
  [
    'compaction-batch-limit',
    'int',
    '0',
    'Number of revisions deleted in one compaction batch (0 means 1000). With any other number, compaction pauses between batches.',
  ],
  [
    'compaction-sleep-interval',
    'duration',
    '0s',
    'Pause between compaction batches (0: 10ms); none while both flags have their defaults.',
  ],
  [
    'watch-progress-notify-interval',
    'duration',
    '0s',
    'Interval of watch progress notifications (0: 10m).',
  ],
  [
    'warning-apply-duration',
    'duration',
    '100ms',
    'Duration above which applying a request is logged with a warning.',
  ],
  [
    'bootstrap-defrag-threshold-megabytes',
    'uint',
    '0',
    'Defragment at start if it frees at least this much (0: disabled).',
  ],
  ['max-learners', 'int', '1', 'Maximum number of learners in the cluster.'],
  ['downgrade-check-time', 'duration', '5s', 'Interval between checks of a downgrade in progress.'],
  [
    'v2-deprecation',
    'string',
    'write-only',
    'Accepted for compatibility; no effect.',
    {
      ignored:
        '--v2-deprecation is deprecated and scheduled for removal in v3.8. The default value is enforced, ignoring user input.',
      choices: ['not-yet', 'write-only', 'write-only-skip-check', 'write-only-drop-data', 'gone'],
      repeatsValue: true,
    },
  ],
  ['enable-v2', 'bool', 'false', 'Serve the v2 API of etcd 3.5, for legacy clients.'],
];

/** Not in etcd. See docs/restore.md, "Point-in-time restore". */
const ARCHIVE: readonly FlagRow[] = [
  [
    'archive-url',
    'string',
    '',
    `Archive the raft log for point-in-time restore in ${BUCKET_ADDRESSES}.`,
  ],
  ...BUCKET_OPTION_FLAGS.map(
    ({ name, kind, usage, choices }): FlagRow => [
      `archive-${name}`,
      kind,
      kind === 'bool' ? 'true' : '',
      `${usage.charAt(0).toUpperCase()}${usage.slice(1)}.`,
      choices === undefined ? {} : { choices: ['', ...choices] },
    ],
  ),
  [
    'archive-age-recipient',
    'list',
    '',
    'Encrypt the archive to these age public keys.',
    { appends: true },
  ],
  [
    'archive-age-recipients-file',
    'list',
    '',
    'Encrypt the archive to the age public keys in these files, which are read at the start.',
    { appends: true },
  ],
  [
    'archive-age-identity-file',
    'list',
    '',
    'Files or folders with age private keys, needed only to verify an encrypted archive.',
    { appends: true },
  ],
  ['archive-interval', 'duration', '5s', 'Interval at which the leader writes to the archive.'],
  [
    'archive-retention',
    'duration',
    '168h0m0s',
    'How far back the archive can restore (0: nothing is deleted).',
  ],
  ['archive-compress', 'bool', 'false', 'Compress the archive with gzip, before any encryption.'],
  [
    'archive-verify',
    'bool',
    'true',
    'Verify each base, and every 6h the log after it, by a restore in a separate process.',
  ],
];

/** Not in etcd. See docs/operations.md. */
const MIGRATION: readonly FlagRow[] = [
  [
    'cluster-version-max',
    'string',
    '',
    'Maximum cluster version, so that older members can still join.',
  ],
  [
    'grpc-gateway-old-errors',
    'bool',
    'false',
    'Write errors of the JSON gateway as etcd 3.5 does, with a field "error".',
  ],
];

const UNSAFE: readonly FlagRow[] = [
  [
    'force-new-cluster',
    'bool',
    'false',
    'Create a new cluster of one from the data of this member.',
  ],
  ['unsafe-no-fsync', 'bool', 'false', 'Disable fsync. Causes data loss when a machine stops.'],
];

const GENERAL: readonly FlagRow[] = [
  [
    'config-file',
    'path',
    '',
    'Path to a YAML or JSON configuration file; all other flags and variables are then ignored.',
    { fileKey: '' },
  ],
  ['version', 'bool', 'false', 'Print the version and exit.', { fileKey: '' }],
  ['cluster-active-size', 'void', '', '', OBSOLETE],
  ['cluster-remove-delay', 'void', '', '', OBSOLETE],
  ['cluster-sync-interval', 'void', '', '', OBSOLETE],
  ['config', 'void', '', '', OBSOLETE],
  ['force', 'void', '', '', OBSOLETE],
  ['max-result-buffer', 'void', '', '', OBSOLETE],
  ['max-retry-attempts', 'void', '', '', OBSOLETE],
  ['peer-heartbeat-interval', 'void', '', '', OBSOLETE],
  ['peer-election-timeout', 'void', '', '', OBSOLETE],
  ['retry-interval', 'void', '', '', OBSOLETE],
  ['snapshot', 'void', '', '', OBSOLETE],
  ['v', 'void', '', '', OBSOLETE],
  ['vv', 'void', '', '', OBSOLETE],
];

/** All flags in the order --help prints them. */
export const FLAG_GROUPS: readonly FlagGroup[] = [
  { title: 'Member', rows: MEMBER },
  { title: 'Clustering', rows: CLUSTERING },
  { title: 'Security', rows: SECURITY },
  { title: 'Auth', rows: AUTH },
  { title: 'Profiling and Monitoring', rows: MONITORING },
  { title: 'Logging', rows: LOGGING },
  { title: 'Distributed tracing', rows: TRACING },
  { title: 'Features', rows: FEATURES },
  { title: 'Learners, beyond etcd', rows: LEARNERS },
  { title: 'Archive, beyond etcd', rows: ARCHIVE },
  { title: 'Migration, beyond etcd', rows: MIGRATION },
  { title: 'Unsafe feature', rows: UNSAFE },
  { title: 'General', rows: GENERAL },
];

function clientTls(key: string): FlagOptions {
  return { fileKey: `${CLIENT_TLS}.${key}` };
}

function peerTls(key: string): FlagOptions {
  return { fileKey: `${PEER_TLS}.${key}` };
}

/** etcd: the client library's settings are in a nested section. */
function discovery(key: string): FlagOptions {
  return { fileKey: `${DISCOVERY}.client.${key}` };
}
