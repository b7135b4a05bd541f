// Builds the Pods that run etcd-ts-backup once to save or delete a backup. They are not Jobs,
// because the planner handles failures and retries (reconcile).
import { adminsOf, callsAsRoot } from '../api/auth.ts';
import { backupFile, type EtcdBackup } from '../api/etcd-backup.ts';
import { API_VERSION, type EtcdCluster } from '../api/etcd-cluster.ts';
import { shortSuffix } from '../api/hash.ts';
import type { PassedOn } from '../api/kube-objects.ts';
import { ANNOTATION_ATTEMPT, clusterLabels } from '../api/labels.ts';
import type { ObjectMeta } from '../api/meta.ts';
import { AGENT_CONTAINER } from '../api/names.ts';
import { callerSecretOf } from '../api/tls.ts';
import type { AgentPod } from '../model/backups.ts';
import { type AgentSettings, agentSettings, withDefaultResources } from './agent-settings.ts';
import { type BucketAccess, bucketAccess } from './bucket-access.ts';

/** The file from which the kubelet reads a container's termination message. */
export const REPORT_FILE = '/dev/termination-log';
const TLS_MOUNT = '/etc/etcd-tls/client';

export interface SaveRequest {
  readonly backup: EtcdBackup;
  readonly cluster: EtcdCluster;
  readonly attempt: number;
  readonly image: string;
}

export function buildSaveAgent({ backup, cluster, attempt, image }: SaveRequest): AgentPod {
  const { endpoints = [] } = cluster.status ?? {};
  const earlier = filesOf(backup, attempt - 1);
  const secretName = callerSecretOf(cluster);
  const [scratch, tls] = ['scratch', 'client-tls'];
  const files = { cacert: 'ca.crt', cert: 'tls.crt', key: 'tls.key' };
  const access = bucketAccess(backup.spec.bucket);
  return backupPod(backup, attempt, {
    image,
    settings: settingsOf(backup, cluster),
    args: [
      'save',
      backupFile(backup, attempt),
      `--endpoints=${endpoints.join(',')}`,
      '--direct',
      '--scratch=/scratch',
      ...(backup.spec.compress === true ? ['--compress'] : []),
      ...(backup.spec.encryption?.recipients ?? []).map((key) => `--age-recipient=${key}`),
      ...(earlier.length === 0 ? [] : [`--replaces=${earlier.join(',')}`]),
      ...(secretName === undefined
        ? []
        : Object.entries(files).map(([flag, file]) => `--${flag}=${TLS_MOUNT}/${file}`)),
    ],
    access: {
      ...access,
      env: [...access.env, ...loginOf(cluster)],
      volumes: [
        ...access.volumes,
        { name: scratch, emptyDir: {} },
        ...(secretName === undefined ? [] : [{ name: tls, secret: { secretName } }]),
      ],
      mounts: [
        ...access.mounts,
        { name: scratch, mountPath: '/scratch' },
        ...(secretName === undefined ? [] : [{ name: tls, mountPath: TLS_MOUNT, readOnly: true }]),
      ],
    },
  });
}

/** The credentials for the snapshot request, if members require a password. */
function loginOf(cluster: EtcdCluster): readonly PassedOn[] {
  const [admin] = adminsOf(cluster);
  if (admin?.secret === undefined || callsAsRoot(cluster)) return [];
  const password = { secretKeyRef: { name: admin.secret, key: 'password' } };
  return [
    { name: 'ETCDCTL_USER', value: admin.user },
    { name: 'ETCDCTL_PASSWORD', valueFrom: password },
  ];
}

/** Deletes the files of all attempts. The cluster may be gone by then. */
export function buildDeleteAgent(
  backup: EtcdBackup,
  image: string,
  cluster?: EtcdCluster,
): AgentPod {
  const attempts = backup.status?.attempts ?? 0;
  return backupPod(backup, attempts + 1, {
    image,
    args: ['delete', ...filesOf(backup, attempts)],
    access: bucketAccess(backup.spec.bucket),
    settings: settingsOf(backup, cluster),
  });
}

function settingsOf({ spec }: EtcdBackup, cluster: EtcdCluster | undefined): AgentSettings {
  const { serviceAccountName } = spec;
  const pod = { ...spec.pod, ...(serviceAccountName === undefined ? {} : { serviceAccountName }) };
  return agentSettings(cluster?.spec ?? {}, { ...spec, pod });
}

function filesOf(backup: EtcdBackup, attempts: number): readonly string[] {
  return Array.from({ length: attempts }, (_, index) => backupFile(backup, index + 1));
}

export interface Agent {
  readonly image: string;
  readonly args: readonly string[];
  readonly access: BucketAccess;
  readonly settings: AgentSettings;
}

function backupPod(backup: EtcdBackup, attempt: number, agent: Agent): AgentPod {
  const { name, namespace = 'default', uid = '' } = backup.metadata;
  const metadata = {
    // The Pod of a deleted backup of the same name may still be there.
    name: `${name}-${shortSuffix(uid)}-${attempt}`,
    namespace,
    labels: clusterLabels(backup.spec.clusterName, 'backup'),
    annotations: { [ANNOTATION_ATTEMPT]: String(attempt) },
    ownerReferences: [{ apiVersion: API_VERSION, kind: backup.kind, name, uid, controller: true }],
  };
  return agentPod(metadata, agent);
}

export function agentPod(metadata: ObjectMeta, agent: Agent): AgentPod {
  const { settings, access } = agent;
  const resources = withDefaultResources(settings.resources);
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      ...metadata,
      labels: { ...settings.labels, ...metadata.labels },
      annotations: { ...settings.annotations, ...metadata.annotations },
    },
    spec: {
      ...settings.pod,
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      // Never met, so that a user's Service that selects inherited labels sends no clients here.
      readinessGates: [{ conditionType: 'etcd-ts.io/serves-clients' }],
      containers: [agentContainer({ ...agent, settings: { ...settings, resources } })],
      volumes: access.volumes,
    },
    plainContainers: [agentContainer(agent)],
  };
}

export function agentContainer({ image, args, access, settings }: Agent): PassedOn {
  const taken = new Set(access.env.map(({ name }) => name));
  return {
    name: AGENT_CONTAINER,
    image,
    command: ['etcd-ts-backup'],
    args: [...args, ...access.args, `--report=${REPORT_FILE}`],
    env: [...access.env, ...settings.env.filter(({ name }) => !taken.has(name))],
    resources: settings.resources,
    volumeMounts: access.mounts,
    terminationMessagePath: REPORT_FILE,
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: settings.containerSecurity,
  };
}
