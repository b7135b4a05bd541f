// The types of the JSON that the page and its member exchange below /api/. They ship together, so
// this is not a public API.

import type { MemberReport } from '../../lib/base/member-report.ts';
import type { ClientsResponse, KeyBytes } from '../../lib/proto/gen/top.ts';

/** Bytes as a string with one character for each: strings then compare as keys do. */
export type Binary = string;

/** The keys from `begin` up to but excluding `end`. "\u0100" sorts after all keys. */
export interface Interval {
  readonly begin: Binary;
  readonly end: Binary;
}

export interface Permissions {
  readonly read: readonly Interval[];
  readonly write: readonly Interval[];
}

export interface Session extends Permissions {
  readonly member: string;
  /** Empty while authentication is disabled. */
  readonly user: string;
  readonly isAdmin: boolean;
  readonly revision: number;
  /** The oldest revision that can be read. */
  readonly firstRevision: number;
  readonly txnOpsMax: number;
  readonly requestBytesMax: number;
  readonly health: Health;
  /** The first few quotas that the user may see and that are full or nearly full. */
  readonly fullQuotas: readonly QuotaRow[];
}

/** Times here and below are milliseconds since the epoch, by the member's clock. */
export interface Health {
  readonly leaderlessSinceMs: number | undefined;
  /** Also those of removed members and of the whole cluster, which stop writes as well. */
  readonly alarms: readonly { readonly memberId: string; readonly name: string }[];
  readonly members: readonly MemberRow[];
}

/** The only data served without a token. /health on the client port reveals the same. */
export interface SignInState {
  /** False too if the leader has no quorum. */
  readonly hasLeader: boolean;
}

export interface MemberStatus {
  /** Empty during a repair. */
  readonly version: string;
  /** Absent for the member that answers. */
  readonly roundTripMs?: number;
  /** Both are absent for a member that runs Go etcd. */
  readonly appliedIndex?: number;
  readonly sizeBytes?: number | undefined;
  /** 0 for no quota; absent if the member does not report it. */
  readonly quotaBytes?: number | undefined;
  /** Whether its disk is neither stalled nor damaged. */
  readonly isHealthy?: boolean;
  readonly report?: MemberReport | undefined;
}

export interface MemberRow {
  readonly id: string;
  readonly name: string;
  readonly role: 'leader' | 'follower' | 'learner';
  readonly clientUrls: readonly string[];
  readonly alarms: readonly string[];
  /** Undefined when it is unreachable. */
  readonly status: MemberStatus | undefined;
  readonly outage?: { readonly sinceMs: number; readonly reason: string };
}

export interface Cluster {
  readonly id: string;
  readonly term: number;
  /** Read before the members were queried. A member's lag is this minus its applied index. */
  readonly commitIndex: number;
  readonly members: readonly MemberRow[];
}

/** Identifies a tree. Its rows are numbered as they are shown, from top to bottom. */
export interface Tree {
  readonly prefix: Binary;
  /** Empty for a flat list. */
  readonly separator: Binary;
  readonly expanded: readonly Binary[];
  readonly revision: number;
}

/** A place in a tree. A folder comes before the key of the same name. */
export interface Mark {
  readonly key: Binary;
  readonly isFolder: boolean;
}

export interface TreeRow extends Mark {
  readonly depth: number;
  /** Where its own name begins in `key`. */
  readonly nameOffset: number;
  readonly isTruncated?: true;
  /** Of a folder, at the current revision. */
  readonly keyCount?: number;
}

/** `marks[i]` is row `i * stride`: any row is a short walk from one of them. */
export interface Outline {
  readonly rowCount: number;
  readonly stride: number;
  readonly marks: readonly Mark[];
}

export interface TreePage extends Tree {
  readonly from: Mark;
  readonly skip: number;
  readonly limit: number;
}

export interface Comparison {
  readonly prefix: Binary;
  readonly from: number;
  readonly to: number;
}

export interface Change {
  readonly key: Binary;
  readonly kind: 'created' | 'modified' | 'deleted';
}

export interface Listing<Row> {
  readonly rows: readonly Row[];
  readonly hasMore: boolean;
}

export interface LeaseRow {
  /** Decimal. */
  readonly id: string;
  keyCount: number;
  readonly keys: Binary[];
}

export interface LeaseTime {
  readonly id: string;
  readonly ttlSeconds: number;
  readonly grantedSeconds: number;
}

export interface HotQuery {
  readonly prefix: Binary;
  readonly durationMs: number;
  readonly limit: number;
}

export interface Traffic {
  reads: number;
  writes: number;
}

export interface HotKeys extends Traffic {
  readonly keys: readonly (Traffic & { readonly key: Binary })[];
}

/** The rows of `etcdctl top keys --sort-by=time`. */
export interface BusyKeys {
  readonly rows: readonly (Omit<KeyBytes, 'key'> & { key: Binary; isPrefix: boolean })[];
  readonly timeUs: number;
}

export interface SizeQuery {
  readonly prefix: Binary;
  readonly separator: Binary;
  readonly depth: number;
  readonly limit: number;
}

export interface PrefixSize {
  readonly prefix: Binary;
  keyCount: number;
  sizeBytes: number;
}

export interface PrefixSizes {
  readonly prefixes: readonly PrefixSize[];
  /** See FolderSums.expanded. */
  readonly expanded: readonly PrefixSize[];
  readonly keyCount: number;
  readonly sizeBytes: number;
  readonly revision: number;
}

export interface HistoryQuery extends SizeQuery {
  readonly sortBy: 'bytes' | 'revisions';
}

export interface HistorySum {
  /** Of the current keys and values. */
  sizeBytes: number;
  /** Replaced values and deletions, which a compaction would remove. */
  revisions: number;
  historyBytes: number;
}

export interface HistoryRow extends HistorySum {
  readonly name: Binary;
}

export interface HistorySizes extends HistorySum {
  readonly prefixes: readonly HistoryRow[];
  readonly expanded: readonly HistoryRow[];
  readonly keys: readonly HistoryRow[];
  readonly revision: number;
}

export interface ClientQuery extends Omit<HotQuery, 'prefix'> {
  readonly sortBy: 'bytes' | 'time' | 'requests' | 'watchers' | 'leases' | 'connections';
  readonly byPort: boolean;
}

export interface SearchQuery {
  readonly prefix: Binary;
  readonly text: Binary;
  readonly inValues: boolean;
  readonly from: Binary;
  /** Stops after a fraction of the usual work, so that the page can show progress. */
  readonly isShort?: boolean;
}

export interface SearchHit {
  readonly key: Binary;
  /** Of the value, if the match is there. */
  readonly excerpt?: Binary;
}

export interface SearchResult {
  readonly hits: readonly SearchHit[];
  readonly keyCount: number;
  /** All keys of the prefix that the user may read. */
  readonly totalKeys: number;
  /** The first key that was not searched. */
  readonly next: Binary | undefined;
}

export interface KeyRevision {
  readonly revision: number;
  /** 0 for a deletion. */
  readonly version: number;
}

/** p50, p90 and p99 in milliseconds; empty if nothing was timed. */
export type Percentiles = readonly number[];

/** The interval that ends at `timeMs`. Rates are per second. */
export interface MetricPoint {
  readonly timeMs: number;
  readonly hasLeader: boolean;
  readonly requestLatency: Percentiles;
  readonly fsync: Percentiles;
  readonly commitLatency: Percentiles;
  readonly leaderChanges: number;
  readonly putRate: number;
  readonly readRate: number;
  readonly cpu: number;
  readonly keys: number;
  readonly databaseSize: number;
  readonly quotaBytes: number;
  readonly watchers: number;
  readonly memory: number;
  readonly pending: number;
}

export interface TenantUsage {
  readonly users: readonly (Record<
    'requests' | 'refused' | 'receivedBytes' | 'sentBytes' | 'watchers' | 'leases',
    number
  > & { readonly user: string })[];
  readonly quotas: readonly QuotaRow[];
}

export interface QuotaRow
  extends Record<'usedBytes' | 'maxBytes' | 'usedKeys' | 'maxKeys', number> {
  readonly prefix: Binary;
}

/** Zero means no limit. */
export type Limits = Readonly<
  Record<'requestsPerSecond' | 'bytesPerSecond' | 'watchers' | 'leases', number>
>;

/** A permission as it was granted. Revoking it takes the same key and range end. */
export interface Grant {
  readonly key: Binary;
  readonly rangeEnd: Binary;
  /** 0 is read, 1 is write, 2 is both. */
  readonly permType: number;
}

export interface UserDetails extends Permissions {
  readonly roles: readonly string[];
  /** False if it logs in only by certificate. That cannot be changed. */
  readonly hasPassword: boolean;
  readonly limits: Limits;
  /** Its own limits combined with those of its roles. */
  readonly effectiveLimits: Limits;
}

export interface RoleDetails extends Permissions {
  readonly grants: readonly Grant[];
  /** Who has it. Empty unless the viewer has the root role. */
  readonly users: readonly string[];
  readonly limits: Limits;
}

/** By path: the request and the response. */
export interface Api {
  session: [object, Session];
  members: [object, Cluster];
  'metric-history': [object, readonly MetricPoint[]];
  search: [SearchQuery, SearchResult];
  history: [{ key: Binary; upTo: number }, Listing<KeyRevision>];
  outline: [Tree, Outline];
  rows: [TreePage, readonly TreeRow[]];
  /** How many rows the key lies after the mark; null if it has no row. */
  'row-of': [Tree & { from: Mark; key: Binary }, number | null];
  changes: [Comparison, Listing<Change>];
  leases: [{ prefix: Binary }, Listing<LeaseRow>];
  'lease-times': [{ ids: readonly string[] }, readonly LeaseTime[]];
  accounts: [object, { users: readonly string[]; roles: readonly string[] }];
  user: [{ name: string }, UserDetails];
  role: [{ name: string }, RoleDetails];
  'hot-keys': [HotQuery, BusyKeys];
  clients: [ClientQuery, ClientsResponse];
  sizes: [SizeQuery, PrefixSizes];
  'history-sizes': [HistoryQuery, HistorySizes];
  tenants: [object, TenantUsage];
}
