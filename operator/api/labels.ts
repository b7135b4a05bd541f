// Owns labels and annotations. Selectors use cluster and role only: the rest may change without
// making Pods invisible.

import type { StringMap } from './meta.ts';

export const LABEL_CLUSTER = 'etcd-ts.io/cluster';
export const LABEL_CLUSTER_UID = 'etcd-ts.io/cluster-uid';
export const LABEL_MEMBER = 'etcd-ts.io/member';
/** On a kept volume whose member is gone: it is nobody's any more and is never started again. */
export const LABEL_RELEASED = 'etcd-ts.io/released';
/** Its value on the volume that a restore fills, until a member has booted on it. */
export const RELEASED_FOR_RESTORE = 'restoring';
/** On an EtcdBackup: UID of the EtcdBackupSchedule that made it, and may delete it. */
export const LABEL_SCHEDULE_UID = 'etcd-ts.io/schedule-uid';
/** voter, learner or none. The client Service and the disruption budget select voters. */
export const LABEL_ROLE = 'etcd-ts.io/role';

/** Fingerprint of what a Pod was built from, without what may change while it runs. */
export const ANNOTATION_CONFIG_HASH = 'etcd-ts.io/config-hash';
/** The image asked for. Not read from the Pod's own specification, which webhooks may rewrite. */
export const ANNOTATION_IMAGE = 'etcd-ts.io/image';
/**
 * Read by the container as ETCD_INITIAL_CLUSTER(_STATE) at each of its starts; see
 * specs/initial-cluster.ts.
 */
export const ANNOTATION_INITIAL_CLUSTER = 'etcd-ts.io/initial-cluster';
export const ANNOTATION_INITIAL_CLUSTER_STATE = 'etcd-ts.io/initial-cluster-state';

/**
 * Fingerprint of a Service or a budget as it was applied: what is no longer wanted of it is seen by
 * this alone.
 */
export const ANNOTATION_APPLIED_HASH = 'etcd-ts.io/applied-hash';

/** On a Pod that works on a backup: the number of the attempt. */
export const ANNOTATION_ATTEMPT = 'etcd-ts.io/attempt';

/**
 * On a volume that has returned under its own name with another UID, out of a backup: the UID it
 * had. Somebody vouches that its data is that of the member.
 */
export const ANNOTATION_VOUCHED = 'etcd-ts.io/vouched-for';

/**
 * On an EtcdCluster without a quorum: the member to go on with alone, or "auto". Taken off once it
 * is answered.
 */
export const ANNOTATION_RECOVER_QUORUM = 'etcd-ts.io/recover-quorum';
/** At the end of its value: the revision is not raised. */
export const RECOVER_KEEP_REVISION = ':keep-revision';
/**
 * On an EtcdCluster: what it is to start again from, without the data it has (restore-request.ts).
 * Taken off once it is answered.
 */
export const ANNOTATION_RESTORE = 'etcd-ts.io/restore';
/** On an EtcdCluster: an image tag. Volumes are swapped back before members start with it. */
export const ANNOTATION_SWAP_BACK = 'etcd-ts.io/swap-back';
/** On a claim that was created for a member whose first Pod checks that the volume is unused. */
export const ANNOTATION_EXPECT_EMPTY = 'etcd-ts.io/expect-empty';
/** On a Pod that restores a backup: the UID of the volume that it fills. */
export const ANNOTATION_VOLUME_UID = 'etcd-ts.io/volume-uid';
/** On an EtcdCluster: the generation of spec that is rolled out whatever its window says. */
export const ANNOTATION_IGNORE_WINDOW = 'etcd-ts.io/ignore-window';
/** On an EtcdCluster: a version to upgrade to although etcd's upgrade notes advise against it. */
export const ANNOTATION_ALLOW_UPGRADE = 'etcd-ts.io/allow-upgrade';
/** On an EtcdCluster: another value asks for new certificate authorities. See tls.ts. */
export const ANNOTATION_ROTATE_CA = 'etcd-ts.io/rotate-ca';
/** Fingerprint of the authorities that a Pod found in its files when it was made. */
export const ANNOTATION_AUTHORITIES = 'etcd-ts.io/authorities';

/** On Pods of a cluster with status.endRevokedStreams, which a restore of objects loses. */
export const ANNOTATION_END_REVOKED_STREAMS = 'etcd-ts.io/end-revoked-streams';
/** Changed when a Pod's Secrets have: kubelet looks at all of a Pod whose object changes. */
export const ANNOTATION_FILES = 'etcd-ts.io/files';
/** On a hibernated EtcdCluster: the number of members to resume with. */
export const ANNOTATION_AWAKE = 'etcd-ts.io/replicas-awake';

export type MemberRole = 'voter' | 'learner' | 'none';

/** Labels that everything of one cluster carries. */
export function clusterLabels(cluster: string, component: string): StringMap {
  return {
    'app.kubernetes.io/name': 'etcd',
    'app.kubernetes.io/instance': cluster,
    'app.kubernetes.io/component': component,
    'app.kubernetes.io/managed-by': 'etcd-ts-operator',
    [LABEL_CLUSTER]: cluster,
  };
}

/** Of the Pod that fetches a backup for a restore in place. It is owned as members are. */
export const RESTORE_COMPONENT = 'restore';

export function podSelector(cluster: string): StringMap {
  return { [LABEL_CLUSTER]: cluster, 'app.kubernetes.io/component': 'member' };
}

export function voterSelector(cluster: string): StringMap {
  return { [LABEL_CLUSTER]: cluster, [LABEL_ROLE]: 'voter' };
}

/** "a=1,b=2", as the scale subresource wants it. */
export function selectorText(selector: StringMap): string {
  return Object.entries(selector)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
}
