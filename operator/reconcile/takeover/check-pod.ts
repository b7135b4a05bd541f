// Runs the Pod that checks a takeover's source from a member's position, and reads its report.

import type { SourceReport } from '../../../lib/base/source-report.ts';
import type { PodStatus } from '../../api/kube-objects.ts';
import { ANNOTATION_APPLIED_HASH } from '../../api/labels.ts';
import { MESSAGE_LENGTH_MAX } from '../../api/limits.ts';
import type { TakeoverObstacle } from '../../api/takeover.ts';
import { parseTime } from '../../api/time.ts';
import { type Action, normal } from '../../model/action.ts';
import type { ListedMember } from '../../model/observed.ts';
import { buildCheckPod } from '../../specs/takeover.ts';
import type { ClusterView } from '../view/view.ts';

/**
 * A failed check of a takeover's source runs again after this time, since the source may change.
 */
const CHECK_AGAIN_MS = 45_000;

export interface PodCheck extends Partial<Pick<SourceReport, 'quotaBytes'>> {
  readonly obstacles: readonly TakeoverObstacle[];
  readonly actions: readonly Action[];
  readonly pending?: string;
}

export function checkFromPod(view: ClusterView, entries: readonly ListedMember[]): PodCheck {
  const { cluster, context, observed, nowMs } = view;
  const { agentImage: image = '', checkPod: seen } = observed.takeover ?? {};
  const peerUrls = entries.flatMap((entry) => entry.peerUrls).sort();
  const pod = buildCheckPod(context, { cluster, image, peerUrls });
  const { name, annotations } = pod.metadata;
  // The last findings stay while the same check runs again.
  const isEdited = cluster.status?.observedGeneration !== cluster.metadata.generation;
  const obstacles = (cluster.status?.takeover?.obstacles ?? []).filter(
    ({ fromPod }) => fromPod && !isEdited,
  );
  const problem = seen?.status?.problem;
  const running = {
    obstacles,
    actions: [],
    pending: `the Pod ${name}${problem ? ` (${problem})` : ''}`,
  };
  if (observed.headlessService === undefined || observed.clientService === undefined) {
    return { ...running, pending: "the cluster's Services: see the condition Applied" };
  }
  if (seen === undefined) {
    const event = normal('PodCreated', `started ${name}, which checks the source`);
    return { ...running, actions: [{ kind: 'createAgent', pod, event }] };
  }
  const { metadata, status } = seen;
  if (metadata.annotations?.[ANNOTATION_APPLIED_HASH] !== annotations?.[ANNOTATION_APPLIED_HASH]) {
    return { ...running, actions: removeCheckPod(view) };
  }
  if (status?.agentExitCode === undefined && status?.phase !== 'Failed') return running;
  const report = readReport(status);
  const isOld = nowMs - (parseTime(metadata.creationTimestamp) ?? 0) >= CHECK_AGAIN_MS;
  return { ...report, actions: report.obstacles.length > 0 && isOld ? removeCheckPod(view) : [] };
}

function readReport({
  agentExitCode,
  report = '',
  problem = '',
}: PodStatus): Omit<PodCheck, 'actions'> {
  const clip = ({ check, message }: TakeoverObstacle): TakeoverObstacle => ({
    check,
    message: message.slice(0, MESSAGE_LENGTH_MAX),
    fromPod: true,
  });
  try {
    const { obstacles, quotaBytes }: SourceReport = JSON.parse(report);
    return { obstacles: obstacles.map(clip), quotaBytes };
  } catch {
    const message = `the check ended with code ${agentExitCode ?? 'unknown'}, and will run again: ${report || problem}`;
    return { obstacles: [clip({ check: 'Pod', message })] };
  }
}

export function removeCheckPod({ observed }: ClusterView): readonly Action[] {
  const { name, uid = '', deletionTimestamp } = observed.takeover?.checkPod?.metadata ?? {};
  if (name === undefined || deletionTimestamp !== undefined) return [];
  const event = normal('PodDeleted', `deleted ${name}: its check is over`);
  return [{ kind: 'deleteAgent', name, uid, chain: name, event }];
}
