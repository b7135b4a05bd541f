// Names the most commonly inspected fields of Kubernetes objects. A field keeps its number in every
// release, so this table can be incomplete but does not go out of date.

/** "wrapped" is a message around one string, such as a quantity. */
export type FieldType = Schema | 'bool' | 'bytes' | 'time' | 'wrapped' | 'intOrString';

/** A name ends in [] for a list and in {} for a map. Strings and integers need no type. */
export interface Schema {
  readonly [number: number]: string | readonly [name: string, type: FieldType];
}

const OWNER: Schema = {
  1: 'kind',
  3: 'name',
  4: 'uid',
  5: 'apiVersion',
  6: ['controller', 'bool'],
  7: ['blockOwnerDeletion', 'bool'],
};

const MANAGER: Schema = {
  1: 'manager',
  2: 'operation',
  3: 'apiVersion',
  4: ['time', 'time'],
  6: 'fieldsType',
  7: ['fieldsV1', 'wrapped'],
  8: 'subresource',
};

const METADATA: Schema = {
  1: 'name',
  2: 'generateName',
  3: 'namespace',
  4: 'selfLink',
  5: 'uid',
  6: 'resourceVersion',
  7: 'generation',
  8: ['creationTimestamp', 'time'],
  9: ['deletionTimestamp', 'time'],
  10: 'deletionGracePeriodSeconds',
  11: 'labels{}',
  12: 'annotations{}',
  13: ['ownerReferences[]', OWNER],
  14: 'finalizers[]',
  17: ['managedFields[]', MANAGER],
};

/** The fields common to all kinds. */
export const OBJECT: Schema = { 1: ['metadata', METADATA] };

const REFERENCE: Schema = {
  1: 'kind',
  2: 'namespace',
  3: 'name',
  4: 'uid',
  5: 'apiVersion',
  6: 'resourceVersion',
  7: 'fieldPath',
};

const EXPRESSION: Schema = { 1: 'key', 2: 'operator', 3: 'values[]' };

const SELECTOR: Schema = { 1: 'matchLabels{}', 2: ['matchExpressions[]', EXPRESSION] };

const PORT: Schema = { 1: 'name', 2: 'hostPort', 3: 'containerPort', 4: 'protocol', 5: 'hostIP' };

const VARIABLE: Schema = { 1: 'name', 2: 'value', 3: 'valueFrom' };

const RESOURCES: Schema = { 1: ['limits{}', 'wrapped'], 2: ['requests{}', 'wrapped'] };

const MOUNT: Schema = { 1: 'name', 2: ['readOnly', 'bool'], 3: 'mountPath', 4: 'subPath' };

const CONTAINER: Schema = {
  1: 'name',
  2: 'image',
  3: 'command[]',
  4: 'args[]',
  5: 'workingDir',
  6: ['ports[]', PORT],
  7: ['env[]', VARIABLE],
  8: ['resources', RESOURCES],
  9: ['volumeMounts[]', MOUNT],
  10: 'livenessProbe',
  11: 'readinessProbe',
  13: 'terminationMessagePath',
  14: 'imagePullPolicy',
  15: 'securityContext',
  16: ['stdin', 'bool'],
  17: ['stdinOnce', 'bool'],
  18: ['tty', 'bool'],
  20: 'terminationMessagePolicy',
};

const TOLERATION: Schema = {
  1: 'key',
  2: 'operator',
  3: 'value',
  4: 'effect',
  5: 'tolerationSeconds',
};

const POD_SPEC: Schema = {
  1: 'volumes[]',
  2: ['containers[]', CONTAINER],
  3: 'restartPolicy',
  4: 'terminationGracePeriodSeconds',
  6: 'dnsPolicy',
  7: 'nodeSelector{}',
  8: 'serviceAccountName',
  9: 'serviceAccount',
  10: 'nodeName',
  11: ['hostNetwork', 'bool'],
  12: ['hostPID', 'bool'],
  13: ['hostIPC', 'bool'],
  14: 'securityContext',
  16: 'hostname',
  17: 'subdomain',
  18: 'affinity',
  19: 'schedulerName',
  20: ['initContainers[]', CONTAINER],
  22: ['tolerations[]', TOLERATION],
  24: 'priorityClassName',
  25: 'priority',
  30: ['enableServiceLinks', 'bool'],
  31: 'preemptionPolicy',
};

const CONDITION: Schema = {
  1: 'type',
  2: 'status',
  4: ['lastTransitionTime', 'time'],
  5: 'reason',
  6: 'message',
};

const CONTAINER_STATUS: Schema = {
  1: 'name',
  2: 'state',
  3: 'lastState',
  4: ['ready', 'bool'],
  5: 'restartCount',
  6: 'image',
  7: 'imageID',
  8: 'containerID',
};

const POD_STATUS: Schema = {
  1: 'phase',
  2: ['conditions[]', CONDITION],
  3: 'message',
  4: 'reason',
  5: 'hostIP',
  6: 'podIP',
  7: ['startTime', 'time'],
  8: ['containerStatuses[]', CONTAINER_STATUS],
  9: 'qosClass',
};

const TEMPLATE: Schema = { 1: ['metadata', METADATA], 2: ['spec', POD_SPEC] };

const WORKLOAD: Schema = { 1: 'replicas', 2: ['selector', SELECTOR], 3: ['template', TEMPLATE] };

const DAEMON_SET: Schema = { 1: ['selector', SELECTOR], 2: ['template', TEMPLATE] };

const JOB: Schema = {
  1: 'parallelism',
  2: 'completions',
  4: ['selector', SELECTOR],
  6: ['template', TEMPLATE],
  7: 'backoffLimit',
};

const SERVICE_PORT: Schema = {
  1: 'name',
  2: 'protocol',
  3: 'port',
  4: ['targetPort', 'intOrString'],
  5: 'nodePort',
};

const SERVICE: Schema = {
  1: ['ports[]', SERVICE_PORT],
  2: 'selector{}',
  3: 'clusterIP',
  4: 'type',
  7: 'sessionAffinity',
  18: 'clusterIPs[]',
  19: 'ipFamilies[]',
};

const NODE_SPEC: Schema = {
  1: 'podCIDR',
  3: 'providerID',
  4: ['unschedulable', 'bool'],
  5: 'taints[]',
};

const NODE_STATUS: Schema = {
  1: ['capacity{}', 'wrapped'],
  2: ['allocatable{}', 'wrapped'],
  4: ['conditions[]', CONDITION],
  5: 'addresses[]',
  7: 'nodeInfo',
  8: 'images[]',
};

const LEASE: Schema = {
  1: 'holderIdentity',
  2: 'leaseDurationSeconds',
  3: ['acquireTime', 'time'],
  4: ['renewTime', 'time'],
  5: 'leaseTransitions',
};

const RULE: Schema = {
  1: 'verbs[]',
  2: 'apiGroups[]',
  3: 'resources[]',
  4: 'resourceNames[]',
  5: 'nonResourceURLs[]',
};

/** By API version and kind. */
export const KINDS: Readonly<Record<string, Schema>> = {
  'v1 ConfigMap': { 2: 'data{}', 3: ['binaryData{}', 'bytes'], 4: ['immutable', 'bool'] },
  'v1 Event': {
    2: ['involvedObject', REFERENCE],
    3: 'reason',
    4: 'message',
    6: ['firstTimestamp', 'time'],
    7: ['lastTimestamp', 'time'],
    8: 'count',
    9: 'type',
  },
  'v1 Node': { 2: ['spec', NODE_SPEC], 3: ['status', NODE_STATUS] },
  'v1 Pod': { 2: ['spec', POD_SPEC], 3: ['status', POD_STATUS] },
  'v1 Secret': { 2: ['data{}', 'bytes'], 3: 'type', 5: ['immutable', 'bool'] },
  'v1 Service': { 2: ['spec', SERVICE], 3: 'status' },
  'apps/v1 DaemonSet': { 2: ['spec', DAEMON_SET], 3: 'status' },
  'apps/v1 Deployment': { 2: ['spec', WORKLOAD], 3: 'status' },
  'apps/v1 ReplicaSet': { 2: ['spec', WORKLOAD], 3: 'status' },
  'apps/v1 StatefulSet': { 2: ['spec', WORKLOAD], 3: 'status' },
  'batch/v1 Job': { 2: ['spec', JOB], 3: 'status' },
  'coordination.k8s.io/v1 Lease': { 2: ['spec', LEASE] },
  'rbac.authorization.k8s.io/v1 ClusterRole': { 2: ['rules[]', RULE] },
  'rbac.authorization.k8s.io/v1 Role': { 2: ['rules[]', RULE] },
};
