// The init container that prepares a member's volume. It is not part of the Pod's fingerprint, so
// neither adding nor dropping it rolls a cluster.
import type { Pod } from '../api/kube-objects.ts';
import { DATA_MOUNT, VOLUME_CONTAINER } from '../api/names.ts';
import { isCurrentImage } from '../api/versions.ts';
import { REPORT_FILE } from './backup-pod.ts';

/**
 * Only for this release's image: others may lack the command, and their nodes may have no access to
 * ours. It uses the member's settings, so that admission policies accept both.
 */
export function withVolumeCheck(pod: Pod): Pod {
  const [{ image, imagePullPolicy, resources, securityContext }] = pod.spec.containers;
  if (!isCurrentImage(image)) return pod;
  const args = ['claim-volume', `--directory=${DATA_MOUNT}`, `--member=${pod.metadata.name}`];
  const container = {
    name: VOLUME_CONTAINER,
    image,
    imagePullPolicy,
    command: ['etcd-ts-backup'],
    args: [...args, `--report=${REPORT_FILE}`],
    ...(resources && { resources }),
    volumeMounts: [{ name: 'data', mountPath: DATA_MOUNT }],
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext,
  };
  // Runs last, since a user's init container may have to make the volume writable.
  const initContainers = [...(pod.spec.initContainers ?? []), container];
  return { ...pod, spec: { ...pod.spec, initContainers } };
}
