// Builds and checks the headers of Raft requests. Versions and the cluster id are checked before
// anything else. etcd: rafthttp/util.go, rafthttp/http.go.

import type { IncomingHttpHeaders } from 'node:http';
import type { Logger } from '../../../lib/base/logger.ts';
import { compareMinor, maybeParseVersion, type Version } from '../../../lib/base/version.ts';
import type { MemberId } from '../../raft/types.ts';
import { formatId, maybeParseId } from '../member.ts';

/** The version assumed when none is sent, as by etcd 2.0. etcd: rafthttp/util.go. */
const VERSION_UNSAID: Version = { major: 2, minor: 0, patch: 0 };

/** This member's identity in peer requests. */
export interface Identity {
  readonly localId: MemberId;
  readonly clusterId: bigint;
  readonly localPeerUrls: readonly string[];
  readonly serverVersion: string;
  readonly minClusterVersion: string;
  /** Differs with every start. Sent in the response that opens a stream. */
  readonly incarnation?: string;
  readonly leaderPriority?: number;
  /** It accepts the files of a store in place of a database. */
  readonly takesFiles?: boolean;
}

/** A release that changes the store's format or its RocksDB has to change this too. */
const FILES_FEATURE = 'store-files-3';

export const INCOMPATIBLE_VERSION = 'incompatible version';
export const CLUSTER_ID_MISMATCH = 'cluster ID mismatch';

/** The headers of every request to /raft*. */
export function requestHeaders(identity: Identity): Record<string, string> {
  return {
    'X-Server-From': formatId(identity.localId),
    'X-Server-Version': identity.serverVersion,
    'X-Min-Cluster-Version': identity.minClusterVersion,
    'X-Etcd-Cluster-ID': formatId(identity.clusterId),
    'X-Etcd-Ts-Features': `quotas,raise,auth-raise${identity.takesFiles === true ? `,${FILES_FEATURE}` : ''}`,
    'X-Etcd-Ts-Leader-Priority': String(identity.leaderPriority ?? 0),
    'X-PeerURLs': identity.localPeerUrls.join(','),
  };
}

/** The member that sent a request, if it belongs to this cluster. */
export function senderOf(headers: IncomingHttpHeaders, clusterId: bigint): MemberId | undefined {
  if (headerText(headers, 'x-etcd-cluster-id') !== formatId(clusterId)) return undefined;
  return maybeParseId(headerText(headers, 'x-server-from'));
}

export function takesFiles(headers: IncomingHttpHeaders): boolean {
  return hasFeature(headers, FILES_FEATURE);
}

/** Go etcd announces none. */
export function hasFeature(headers: IncomingHttpHeaders, feature: string): boolean {
  return headerText(headers, 'x-etcd-ts-features').split(',').includes(feature);
}

export function announcedPriority(headers: IncomingHttpHeaders): number | undefined {
  const text = headerText(headers, 'x-etcd-ts-leader-priority');
  return /^-?\d{1,19}$/.test(text) ? Number(text) : undefined;
}

/** One header, empty when it is missing. */
export function headerText(headers: IncomingHttpHeaders, name: string): string {
  const value = headers[name];
  return typeof value === 'string' ? value : (value?.[0] ?? '');
}

/** Returns undefined if the header is present but invalid. */
export function readVersion(headers: IncomingHttpHeaders, name: string): Version | undefined {
  const text = headerText(headers, name);
  return text === '' ? VERSION_UNSAID : maybeParseVersion(text);
}

/** Why a request must be refused (status 412), or undefined. */
export function headerProblem(
  identity: Identity,
  headers: IncomingHttpHeaders,
  logger: Logger,
): string | undefined {
  const fields = {
    'local-member-id': formatId(identity.localId),
    'local-member-cluster-id': formatId(identity.clusterId),
    'local-member-server-version': identity.serverVersion,
    'local-member-server-minimum-cluster-version': identity.minClusterVersion,
    'remote-peer-server-name': headerText(headers, 'x-server-from'),
    'remote-peer-server-version': headerText(headers, 'x-server-version'),
    'remote-peer-server-minimum-cluster-version': headerText(headers, 'x-min-cluster-version'),
  };
  const reason = versionProblem(identity, headers);
  if (reason !== undefined) {
    logger.warn('failed version compatibility check', { ...fields, error: reason });
    return INCOMPATIBLE_VERSION;
  }
  const remoteClusterId = headerText(headers, 'x-etcd-cluster-id');
  if (remoteClusterId !== formatId(identity.clusterId)) {
    logger.warn('request cluster ID mismatch', {
      ...fields,
      'remote-peer-cluster-id': remoteClusterId,
    });
    return CLUSTER_ID_MISMATCH;
  }
  return undefined;
}

function versionProblem(identity: Identity, headers: IncomingHttpHeaders): string | undefined {
  const local = maybeParseVersion(identity.serverVersion);
  const localMin = maybeParseVersion(identity.minClusterVersion);
  const remote = readVersion(headers, 'x-server-version');
  const remoteMin = readVersion(headers, 'x-min-cluster-version');
  if (local === undefined || localMin === undefined) return 'local version is unreadable';
  // etcd: the Go handler panics on these and drops the connection.
  if (remote === undefined || remoteMin === undefined) return 'remote version is unreadable';
  if (compareMinor(remote, localMin) < 0) return 'remote version is too low';
  if (compareMinor(remoteMin, local) > 0) return 'local version is too low';
  return undefined;
}
