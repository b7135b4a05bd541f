// The check before a takeover. It finds all obstacles that it can, each with its remedy, and
// changes nothing in the source. check-pod.ts adds what can be seen only from a member's position.

import { callsAsRoot, wantsAuth } from '../../api/auth.ts';
import { DEFAULTS } from '../../api/defaults.ts';
import { MESSAGE_LENGTH_MAX, QUOTA_BYTES_DEFAULT, TAKEOVER_RECORDS_MAX } from '../../api/limits.ts';
import { headlessServiceName } from '../../api/names.ts';
import { parseQuantity } from '../../api/quantity.ts';
import {
  sourceRootOf,
  sourceTlsOf,
  type TakeoverObstacle,
  takeoverSpecOf,
} from '../../api/takeover.ts';
import { SURFACES } from '../../api/tls.ts';
import { compareVersions, isOurRepository } from '../../api/versions.ts';
import type { Action } from '../../model/action.ts';
import type { ObservedLogin } from '../../model/auth.ts';
import type { ListedMember, MemberAnswer, MemberList, StatusResult } from '../../model/observed.ts';
import type { ObservedSecret } from '../../model/secrets.ts';
import { memberNames } from '../../specs/certificates.ts';
import { serviceProblems } from '../objects/kept-services.ts';
import { awaitCertificates } from '../tls/certificates.ts';
import { memberOfUrls } from '../view/identity.ts';
import { FREE_ENOUGH_FRACTION, JOIN_ROOM_FACTOR } from '../view/limits.ts';
import { minorOf } from '../view/upgrade-notes.ts';
import type { ClusterView } from '../view/view.ts';
import { expectedDifferences } from './access.ts';
import { checkFromPod, type PodCheck } from './check-pod.ts';
import { hashCost } from './reference.ts';

export interface Check {
  readonly obstacles: readonly TakeoverObstacle[];
  readonly actions: readonly Action[];
  /** What the check still waits for. */
  readonly pending?: string | undefined;
}

/** The minor versions of etcd 3 whose clusters our members can join. */
const MINORS: readonly string[] = ['3.5', '3.6', '3.7'];

export function checkSource(view: ClusterView): Check {
  const { memberList } = view.observed.source ?? {};
  const list = memberList?.kind === 'known' ? memberList : undefined;
  const entries = list?.entries ?? [];
  const certificates = awaitCertificates(view);
  const basic = named({
    Credentials: credentials(view),
    Trust: [
      ...trust(view, entries),
      ...(certificates?.isMoving === false ? [certificates.message] : []),
    ],
    Reachability: reachability(view),
  });
  const canRun = list !== undefined && certificates === undefined && basic.length === 0;
  const pod: PodCheck = canRun
    ? checkFromPod(view, entries)
    : { obstacles: [], actions: [], pending: 'the source and the certificates' };
  const rest = named({
    Access: expectedDifferences(view),
    Version: versions(view),
    Alarms: answersOf(view).some(({ hasAlarms }) => hasAlarms) ? [ALARM_ADVICE] : [],
    Health: health(view, list),
    Quota: quota(view, pod.quotaBytes),
    Names: [...names(view, entries), ...serviceProblems(view, entries)],
    Cost: hashCost(view),
    Replicas: view.spec.replicas === 0 ? ['spec.replicas is 0: raise it'] : [],
  });
  return {
    ...pod,
    obstacles: [...basic, ...rest, ...pod.obstacles].slice(0, TAKEOVER_RECORDS_MAX),
  };
}

export const ALARM_ADVICE =
  'an alarm is raised: see etcdctl alarm list, remove its cause, and run etcdctl alarm disarm';

export function named(
  found: Readonly<Record<string, readonly string[]>>,
): readonly TakeoverObstacle[] {
  return Object.entries(found).flatMap(([check, messages]) =>
    [...new Set(messages)].map((message) => ({
      check,
      message: message.slice(0, MESSAGE_LENGTH_MAX),
    })),
  );
}

function answersOf({ observed }: ClusterView): readonly MemberAnswer[] {
  return [...(observed.source?.statuses.values() ?? [])].filter((each) => each.kind === 'answered');
}

/**
 * The cluster version of those who answer, like "3.5". From 3.6 on, the storage version follows it.
 */
export function clusterVersionOf(statuses: Iterable<StatusResult>): string {
  const all = [...statuses].flatMap((each) =>
    each.kind === 'answered' ? [each.version, each.storageVersion ?? each.version] : [],
  );
  return minorOf(all.sort(compareVersions)[0] ?? DEFAULTS.version);
}

function credentials({ cluster, observed }: ClusterView): readonly string[] {
  const name = sourceRootOf(cluster);
  const problem = secretProblem(name, observed.logins);
  if (problem !== undefined) return [`${problem}; it needs root's password under the key password`];
  const auth = observed.source?.auth;
  if (auth?.kind !== 'known') {
    const isReached = observed.source?.memberList.kind === 'known';
    return isReached
      ? [`the source does not say whether it has users (${auth?.message}): check its log`]
      : [];
  }
  if (!auth.isEnabled) {
    return wantsAuth(cluster)
      ? [
          'the source has no authentication, and spec.auth would lock its clients out: enable that after the takeover',
        ]
      : [];
  }
  if (!wantsAuth(cluster) || (name === undefined && !callsAsRoot(cluster))) {
    return [
      "the source has authentication: set spec.auth.enabled, and spec.auth.rootSecretRef to a Secret with root's password",
    ];
  }
  return auth.problem === undefined
    ? []
    : [
        `the source refuses root (${auth.problem}): correct the Secret ${name ?? sourceTlsOf(cluster)}; a final newline counts as part of a password`,
      ];
}

function secretProblem(
  name: string | undefined,
  all: ReadonlyMap<string, ObservedLogin | ObservedSecret>,
): string | undefined {
  const seen = all.get(name ?? '');
  if (seen === undefined) return undefined;
  if (seen.kind === 'missing') return `there is no Secret ${name}`;
  const problem = seen.kind === 'unknown' ? seen.message : seen.problem;
  return problem && `Secret ${name}: ${problem}`;
}

function trust(
  { cluster, context, spec, observed }: ClusterView,
  entries: readonly ListedMember[],
): readonly string[] {
  const { endpoints, tlsSecretRef, services = [] } = takeoverSpecOf(cluster);
  const urls = { client: endpoints, peer: entries.flatMap(({ peerUrls }) => peerUrls) };
  const problems = SURFACES.flatMap((port) => {
    const isOn = context.encrypted.includes(port);
    const uses = (scheme: string): boolean => urls[port].some((url) => url.startsWith(scheme));
    if (isOn && uses('http:'))
      return `the source's ${port} port uses plain text: set spec.tls.${port} only after the takeover`;
    const needsTheirs = port === 'peer' || services.length > 0 || tlsSecretRef === undefined;
    const isFit = isOn && !(needsTheirs && spec.tls[port]?.auto === true);
    return isFit || !uses('https:')
      ? []
      : `the source's ${port} port uses TLS: set spec.tls.${port}.secretRef or certManager to a certificate for ${memberNames(context).join(' and ')} from the source's CA`;
  });
  return [problems, secretProblem(tlsSecretRef?.name, observed.secrets) ?? []].flat();
}

function reachability({ observed }: ClusterView): readonly string[] {
  const { statuses = [], auth } = observed.source ?? {};
  // A refused login fails every call, and is reported once.
  if (auth?.kind === 'known' && auth.isEnabled && auth.problem !== undefined) return [];
  return [...statuses].flatMap(([url, status]) =>
    status.kind === 'failed'
      ? `the operator gets no answer from ${url} (${status.message}): check that the member runs, that the name includes its namespace, the network policies and the certificates`
      : [],
  );
}

function versions(view: ClusterView): readonly string[] {
  const problems = answersOf(view).flatMap(({ version, downgradeTarget }) => {
    if (!MINORS.includes(minorOf(version)))
      return `the source runs etcd ${version}: bring it to one of ${MINORS.join(', ')}`;
    return downgradeTarget === undefined
      ? []
      : 'the source is being downgraded: finish that, or run etcdctl downgrade cancel';
  });
  if (isOurRepository(view.spec.image.repository)) return problems;
  return [
    ...problems,
    'only learners of etcd-ts can be verified: use an image repository that ends in etcd-ts',
  ];
}

function health(view: ClusterView, list: MemberList | undefined): readonly string[] {
  const answers = answersOf(view);
  if (answers.length === 0) return [];
  if (list === undefined) return ['the source has no quorum: repair it first'];
  const clusterId = view.clusterId ?? list.clusterId;
  if (answers.some((answer) => answer.clusterId !== clusterId)) {
    return [
      `not all endpoints belong to the cluster ${clusterId}: correct them, or create another EtcdCluster`,
    ];
  }
  return list.entries.flatMap(({ id, name, isLearner }) => {
    const remove = `etcdctl member remove ${id}`;
    if (isLearner)
      return `the source has a learner, and etcd allows one: promote it, or run ${remove}`;
    const answer = answers.find(({ memberId }) => memberId === id);
    if (answer === undefined)
      return `no endpoint answers for the member ${name || id}: start it and list its own client URL, or run ${remove}`;
    return answer.leaderId === undefined
      ? `${name} has no leader: repair its connection to the others`
      : [];
  });
}

/** A member over its own quota raises NOSPACE, which stops the writes of the whole cluster. */
function quota(view: ClusterView, reportedBytes: number = 0): readonly string[] {
  const { options, storage } = view.spec;
  const answers = answersOf(view);
  const ours = parseQuantity(options.quotaBackendBytes ?? '') || QUOTA_BYTES_DEFAULT;
  const used = Math.max(0, ...answers.map(({ dbSizeBytes }) => dbSizeBytes));
  const needed = Math.max(
    reportedBytes,
    used / FREE_ENOUGH_FRACTION,
    ...answers.map(({ dbQuotaBytes = 0 }) => dbQuotaBytes),
  );
  const room = used * JOIN_ROOM_FACTOR;
  const text = (bytes: number): string => `${Math.ceil(bytes / 1024 ** 2)}Mi`;
  return [
    ...(ours < needed
      ? [
          `a new member could raise NOSPACE for the source: set spec.options.quotaBackendBytes to at least ${text(needed)}`,
        ]
      : []),
    ...((parseQuantity(storage.size) ?? 0) < room
      ? [
          `the volumes are too small to receive the database: set spec.storage.size to at least ${text(room)}`,
        ]
      : []),
  ];
}

function names({ context }: ClusterView, entries: readonly ListedMember[]): readonly string[] {
  return entries.flatMap((entry) => {
    const { id, name, peerUrls } = entry;
    if (memberOfUrls(context, entry) !== undefined) {
      return `${name || id} is under this cluster's Service ${headlessServiceName(context.name)}: give the EtcdCluster another name, or remove a leftover with etcdctl member remove ${id}`;
    }
    if (
      peerUrls.some((url) => /^unix|\/\/(localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\]):/.test(url))
    ) {
      return `${name} has the local peer URL ${peerUrls.join(',')}: make it listen on an address that Pods reach, and run etcdctl member update ${id} --peer-urls=URL`;
    }
    const isShared = name !== '' && entries.some((other) => other !== entry && other.name === name);
    return isShared || /[,=]/.test(name)
      ? `the member name ${name} cannot be used in --initial-cluster: restart the member with a plain --name of its own`
      : [];
  });
}
