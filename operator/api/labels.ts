// The operator's labels and annotations. Selectors use only a few stable labels, so that the others
// can change without hiding Pods.

import type { StringMap } from './meta.ts';

export const LABEL_CLUSTER = 'etcd-ts.io/cluster';
export const LABEL_CLUSTER_UID = 'etcd-ts.io/cluster-uid';
export const LABEL_MEMBER = 'etcd-ts.io/member';
/** On the retained volume of a removed member. No member is started on it again. */
export const LABEL_RELEASED = 'etcd-ts.io/released';
/** Its value on the volume that a restore fills, until a member has booted on it. */
export const RELEASED_FOR_RESTORE = 'restoring';
/** On an EtcdBackup: UID of the EtcdBackupSchedule that made it, and may delete it. */
export const LABEL_SCHEDULE_UID = 'etcd-ts.io/schedule-uid';
/** voter, learner or none. The client Service and the disruption budget select voters. */
export const LABEL_ROLE = 'etcd-ts.io/role';

/** Fingerprint of a Pod's configuration, excluding fields that may change while it runs. */
export const ANNOTATION_CONFIG_HASH = 'etcd-ts.io/config-hash';
/** The requested image. Webhooks may rewrite the one in the Pod's spec. */
export const ANNOTATION_IMAGE = 'etcd-ts.io/image';
/**
 * Read by the container as ETCD_INITIAL_CLUSTER(_STATE) at each of its starts; see
 * specs/initial-cluster.ts.
 */
export const ANNOTATION_INITIAL_CLUSTER = 'etcd-ts.io/initial-cluster';
export const ANNOTATION_INITIAL_CLUSTER_STATE = 'etcd-ts.io/initial-cluster-state';

/** On a Pod built from the former spec: the version of the Pod that was refused, and why. */
export const ANNOTATION_REFUSED_VERSION = 'etcd-ts.io/refused-version';
export const ANNOTATION_REFUSAL = 'etcd-ts.io/refusal';

/** Fingerprint of a Service or budget as applied: the only way to detect fields to be removed. */
export const ANNOTATION_APPLIED_HASH = 'etcd-ts.io/applied-hash';

/** On a Pod that works on a backup: the number of the attempt. */
export const ANNOTATION_ATTEMPT = 'etcd-ts.io/attempt';

/**
 * On a volume restored from a backup under its old name: its previous UID. With it, an
 * administrator vouches that the volume holds the member's data.
 */
export const ANNOTATION_VOUCHED = 'etcd-ts.io/vouched-for';

/**
 * On an EtcdCluster without a quorum: the member to recover from, or "auto". Removed once the
 * request is handled.
 */
export const ANNOTATION_RECOVER_QUORUM = 'etcd-ts.io/recover-quorum';
/** A suffix of that value: do not raise the revision. */
export const RECOVER_KEEP_REVISION = ':keep-revision';
/**
 * On an EtcdCluster: the source of a restore that replaces its data (restore-request.ts). Removed
 * once the request is handled.
 */
export const ANNOTATION_RESTORE = 'etcd-ts.io/restore';
/** On a claim that was created for a member whose first Pod checks that the volume is unused. */
export const ANNOTATION_EXPECT_EMPTY = 'etcd-ts.io/expect-empty';
/** On an adopted claim: the UID of the deleted EtcdCluster that left it. */
export const ANNOTATION_ADOPTED_FROM = 'etcd-ts.io/adopted-from';
/** On a claim: the URL schemes that its member accepts from clients, and from peers. */
export const ANNOTATION_CLIENT_SCHEME = 'etcd-ts.io/client-scheme';
export const ANNOTATION_PEER_SCHEME = 'etcd-ts.io/peer-scheme';
/** On a claim: whether the operator has enabled authentication in its data. */
export const ANNOTATION_AUTH_ENABLED = 'etcd-ts.io/auth-enabled';
/** On a claim: the name in spec.auth.rootSecretRef. */
export const ANNOTATION_ROOT_SECRET = 'etcd-ts.io/root-secret';
/** On a Secret: the names in the certificates of EtcdUsers (usernames.ts). */
export const ANNOTATION_USERNAMES = 'etcd-ts.io/usernames';
/** On a claim whose contents a restore in place has written and verified. */
export const ANNOTATION_RESTORED = 'etcd-ts.io/restored';
/** On a Pod that restores a backup: the UID of the volume that it fills. */
export const ANNOTATION_VOLUME_UID = 'etcd-ts.io/volume-uid';
/** On an EtcdCluster: a metadata.generation to roll out regardless of the maintenance window. */
export const ANNOTATION_IGNORE_WINDOW = 'etcd-ts.io/ignore-window';
/** On an EtcdCluster: a version to upgrade to although etcd's upgrade notes advise against it. */
export const ANNOTATION_ALLOW_UPGRADE = 'etcd-ts.io/allow-upgrade';
/** On an EtcdCluster: changing the value requests new CAs. See tls.ts. */
export const ANNOTATION_ROTATE_CA = 'etcd-ts.io/rotate-ca';
/** Fingerprint of the CAs in a Pod's files at its creation. */
export const ANNOTATION_AUTHORITIES = 'etcd-ts.io/authorities';

/** On Pods and claims: the record of status.defaultCompaction. */
export const ANNOTATION_COMPACTION = 'etcd-ts.io/default-compaction';
/** A copy of status.defaultQuotaMode. It is also set on claims and on a rolled-back EtcdCluster. */
export const ANNOTATION_QUOTA_MODE = 'etcd-ts.io/default-quota-mode';
/** Updated when a Pod's Secrets change, which makes the kubelet resync the Pod immediately. */
export const ANNOTATION_FILES = 'etcd-ts.io/files';
/** On an EtcdUser's Secret: the keys that the operator keeps there beside the credentials. */
export const ANNOTATION_EXTRA_KEYS = 'etcd-ts.io/extra-keys';
/** On the same Secret: the labels and annotations that come from spec.secretTemplate. */
export const ANNOTATION_EXTRA_METADATA = 'etcd-ts.io/extra-metadata';
/** On an EtcdUser: changing the value requests a new certificate. */
export const ANNOTATION_RENEW = 'etcd-ts.io/renew';
/** On a hibernated EtcdCluster: the number of members to resume with. */
export const ANNOTATION_AWAKE = 'etcd-ts.io/replicas-awake';

/**
 * On a Service that a takeover has switched: the time, and its former selector and ports as JSON.
 */
export const ANNOTATION_SWITCHED_AT = 'etcd-ts.io/switched-at';
export const ANNOTATION_SWITCHED_FROM = 'etcd-ts.io/switched-from';

export type MemberRole = 'voter' | 'learner' | 'none';

/** Labels on all objects of a cluster. */
export function clusterLabels(cluster: string, component: string): StringMap {
  return {
    'app.kubernetes.io/name': 'etcd',
    'app.kubernetes.io/instance': cluster,
    'app.kubernetes.io/component': component,
    'app.kubernetes.io/managed-by': 'etcd-ts-operator',
    [LABEL_CLUSTER]: cluster,
  };
}

/** The component of the Pod that fetches a backup for a restore in place. The cluster owns it. */
export const RESTORE_COMPONENT = 'restore';

export function podSelector(cluster: string): StringMap {
  return { [LABEL_CLUSTER]: cluster, 'app.kubernetes.io/component': 'member' };
}

export function voterSelector(cluster: string): StringMap {
  return { [LABEL_CLUSTER]: cluster, [LABEL_ROLE]: 'voter' };
}

/** "a=1,b=2", the format of the scale subresource. */
export function selectorText(selector: StringMap): string {
  return Object.entries(selector)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
}
