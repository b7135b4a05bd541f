// Joins the observations into one view: each member with its object, Pod, claim, entry in the
// member list and own status (identity.ts).

import { type Fitness, fitnessOf } from '../../../lib/base/member-report.ts';
import type { EtcdCluster, ResolvedSpec } from '../../api/etcd-cluster.ts';
import { type EtcdMember, isLeavingPhase, type MemberPhase } from '../../api/etcd-member.ts';
import type { PersistentVolumeClaim, Pod } from '../../api/kube-objects.ts';
import type { MemberPlace } from '../../api/names.ts';
import type { Alarm, ListedMember, MemberAnswer, Observed } from '../../model/observed.ts';
import { type ClusterContext, imageOf, placeOf } from '../../specs/context.ts';
import { configHash } from '../../specs/pod.ts';
import { claimOf, identify, isSeedOnOtherData, isVouched } from './identity.ts';
import { isOnLostNode, withoutStaleStatus } from './lost-node.ts';
import { quorumOf, type VoterCounts } from './quorum.ts';
import { type SourceMember, sourceAnswers, sourceMembers } from './source.ts';

/** How far a caught-up member may lag behind the leader: etcd's own catch-up margin. */
const CAUGHT_UP_ENTRIES = 5_000;

export interface MemberView {
  readonly name: string;
  readonly place: MemberPlace;
  readonly object: EtcdMember;
  readonly phase: MemberPhase;
  readonly isBooted: boolean;
  /** Without the statuses of its containers when its node is lost. */
  readonly pod?: Pod;
  readonly isNodeLost: boolean;
  readonly claim?: PersistentVolumeClaim;
  readonly listed?: ListedMember;
  readonly answer?: MemberAnswer;
  readonly alarms: readonly Alarm['type'][];
  readonly isVolumeLost: boolean;
  /** Answers with a cluster ID other than the latched one, or as a seed on other data. */
  readonly isForeign: boolean;
  /** Responds, belongs to this cluster, has a leader, is not corrupt, and has a working disk. */
  readonly isHealthy: boolean;
  /** The fitness that the member publishes; `unavailable` if it is not healthy. */
  readonly fitness: Fitness;
  readonly isPodReady: boolean;
  readonly isLeader: boolean;
  readonly isCaughtUp: boolean;
  readonly raftIndexLag: number;
}

export interface ClusterView {
  readonly cluster: EtcdCluster;
  readonly spec: ResolvedSpec;
  readonly context: ClusterContext;
  readonly observed: Observed;
  readonly nowMs: number;
  /** Sorted by name. */
  readonly members: readonly MemberView[];
  /** The live member list; undefined when it could not be read or is another cluster's. */
  readonly list?: readonly ListedMember[];
  readonly listClusterId?: string;
  /** Why there is no list. */
  readonly listProblem: string;
  /** Names of this cluster's listed members, with or without an EtcdMember. */
  readonly listedNames: ReadonlySet<string>;
  /** Listed members of this cluster that have no EtcdMember. */
  readonly orphans: readonly (ListedMember & { readonly member: string })[];
  /** Listed members that do not belong to this cluster. */
  readonly unknownMembers: readonly ListedMember[];
  /**
   * During a takeover: all listed members but ours. Recorded ones are not among `unknownMembers`.
   */
  readonly source: readonly SourceMember[];
  readonly clusterId?: string;
  readonly leader?: MemberView;
  readonly counts: VoterCounts;
  /** Fewer Pods are ready than a quorum, and no member list can be read. */
  readonly isQuorumLost: boolean;
  /** The hash of the desired Pod configuration. Computed once, because it is expensive. */
  readonly wantedConfig: string;
  readonly wantedImage: string;
  /** wantedConfig and wantedImage combined, as outcomes.ts identifies Pods. */
  readonly podVersion: string;
}

export function buildView(observed: Observed, context: ClusterContext, nowMs: number): ClusterView {
  const { cluster, memberList } = observed;
  const clusterId = cluster.status?.clusterID;
  const isOurs =
    memberList.kind === 'known' &&
    (clusterId === undefined
      ? !isSeedOnOtherData(observed, context)
      : memberList.clusterId === clusterId);
  const list = isOurs ? memberList.entries : undefined;
  const leaderId = findLeader(observed, clusterId);
  const { entries, unknownMembers } = identify(list ?? [], observed, context);
  const join = memberJoiner({ observed, context, clusterId, entries, leaderId, nowMs });
  const members = [...observed.members]
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1))
    .map(join);
  const known = new Set(members.map((member) => member.name));
  const source = sourceMembers(observed, unknownMembers, leaderId);
  const counts = countVoters([...members, ...source], list);
  const [wantedConfig, wantedImage] = [configHash(context), imageOf(context)];
  return {
    cluster,
    spec: context.spec,
    context,
    observed,
    nowMs,
    members,
    ...(list === undefined ? {} : { list }),
    ...(isOurs ? { listClusterId: memberList.clusterId } : {}),
    listProblem: listProblemOf(observed, isOurs),
    listedNames: new Set(entries.keys()),
    orphans: [...entries]
      .filter(([member]) => !known.has(member))
      .map(([member, entry]) => ({ ...entry, member })),
    unknownMembers: unknownMembers.filter(
      (entry) => !source.some((it) => it.listed === entry && it.record),
    ),
    source,
    ...(clusterId === undefined ? {} : { clusterId }),
    ...leaderOf(members),
    counts,
    wantedConfig,
    wantedImage,
    podVersion: `${wantedConfig} ${wantedImage}`,
    isQuorumLost: isQuorumLost(members, { isLatched: clusterId !== undefined, list }),
  };
}

interface Sources {
  readonly observed: Observed;
  readonly context: ClusterContext;
  readonly clusterId: string | undefined;
  readonly entries: ReadonlyMap<string, ListedMember>;
  readonly leaderId: string | undefined;
  readonly nowMs: number;
}

/** Returns a function that builds the view of one member from precomputed lookups. */
function memberJoiner(sources: Sources): (object: EtcdMember) => MemberView {
  const { observed, context, clusterId, entries, leaderId, nowMs } = sources;
  const pods = new Map(observed.pods.map((pod) => [pod.metadata.name, pod]));
  const newest = Math.max(0, ...answers(observed).map((answer) => answer.raftAppliedIndex));
  return (object) => {
    const { name } = object.metadata;
    const seen = pods.get(name);
    const isNodeLost = seen !== undefined && isOnLostNode(seen, observed, nowMs);
    const pod = isNodeLost ? withoutStaleStatus(seen) : seen;
    const claim = claimOf(object, observed.claims, context);
    const entry = entries.get(name);
    const result = observed.statuses.get(name);
    const answer = result?.kind === 'answered' ? result : undefined;
    const id = entry?.id ?? object.status?.memberID;
    const alarms = (observed.alarms ?? [])
      .filter(({ memberId }) => id !== undefined && memberId === id)
      .map(({ type }) => type);
    const isForeign =
      answer !== undefined &&
      (clusterId === undefined
        ? isSeedOnOtherData(observed, context)
        : answer.clusterId !== clusterId);
    const raftIndexLag = answer === undefined ? 0 : newest - answer.raftAppliedIndex;
    const fitness = fitnessOf({
      fitness: answer?.disk?.fitness,
      isDiskNearlyFull: answer?.isDiskNearlyFull,
    });
    const isHealthy =
      answer?.leaderId !== undefined &&
      !isForeign &&
      !alarms.includes('CORRUPT') &&
      !(answer.disk?.isStalled || answer.disk?.damage || fitness === 'unavailable') &&
      (entry === undefined || entry.id === answer.memberId);
    return {
      name,
      place: placeOf(context, name),
      object,
      phase: object.status?.phase ?? (object.spec.adopted === true ? 'Voter' : 'Pending'),
      isBooted: object.status?.booted === true || object.spec.adopted === true,
      ...(pod === undefined ? {} : { pod }),
      ...(claim === undefined ? {} : { claim }),
      ...(entry === undefined ? {} : { listed: entry }),
      ...(answer === undefined ? {} : { answer }),
      alarms,
      isNodeLost,
      isVolumeLost: isVolumeLost(object, context, { pod, claim }),
      isForeign,
      isHealthy,
      fitness: isHealthy ? fitness : 'unavailable',
      isPodReady: pod?.status?.ready === true && pod.metadata.deletionTimestamp === undefined,
      isLeader: isLeader(entry?.id ?? answer?.memberId, leaderId) && !isForeign,
      isCaughtUp: answer !== undefined && raftIndexLag <= CAUGHT_UP_ENTRIES,
      raftIndexLag,
    };
  };
}

/** Relies on other members' reports, since the leader may be unreachable for the operator. */
function isLeader(id: string | undefined, leaderId: string | undefined): boolean {
  return id !== undefined && id === leaderId;
}

/**
 * A volume is lost if its UID differs from the recorded one, since a recreated claim is empty. A
 * booted member without a claim has lost its volume even if none was recorded.
 */
function isVolumeLost(
  { spec, status }: EtcdMember,
  context: ClusterContext,
  {
    pod,
    claim,
  }: { readonly pod: Pod | undefined; readonly claim: PersistentVolumeClaim | undefined },
): boolean {
  const recorded = status?.volumeUID;
  const holder = context.spec.storage.medium !== 'Disk' ? pod : claim;
  if (recorded !== undefined) return holder?.metadata.uid !== recorded && !isVouched(status, claim);
  return (status?.booted === true || spec.adopted === true) && holder === undefined;
}

function answers(observed: Observed): readonly MemberAnswer[] {
  const found = [...sourceAnswers(observed.cluster, observed.source).values()];
  for (const result of observed.statuses.values())
    if (result.kind === 'answered') found.push(result);
  return found;
}

/** The leader in the response with the highest term. A deposed leader may still report itself. */
function findLeader(observed: Observed, clusterId: string | undefined): string | undefined {
  let best: MemberAnswer | undefined;
  for (const answer of answers(observed)) {
    if (answer.leaderId === undefined) continue;
    if (clusterId !== undefined && answer.clusterId !== clusterId) continue;
    if (best === undefined || answer.raftTerm > best.raftTerm) best = answer;
  }
  return best?.leaderId;
}

function leaderOf(members: readonly MemberView[]): { readonly leader?: MemberView } {
  const leader = members.find((member) => member.isLeader);
  return leader === undefined ? {} : { leader };
}

/**
 * Counts all listed voters, including unknown members and orphans, because etcd counts them too.
 */
function countVoters(
  members: readonly (MemberView | SourceMember)[],
  list: readonly ListedMember[] | undefined,
): VoterCounts {
  if (list === undefined) return { voters: 0, healthy: 0 };
  const healthy = members.filter(
    ({ listed, isHealthy }) => isHealthy && listed?.isLearner === false,
  );
  return { voters: list.filter((entry) => !entry.isLearner).length, healthy: healthy.length };
}

function listProblemOf({ memberList }: Observed, isOurs: boolean): string {
  if (memberList.kind === 'unknown') return memberList.message;
  return isOurs ? '' : `the member list is of cluster ${memberList.clusterId}`;
}

function isQuorumLost(
  members: readonly MemberView[],
  { isLatched, list }: { isLatched: boolean; list: readonly ListedMember[] | undefined },
): boolean {
  if (!isLatched || list !== undefined) return false;
  const voters = members.filter(
    ({ phase, object }) =>
      object.status?.removed !== true && ['Voter', 'Leaving', 'Replacing'].includes(phase),
  );
  const ready = voters.filter((member) => member.isPodReady && !member.isForeign);
  return voters.length > 0 && ready.length < quorumOf(voters.length);
}

/** Listed voters that are not leaving. */
export function stayingVoters(view: ClusterView): readonly MemberView[] {
  return view.members.filter((member) => member.listed?.isLearner === false && !isLeaving(member));
}

export function isLeaving({ phase, object }: MemberView): boolean {
  return isLeavingPhase(phase) || object.metadata.deletionTimestamp !== undefined;
}

export function isJoining({ phase }: MemberView): boolean {
  return phase === 'Pending' || phase === 'Joining' || phase === 'Syncing';
}

export function namesOf(members: readonly { readonly name: string }[]): string {
  return members.map(({ name }) => name).join(', ');
}
