// The first phase of a restore in place: while the members serve, a Pod fetches the backup into the
// volume of the future first member and verifies it. A failure in this phase stops no member.

import { USED_VOLUME } from '../../../lib/base/used-volume.ts';
import type { PersistentVolumeClaim, Pod } from '../../api/kube-objects.ts';
import { ANNOTATION_VOLUME_UID } from '../../api/labels.ts';
import { parseDuration, parseTime } from '../../api/time.ts';
import { type Action, inChain, normal, warning } from '../../model/action.ts';
import { buildFetchAgent } from '../../specs/restoring-pod.ts';
import { agentEnd, restoredBy, whyUnproven } from '../backups/report.ts';
import { highestRevision, type Restoring, sourceOfRestoring } from '../backups/restore.ts';
import { ownLogin } from '../users/auth.ts';
import { ARCHIVE_WRITE_MS, RESTORE_REFUSALS_MAX, RESTORE_START_MS_MAX } from '../view/limits.ts';
import { outcomeOf } from '../view/outcomes.ts';
import type { ClusterView } from '../view/view.ts';
import { firstPlace } from './restore-state.ts';
import {
  buildStagedClaim,
  claimFailure,
  reconcileStagedClaims,
  stagedClaim,
} from './restore-volumes.ts';

export type FetchState = { readonly message: string } & (
  | { readonly kind: 'working'; readonly action?: Action }
  | { readonly kind: 'verified'; readonly volumeUID: string }
  | { readonly kind: 'failed' }
);

/** Runs as upkeep, alongside the cluster's other work. */
export function reconcileRestoreObjects(view: ClusterView): readonly Action[] {
  const restoring = view.cluster.status?.restoring;
  const state = restoring?.phase === 'Fetching' ? fetchState(view, restoring) : undefined;
  const next = state?.kind === 'working' && state.action !== undefined ? [state.action] : [];
  return [
    // First, since the report of a Pod may be the reason to keep its claim.
    ...reconcileStagedClaims(view),
    ...removeFetchPods(view, fetchPod(view)),
    ...inChain('restore', next),
  ];
}

export function removeFetchPods({ observed }: ClusterView, kept?: Pod): readonly Action[] {
  return (observed.restorePods ?? [])
    .filter((pod) => pod !== kept && pod.metadata.deletionTimestamp === undefined)
    .map(({ metadata: { name, uid = '' } }) => {
      const event = normal('PodDeleted', `deleted ${name}: it is no longer needed`);
      return { kind: 'deleteAgent', name, uid, chain: name, event };
    });
}

/** Matched by volume UID, so that a report on a since deleted volume is ignored. */
export function fetchPod(view: ClusterView): Pod | undefined {
  const restoring = view.cluster.status?.restoring;
  if (restoring?.phase !== 'Fetching') return undefined;
  const { uid, deletionTimestamp } = stagedClaim(view, restoring)?.metadata ?? {};
  if (uid === undefined || deletionTimestamp !== undefined) return undefined;
  return view.observed.restorePods?.find(
    ({ metadata }) => metadata.annotations?.[ANNOTATION_VOLUME_UID] === uid,
  );
}

export function fetchState(view: ClusterView, restoring: Restoring): FetchState {
  const claim = stagedClaim(view, restoring);
  if (claim === undefined) return create(view, claimAction(view, restoring));
  const { name, uid = '', deletionTimestamp } = claim.metadata;
  if (deletionTimestamp !== undefined) return { kind: 'failed', message: `${name} was deleted` };
  const pod = fetchPod(view);
  if (pod === undefined) {
    return awaitArchive(view, restoring) ?? create(view, podAction(view, restoring, claim));
  }
  const end = agentEnd(pod);
  if (end?.isSuccess === true) {
    const doubt = whyUnproven(restoredBy(pod), restoring.source ?? {});
    if (doubt !== undefined) return { kind: 'failed', message: claimFailure(name, doubt) };
    return { kind: 'verified', volumeUID: uid, message: `verified the data in ${name}` };
  }
  if (pod.metadata.deletionTimestamp !== undefined) {
    return { kind: 'working', message: `waiting for ${pod.metadata.name} to end, to start over` };
  }
  if (end === undefined) return follow(view, pod);
  const why = end.report.trim();
  return { kind: 'failed', message: why.startsWith(USED_VOLUME) ? claimFailure(name, why) : why };
}

function follow({ nowMs }: ClusterView, { metadata, status }: Pod): FetchState {
  const { phase = 'Pending', problem } = status ?? {};
  if (phase === 'Running' && problem === undefined) {
    return { kind: 'working', message: `${metadata.name} is fetching and verifying the data` };
  }
  const message = `${metadata.name} has not started${problem === undefined ? '' : `: ${problem}`}`;
  const waitedMs = nowMs - (parseTime(metadata.creationTimestamp) ?? nowMs);
  return { kind: waitedMs > RESTORE_START_MS_MAX ? 'failed' : 'working', message };
}

/** A moment that has just passed is not in the archive yet. */
function awaitArchive({ spec, nowMs }: ClusterView, { source }: Restoring): FetchState | undefined {
  const timeMs = parseTime(source?.toTime);
  const intervalMs = parseDuration(spec.archive?.interval ?? '0s') ?? 0;
  if (timeMs === undefined || nowMs >= timeMs + intervalMs + ARCHIVE_WRITE_MS) return undefined;
  return { kind: 'working', message: `waiting for the archive to reach ${source?.toTime}` };
}

function create({ observed }: ClusterView, action: Action): FetchState {
  const { refusal, attempts = 0, object } = outcomeOf(observed.outcomes, action) ?? {};
  if (refusal === undefined)
    return { kind: 'working', action, message: 'preparing the new volume' };
  const message = `${object} is refused: ${refusal.message}`;
  const isHopeless = refusal.isFinal && attempts >= RESTORE_REFUSALS_MAX;
  return isHopeless ? { kind: 'failed', message } : { kind: 'working', action, message };
}

function claimAction(view: ClusterView, { member = '' }: Restoring): Action {
  const claim = buildStagedClaim(view, member);
  const { name } = claim.metadata;
  return {
    kind: 'createClaim',
    claim,
    event: normal('VolumeCreated', `created the volume ${name} for the restored data`),
    refusal: warning('VolumeNotCreated', `${name} was not created`),
  };
}

function podAction(view: ClusterView, restoring: Restoring, claim: PersistentVolumeClaim): Action {
  const request = {
    place: firstPlace(view, restoring.member ?? ''),
    source: sourceOfRestoring(restoring.source ?? {}),
    image: view.observed.restoring?.agentImage ?? '',
    login: ownLogin(view),
    seenRevision: highestRevision(view),
  };
  const pod = buildFetchAgent(request, claim, view.context);
  return {
    kind: 'createAgent',
    pod,
    event: normal('PodCreated', `started ${pod.metadata.name} to fetch ${restoring.request}`),
    refusal: warning('PodNotCreated', `${pod.metadata.name} was not started`),
  };
}
