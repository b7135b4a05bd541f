// The init container that prepares a member's volume. It is not part of the Pod's fingerprint, so
// neither adding nor dropping it rolls a cluster.
import { RELEASE } from '../../lib/base/release.ts';
import type { Pod } from '../api/kube-objects.ts';
import { DATA_MOUNT, VOLUME_CONTAINER } from '../api/names.ts';
import { isOurRepository } from '../api/versions.ts';
import { REPORT_FILE } from './backup-pod.ts';
import { DATA_DIRECTORY } from './etcd-flags.ts';

/** Other images may lack the command, and their nodes may have no access to ours. */
export function canCheckVolume(image: string): boolean {
  const { repository, tag } = partsOf(image);
  return isOurRepository(repository) && tag === `v${RELEASE}`;
}

export function withVolumeCheck(pod: Pod): Pod {
  const [{ image }] = pod.spec.containers;
  const args = ['claim-volume', `--directory=${DATA_MOUNT}`, `--member=${pod.metadata.name}`];
  return canCheckVolume(image) ? withContainer(pod, image, args) : pod;
}

/**
 * Adds swap-back if the Pod's image has this tag. The tool comes from this release, in the members'
 * own repository.
 */
export function withSwapBack(pod: Pod, oldTag: string): Pod {
  const { repository, tag } = partsOf(pod.spec.containers[0].image);
  const args = ['swap-back', `--data-dir=${DATA_DIRECTORY}`];
  return tag === oldTag ? withContainer(pod, `${repository}:v${RELEASE}`, args) : pod;
}

function partsOf(image: string): { readonly repository: string; readonly tag: string } {
  const [, repository = '', tag = ''] = /^([^@]+):([^:@/]+)(?:@|$)/.exec(image) ?? [];
  return { repository, tag };
}

/** Uses the member's settings, so that admission policies that accept the member accept it too. */
function withContainer(pod: Pod, image: string, args: readonly string[]): Pod {
  const [{ imagePullPolicy, resources, securityContext }] = pod.spec.containers;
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
