// The controller's ports: Kubernetes (operator/kube), members (operator/member), time, and a log.
// Implementations reject stale writes; see "Requirements on the controller" in reconcile/README.md.
import type { EtcdCluster, EtcdClusterStatus } from '../api/etcd-cluster.ts';
import type { EventText, KubeAction, MemberAction } from '../model/action.ts';
import type { Account, MarkedUsers, ObservedAuth, SeenAccount } from '../model/auth.ts';
import type { LoadedCertificates } from '../model/loaded.ts';
import type {
  Alarm,
  ArchiveFigures,
  ClusterKey,
  MemberEndpoint,
  MemberListResult,
  ObservedObjects,
  RestoreProgress,
  Restrictions,
  SilentReport,
  StatusResult,
} from '../model/observed.ts';

export interface KubePort {
  /** Undefined when there is no such cluster. */
  observe(key: ClusterKey): ObservedObjects | undefined;
  /**
   * Adds objects that the caches lack: Secrets, and members' Pods and volumes that lost their
   * labels. Throws if they cannot be read.
   */
  complete(seen: ObservedObjects, signal: AbortSignal): Promise<ObservedObjects>;
  /**
   * Performs the action. Deleting a missing object succeeds. Resolves with a description if
   * something else was done instead. Errors have `isConflict` if the observed state was stale,
   * `isForeign` if the object has another owner, and `isFinal` if a retry would be refused too.
   */
  perform(
    cluster: EtcdCluster,
    action: KubeAction,
    signal: AbortSignal,
  ): Promise<string | undefined>;
  /** Writes the status, unless `cluster` has changed since it was observed. */
  writeStatus(cluster: EtcdCluster, status: EtcdClusterStatus, signal: AbortSignal): Promise<void>;
  /** Never fails the round: an event that cannot be written is logged. */
  recordEvent(cluster: EtcdCluster, event: EventText): void;
}

export interface MemberPort {
  status(endpoint: MemberEndpoint, signal: AbortSignal): Promise<StatusResult>;
  /** Rejects unless a new connection to the member works. */
  connectAnew(endpoint: MemberEndpoint, signal: AbortSignal): Promise<void>;
  /** Asks the metrics port, which works when a member serves no calls. */
  silentReport(endpoint: MemberEndpoint, signal: AbortSignal): Promise<SilentReport>;
  /** Linearizable, from whichever of the endpoints answers; of `clusterId` if that is known. */
  memberList(
    endpoints: readonly MemberEndpoint[],
    clusterId: string | undefined,
    signal: AbortSignal,
  ): Promise<MemberListResult>;
  /** The hash of a member's keys and their history up to a revision (HashKV). */
  hashKv(endpoint: MemberEndpoint, revision: number, signal: AbortSignal): Promise<number>;
  /** Undefined if unreadable. Costs the cluster a write, so call it only if a status has alarms. */
  alarms(
    endpoints: readonly MemberEndpoint[],
    signal: AbortSignal,
  ): Promise<readonly Alarm[] | undefined>;
  /** Occasionally costs the cluster a few writes, so call it only for clusters with users. */
  auth(
    endpoints: readonly MemberEndpoint[],
    accounts: readonly Account[],
    signal: AbortSignal,
  ): Promise<ObservedAuth>;
  /** Never rejects. */
  markedUsers(endpoints: readonly MemberEndpoint[], signal: AbortSignal): Promise<MarkedUsers>;
  /** What the client port refuses. Leaves warnings in the member's log. */
  access(endpoint: MemberEndpoint, signal: AbortSignal): Promise<Restrictions>;
  /** The certificates that a member has in use. */
  loaded(endpoint: MemberEndpoint, signal: AbortSignal): Promise<LoadedCertificates>;
  /** The leader's archive metrics; undefined if it writes no archive. */
  archive(endpoint: MemberEndpoint, signal: AbortSignal): Promise<ArchiveFigures | undefined>;
  /** Whether the member's history was ever compacted. Costs it one read. */
  isCompacted(endpoint: MemberEndpoint, signal: AbortSignal): Promise<boolean>;
  /** Queries a Pod whose data is being restored; undefined between two phases. */
  restoreProgress(
    endpoint: MemberEndpoint,
    signal: AbortSignal,
  ): Promise<RestoreProgress | undefined>;
  /** The current state of one user. */
  account(
    endpoints: readonly MemberEndpoint[],
    account: Account,
    signal: AbortSignal,
  ): Promise<SeenAccount>;
  /**
   * "Not ready" for a promotion, which is retried later, and "not found" for a removal are not
   * failures. Resolves with details for the event.
   */
  perform(
    endpoints: readonly MemberEndpoint[],
    action: MemberAction,
    signal: AbortSignal,
  ): Promise<string | undefined>;
  /** Closes the cluster's connections to all other URLs. */
  keepOnly(key: ClusterKey, urls: readonly string[]): void;
  /** Drops the connections and the token of a deleted cluster. */
  forget(key: ClusterKey): void;
}

/** Time, so that tests can step it. */
export interface ControllerClock {
  nowMs(): number;
  /** Calls back once. The returned function cancels the call. */
  after(delayMs: number, call: () => void): () => void;
  /** Aborts after the delay. */
  deadline(delayMs: number): AbortSignal;
}

export interface ControllerLog {
  info(message: string, fields: Readonly<Record<string, unknown>>): void;
  error(message: string, fields: Readonly<Record<string, unknown>>): void;
}
