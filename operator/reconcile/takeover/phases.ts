// Derives the next state of a takeover from the view. It is stored before anything acts on it.
//
//    Checking --> Joining <--> Joined --> HandingOver --> Done
//       |  ^         |           |            |  until the source has lost a member
//       v  |         v           v            v
//     Aborted <-- Aborting <------------------+

import { issuesJwts, OPERATOR_USER, ROOT, wantsAuth } from '../../api/auth.ts';
import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import { TAKEOVER_RECORDS_MAX } from '../../api/limits.ts';
import {
  isPastReturn,
  type SourceRecord,
  type Takeover,
  takeoverSpecOf,
} from '../../api/takeover.ts';
import { formatTime } from '../../api/time.ts';
import type { ListedMember } from '../../model/observed.ts';
import { pinnedIn } from '../../specs/takeover.ts';
import { switchServicesBack } from '../objects/kept-services.ts';
import { votersOf } from '../view/source.ts';
import { type ClusterView, isLeaving, stayingVoters } from '../view/view.ts';
import { compareAccess } from './access.ts';
import { checkSource, clusterVersionOf, named } from './check.ts';

export function nextTakeover(view: ClusterView, stored: Takeover): Takeover {
  const { next: _, obstacles: __, checked: ___, ...kept } = stored;
  if (stored.phase === 'Done') return afterDone(view, kept);
  if (stored.phase === 'Checking') return afterCheck(view);
  const seen = { ...kept, ...observeRecords(view, stored), replicas: view.spec.replicas };
  const phase = nextPhase(view, seen);
  if (phase === 'Done' && hasJwtUsers(view.cluster)) return { ...seen, phase, keepsTokens: true };
  if (phase !== 'HandingOver' || stored.phase === phase) return { ...seen, phase };
  const { differences, pending } = compareAccess(view);
  if (differences.length > 0) return { ...seen, obstacles: named({ Access: differences }) };
  if (pending !== undefined) return seen;
  // Members that left earlier are not the handover's doing, and do not rule out an abort.
  return { ...seen, phase, source: (seen.source ?? []).filter(({ state }) => state !== 'Removed') };
}

function hasJwtUsers(cluster: EtcdCluster): boolean {
  return wantsAuth(cluster) && issuesJwts(cluster);
}

function afterDone({ cluster, observed: { auth } }: ClusterView, stored: Takeover): Takeover {
  const { pinnedVersion, keepsTokens, ...rest } = stored;
  const own = auth?.kind === 'known' ? auth.accounts.get(OPERATOR_USER) : undefined;
  const hasOwnUser = own?.roles?.includes(ROOT) === true && own.isLetIn === true;
  return {
    ...rest,
    ...(pinnedVersion && takeoverSpecOf(cluster).pinVersion !== false && { pinnedVersion }),
    ...(keepsTokens && !hasOwnUser && { keepsTokens }),
  };
}

function afterCheck(view: ClusterView): Takeover {
  const { cluster, observed, members, list, spec } = view;
  const start = (source: readonly ListedMember[], pinnedVersion: string): Takeover => ({
    phase: 'Joining',
    source: source.map(({ id, name, peerUrls: [peerURL = ''] }) => ({
      id,
      name,
      peerURL,
      state: 'Healthy',
    })),
    replicas: spec.replicas,
    pinnedVersion,
  });
  // The status was lost, as in a restore of Kubernetes objects, and the members were adopted.
  if (members.length > 0 && list !== undefined) {
    return start(
      view.unknownMembers,
      pinnedIn(observed.pods) ?? clusterVersionOf(observed.statuses.values()),
    );
  }
  const { stage = 'Check' } = takeoverSpecOf(cluster);
  if (stage === 'Abort' || isDeleted(view)) return { phase: 'Aborted' };
  const { obstacles, pending } = checkSource(view);
  if (obstacles.length > 0) return { phase: 'Checking', obstacles };
  const { source } = observed;
  if (pending !== undefined || source?.memberList.kind !== 'known') return { phase: 'Checking' };
  return stage === 'Check'
    ? { phase: 'Checking', checked: true }
    : start(source.memberList.entries, clusterVersionOf(source.statuses.values()));
}

function observeRecords(view: ClusterView, stored: Takeover): Partial<Takeover> {
  if (view.list === undefined || stored.source === undefined) return {};
  const now = formatTime(view.nowMs);
  const removed = new Set(stored.removedIDs);
  const source = stored.source.map((record): SourceRecord => {
    const member = view.source.find((each) => each.record?.id === record.id);
    if (member?.listed.id !== record.id) removed.add(record.id);
    if (member === undefined) return { ...record, state: 'Removed' };
    const {
      listed: {
        id,
        peerUrls: [peerURL = ''],
      },
      isHealthy,
      isLeader,
    } = member;
    const hasReturned = id !== record.id && stored.phase === 'HandingOver';
    const state = isHealthy ? (isLeader ? 'Leader' : 'Healthy') : 'Silent';
    return { ...record, id, peerURL, state, ...(hasReturned && { returned: now }) };
  });
  const isEvicted = view.members.some(
    (member) =>
      member.object.status?.memberID !== undefined &&
      member.listed === undefined &&
      !isLeaving(member),
  );
  return {
    source,
    // The oldest are kept, since a source that bootstraps again has its first IDs.
    ...(removed.size > 0 && { removedIDs: [...removed].slice(0, TAKEOVER_RECORDS_MAX) }),
    ...(isEvicted && { lastEviction: now }),
  };
}

function nextPhase(view: ClusterView, takeover: Takeover): Takeover['phase'] {
  const { phase } = takeover;
  const { stage } = takeoverSpecOf(view.cluster);
  if (view.list !== undefined && view.clusterId !== undefined && view.source.length === 0)
    return 'Done';
  if (phase === 'Aborting' || phase === 'Aborted') {
    if (!hasLeft(view)) return 'Aborting';
    return phase === 'Aborted' && stage !== 'Abort' && !isDeleted(view) ? 'Checking' : 'Aborted';
  }
  if (isDeleted(view)) return 'Aborting';
  // Without a list, it is unknown whether the last removal took effect.
  const isUndoable =
    phase !== 'HandingOver' || (view.list !== undefined && !isPastReturn(takeover));
  if (stage === 'Abort' && isUndoable) return 'Aborting';
  if (phase === 'HandingOver') return phase;
  if (!hasJoined(view)) return 'Joining';
  return stage === 'HandOver' && phase === 'Joined' ? 'HandingOver' : 'Joined';
}

function isDeleted({ cluster }: ClusterView): boolean {
  return cluster.metadata.deletionTimestamp !== undefined;
}

/** True if nothing of ours is left in the source. Without a cluster ID, nothing was ever added. */
export function hasLeft(view: ClusterView): boolean {
  const { members, orphans, clusterId } = view;
  return (
    clusterId === undefined ||
    members.length + orphans.length + switchServicesBack(view).length === 0
  );
}

/**
 * How many more of our members may vote before the handover; negative if too many do.
 *
 * The source has to form a quorum alone, so that it works on if all our members fail or are taken
 * away. With `n` more voters that is `source > (voters + n) / 2`, or `n <= 2 * source - voters -
 * 1`. Before any of ours votes, `voters` equals `source`:
 *
 *    source   ours that may vote   quorum
 *    1        0                    1 of 1
 *    3        2                    3 of 5
 *    5        4                    5 of 9
 */
export function spareVotes({ source, counts }: ClusterView): number {
  return 2 * votersOf(source).length - counts.voters - 1;
}

function hasJoined(view: ClusterView): boolean {
  const listed = view.members.filter((member) => member.listed !== undefined);
  const isWell = listed.every((member) => member.isHealthy && !isLeaving(member));
  if (view.list === undefined || !isWell || spareVotes(view) < 0) return false;
  const isWaiting = listed.some(
    (member) => member.listed?.isLearner && member.object.status?.verified,
  );
  return stayingVoters(view).length >= view.spec.replicas || (isWaiting && spareVotes(view) === 0);
}
