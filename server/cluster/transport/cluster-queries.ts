// Queries other members for the member list, versions, downgrade state, hashes and leases. Each
// query tries the URLs in order until one responds. etcd: etcdserver/cluster_util.go,
// etcdserver/corrupt.go, lease/leasehttp/http.go.

import { utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { EtcdError, type EtcdErrorCode } from '../../../lib/base/errors.ts';
import { parseJson, readObject, readString } from '../../../lib/base/json.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { within } from '../../../lib/process/scheduler.ts';
import { encodeLeaseInternalRequest } from '../../../lib/proto/gen/lease.ts';
import { formatId, type Member, maybeParseId, parseMembers } from '../member.ts';
import type { Lineage } from '../restored-founders.ts';
import { decodeLeaseTimes } from './lease-times.ts';
import { CLUSTER_QUESTION_MS } from './limits.ts';
import { PROMOTE_PREFIX } from './member-routes.ts';
import type { PeerConnector } from './peer-connector.ts';
import { headerText } from './peer-headers.ts';
import { answerText, askPeer, type PeerAnswer } from './peer-request.ts';
import type { LeaseTimes, PeerHashKv, ServerVersions } from './types.ts';

/**
 * Maximum response to those requests, such as a member list or a lease's keys. etcd:
 * lease/leasehttp/http.go maxLeaseHTTPResponseSize.
 */
const ANSWER_BYTES_MAX = 100 * 1024 * 1024;

/** A member that has not answered such a query by then is no reason to wait with the others. */
const SLOW_ANSWER_MS = 2_000;

export interface Asker {
  readonly connector: PeerConnector;
  readonly logger: Logger;
}

/** No member returned a usable response. */
export class ClusterQuestionError extends Error {
  override readonly name: string = 'ClusterQuestionError';
}

export interface RemoteCluster {
  readonly clusterId: bigint;
  readonly members: readonly Member[];
  /** That of the member that answered. */
  readonly lineage?: Lineage | undefined;
}

/**
 * Fetches the cluster id and members from the first URL that responds. A slow one keeps its time
 * while the next is asked. Rejects with ClusterQuestionError.
 */
export async function fetchMembers(
  asker: Asker,
  urls: readonly string[],
  timeoutMs: number = CLUSTER_QUESTION_MS,
): Promise<RemoteCluster> {
  const attempts: Promise<RemoteCluster>[] = [];
  let found: RemoteCluster | undefined;
  for (const url of urls) {
    attempts.push(membersAt(asker, url, timeoutMs));
    const first = Promise.any(attempts).catch(() => undefined);
    found = await (attempts.length < urls.length ? within(SLOW_ANSWER_MS, first) : first);
    if (found !== undefined) break;
  }
  if (found === undefined) {
    throw new ClusterQuestionError('could not retrieve cluster information from the given URLs');
  }
  if (found.members.length > 0) return found;
  throw new ClusterQuestionError('failed to get raft cluster member(s) from the given URLs');
}

async function membersAt(
  { connector, logger }: Asker,
  url: string,
  timeoutMs: number,
): Promise<RemoteCluster> {
  try {
    const answer = await ask(connector, { url, path: '/members', timeoutMs });
    const members = parseMembers(utf8Text(answer.body));
    const clusterId = maybeParseId(headerText(answer.headers, 'x-etcd-cluster-id'));
    if (clusterId === undefined) throw new Error('answer without a cluster ID');
    const [source = '', ...marks] = headerText(answer.headers, 'x-etcd-ts-restore').split(',');
    return { clusterId, members, lineage: marks.length > 0 ? { source, marks } : undefined };
  } catch (error) {
    const address = `${url}/members`;
    logger.warn('failed to get cluster response', { address, error: String(error) });
    throw error;
  }
}

/** The versions of the members that answer, without waiting long after the first of them. */
export async function fetchAllVersions(
  asker: Asker,
  members: readonly Member[],
): Promise<Map<bigint, ServerVersions | undefined>> {
  const versions = new Map<bigint, ServerVersions | undefined>();
  const answers = members.map(async (member) => {
    versions.set(member.id, undefined);
    const answer = await fetchVersions(asker, member);
    if (answer === undefined) throw new ClusterQuestionError('no version');
    versions.set(member.id, answer);
  });
  await Promise.any(answers).catch(() => undefined);
  await within(SLOW_ANSWER_MS, Promise.allSettled(answers));
  return new Map(versions);
}

/** The versions of one member, or undefined when none of its URLs answers. */
export async function fetchVersions(
  { connector, logger }: Asker,
  member: Member,
  timeoutMs: number = CLUSTER_QUESTION_MS,
): Promise<ServerVersions | undefined> {
  for (const url of member.peerUrls) {
    try {
      const answer = await ask(connector, { url, path: '/version', timeoutMs });
      return readVersions(utf8Text(answer.body));
    } catch (error) {
      logger.warn('failed to reach the peer URL', {
        address: `${url}/version`,
        'remote-member-id': formatId(member.id),
        error: String(error),
      });
    }
  }
  return undefined;
}

function readVersions(text: string): ServerVersions {
  const fields = readObject(parseJson(text));
  const storage = readString(fields['storage'], 'storage');
  return {
    etcdserver: readString(fields['etcdserver'], 'etcdserver'),
    etcdcluster: readString(fields['etcdcluster'], 'etcdcluster'),
    ...(storage === '' ? {} : { storage }),
  };
}

/** The downgrade state from the first member that responds; false if none does. */
export async function fetchDowngradeEnabled(
  { connector, logger }: Asker,
  members: readonly Member[],
  timeoutMs: number = CLUSTER_QUESTION_MS,
): Promise<boolean> {
  for (const member of members) {
    for (const url of member.peerUrls) {
      try {
        const answer = await ask(connector, { url, path: '/downgrade/enabled', timeoutMs });
        const text = answerText(answer);
        if (text === 'true' || text === 'false') return text === 'true';
        throw new Error(`neither true nor false: ${text.slice(0, 200)}`);
      } catch (error) {
        logger.warn('failed to get downgrade enabled status', {
          address: `${url}/downgrade/enabled`,
          'remote-member-id': formatId(member.id),
          error: String(error),
        });
      }
    }
  }
  return false;
}

/** The target of a request to the leader or another member. */
export interface PeerTarget {
  /** All URLs of that member. */
  readonly urls: readonly string[];
  readonly timeoutMs: number;
}

/**
 * Returns the members after the promotion. Rejects with the leader's EtcdError (memberNotFound,
 * memberNotLearner, learnerNotReady, timeout), or with ClusterQuestionError if no URL gave a usable
 * response.
 */
export async function promoteViaPeer(
  peerClient: Asker,
  { urls, timeoutMs }: PeerTarget,
  promotion: { readonly id: bigint; readonly authorization: string | undefined },
): Promise<readonly Member[]> {
  const { id, authorization } = promotion;
  const headers: Record<string, string> =
    authorization === undefined ? {} : { Authorization: authorization };
  const path = `${PROMOTE_PREFIX}${id}`;
  return await firstOf(urls, async (url) => {
    const question = { url, path, method: 'POST', headers, body: NO_BODY, timeoutMs } as const;
    const answer = await ask(peerClient.connector, question);
    const text = answerText(answer);
    if (answer.status === 200) return parseMembers(text);
    if (answer.status === 404) throw new EtcdError('memberNotFound');
    if (answer.status === 408) throw new EtcdError('timeout');
    if (answer.status === 412) {
      if (text.includes('in sync with leader')) throw new EtcdError('learnerNotReady');
      if (text.includes('can only promote a learner')) throw new EtcdError('memberNotLearner');
    }
    throw new ClusterQuestionError(`member promote: unknown error(${text})`);
  });
}

/** Rejects with EtcdError (leaseNotFound, timeout) or ClusterQuestionError. */
export async function leaseTimeToLiveViaPeer(
  peerClient: Asker,
  { urls, timeoutMs }: PeerTarget,
  lease: { readonly id: bigint; readonly keys: boolean },
): Promise<LeaseTimes> {
  const body = encodeLeaseInternalRequest({ leaseTimeToLiveRequest: lease });
  return await firstOf(urls, async (url) => {
    const answer = await askAboutLease(peerClient, {
      url,
      path: '/leases/internal',
      body,
      timeoutMs,
    });
    const times = await decodeLeaseTimes(answer.body);
    if (times?.id !== lease.id) throw new ClusterQuestionError('lease: TTL id mismatch');
    return times;
  });
}

async function askAboutLease(
  { connector }: Asker,
  question: Pick<Question, 'url' | 'path' | 'body' | 'timeoutMs'>,
): Promise<PeerAnswer> {
  const headers = { 'Content-Type': 'application/protobuf' };
  const answer = await ask(connector, { ...question, method: 'POST', headers });
  if (answer.status === 404) throw new EtcdError('leaseNotFound');
  if (answer.status === 408) throw new EtcdError('timeout');
  if (answer.status === 200) return answer;
  throw new ClusterQuestionError(`lease: unknown error(${answerText(answer)})`);
}

/** Rejects with EtcdError (compacted, futureRev, clusterIdMismatch) or ClusterQuestionError. */
export async function fetchHashKv(
  peerClient: Asker,
  { urls, timeoutMs }: PeerTarget,
  { clusterId, revision }: { readonly clusterId: bigint; readonly revision: number },
): Promise<PeerHashKv> {
  const headers = {
    'Content-Type': 'application/json',
    'X-Etcd-Cluster-ID': formatId(clusterId),
  };
  const body = utf8Bytes(`{"revision":${revision}}`);
  return await firstOf(urls, async (url) => {
    const question = { url, path: '/members/hashkv', headers, body, timeoutMs };
    const answer = await ask(peerClient.connector, question);
    const text = answerText(answer);
    if (answer.status === 200) return readHashKv(text);
    for (const [part, code] of HASH_ERRORS) if (text.includes(part)) throw new EtcdError(code);
    throw new ClusterQuestionError(`unknown error: ${text}`);
  });
}

const HASH_ERRORS: readonly (readonly [string, EtcdErrorCode])[] = [
  ['mvcc: required revision has been compacted', 'compacted'],
  ['mvcc: required revision is a future revision', 'futureRev'],
  ['cluster ID mismatch', 'clusterIdMismatch'],
];

function readHashKv(text: string): PeerHashKv {
  const fields = readObject(parseJson(text));
  return {
    revision: readCount(readObject(fields['header'] ?? {})['revision']),
    hash: readCount(fields['hash']),
    compactRevision: readCount(fields['compact_revision']),
    hashRevision: readCount(fields['hash_revision']),
  };
}

/** A number that Go leaves out when it is zero. */
function readCount(value: unknown): number {
  if (value === undefined) return 0;
  if (typeof value === 'number' && Number.isSafeInteger(value)) return value;
  throw new ClusterQuestionError(`not a revision or a hash: ${String(value)}`);
}

/** Proxies require an explicit empty body on a POST. */
const NO_BODY: Uint8Array = new Uint8Array(0);

interface Question {
  readonly url: string;
  readonly path: string;
  readonly method?: 'GET' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  readonly timeoutMs: number;
}

function ask(connector: PeerConnector, question: Question): Promise<PeerAnswer> {
  return askPeer(connector, { method: 'GET', answerBytesMax: ANSWER_BYTES_MAX, ...question });
}

/** Tries each URL in order. An EtcdError is final; otherwise the last failure is thrown. */
async function firstOf<T>(
  urls: readonly string[],
  attempt: (url: string) => Promise<T>,
): Promise<T> {
  let failure: unknown = new Error('no URLs to ask');
  for (const url of urls) {
    try {
      return await attempt(url);
    } catch (error) {
      if (error instanceof EtcdError) throw error;
      failure = error;
    }
  }
  if (failure instanceof ClusterQuestionError) throw failure;
  throw new ClusterQuestionError(String(failure), { cause: failure });
}
