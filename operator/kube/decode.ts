// Converts API server objects to the types of operator/api. Checks the fields that all code relies
// on (name, UID, spec) and strips unused ones. The rest is trusted, because the API server
// validates it, for our kinds against our schemas.
import type { EtcdBackup, EtcdBackupSchedule } from '../api/etcd-backup.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../api/etcd-cluster.ts';
import type { EtcdMember } from '../api/etcd-member.ts';
import type { EtcdUser } from '../api/etcd-user.ts';
import type {
  ContainerStatus,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  PodStatus,
  Service,
} from '../api/kube-objects.ts';
import { type ManagedFields, NOT_OBSERVED, type ObjectMeta } from '../api/meta.ts';
import { AGENT_CONTAINER, VOLUME_CONTAINER } from '../api/names.ts';
import { KubeError } from './kube-error.ts';

export type Json = Readonly<Record<string, unknown>>;

export function isJson(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function recordAt(value: unknown, ...path: readonly string[]): Json {
  let found: unknown = value;
  for (const key of path) found = isJson(found) ? found[key] : undefined;
  return isJson(found) ? found : {};
}

export function textAt(value: Json, key: string): string | undefined {
  const found = value[key];
  return typeof found === 'string' ? found : undefined;
}

export function listAt(value: Json, key: string): readonly Json[] {
  const found = value[key];
  return Array.isArray(found) ? found.filter(isJson) : [];
}

/**
 * Metadata without managedFields, which are as large as the rest of the object: see withManagers.
 */
export function decodeMeta(raw: unknown): ObjectMeta {
  const { managedFields: _, ...metadata } = recordAt(raw, 'metadata');
  if (typeof metadata['name'] !== 'string' || typeof metadata['uid'] !== 'string') {
    throw new KubeError('an object without name or UID');
  }
  // The API server guarantees the type, and the two essential fields were just checked.
  return metadata as unknown as ObjectMeta;
}

export function decodeCluster(raw: unknown): EtcdCluster {
  const cluster = whole<EtcdCluster>(raw, 'etcd-ts.io/v1alpha1', 'EtcdCluster');
  const { spec, status } = cluster;
  const last = status?.lastValidSpec;
  return {
    ...cluster,
    spec: withoutRetired(spec),
    ...(last && { status: { ...status, lastValidSpec: { ...withoutRetired(last) } } }),
  };
}

/** Drops the fields that only earlier releases have. None of them has an effect. */
function withoutRetired(spec: EtcdClusterSpec): EtcdClusterSpec {
  const { monitoring: _, ...kept } = recordAt(spec);
  const { adoptVolumes: __, ...bootstrap } = recordAt(spec, 'bootstrap');
  const { endRevokedStreams: ___, ...auth } = recordAt(spec, 'auth');
  return { ...kept, ...(spec.bootstrap && { bootstrap }), ...(spec.auth && { auth }) };
}

export function decodeMember(raw: unknown): EtcdMember {
  const spec = recordAt(raw, 'spec');
  if (typeof spec['clusterName'] !== 'string') throw new KubeError('a member without a cluster');
  return whole<EtcdMember>(raw, 'etcd-ts.io/v1alpha1', 'EtcdMember');
}

export function decodeBackup(raw: unknown): EtcdBackup {
  return whole<EtcdBackup>(raw, 'etcd-ts.io/v1alpha1', 'EtcdBackup');
}

export function decodeSchedule(raw: unknown): EtcdBackupSchedule {
  return whole<EtcdBackupSchedule>(raw, 'etcd-ts.io/v1alpha1', 'EtcdBackupSchedule');
}

export function decodeUser(raw: unknown): EtcdUser {
  return whole<EtcdUser>(raw, 'etcd-ts.io/v1alpha1', 'EtcdUser');
}

export function decodeClaim(raw: unknown): PersistentVolumeClaim {
  return whole<PersistentVolumeClaim>(raw, 'v1', 'PersistentVolumeClaim');
}

export function decodeService(raw: unknown): Service {
  return withManagers(raw, whole<Service>(raw, 'v1', 'Service'));
}

export function decodeBudget(raw: unknown): PodDisruptionBudget {
  return withManagers(raw, whole<PodDisruptionBudget>(raw, 'policy/v1', 'PodDisruptionBudget'));
}

/** Keeps managedFields, which reveal changes to objects that other writers may add to. */
function withManagers<T extends { readonly metadata: ObjectMeta }>(raw: unknown, object: T): T {
  const managedFields = listAt(recordAt(raw, 'metadata'), 'managedFields').map(
    (entry): ManagedFields => ({
      manager: textAt(entry, 'manager') ?? '',
      operation: entry['operation'] === 'Apply' ? 'Apply' : 'Update',
      fieldsV1: recordAt(entry, 'fieldsV1'),
    }),
  );
  return { ...object, metadata: { ...object.metadata, managedFields } };
}

export function decodePod(raw: unknown): Pod {
  const { status: _, ...pod } = whole<Pod>(raw, 'v1', 'Pod');
  return withEtcdFirst({ ...pod, status: decodePodStatus(recordAt(raw, 'status')) });
}

/** Moves etcd's container to the front, since a service mesh may have injected one before it. */
export function withEtcdFirst(pod: Pod): Pod {
  const all = listAt(recordAt(pod.spec), 'containers');
  const etcd = all.find(({ name }) => name === 'etcd');
  if (etcd === undefined || etcd === all[0]) return pod;
  const containers: unknown = [etcd, ...all.filter((each) => each !== etcd)];
  // The same containers from the API server, in another order.
  return { ...pod, spec: { ...pod.spec, containers: containers as Pod['spec']['containers'] } };
}

const PHASES = ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown'] as const;

function decodePodStatus(status: Json): PodStatus {
  const conditions = listAt(status, 'conditions');
  const is = (type: string, value: string): boolean =>
    conditions.some((condition) => condition['type'] === type && condition['status'] === value);
  const isUnschedulable = conditions.some(
    ({ type, status: value, reason }) =>
      type === 'PodScheduled' && value === 'False' && reason === 'Unschedulable',
  );
  const container = listAt(status, 'containerStatuses').find(({ name }) => name === 'etcd');
  const problem = problemOf(status);
  const podIP = textAt(status, 'podIP');
  return {
    phase: PHASES.find((phase) => phase === status['phase']) ?? 'Unknown',
    ready: is('Ready', 'True'),
    ...(isUnschedulable ? { unschedulable: true } : {}),
    ...(problem === undefined ? {} : { problem }),
    ...(container === undefined ? {} : { container: decodeContainer(container) }),
    ...(podIP === undefined ? {} : { podIP }),
    ...agentOf(status),
  };
}

/** In startup order. */
function containersOf(status: Json): readonly Json[] {
  return [...listAt(status, 'initContainerStatuses'), ...listAt(status, 'containerStatuses')];
}

const OUT_OF_MEMORY = 'OOMKilled: raise its memory limit';

/**
 * The termination message and exit code of the backup container, which may be an init container.
 */
function agentOf(status: Json): Pick<PodStatus, 'report' | 'agentExitCode'> {
  const agent = containersOf(status).find(({ name }) => name === AGENT_CONTAINER);
  const { exitCode, message, reason } = recordAt(agent, 'state', 'terminated');
  // A container that was killed has left no message.
  const report = reason === 'OOMKilled' ? OUT_OF_MEMORY : message;
  return {
    ...(typeof report === 'string' ? { report } : {}),
    ...(typeof exitCode === 'number' ? { agentExitCode: exitCode } : {}),
  };
}

/** Waiting reasons of a container that is starting normally. */
const COMING: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing']);

/** The first problem of the Pod or any of its containers, in startup order. */
function problemOf(status: Json): string | undefined {
  const scheduling = listAt(status, 'conditions').find(
    ({ type, status: value }) => type === 'PodScheduled' && value === 'False',
  );
  const containers = containersOf(status);
  const waiting = containers
    .map((container) => recordAt(container, 'state', 'waiting'))
    .find(({ reason }) => typeof reason === 'string' && !COMING.has(reason));
  const last = containers.find(
    (container) => recordAt(container, 'lastState', 'terminated')['exitCode'] !== undefined,
  );
  const isFailed = status['phase'] === 'Failed';
  const source = isFailed ? status : (scheduling ?? waiting);
  const failure = isFailed ? undefined : ownInitFailure(status);
  // Any other reason to wait, such as a missing Secret, is newer than that failure.
  const isRetrying = source === undefined || source['reason'] === 'CrashLoopBackOff';
  if (failure !== undefined && isRetrying) return failure;
  if (source === undefined) return undefined;
  const parts = [textAt(source, 'reason'), textAt(source, 'message')];
  if (source === waiting && last !== undefined) {
    parts.push(`exit code ${String(recordAt(last, 'lastState', 'terminated')['exitCode'])}`);
  }
  const text = parts.filter((part) => part !== undefined && part !== '').join(': ');
  return text === '' ? undefined : text;
}

/**
 * Returns the same text whether the container has just exited, is backing off or runs again. Only
 * our init containers count: they exit with one sentence, while others may leave arbitrary log
 * output, which does not belong in a status.
 */
function ownInitFailure(status: Json): string | undefined {
  const own = listAt(status, 'initContainerStatuses').find(
    ({ name }) => name === AGENT_CONTAINER || name === VOLUME_CONTAINER,
  );
  const end = ['state', 'lastState']
    .map((state) => recordAt(own, state, 'terminated'))
    .find(({ exitCode }) => exitCode !== undefined);
  if (own === undefined || end === undefined || end['exitCode'] === 0) return undefined;
  const why = end['reason'] === 'OOMKilled' ? OUT_OF_MEMORY : textAt(end, 'message')?.trim();
  return `container ${own['name']} failed with exit code ${end['exitCode']}${why ? `: ${why}` : ''}`;
}

function decodeContainer(container: Json): ContainerStatus {
  const waitingReason = textAt(recordAt(container, 'state', 'waiting'), 'reason');
  const ofLastEnd = (key: string): string | undefined =>
    textAt(recordAt(container, 'state', 'terminated'), key) ??
    textAt(recordAt(container, 'lastState', 'terminated'), key);
  const [lastTerminationReason, endedAt] = [ofLastEnd('reason'), ofLastEnd('finishedAt')];
  const startedAt = textAt(recordAt(container, 'state', 'running'), 'startedAt');
  const isStarting = startedAt !== undefined && container['started'] === false;
  const restartCount = container['restartCount'];
  return {
    restartCount: typeof restartCount === 'number' ? restartCount : 0,
    ready: container['ready'] === true,
    ...(waitingReason === undefined ? {} : { waitingReason }),
    ...(lastTerminationReason === undefined ? {} : { lastTerminationReason }),
    ...(/no space left on device|disk quota exceeded/i.test(ofLastEnd('message') ?? '') && {
      wasDiskFull: true,
    }),
    ...(endedAt === undefined ? {} : { endedAt }),
    ...(isStarting ? { startingSince: startedAt } : {}),
  };
}

/** Items of a list come without apiVersion and kind. */
function whole<T>(raw: unknown, apiVersion: string, kind: string): T {
  if (!isJson(raw)) throw new KubeError(`a ${kind} that is not an object`);
  const [metadata, spec] = [decodeMeta(raw), recordAt(raw, 'spec')];
  const object = { ...withoutDefaultStatus(raw), apiVersion, kind, metadata, spec };
  // The API server's schema guarantees the remaining fields; see the file header.
  return object as unknown as T;
}

/**
 * Removes the CRD's default status, which is for deployment tools. Written back, it would stay
 * forever.
 */
function withoutDefaultStatus(raw: Json): Json {
  const { observedGeneration, ...status } = recordAt(raw, 'status');
  if (observedGeneration !== NOT_OBSERVED) return raw;
  const { status: _, ...rest } = raw;
  return Object.keys(status).length === 0 ? rest : { ...rest, status };
}
