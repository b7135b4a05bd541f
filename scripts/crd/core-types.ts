// Extracts Kubernetes' core types from the OpenAPI models in the package
// @kubernetes/client-node: field names and types from the attribute maps, and required fields from
// the declarations. The output is operator/api/gen/core-types.ts, so the operator need not load the
// models. Descriptions are omitted, because `kubectl explain` has them for the running version.
import { readFileSync } from 'node:fs';

const MODELS = 'node_modules/@kubernetes/client-node/dist/gen/models';

/** The types that users can set on a member's Pod. Referenced types are included too. */
const ROOTS = [
  'V1Affinity',
  'V1Container',
  'V1EnvVar',
  'V1HostAlias',
  'V1PodDNSConfig',
  'V1PodSecurityContext',
  'V1ResourceRequirements',
  'V1SecurityContext',
  'V1Toleration',
  'V1TopologySpreadConstraint',
  'V1Volume',
  'V1VolumeMount',
];

/**
 * Omits volume types that Kubernetes removed or moved to CSI drivers, Windows options, features
 * that need Pod fields missing from our spec, and unused metadata of claim templates.
 */
const LEFT_OUT: Readonly<Record<string, RegExp>> = {
  V1Volume:
    /^(?:aws|azure|ceph|cinder|fc$|flex|flocker|gce|git|gluster|iscsi|photon|portworx|quobyte|rbd|scaleIO|storageos|vsphere)/,
  V1Container: /^(?:resizePolicy|restartPolicyRules|stdin|stdinOnce|tty)$/,
  V1ObjectMeta: /^(?!annotations$|labels$)/,
  V1PodSecurityContext: /^windowsOptions$/,
  V1SecurityContext: /^windowsOptions$/,
  V1ResourceRequirements: /^claims$/,
  V1VolumeProjection: /^(?:clusterTrustBundle|podCertificate)$/,
};

interface Field {
  readonly name: string;
  readonly type: string;
  readonly isRequired: boolean;
}

export function coreTypesFile(): string {
  const types = new Map<string, readonly Field[]>();
  const visit = (model: string): void => {
    if (types.has(model)) return;
    const fields = fieldsOf(model).filter(({ name }) => LEFT_OUT[model]?.test(name) !== true);
    types.set(model, fields);
    for (const { type } of fields) {
      const [inner] = /V\d\w+/.exec(type) ?? [];
      if (inner !== undefined) visit(inner);
    }
  };
  for (const root of ROOTS) visit(root);
  const version = /spec version: (\S+)/.exec(declarationOf('V1Pod'))?.[1] ?? '';
  const entries = [...types].sort(([a], [b]) => (a < b ? -1 : 1));
  return `// Generated from the OpenAPI of Kubernetes ${version} by "npm run gen:crd"; edits are overwritten.

/**
 * Types by field; one that ends in "[]" is a list, "map" has texts by text. A field that ends in
 * "!" is required.
 */
export const CORE_TYPES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
${entries.map(([model, fields]) => typeText(model, fields)).join('\n')}
};
`;
}

function typeText(model: string, fields: readonly Field[]): string {
  const rows = fields.map(({ name, type, isRequired }) => {
    const key = isRequired ? `'${name}!'` : name;
    return `    ${key}: '${typeName(type)}',`;
  });
  return `  ${nameOf(model)}: {\n${rows.join('\n')}\n  },`;
}

function typeName(type: string): string {
  const [, item] = /^Array<(.*)>$/.exec(type) ?? [];
  if (item !== undefined) return `${typeName(item)}[]`;
  if (type.startsWith('{')) return 'map';
  return type === 'number' ? 'integer' : nameOf(type);
}

function nameOf(model: string): string {
  return model.replace(/^V\d/, '');
}

function fieldsOf(model: string): readonly Field[] {
  const declaration = declarationOf(model);
  const script = readFileSync(`${MODELS}/${model}.js`, 'utf8');
  const rows = script.matchAll(/"name": "(\w+)",\s+"baseName": "([^"]+)",\s+"type": "([^"]+)"/g);
  return [...rows].map(([, attribute = '', name = '', type = '']) => {
    const [, mark] = new RegExp(`^ *'${attribute}'(\\?)?:`, 'm').exec(declaration) ?? [];
    return { name, type, isRequired: mark !== '?' };
  });
}

function declarationOf(model: string): string {
  return readFileSync(`${MODELS}/${model}.d.ts`, 'utf8');
}
