// The types of a member's configuration after parsing, defaulting and validation. The rest of the
// server sees only this frozen object, not the flags, variables or file. Field names include units,
// and addresses are parsed.

import type { BucketOptions } from '../../lib/base/bucket-options.ts';
import type { LogConfig, LogRotation } from '../../lib/base/logger.ts';
import type { DiskConfig, SpaceConfig } from './config-disk.ts';

/** An address a member listens on or advertises. */
export interface EndpointUrl {
  readonly scheme: 'http' | 'https' | 'unix' | 'unixs';
  /**
   * Host name or IP address without brackets; empty when the URL names none, as in "http://:2379".
   */
  readonly host: string;
  /** 0 to 65535; 0 asks the system for a port. 0 as well for unix sockets. */
  readonly port: number;
  /** Path of the socket for unix and unixs, empty otherwise. */
  readonly socketPath: string;
  /** The URL as etcd prints it; equal URLs have equal texts. */
  readonly text: string;
}

/** One member named by --initial-cluster. */
export interface InitialMember {
  readonly name: string;
  /** Sorted by text, never empty. */
  readonly peerUrls: readonly EndpointUrl[];
}

/** Certificates of one side, the client port or the peer port. Empty strings mean "not given". */
export interface TlsConfig {
  readonly certFile: string;
  readonly keyFile: string;
  /** Certificate for outgoing connections (default: certFile). */
  readonly clientCertFile: string;
  readonly clientKeyFile: string;
  readonly trustedCaFile: string;
  readonly crlFile: string;
  readonly clientCertAuth: boolean;
  /** Make a self-signed certificate when none is given. */
  readonly auto: boolean;
  /** Peer side only on the command line; a file can give it for both. */
  readonly allowedCommonNames: readonly string[];
  readonly allowedHostnames: readonly string[];
  readonly skipClientSanVerification: boolean;
}

export type TlsVersion = 'TLS1.2' | 'TLS1.3';

/** The automatic compaction policy. */
export type AutoCompaction =
  | { readonly kind: 'off' }
  | { readonly kind: 'periodic'; readonly retentionMs: number }
  | { readonly kind: 'revision'; readonly retentionCount: number };

/** --auth-token: the kind of token before the first comma, the options after it. */
export interface AuthTokenConfig {
  readonly kind: string;
  readonly options: Readonly<Record<string, string>>;
}

/** etcd's feature gates that a server of this version knows. */
export interface FeatureGates {
  readonly allAlpha: boolean;
  readonly allBeta: boolean;
  readonly stopGrpcServiceOnDefrag: boolean;
  readonly initialCorruptCheck: boolean;
  readonly compactHashCheck: boolean;
  readonly txnModeWriteWithSharedBuffer: boolean;
  readonly leaseCheckpoint: boolean;
  readonly leaseCheckpointPersist: boolean;
  readonly setMemberLocalAddr: boolean;
  readonly fastLeaseKeepAlive: boolean;
  readonly priorityRequest: boolean;
}

/** Learner features that etcd does not have. */
export interface LearnersConfig {
  /** 0 disables automatic promotion. */
  readonly promoteAfterMs: number;
  /** 0 disables automatic replacement of failed voters. */
  readonly replaceAfterMs: number;
  readonly lagEntriesMax: number;
  readonly serveReads: boolean;
}

export interface AuditConfig {
  readonly path: string;
  /** At most one of these two is set. */
  readonly policyFile: string;
  readonly policy: string;
  readonly rotation: LogRotation;
}

/** The Raft log archive for point-in-time restore. Not in etcd. */
export interface ArchiveConfig {
  readonly url: string;
  readonly store: BucketOptions;
  /** Without recipients, nothing is encrypted. */
  readonly keys: Readonly<
    Record<'recipients' | 'recipientFiles' | 'identityFiles', readonly string[]>
  >;
  readonly intervalMs: number;
  /** 0: nothing is deleted. */
  readonly retentionMs: number;
  /** Whether each base is restored once, as a test. */
  readonly isVerified: boolean;
  readonly isCompressed: boolean;
}

/** Where a new member finds the others when --initial-cluster does not name them. */
export interface DiscoveryConfig {
  /** Domain whose SRV records list the members; empty: none. */
  readonly srvDomain: string;
  /** Suffix of the service name in those records. */
  readonly srvServiceName: string;
  /** Endpoints of a running etcd cluster in which members register; empty: none. */
  readonly endpoints: readonly string[];
  /** Invariant: empty exactly when `endpoints` is. */
  readonly token: string;
  readonly dialTimeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly keepaliveTimeMs: number;
  readonly keepaliveTimeoutMs: number;
  readonly insecureTransport: boolean;
  readonly insecureSkipTlsVerify: boolean;
  readonly certFile: string;
  readonly keyFile: string;
  readonly caFile: string;
  /** name or name:password. */
  readonly user: string;
  readonly password: string;
}

/** Where traces are sent and how they are sampled. */
export interface TracingConfig {
  /** host:port of a collector that speaks OTLP over gRPC, or a URL for OTLP over HTTP. */
  readonly address: string;
  readonly serviceName: string;
  /** Empty: none. */
  readonly instanceId: string;
  /** Applies to calls whose caller made no sampling decision. */
  readonly samplesPerMillion: number;
}

/** The addresses that a member listens on and advertises, and those of the first members. */
export interface ConfigUrls {
  readonly listenPeerUrls: readonly EndpointUrl[];
  readonly listenClientUrls: readonly EndpointUrl[];
  /** If not empty, HTTP is served on these instead of listenClientUrls. */
  readonly listenClientHttpUrls: readonly EndpointUrl[];
  readonly listenMetricsUrls: readonly EndpointUrl[];
  readonly listenConsoleUrls: readonly EndpointUrl[];
  readonly initialAdvertisePeerUrls: readonly EndpointUrl[];
  readonly advertiseClientUrls: readonly EndpointUrl[];
  /**
   * Sorted by name; holds `name`, unless the data directory already holds a member. Empty until the
   * members are discovered.
   */
  readonly initialCluster: readonly InitialMember[];
  /** --initial-cluster as given or derived from the name: for log lines and error texts. */
  readonly initialClusterText: string;
}

/** The settings of TLS, of origins and hosts, and of tokens and passwords. */
export interface ConfigSecurity {
  readonly clientTls: TlsConfig;
  readonly peerTls: TlsConfig;
  readonly selfSignedCertValidityYears: number;
  /** OpenSSL names in order of preference; empty: the platform's choice. */
  readonly cipherSuites: readonly string[];
  readonly tlsMinVersion: TlsVersion;
  readonly tlsMaxVersion: TlsVersion;
  /** Origins allowed by CORS; contains "*" when all are. */
  readonly cors: readonly string[];
  /** Host names accepted over insecure connections; contains "*" or is empty when all are. */
  readonly hostWhitelist: readonly string[];
  readonly authToken: AuthTokenConfig;
  readonly bcryptCost: number;
  readonly authTokenTtlSeconds: number;
}

/** A member's configuration. Frozen; made by config-load.ts, never changed after. */
export interface ServerConfig extends BitnamiSettings, ConfigUrls, ConfigSecurity, SpaceConfig {
  // Member
  readonly name: string;
  readonly dataDir: string;
  /** Directory of the write-ahead log; empty: member/wal under dataDir. */
  readonly walDir: string;
  readonly snapshotCount: number;
  readonly snapshotCatchupEntries: number;
  readonly heartbeatIntervalMs: number;
  /** Invariant: 5 * heartbeatIntervalMs <= electionTimeoutMs <= 50000. */
  readonly electionTimeoutMs: number;
  readonly initialElectionTickAdvance: boolean;
  /** Write-ahead log segments to keep; 0: all. */
  readonly maxWalFiles: number;
  /** Resolved: positive is the limit in bytes, negative means no quota. Never 0. */
  readonly quotaBackendBytes: number;
  readonly backendBatchIntervalMs: number;
  readonly backendBatchLimit: number;
  readonly maxTxnOps: number;
  readonly maxRequestBytes: number;
  readonly maxConcurrentStreams: number;
  /** 0: no limit. */
  readonly maxPendingResponseBytes: number;
  /** 0: ask the system. */
  readonly memoryLimitBytes: number;
  readonly grpcKeepaliveMinTimeMs: number;
  /** 0: never ping idle clients. */
  readonly grpcKeepaliveIntervalMs: number;
  readonly grpcKeepaliveTimeoutMs: number;
  readonly socketReusePort: boolean;
  readonly socketReuseAddress: boolean;
  readonly enableGrpcGateway: boolean;
  /** Formats gateway errors as etcd 3.5 does. */
  readonly grpcGatewayOldErrors: boolean;
  readonly raftReadTimeoutMs: number;
  readonly raftWriteTimeoutMs: number;
  readonly features: FeatureGates;

  // Clustering
  readonly initialClusterState: 'new' | 'existing';
  readonly initialClusterToken: string;
  readonly discovery: DiscoveryConfig;
  readonly strictReconfigCheck: boolean;
  readonly preVote: boolean;
  readonly fastFailover: boolean;
  readonly redirectWhenCutOff: boolean;
  readonly leaderPriority: number;
  readonly maxLearners: number;
  /** Upper bound for the cluster version. If empty, only the members' versions limit it. */
  readonly clusterVersionMax: string;
  readonly learners: LearnersConfig;
  /** Undefined without --archive-url. */
  readonly archive: ArchiveConfig | undefined;
  readonly autoCompaction: AutoCompaction;

  // Auth
  /** Undefined without --audit-log-path. */
  readonly audit: AuditConfig | undefined;

  // Monitoring and logging
  readonly enablePprof: boolean;
  readonly metrics: 'basic' | 'extensive';
  readonly log: LogConfig;
  /** Undefined without --enable-distributed-tracing. */
  readonly tracing: TracingConfig | undefined;
  readonly warningApplyDurationMs: number;
  readonly warningUnaryRequestDurationMs: number;

  // Features
  /** 0: no periodic corruption check. */
  readonly corruptCheckTimeMs: number;
  readonly compactHashCheckTimeMs: number;
  /** Replaces data that diverges from the quorum with the leader's. Not in etcd. */
  readonly corruptAutoRecover: boolean;
  readonly disk: DiskConfig;
  readonly compactionBatchLimit: number;
  readonly compactionSleepIntervalMs: number;
  readonly watchProgressNotifyIntervalMs: number;
  readonly downgradeCheckTimeMs: number;
  /** 0: do not defragment while starting. */
  readonly bootstrapDefragThresholdMegabytes: number;
  /** Serves the v2 API, for legacy clients. */
  readonly enableV2: boolean;

  // Unsafe
  readonly forceNewCluster: boolean;
  readonly unsafeNoFsync: boolean;
}

/** Variables of Bitnami's image, which have no flag. */
export interface BitnamiSettings {
  /** ETCD_ROOT_PASSWORD and ETCD_ROOT_PASSWORD_FILE; undefined if neither is set. */
  readonly rootPassword?: RootPassword | undefined;
  /** Without them, the name of a variable such as ETCD_ROOT_PASS that is set. */
  readonly misnamedPassword?: string;
  /** ETCD_START_FROM_SNAPSHOT: the member must not found an empty cluster. */
  readonly expectsSnapshot?: boolean;
}

export interface RootPassword {
  readonly text: string;
  /** Takes precedence unless it is empty. */
  readonly file: string;
}
