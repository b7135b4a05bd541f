// Recovers from a lost quorum, on request only. The operator never starts a recovery itself,
// because writes that only the lost members had are lost permanently.
//
//    requested             -> the member to recover is selected  (survivor.ts)          Fencing
//    others are recorded   -> removed: Pods are deleted, volumes are kept
//    Pods remain           -> wait indefinitely; the survivor's Pod is deleted last     Forcing
//    it was not forced yet -> its revision is raised, and it is started once as a cluster of its own
//    it answers, or ended  -> that Pod is replaced by the normal one                    Restarting
//    it serves             -> the others join anew, as learners (scale.ts)              Done
//    it does not           -> report; needs a new request                               Failed
//
// A Terminating Pod may still run on an unreachable node, and two such Pods can form a quorum of
// the old cluster. Split brain is ruled out only when all of them are gone.
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { ANNOTATION_RECOVER_QUORUM } from '../../api/labels.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import { forcedPod, isForcedPod } from '../../specs/forced-pod.ts';
import { sealedCluster } from '../../specs/initial-cluster.ts';
import { buildPod } from '../../specs/pod.ts';
import { withRaisedRevision } from '../../specs/restoring-pod.ts';
import { awaitDryRun } from '../checks/pod-dry-run.ts';
import { deletePod } from '../objects/pods.ts';
import { memberOfUrls } from '../view/identity.ts';
import { isVolumeGoing, withSymptom } from '../view/pod-problems.ts';
import { changePhase, type Step, withoutMarks } from '../view/step.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { answerTo, keepsRevision } from './survivor.ts';

/** A cluster of one elects itself in seconds. */
const ALONE_DEADLINE_MS = 60_000;

type Recovery = NonNullable<EtcdClusterStatus['recovery']>;

/** Removes the annotation as soon as the request is handled, so that it is not handled twice. */
export function answerRecoveryRequest(view: ClusterView): readonly Action[] {
  const { cluster } = view;
  if (cluster.metadata.annotations?.[ANNOTATION_RECOVER_QUORUM] === undefined) return [];
  const recovery = inProgress(view);
  const answer = answerTo(view);
  const event =
    recovery !== undefined
      ? normal('RecoveryStarted', `recovering the quorum from ${recovery.survivor}`)
      : answer?.kind === 'refused'
        ? warning('RecoveryRefused', `the quorum is not recovered: ${answer.why}`)
        : undefined;
  if (event === undefined) return [];
  const annotation = ANNOTATION_RECOVER_QUORUM;
  return [{ kind: 'answerRequest', annotation, chain: 'recovery request', event }];
}

export function recoverQuorum(view: ClusterView): Step | undefined {
  const recovery = inProgress(view);
  if (recovery === undefined) {
    const answer = answerTo(view);
    if (answer?.kind !== 'survivor') return undefined;
    const started = formatTime(view.nowMs);
    const begun = { survivor: answer.name, phase: 'Fencing', started } as const;
    const kept = keepsRevision(view) ? { keepsRevision: true } : {};
    return enter(view, { ...begun, ...kept, phaseSince: started }, 'Fencing');
  }
  const survivor = view.members.find(({ name }) => name === recovery.survivor);
  if (survivor === undefined || survivor.isVolumeLost) {
    return fail(view, recovery, 'it has lost its record or its volume');
  }
  switch (recovery.phase) {
    case 'Fencing':
      return fence(view, recovery, survivor);
    case 'Forcing':
      return force(view, recovery, survivor);
    default:
      return restart(view, recovery, survivor);
  }
}

function inProgress({ cluster }: ClusterView): Recovery | undefined {
  const recovery = cluster.status?.recovery;
  return recovery?.phase === 'Done' || recovery?.phase === 'Failed' ? undefined : recovery;
}

function fence(view: ClusterView, recovery: Recovery, survivor: MemberView): Step {
  const others = view.members.filter(({ name }) => name !== survivor.name);
  const known = others.filter(({ object }) => object.status?.removed !== true);
  if (view.list !== undefined && known.length === others.length) {
    return fail(view, recovery, 'the quorum is restored');
  }
  if (known.length > 0) {
    return wait(
      `removing ${known.map(({ name }) => name).join(', ')}`,
      known.map((member) => abandon(view, member, survivor.name)),
    );
  }
  const pods = view.observed.pods.filter(({ metadata }) => metadata.name !== survivor.name);
  if (pods.length > 0) {
    const names = pods.map(({ metadata }) => metadata.name).join(', ');
    const running = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    return wait(
      `waiting for the Pods of ${names} to end; if a node is permanently gone, delete its Node`,
      running.map((pod) => deletePod(pod, `the quorum is recovered from ${survivor.name}`)),
    );
  }
  const { pod } = survivor;
  if (pod === undefined) return enter(view, recovery, 'Forcing');
  if (isVolumeGoing(survivor)) {
    return fail(view, recovery, 'its volume is being deleted, and will be lost with its Pod');
  }
  const refused = awaitDryRun(view, survivor, 'RecoveringQuorum');
  return refused ?? wait(`stopping ${survivor.name}`, stop(survivor));
}

/** Removes the member permanently. Its volume is kept, but never used again. */
function abandon(view: ClusterView, member: MemberView, survivor: string): Action {
  const id = member.object.status?.memberID ?? 'not listed';
  const event = warning(
    'MemberRemoved',
    `removed ${member.name} (${id}): the quorum is recovered from ${survivor}`,
  );
  const change = { phase: 'Leaving', leaveReason: 'Removed', removed: true } as const;
  return changePhase(view, withoutMarks(member), change, event);
}

function force(view: ClusterView, recovery: Recovery, survivor: MemberView): Step {
  const { pod, name, object } = survivor;
  const { started } = recovery;
  if (pod === undefined && object.status?.forcedFor !== started) {
    // Record the attempt first, conditional on the resource version, so that an operator that
    // crashes here or has a stale cache never creates a second forced Pod.
    const event = normal('PhaseChanged', `${name} becomes a single-member cluster`);
    const record = changePhase(view, survivor, { phase: 'Voter', forcedFor: started }, event);
    return wait(`starting ${name} as a single-member cluster`, [
      record,
      startForced(view, recovery, survivor),
    ]);
  }
  const { agentExitCode = 0, report = '' } = pod?.status ?? {};
  if (agentExitCode !== 0) {
    // The member is unchanged, and gets its usual Pod back.
    const failed = fail(view, recovery, `its revision was not raised: ${report.trim()}`);
    return { ...failed, actions: [...failed.actions, ...stop(survivor)] };
  }
  const hasEnded = pod?.status?.phase === 'Failed' || pod?.status?.phase === 'Succeeded';
  const { memberList } = view.observed;
  if (pod === undefined || hasEnded) return enter(view, recovery, 'Restarting');
  if (memberList.kind === 'unknown') {
    return wait(`${withSymptom(view, survivor)} is becoming a single-member cluster`);
  }
  const [entry, ...rest] = memberList.entries;
  const isAlone = entry !== undefined && memberOfUrls(view.context, entry) === name;
  if (!isAlone || rest.length > 0) return wait(`${name} still has other members`);
  // A member that had also lost its log has generated a new ID.
  const { clusterId: clusterID } = memberList;
  const step = enter(view, recovery, 'Restarting');
  return { ...step, latches: { ...step.latches, clusterID } };
}

function startForced(view: ClusterView, recovery: Recovery, { place, name }: MemberView): Action {
  const { context, observed } = view;
  const initialCluster = sealedCluster(place);
  const pod = forcedPod(buildPod(context, { place, role: 'none', initialCluster }));
  const image = observed.restoring?.agentImage ?? '';
  return {
    kind: 'createPod',
    pod: recovery.keepsRevision === true ? pod : withRaisedRevision(pod, { place, image }, context),
    event: normal('PodCreated', `started ${name} as a single-member cluster`),
    refusal: warning('PodNotCreated', `${name} was not started`),
  };
}

/** startMembers creates the normal Pod. */
function restart(view: ClusterView, recovery: Recovery, survivor: MemberView): Step {
  const { pod, name, listed, isHealthy, answer } = survivor;
  if (pod !== undefined && isForcedPod(pod)) return wait(`restarting ${name}`, stop(survivor));
  if (pod !== undefined && listed !== undefined && isHealthy) {
    const event = normal('QuorumRecovered', `recovered from ${name}; new members will join it`);
    return { ...enter(view, recovery, 'Done'), actions: [{ kind: 'recordEvent', event }] };
  }
  const sinceMs = parseTime(recovery.phaseSince) ?? view.nowMs;
  const isLate = answer !== undefined && view.nowMs - sinceMs >= ALONE_DEADLINE_MS;
  if (isLate) return fail(view, recovery, 'it runs, but has no leader; request it again');
  return wait(`waiting for ${name}`);
}

function stop({ pod, name }: MemberView): readonly Action[] {
  const isThere = pod !== undefined && pod.metadata.deletionTimestamp === undefined;
  return isThere ? [deletePod(pod, `the quorum is recovered from ${name}`)] : [];
}

/** The status write is conditional, and the next phase acts only after it has been observed. */
function enter(view: ClusterView, recovery: Recovery, phase: Recovery['phase']): Step {
  const phaseSince = formatTime(view.nowMs);
  return {
    ...wait(`recovering the quorum from ${recovery.survivor}: ${phase}`),
    latches: { recovery: { ...recovery, phase, phaseSince } },
  };
}

function fail(view: ClusterView, recovery: Recovery, why: string): Step {
  const event = warning(
    'RecoveryFailed',
    `the quorum is not recovered from ${recovery.survivor}: ${why}`,
  );
  return { ...enter(view, recovery, 'Failed'), actions: [{ kind: 'recordEvent', event }] };
}

function wait(message: string, actions: readonly Action[] = []): Step {
  return { actions, reason: 'RecoveringQuorum', message };
}
