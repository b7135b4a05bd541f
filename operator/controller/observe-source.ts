// Queries the source of a takeover, and chooses which of its members may receive changes.

import { messageOf } from '../../lib/base/message-of.ts';
import { ROOT } from '../api/auth.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { isTakingOver, takeoverOf, takeoverSpecOf } from '../api/takeover.ts';
import type {
  MemberEndpoint,
  Observed,
  ObservedAccess,
  ObservedSource,
  StatusResult,
} from '../model/observed.ts';
import { sourceAnswers } from '../reconcile/view/source.ts';
import { MEMBER_LIST_DEADLINE_MS, STATUS_DEADLINE_MS } from './limits.ts';
import { sourceLoginOf } from './observe-auth.ts';
import type { MemberPort } from './ports.ts';

/** Endpoints are named by their URL. There are none outside a takeover. */
export function sourceEndpoints(cluster: EtcdCluster): readonly MemberEndpoint[] {
  if (!isTakingOver(cluster)) return [];
  const login = sourceLoginOf(cluster);
  return login.urls.map((url) => ({ name: url, url, ...login.source, login }));
}

export async function observeSource(
  member: MemberPort,
  { cluster, own }: { readonly cluster: EtcdCluster; readonly own: readonly MemberEndpoint[] },
  within: (delayMs: number) => AbortSignal,
): Promise<ObservedSource | undefined> {
  if (!isTakingOver(cluster)) return undefined;
  const endpoints = sourceEndpoints(cluster);
  const unknown = (cause: unknown) => ({ kind: 'unknown', message: messageOf(cause) }) as const;
  const ask = (endpoint: MemberEndpoint): Promise<StatusResult> =>
    member
      .status(endpoint, within(STATUS_DEADLINE_MS))
      .catch((cause: unknown) => ({ kind: 'failed', message: messageOf(cause) }));
  const tryAccess = (endpoint: MemberEndpoint): Promise<ObservedAccess> =>
    member
      .access(endpoint, within(MEMBER_LIST_DEADLINE_MS))
      .then((refuses) => ({ kind: 'known', refuses }) as const, unknown);
  const tried = accessEndpoints(cluster, own);
  const [memberList, answers, auth, access] = await Promise.all([
    member
      .memberList(endpoints, cluster.status?.clusterID, within(MEMBER_LIST_DEADLINE_MS))
      .catch(unknown),
    Promise.all(endpoints.map(async (endpoint) => [endpoint.name, await ask(endpoint)] as const)),
    takeoverOf(cluster)?.phase === 'Checking'
      ? member.auth(endpoints, [{ user: ROOT }], within(MEMBER_LIST_DEADLINE_MS)).catch(unknown)
      : undefined,
    Promise.all(tried.map(async (endpoint) => [endpoint.name, await tryAccess(endpoint)] as const)),
  ]);
  return { memberList, statuses: new Map(answers), auth, access: new Map(access) };
}

/** Each refusal leaves a warning in a member's log, so access is tried only when it matters. */
function accessEndpoints(
  cluster: EtcdCluster,
  own: readonly MemberEndpoint[],
): readonly MemberEndpoint[] {
  const phase = takeoverOf(cluster)?.phase;
  if (phase === 'Checking') return sourceEndpoints(cluster);
  const isDue = phase === 'Joined' && takeoverSpecOf(cluster).stage === 'HandOver';
  return isDue ? [...sourceEndpoints(cluster), ...own] : [];
}

/** The endpoints that have just answered as members of this cluster. */
export function answeringSource({
  cluster,
  source,
}: Pick<Observed, 'cluster' | 'source'>): readonly MemberEndpoint[] {
  const answers = sourceAnswers(cluster, source);
  return sourceEndpoints(cluster).filter(({ name }) => answers.has(name));
}
