// Bootstraps a cluster from a backup (spec.bootstrap.restore). A container in the first member's
// Pod restores the data, and the member starts alone. The cluster ID is latched only when the
// member's key hash matches the backup's. Other members then join as learners, as in any cluster,
// and the field is not read again.

import { bucketIn } from '../../api/etcd-backup.ts';
import type { EtcdClusterSpec, EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import type { Pod } from '../../api/kube-objects.ts';
import { LABEL_ROLE } from '../../api/labels.ts';
import { normal, warning } from '../../model/action.ts';
import { type RestoreSource, withRestore } from '../../specs/restoring-pod.ts';
import { ownLogin } from '../users/auth.ts';
import { withSymptom } from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView, MemberView } from '../view/view.ts';
import { whyNoKey } from './keys.ts';
import { restoredBy, whyUnproven } from './report.ts';

type Restore = NonNullable<NonNullable<EtcdClusterSpec['bootstrap']>['restore']>;

export type Restoring = NonNullable<EtcdClusterStatus['restoring']>;

type Source =
  | { readonly kind: 'found'; readonly source: RestoreSource }
  | { readonly kind: 'missing'; readonly message: string };

/** Undefined for a cluster that starts empty. */
export function sourceOf({ cluster, observed }: ClusterView): Source | undefined {
  const again = cluster.status?.restoring;
  if (again?.source !== undefined)
    return { kind: 'found', source: sourceOfRestoring(again.source) };
  const restore =
    again === undefined ? cluster.spec.bootstrap?.restore : { backupName: again.backupName ?? '' };
  if (restore === undefined) return undefined;
  const { backupName, file, toTime, bumpRevision }: Restore = restore;
  const keepsRevision = bumpRevision === 0;
  if (backupName === undefined) {
    const bucket = bucketIn(restore);
    const what = toTime === undefined ? { file: file ?? '' } : { toTime };
    return { kind: 'found', source: { bucket, ...what, keepsRevision } };
  }
  const { status, spec } = observed.restoring?.backup ?? {};
  if (spec === undefined)
    return { kind: 'missing', message: `there is no EtcdBackup ${backupName}` };
  if (status?.phase !== 'Succeeded' || status.file === undefined) {
    const phase = status?.phase ?? 'Pending';
    return { kind: 'missing', message: `the EtcdBackup ${backupName} is ${phase}` };
  }
  const { sha256 } = status;
  const known = { bucket: spec.bucket, file: status.file, keepsRevision };
  return { kind: 'found', source: { ...known, ...(sha256 === undefined ? {} : { sha256 }) } };
}

/** Delays creating the first member until the backup exists. */
export function awaitBackup(view: ClusterView): Step | undefined {
  const found = sourceOf(view);
  if (found === undefined || view.members.length > 0) return undefined;
  const message = found.kind === 'missing' ? found.message : whyNoKey(view, found.source);
  if (message === undefined) return undefined;
  return { actions: [], reason: 'BackupMissing', message, isMoving: false };
}

/**
 * The only member of a cluster that has no ID and never had clients. A cluster whose status was
 * lost has no ID either, and must not be mistaken for a new one.
 */
export function notBootstrapped({ clusterId, members }: ClusterView): MemberView | undefined {
  const [seed, ...others] = members;
  if (clusterId !== undefined || others.length > 0 || seed?.object.spec.seed !== true)
    return undefined;
  return seed.pod?.metadata.labels?.[LABEL_ROLE] === 'voter' ? undefined : seed;
}

/** Adds the restore to the first member's Pod, until its data is verified against the backup. */
export function fromBackup(view: ClusterView, member: MemberView, pod: Pod): Pod {
  const found = sourceOf(view);
  if (found?.kind !== 'found' || notBootstrapped(view) !== member) return pod;
  const image = view.observed.restoring?.agentImage ?? '';
  const request = { place: member.place, source: found.source, image, login: ownLogin(view) };
  return withRestore(pod, { ...request, seenRevision: highestRevision(view) }, view.context);
}

/** Delays latching the cluster ID until the member has exactly the restored data. */
export function awaitRestored(view: ClusterView): Step | undefined {
  const seed = notBootstrapped(view);
  const found = sourceOf(view);
  if (found === undefined || seed === undefined) return undefined;
  const wait = (message: string): Step => ({ actions: [], reason: 'Restoring', message });
  const restored = seed.pod === undefined ? undefined : restoredBy(seed.pod);
  if (restored === undefined) return wait(`restoring into ${withSymptom(view, seed)}`);
  // An EtcdBackup that was deleted since leaves no name to compare with.
  const source = found.kind === 'found' ? found.source : { file: restored.file || 'the backup' };
  const doubt = whyUnproven(restored, source);
  if (doubt !== undefined) {
    const message = `${seed.name}: ${doubt}`;
    return { actions: [], reason: 'RestoreFailed', message, isMoving: false };
  }
  const { hash } = view.observed.restoring ?? {};
  if (hash === undefined) return wait(`waiting for ${withSymptom(view, seed)} to start`);
  // A member that has run for a while, as before a lost status, can never be compared. The restore
  // container has checked the hash of the directory.
  if (hash === restored.hash || hash === 'compacted') return undefined;
  const message = `${seed.name} does not have the keys of the backup: hash ${hash}, not ${restored.hash}`;
  return { actions: [], reason: 'RestoreFailed', message, isMoving: false };
}

/** The event and the status fields that record the restore when the cluster is bootstrapped. */
export function noteRestored(view: ClusterView): Pick<Step, 'actions' | 'latches'> {
  const { pod } = notBootstrapped(view) ?? {};
  const restored = pod && restoredBy(pod);
  if (sourceOf(view) === undefined || restored === undefined) return { actions: [] };
  const { file, revision } = restored;
  const message = `the cluster starts from ${file} at revision ${revision}`;
  const event =
    view.observed.restoring?.hash === 'compacted'
      ? warning('Restored', `${message}; the member has compacted it, so its hash was not compared`)
      : normal('Restored', message);
  return { actions: [{ kind: 'recordEvent', event }], latches: { restored } };
}

export function sourceOfRestoring(source: NonNullable<Restoring['source']>): RestoreSource {
  return { ...source, bucket: bucketIn(source) };
}

/** Members that do not answer have had at least the revision of the last restore. */
export function highestRevision({ members, cluster }: ClusterView): number {
  const answered = members.map(({ answer, isForeign }) =>
    isForeign ? 0 : (answer?.revision ?? 0),
  );
  return Math.max(cluster.status?.restored?.revision ?? 0, ...answered);
}
