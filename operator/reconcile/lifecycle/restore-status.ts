// Carries the status fields of restores in place from one round to the next.
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { ANNOTATION_RESTORE } from '../../api/labels.ts';
import { EARLIER_CLUSTERS_MAX } from '../../api/limits.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { restoredBy } from '../backups/report.ts';
import { notBootstrapped } from '../backups/restore.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { fetchPod, fetchState } from './restore-fetch.ts';
import { clipped, outcomeOfRestore } from './restore-state.ts';

/** Minimum interval between writes of restore progress, which changes in every round. */
const RESTORE_PROGRESS_MS = 5_000;

type Kept = Pick<
  EtcdClusterStatus,
  'restoring' | 'restoreRequest' | 'lastRestore' | 'earlierClusters'
>;

export function keptRestoring(view: ClusterView, step: Step): Kept {
  const { status = {}, metadata } = view.cluster;
  const { restoreRequest, lastRestore, earlierClusters } = status;
  const { pending: _, ...answered } = restoreRequest ?? { value: '' };
  const isAnnotated = metadata.annotations?.[ANNOTATION_RESTORE] !== undefined;
  return {
    ...(restoreRequest && { restoreRequest: isAnnotated ? restoreRequest : answered }),
    ...(lastRestore && { lastRestore }),
    ...(earlierClusters && { earlierClusters }),
    ...inProgress(view, step),
  };
}

function inProgress(view: ClusterView, { latches, message }: Step): Kept {
  const { restoring, earlierClusters = [] } = view.cluster.status ?? {};
  if (restoring === undefined || latches?.lastRestore !== undefined) return {};
  if (restoring.phase !== 'Starting' || latches?.clusterID === undefined) {
    const now = restoring.phase === 'Fetching' ? fetchState(view, restoring).message : message;
    return { restoring: { ...restoring, message: clipped(now) } };
  }
  const { file, revision, hash } = latches.restored ?? {};
  const lastRestore =
    file === undefined
      ? outcomeOfRestore(
          view,
          'Failed',
          'the cluster runs on data that was not compared with the backup; request the restore again',
        )
      : outcomeOfRestore(
          view,
          'Restored',
          `restored from ${file} at revision ${revision}, hash ${hash}`,
        );
  const { clusterID } = restoring.previous ?? {};
  const { archived } = restoring;
  const ended =
    clusterID === undefined
      ? []
      : [{ clusterID, until: formatTime(view.nowMs), ...(archived && { archived }) }];
  return {
    lastRestore,
    earlierClusters: [...earlierClusters, ...ended].slice(-EARLIER_CLUSTERS_MAX),
  };
}

/**
 * Reported until the data is restored. Keeps the last report while the container is too busy to
 * respond.
 */
export function restoreProgressIn(view: ClusterView): Pick<EtcdClusterStatus, 'restoreProgress'> {
  const { cluster, observed, nowMs } = view;
  const pod = fetchPod(view) ?? notBootstrapped(view)?.pod;
  if (pod === undefined || restoredBy(pod) !== undefined) return {};
  const before = cluster.status?.restoreProgress;
  const progress = observed.restoring?.progress;
  const isRecent = nowMs - (parseTime(before?.time) ?? 0) < RESTORE_PROGRESS_MS;
  if (progress === undefined || (isRecent && progress.phase === before?.phase)) {
    return before === undefined ? {} : { restoreProgress: before };
  }
  return { restoreProgress: { ...progress, time: formatTime(nowMs) } };
}
