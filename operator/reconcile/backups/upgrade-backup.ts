// Takes a backup before a change of version or image. If the cluster has an EtcdBackupSchedule, the
// backup uses its settings, and no healthy member is replaced until the backup is stored. Repairs
// do not wait, but a lost Pod is recreated with its previous image. The same applies while the
// upgrade waits for its maintenance window.
import { findCondition } from '../../api/conditions.ts';
import type { EtcdBackup, EtcdBackupSchedule } from '../../api/etcd-backup.ts';
import { API_VERSION } from '../../api/etcd-cluster.ts';
import { canonicalJson, shortSuffix } from '../../api/hash.ts';
import { ANNOTATION_IMAGE, LABEL_CLUSTER } from '../../api/labels.ts';
import { normal } from '../../model/action.ts';
import { isFailing } from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { whyWindowClosed } from '../view/window.ts';

/** Undefined when the upgrade may proceed. */
export function awaitUpgradeBackup(view: ClusterView): Step | undefined {
  const { backups } = view.observed;
  const schedule = scheduleOf(view);
  if (schedule === undefined) return undefined;
  const backup = buildBackup(view, schedule);
  const { name } = backup.metadata;
  const waiting = { reason: 'BackingUp', message: `waiting for EtcdBackup ${name}` } as const;
  const found = backups.find(({ metadata }) => metadata.name === name);
  if (found === undefined) {
    const event = normal('UpgradeBackupCreated', `created EtcdBackup ${name}`);
    return { ...waiting, actions: [{ kind: 'createBackup', backup, event }] };
  }
  const { phase, conditions } = found.status ?? {};
  if (phase === 'Succeeded') return undefined;
  if (phase !== 'Failed') return { ...waiting, actions: [] };
  const why = findCondition(conditions, 'Complete')?.message ?? 'no reason given';
  const message = `EtcdBackup ${name} failed: ${why}`;
  return { actions: [], reason: 'UpgradeBackupFailed', message, isMoving: false };
}

/** The old image, while the new one may not yet run on the member's data; otherwise undefined. */
export function heldImage(view: ClusterView, member: MemberView): string | undefined {
  const image = imageToRecord(view, member);
  return image === view.wantedImage ? undefined : image;
}

/**
 * The image that the member was last healthy with. Cleared as soon as another image may have run,
 * since rolling back may be impossible, and when the member fails, since the new image may fix it.
 */
export function imageToRecord(view: ClusterView, member: MemberView): string | undefined {
  const hasWindow = view.cluster.spec.maintenance?.window !== undefined;
  if ((scheduleOf(view) === undefined && !hasWindow) || isFailing(member)) return undefined;
  const recorded = member.object.status?.image;
  const image = member.pod?.metadata.annotations?.[ANNOTATION_IMAGE] ?? recorded;
  if (image !== recorded && !member.isHealthy) return undefined;
  if (image === view.wantedImage) return image;
  return (whyWindowClosed(view) ?? awaitUpgradeBackup(view)) === undefined ? undefined : image;
}

function scheduleOf({ observed: { schedules } }: ClusterView): EtcdBackupSchedule | undefined {
  const [schedule] = schedules
    .filter(
      ({ spec, metadata }) => spec.suspend !== true && metadata.deletionTimestamp === undefined,
    )
    .sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  return schedule;
}

/**
 * The name is derived from the desired version, so that a restarted operator finds the backup, and
 * from metadata.generation, so that a second upgrade to the same version takes a new one. The
 * backup does not belong to the schedule, whose retention could delete it during the upgrade.
 */
function buildBackup(
  { cluster, context, spec }: ClusterView,
  schedule: EtcdBackupSchedule,
): EtcdBackup {
  const { name, namespace, uid } = context;
  const wanted = canonicalJson([uid, cluster.metadata.generation, spec.version]);
  return {
    apiVersion: API_VERSION,
    kind: 'EtcdBackup',
    metadata: {
      name: `${name}-upgrade-${shortSuffix(wanted)}`,
      namespace,
      labels: { [LABEL_CLUSTER]: name },
    },
    spec: schedule.spec.backup,
  };
}
