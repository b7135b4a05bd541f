// Owns starting a cluster again from a backup, in the place of the data it has. A person asks for
// it by an annotation with the name of an EtcdBackup.
//
//    asked for        -> after a dry run of a Pod, noted in the status; then the request is taken off
//    taken off        -> the cluster sleeps, as with spec.replicas 0 (hibernation.ts)
//    nothing runs     -> its members are out for good; their volumes are kept, and never started again
//    nobody is left   -> the cluster ID goes, and the cluster is born from the backup (restore.ts)
import type { EtcdCluster, EtcdClusterStatus, ResolvedSpec } from '../api/etcd-cluster.ts';
import { ANNOTATION_RESTORE } from '../api/labels.ts';
import { type Action, normal, warning } from '../model/action.ts';
import { membersOfClaims } from './adopt.ts';
import { withoutMarks } from './hibernation.ts';
import { changePhase, type Step } from './step.ts';
import { awaitSuccessor, judgeSuccessor } from './successor.ts';
import type { ClusterView } from './view.ts';

/** While the old members are there, none is wanted. */
export function asleepForRestart({ status }: EtcdCluster, spec: ResolvedSpec): ResolvedSpec {
  const isEnding = status?.restoring !== undefined && status.clusterID !== undefined;
  return isEnding ? { ...spec, replicas: 0 } : spec;
}

/** Why not; undefined when it can be done, or nobody asked. */
function refusalOf(view: ClusterView): string | undefined {
  const { cluster, observed, spec, clusterId, members } = view;
  const name = cluster.metadata.annotations?.[ANNOTATION_RESTORE];
  const { medium } = spec.storage;
  const { status } = observed.restoring?.backup ?? {};
  if (name === undefined) return undefined;
  if (clusterId === undefined) return 'the cluster has not started yet';
  if (medium !== 'Disk')
    return `with storage.medium ${medium} nothing of the old data would be kept`;
  if (status?.phase !== 'Succeeded') return `there is no EtcdBackup ${name} that has been stored`;
  const verdict = judgeSuccessor(view, members[0]?.pod);
  return verdict.kind === 'refused' ? `no Pod could be created: ${verdict.refusal}` : undefined;
}

/** Taken off when it is noted, or refused: it never acts twice. */
export function answerRestartRequest(view: ClusterView): readonly Action[] {
  const { metadata, status } = view.cluster;
  const name = metadata.annotations?.[ANNOTATION_RESTORE];
  if (name === undefined) return [];
  const why = refusalOf(view);
  const event =
    status?.restoring !== undefined
      ? normal('RestoreStarted', `restoring the cluster from ${status.restoring.backupName}`)
      : why === undefined
        ? undefined
        : warning('RestoreRefused', `not restored: ${why}`);
  if (event === undefined) return [];
  const annotation = ANNOTATION_RESTORE;
  return [{ kind: 'answerRequest', annotation, chain: 'restore request', event }];
}

export function beginRestart(view: ClusterView): Step | undefined {
  const { metadata, status } = view.cluster;
  const backupName = metadata.annotations?.[ANNOTATION_RESTORE];
  if (backupName === undefined) return undefined;
  // A request that stayed would restore again, and discard what was written in between.
  if (status?.restoring !== undefined) return wait(`removing the annotation ${ANNOTATION_RESTORE}`);
  if (refusalOf(view) !== undefined) return undefined;
  const [member] = view.members;
  const unchecked = member && awaitSuccessor(view, member, 'Restoring');
  if (unchecked !== undefined) return unchecked;
  return {
    ...wait(`restoring the cluster from ${backupName}`),
    latches: { restoring: { backupName } },
  };
}

/** Once nothing runs any more. */
export function giveMembersUp(view: ClusterView): Step | undefined {
  const { cluster, clusterId, observed, members } = view;
  if (cluster.status?.restoring === undefined || clusterId === undefined) return undefined;
  if (observed.pods.length > 0) return undefined;
  const known = members.filter(({ object }) => object.status?.removed !== true);
  if (known.length === 0) return wait(`releasing the volumes of ${members.length} members`);
  const change = { phase: 'Leaving', leaveReason: 'Removed', removed: true } as const;
  const actions = known.map((member) => {
    const text = `removed ${member.name}: the cluster is being restored from a backup`;
    return changePhase(view, withoutMarks(member), change, warning('MemberRemoved', text));
  });
  // Names are never used twice, those of first members neither.
  const seedsLost = (cluster.status.seedsLost ?? 0) + 1;
  return { ...wait('removing all members'), actions, latches: { seedsLost } };
}

/** Nothing of the old cluster could start again: its ID goes. */
export function isGivenUp(view: ClusterView): boolean {
  const isEnding = view.cluster.status?.restoring !== undefined && view.clusterId !== undefined;
  const isNobodyLeft = view.members.length === 0 && view.observed.pods.length === 0;
  return isEnding && isNobodyLeft && membersOfClaims(view).length === 0;
}

/** Until the cluster is born again. */
export function keptRestoring(
  { cluster, clusterId }: ClusterView,
  { latches }: Step,
): Pick<EtcdClusterStatus, 'restoring'> {
  const { restoring } = cluster.status ?? {};
  const isBorn = clusterId === undefined && latches?.clusterID !== undefined;
  return restoring === undefined || isBorn ? {} : { restoring };
}

function wait(message: string): Step {
  return { actions: [], reason: 'Restoring', message };
}
