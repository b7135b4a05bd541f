// Schemas of the Kubernetes core types that a spec passes to Pods, with the values and formats that
// their OpenAPI describes only in prose. Nothing here may be stricter than an API server, or a
// running cluster could no longer be edited. Enums therefore include the empty string where
// Kubernetes treats it as unset.
import { CORE_TYPES } from './gen/core-types.ts';
import { flag, LABEL_VALUE, list, record, type Schema, whole } from './schema.ts';

/** Lists within Kubernetes' own types. No rule iterates over them, and no known spec has more. */
const CORE_ITEMS_MAX = 256;

const QUANTITY: Extra = {
  // Kubernetes also accepts fractions of a byte (100m), with a warning.
  pattern: '^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]+)?$',
  isNumberToo: true,
};
const PORT: Extra = { minimum: 1, maximum: 65_535 };
const NAME: Extra = { pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$', maxLength: 63 };

interface Extra {
  readonly enum?: readonly string[];
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly maxLength?: number;
  readonly minLength?: number;
  /** Kubernetes also accepts a number, including a fraction (cpu: 0.5). */
  readonly isNumberToo?: true;
}

const PULL_POLICIES: Extra = { enum: ['', 'Always', 'IfNotPresent', 'Never'] };
const PROFILES: Extra = { enum: ['RuntimeDefault', 'Unconfined', 'Localhost'] };
const NODE_POLICIES: Extra = { enum: ['Honor', 'Ignore'] };

/** Keyed by type and field. For a map, the constraint applies to its values. */
const EXTRAS: Readonly<Record<string, Extra>> = {
  'AppArmorProfile.type': PROFILES,
  'Container.imagePullPolicy': PULL_POLICIES,
  'Container.name': NAME,
  'Container.restartPolicy': { enum: ['Always', 'OnFailure', 'Never'] },
  'Container.terminationMessagePolicy': { enum: ['', 'File', 'FallbackToLogsOnError'] },
  'ContainerPort.containerPort': PORT,
  'ContainerPort.hostPort': { minimum: 0, maximum: 65_535 },
  'ContainerPort.name': { pattern: '^$|^[a-z0-9]([-a-z0-9]*[a-z0-9])?$', maxLength: 15 },
  'ContainerPort.protocol': { enum: ['', 'TCP', 'UDP', 'SCTP'] },
  'EmptyDirVolumeSource.medium': { pattern: '^(|Memory|HugePages(-.+)?)$' },
  'EmptyDirVolumeSource.sizeLimit': QUANTITY,
  'EnvVar.name': { pattern: '^[^=]+$' },
  'GRPCAction.port': PORT,
  'HTTPGetAction.scheme': { enum: ['', 'HTTP', 'HTTPS'] },
  'HostAlias.ip': { minLength: 1 },
  'HostPathVolumeSource.type': {
    enum: [
      '',
      'DirectoryOrCreate',
      'Directory',
      'FileOrCreate',
      'File',
      'Socket',
      'CharDevice',
      'BlockDevice',
    ],
  },
  'ImageVolumeSource.pullPolicy': PULL_POLICIES,
  'LabelSelector.matchLabels': LABEL_VALUE,
  'LabelSelectorRequirement.operator': { enum: ['In', 'NotIn', 'Exists', 'DoesNotExist'] },
  'NodeSelectorRequirement.operator': {
    enum: ['In', 'NotIn', 'Exists', 'DoesNotExist', 'Gt', 'Lt'],
  },
  'PersistentVolumeClaimSpec.accessModes': {
    enum: ['ReadWriteOnce', 'ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOncePod'],
  },
  'PersistentVolumeClaimSpec.volumeMode': { enum: ['', 'Block', 'Filesystem'] },
  'PodSecurityContext.fsGroupChangePolicy': { enum: ['OnRootMismatch', 'Always'] },
  'PodSecurityContext.seLinuxChangePolicy': { enum: ['MountOption', 'Recursive'] },
  'PodSecurityContext.supplementalGroupsPolicy': { enum: ['Merge', 'Strict'] },
  'PreferredSchedulingTerm.weight': { minimum: 1, maximum: 100 },
  'ResourceFieldSelector.divisor': QUANTITY,
  'ResourceRequirements.limits': QUANTITY,
  'ResourceRequirements.requests': QUANTITY,
  'SeccompProfile.type': PROFILES,
  'SecurityContext.procMount': { enum: ['Default', 'Unmasked'] },
  'Toleration.effect': { enum: ['', 'NoSchedule', 'PreferNoSchedule', 'NoExecute'] },
  // Lt and Gt came with Kubernetes 1.35.
  'Toleration.operator': { enum: ['', 'Exists', 'Equal', 'Lt', 'Gt'] },
  'TopologySpreadConstraint.maxSkew': { minimum: 1 },
  'TopologySpreadConstraint.minDomains': { minimum: 1 },
  'TopologySpreadConstraint.nodeAffinityPolicy': NODE_POLICIES,
  'TopologySpreadConstraint.nodeTaintsPolicy': NODE_POLICIES,
  'TopologySpreadConstraint.topologyKey': { minLength: 1 },
  'TopologySpreadConstraint.whenUnsatisfiable': { enum: ['DoNotSchedule', 'ScheduleAnyway'] },
  'Volume.name': NAME,
  'VolumeMount.mountPath': { minLength: 1 },
  'VolumeMount.mountPropagation': { enum: ['None', 'HostToContainer', 'Bidirectional'] },
  'VolumeMount.recursiveReadOnly': { enum: ['Disabled', 'IfPossible', 'Enabled'] },
  'VolumeResourceRequirements.limits': QUANTITY,
  'VolumeResourceRequirements.requests': QUANTITY,
  'WeightedPodAffinityTerm.weight': { minimum: 1, maximum: 100 },
};

/**
 * Fields that the operator fills when they are absent. A null means "leave it out", as in
 * `runAsUser: null` on OpenShift, and so must survive in stored objects.
 */
const NULLABLE: ReadonlySet<string> = new Set([
  'PodSecurityContext.runAsNonRoot',
  'PodSecurityContext.runAsUser',
  'PodSecurityContext.runAsGroup',
  'PodSecurityContext.fsGroup',
  'PodSecurityContext.fsGroupChangePolicy',
  'PodSecurityContext.seccompProfile',
  'TopologySpreadConstraint.labelSelector',
]);

const handedOn: WeakSet<Schema> = new WeakSet();

/** Whether the operator passes this value through without reading its fields. */
export function isHandedOn(schema: Schema): boolean {
  return handedOn.has(schema);
}

/** The schema of a core type. `where` is the Pod field to look up with `kubectl explain`. */
export function core(type: string, description: string, where: string): Schema {
  const schema = fieldsOf(type, description, where);
  handedOn.add(schema);
  return schema;
}

function fieldsOf(type: string, description: string, where: string): Schema {
  const fields = Object.entries(CORE_TYPES[type] ?? {});
  if (fields.length === 0) throw new Error(`there is no core type ${type}`);
  const required = fields.filter(([name]) => name.endsWith('!')).map(([name]) => bare(name));
  const properties = fields.map(([key, kind]) => {
    const name = bare(key);
    const schema = fieldSchema(kind, `${where}.${name}`, EXTRAS[`${type}.${name}`]);
    return [name, NULLABLE.has(`${type}.${name}`) ? orNull(schema) : schema] as const;
  });
  return record(
    description,
    Object.fromEntries(properties),
    required.length === 0 ? {} : { required },
  );
}

/** The API server rejects null for any enum, even one that lists it, so use a pattern instead. */
function orNull({ enum: values, ...schema }: Schema): Schema {
  const pattern = values === undefined ? {} : { pattern: `^(${values.join('|')})$` };
  return { ...schema, ...pattern, nullable: true };
}

function bare(name: string): string {
  return name.replace('!', '');
}

function fieldSchema(kind: string, where: string, extra: Extra = {}): Schema {
  const description = `kubectl explain ${where}`;
  const { isNumberToo, ...rest } = extra;
  if (kind.endsWith('[]')) {
    return list(description, fieldSchema(kind.slice(0, -2), where, extra), CORE_ITEMS_MAX);
  }
  switch (kind) {
    case 'string':
      // No maxLength is needed, since no CEL rule reads these.
      return isNumberToo === true
        ? { description, ...numberOrText(rest) }
        : { type: 'string', description, ...rest };
    case 'integer':
      return { ...whole(description, rest), format: 'int64' };
    case 'boolean':
      return flag(description);
    case 'IntOrString':
      return { description, ...rest, 'x-kubernetes-int-or-string': true };
    case 'map':
      return {
        type: 'object',
        description,
        additionalProperties:
          isNumberToo === true ? numberOrText(rest) : { type: 'string', ...rest },
      };
    default:
      return fieldsOf(kind, description, where);
  }
}

/**
 * A CRD has no number-or-string type. int-or-string rejects fractions, and an API server rejects
 * even status updates of an object that violates its schema. Without a type, the pattern applies to
 * strings.
 */
function numberOrText(extra: Omit<Extra, 'isNumberToo'>): Schema {
  return { ...extra, 'x-kubernetes-preserve-unknown-fields': true };
}
