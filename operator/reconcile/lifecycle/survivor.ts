// Validates a recovery request, and chooses the member to recover from. The request is refused
// while a quorum responds. It waits while the quorum is uncertain: enough Pods are ready, but the
// operator cannot reach them.

import { ANNOTATION_RECOVER_QUORUM, RECOVER_KEEP_REVISION } from '../../api/labels.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { isVolumeGoing } from '../view/pod-problems.ts';
import { sourceAnswers } from '../view/source.ts';
import { type ClusterView, isJoining, type MemberView } from '../view/view.ts';

const ANY = 'auto';

export type Answer =
  | { readonly kind: 'survivor'; readonly name: string }
  | { readonly kind: 'refused'; readonly why: string };

/** Undefined if there is no request, or if it cannot be decided yet. */
export function answerTo(view: ClusterView): Answer | undefined {
  const value = view.cluster.metadata.annotations?.[ANNOTATION_RECOVER_QUORUM];
  if (value === undefined) return undefined;
  const asked = keepsRevision(view) ? value.slice(0, -RECOVER_KEEP_REVISION.length) : value;
  if (isTakingOver(view.cluster)) return duringTakeover(view, asked);
  if (view.clusterId === undefined) return refused('the cluster has not started yet');
  if (view.list !== undefined) return refused('a quorum answers, and nothing has to be recovered');
  if (!view.isQuorumLost) return undefined;
  if (view.spec.storage.medium !== 'Disk') {
    return refused(`with storage.medium ${view.spec.storage.medium} data is deleted with the Pods`);
  }
  const possible = view.members.filter(hasVoterData);
  if (asked !== ANY) {
    return possible.some(({ name }) => name === asked)
      ? { kind: 'survivor', name: asked }
      : refused(`${asked} is not a voter with its volume`);
  }
  // Committed entries form one sequence, so the highest applied index includes all the others.
  const [best] = possible
    .filter(({ answer }) => answer !== undefined)
    .sort((a, b) => position(b).index - position(a).index || position(b).term - position(a).term);
  return best === undefined
    ? refused('no member reports its applied index; name the one to recover from')
    : { kind: 'survivor', name: best.name };
}

export function keepsRevision({ cluster }: ClusterView): boolean {
  const value = cluster.metadata.annotations?.[ANNOTATION_RECOVER_QUORUM] ?? '';
  return value.endsWith(RECOVER_KEEP_REVISION);
}

/**
 * When a source of one member is lost, ours may hold the only copy. The member has to be named,
 * since the operator cannot fence the source.
 */
function duringTakeover(view: ClusterView, asked: string): Answer {
  const { cluster, observed, members, list, spec } = view;
  const source = (cluster.status?.takeover?.source ?? []).filter(
    ({ state }) => state !== 'Removed',
  );
  const isSilent = sourceAnswers(cluster, observed.source).size === 0;
  const copies = members.filter(
    (member) =>
      hasVoterData(member) || (hasData(member) && member.object.status?.verified === true),
  );
  const isLost = source.length === 1 && isSilent && list === undefined;
  const risk = "during a takeover the source's members could form a second cluster";
  if (!isLost || copies.length === 0 || spec.storage.medium !== 'Disk')
    return refused(`${risk}: start them again`);
  if (copies.some(({ name }) => name === asked)) return { kind: 'survivor', name: asked };
  return refused(
    `${risk}: start ${source[0]?.name} again, or make sure that it never starts, and name the member to recover from: ${copies.map(({ name }) => name).join(' or ')}`,
  );
}

function hasVoterData(member: MemberView): boolean {
  return !isJoining(member) && member.answer?.isLearner !== true && hasData(member);
}

function hasData(member: MemberView): boolean {
  const { isBooted, isVolumeLost, isForeign, object } = member;
  const isKept = isBooted && !isVolumeLost && !isVolumeGoing(member);
  return isKept && !isForeign && object.status?.removed !== true;
}

function position({ answer }: MemberView): { readonly index: number; readonly term: number } {
  return { index: answer?.raftAppliedIndex ?? 0, term: answer?.raftTerm ?? 0 };
}

function refused(why: string): Answer {
  return { kind: 'refused', why };
}
