// Builds the Pod of a first member that starts from a backup: the normal Pod with an init container
// that restores the data. If restarted, that container leaves existing data unchanged. Once the
// member has booted, its next Pod is a normal one.

import { OPERATOR_USER } from '../api/auth.ts';
import type { BucketSpec } from '../api/etcd-backup.ts';
import { fingerprint } from '../api/hash.ts';
import type { PassedOn, PersistentVolumeClaim, Pod } from '../api/kube-objects.ts';
import {
  ANNOTATION_APPLIED_HASH,
  ANNOTATION_VOLUME_UID,
  clusterLabels,
  RESTORE_COMPONENT,
} from '../api/labels.ts';
import { QUOTA_BYTES_DEFAULT } from '../api/limits.ts';
import { clusterToken, DATA_MOUNT, type MemberPlace, PORTS, peerUrl } from '../api/names.ts';
import { parseQuantity } from '../api/quantity.ts';
import type { AgentPod } from '../model/backups.ts';
import { agentSettings } from './agent-settings.ts';
import { type Agent, agentContainer, agentPod } from './backup-pod.ts';
import { bucketAccess } from './bucket-access.ts';
import { type ClusterContext, ownerOf } from './context.ts';

const DATA = { name: 'data', mountPath: DATA_MOUNT } as const;

/** A backup, or a moment of an archive, and where it is. */
export interface RestoreSource {
  readonly bucket: BucketSpec;
  readonly file?: string;
  readonly toTime?: string;
  readonly sha256?: string;
  readonly keepsRevision?: boolean;
  /** Used only for a separate fetch Pod. A member's Pod keeps its own account. */
  readonly serviceAccountName?: string;
}

export function withRestore(pod: Pod, request: RestoreRequest, context: ClusterContext): Pod {
  const annotations = {
    ...pod.metadata.annotations,
    [ANNOTATION_APPLIED_HASH]: fingerprint(context.spec.backupPods ?? {}),
  };
  const marked = { ...pod, metadata: { ...pod.metadata, annotations } };
  return withAgent(marked, restoreAgent(request, context), context);
}

/** For the survivor of a lost quorum, before it serves: ctl/backup/raise-revision.ts. */
export function withRaisedRevision(
  pod: Pod,
  { place, image }: Omit<RestoreRequest, 'source'>,
  context: ClusterContext,
): Pod {
  const scratch = { name: 'recovery-scratch', mountPath: '/scratch' };
  const args = [
    'raise-revision',
    ...memberArgs(place, context),
    '--bump-revision=auto',
    `--scratch=${scratch.mountPath}`,
  ];
  const volumes = [{ name: scratch.name, emptyDir: {} }];
  const access = { args: [], env: [], volumes, mounts: [DATA, scratch] };
  return withAgent(pod, { image, args, access, settings: agentSettings(context.spec) }, context);
}

function memberArgs(
  place: MemberPlace,
  { name, namespace, uid }: ClusterContext,
): readonly string[] {
  return [
    `--directory=${DATA_MOUNT}`,
    `--member=${place.member}`,
    `--peer-url=${peerUrl(place)}`,
    `--initial-cluster-token=${clusterToken(namespace, name, uid)}`,
  ];
}

function withAgent(pod: Pod, agent: Agent, { spec }: ClusterContext): Pod {
  // A quota or LimitRange that admits the member admits a container with the member's resources.
  const resources = spec.backupPods?.resources ?? spec.resources;
  const container = agentContainer({ ...agent, settings: { ...agent.settings, resources } });
  return {
    ...pod,
    spec: {
      ...pod.spec,
      initContainers: [container, ...(pod.spec.initContainers ?? [])],
      volumes: [...pod.spec.volumes, ...agent.access.volumes],
    },
  };
}

/**
 * The same container in a Pod of its own, for a member that does not exist yet. The container in
 * that member's Pod then finds the data in place.
 */
export function buildFetchAgent(
  request: RestoreRequest,
  { metadata: { name: claimName, uid = '' } }: PersistentVolumeClaim,
  context: ClusterContext,
): AgentPod {
  const agent = restoreAgent(request, context);
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName } }, ...agent.access.volumes];
  const metadata = {
    name: `${request.place.member}-restore`,
    namespace: context.namespace,
    labels: clusterLabels(context.name, RESTORE_COMPONENT),
    annotations: { [ANNOTATION_VOLUME_UID]: uid },
    ownerReferences: ownerOf(context),
  };
  return agentPod(metadata, { ...agent, access: { ...agent.access, volumes } });
}

/** Identifies what a Pod is to do. The revision that it must exceed rises with every write. */
export function withoutSeenRevision({ spec }: AgentPod): string {
  return JSON.stringify(spec).replace(/"--seen-revision=\d+"/, '');
}

function restoreAgent(
  { place, source, image, login, seenRevision }: RestoreRequest,
  context: ClusterContext,
): Agent {
  const { spec } = context;
  const access = bucketAccess(source.bucket);
  // Optional, so that a missing Secret is reported as a missing key, and blocks no plain restore.
  const identities = identitySecrets(spec).map((secretName, i) => ({
    name: `restore-identity-${i}`,
    secret: { secretName, optional: true },
  }));
  const mounts = identities.map(({ name }) => ({
    name,
    mountPath: `/etc/${name}`,
    readOnly: true,
  }));
  const quota = parseQuantity(spec.options.quotaBackendBytes ?? '') ?? QUOTA_BYTES_DEFAULT;
  const args = [
    'restore',
    ...(source.toTime === undefined ? [source.file ?? ''] : [`--to-time=${source.toTime}`]),
    ...memberArgs(place, context),
    `--bump-revision=${source.keepsRevision === true ? 0 : 'auto'}`,
    ...(seenRevision ? [`--seen-revision=${seenRevision}`] : []),
    `--quota-bytes=${quota}`,
    `--listen-metrics-url=http://0.0.0.0:${PORTS.metrics}`,
    ...(source.sha256 === undefined ? [] : [`--sha256=${source.sha256}`]),
    ...mounts.map(({ mountPath }) => `--age-identity-file=${mountPath}`),
  ];
  const { serviceAccountName } = source;
  const settings = agentSettings(spec, serviceAccountName ? { pod: { serviceAccountName } } : {});
  // An archive is read with the credentials and the proxy that members write it with.
  const keys = (source.toTime === undefined ? [] : (spec.pod.env ?? [])).filter(
    ({ name: key }) =>
      /^(?:AWS_|AZURE_|(?:HTTPS?|NO)_PROXY$)/i.test(String(key)) &&
      !settings.env.some((own) => own['name'] === key),
  );
  return {
    image,
    args,
    access: {
      ...access,
      env: [...access.env, ...adminEnv(login)],
      volumes: [...access.volumes, ...identities],
      mounts: [DATA, ...access.mounts, ...mounts],
    },
    settings: { ...settings, env: [...keys, ...settings.env] },
  };
}

/** The Secrets with the age keys that a restore may use. */
export function identitySecrets({
  backupPods,
  archive,
}: ClusterContext['spec']): readonly string[] {
  const refs = [backupPods?.identitySecretRef, archive?.encryption?.identitySecretRef];
  return [...new Set(refs.flatMap((ref) => ref?.name ?? []))];
}

function adminEnv(login: string | undefined): readonly PassedOn[] {
  if (login === undefined) return [];
  return [
    { name: 'ETCD_TS_ADMIN_USER', value: OPERATOR_USER },
    {
      name: 'ETCD_TS_ADMIN_PASSWORD',
      valueFrom: { secretKeyRef: { name: login, key: 'password' } },
    },
  ];
}

export interface RestoreRequest {
  /** The Secret with the password of the operator's user, which is added to the restored users. */
  readonly login?: string | undefined;
  /** The highest known revision of the cluster that the restore replaces. */
  readonly seenRevision?: number;
  readonly place: MemberPlace;
  readonly source: RestoreSource;
  /** Image with etcd-ts-backup. */
  readonly image: string;
}
