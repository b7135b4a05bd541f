// Generates chart and manifest files in memory, for the script to write and the test to compare.
// CRD templates and the cluster chart's values schema come from operator/api.
// manifests/operator.yaml is the operator chart's default render, so that both installation methods
// agree.
import { join } from 'node:path';
import { dump } from 'js-yaml';
import { BACKUP_CRD, SCHEDULE_CRD } from '../../operator/api/backup-crd.ts';
import { SPEC_SCHEMA } from '../../operator/api/cluster-schema.ts';
import { CLUSTER_CRD, type CustomResourceDefinition, MEMBER_CRD } from '../../operator/api/crd.ts';
import type { Schema } from '../../operator/api/schema.ts';
import { USER_CRD } from '../../operator/api/user-crd.ts';
import { type Alert, MEMBER_ALERTS, MEMBER_FILTER, OPERATOR_ALERTS, ruleGroups } from './alerts.ts';
import { type KubeObject, loadChart, renderObjects, type Values } from './chart.ts';
import { dashboardJson } from './dashboard.ts';
import { MEMBERS_DASHBOARD, OPERATOR_DASHBOARD } from './dashboards.ts';
import type { JsonSchema } from './json-schema.ts';

export const OPERATOR_NAMESPACE = 'etcd-ts-system';
/** The namespace of the operator and its clusters in a single-namespace installation. */
export const TEAM_NAMESPACE = 'etcd-ts';

/** The apply order: objects come before the objects that refer to them. */
const KIND_ORDER = [
  'Namespace',
  'ServiceAccount',
  'ClusterRole',
  'ClusterRoleBinding',
  'Role',
  'RoleBinding',
  'Service',
  'Deployment',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionPolicyBinding',
];

const LINE_LENGTH_MAX = 100;

const TEMPLATES = 'charts/etcd-ts-operator/templates/crds';

/** The generated chart files. They must exist before the plain manifests are rendered. */
export function chartFiles(): ReadonlyMap<string, string> {
  return new Map([
    [`${TEMPLATES}/etcdclusters.yaml`, crdTemplate(CLUSTER_CRD)],
    [`${TEMPLATES}/etcdmembers.yaml`, crdTemplate(MEMBER_CRD)],
    [`${TEMPLATES}/etcdbackups.yaml`, crdTemplate(BACKUP_CRD)],
    [`${TEMPLATES}/etcdbackupschedules.yaml`, crdTemplate(SCHEDULE_CRD)],
    [`${TEMPLATES}/etcdusers.yaml`, crdTemplate(USER_CRD)],
    ['charts/etcd-ts-cluster/values.schema.json', formatJson(clusterValuesSchema())],
    ...monitoringFiles(),
  ]);
}

/** Dashboards and alerts: as files to import, and as objects of the charts. */
function monitoringFiles(): readonly (readonly [string, string])[] {
  const members = dashboardJson(MEMBERS_DASHBOARD);
  const operator = dashboardJson(OPERATOR_DASHBOARD);
  const inCluster = {
    folder: 'etcd-ts-cluster',
    name: 'etcd-ts-cluster.name',
    filter: MEMBER_FILTER,
  };
  const inOperator = {
    folder: 'etcd-ts-operator',
    name: 'etcd-ts-operator.monitoringName',
    filter: '',
  };
  return [
    ['docs/dashboards/etcd.json', formatJson(JSON.parse(members))],
    ['docs/dashboards/etcd-operator.json', formatJson(JSON.parse(operator))],
    ...monitoringTemplates(inCluster, { file: 'etcd.json', text: members }, MEMBER_ALERTS),
    ...monitoringTemplates(
      inOperator,
      { file: 'etcd-operator.json', text: operator },
      OPERATOR_ALERTS,
    ),
  ];
}

function monitoringTemplates(
  { folder, name, filter }: Readonly<Record<'folder' | 'name' | 'filter', string>>,
  dashboard: { readonly file: string; readonly text: string },
  alerts: readonly Alert[],
): readonly (readonly [string, string])[] {
  const header = (kind: string, suffix: string, value: string): string =>
    `{{- /* Generated from scripts/charts by \`npm run gen:charts\`; edits are overwritten. */}}
{{- if .Values.metrics.${value}.enabled }}
${kind}
metadata:
  name: {{ include "${name}" . }}-${suffix}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- with .Values.metrics.${value}.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    app.kubernetes.io/instance: {{ .Release.Name }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
`;
  const map = `${header('apiVersion: v1\nkind: ConfigMap', 'dashboard', 'dashboards')}  {{- with .Values.metrics.dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  ${dashboard.file}: |
${indented(withoutActions(dashboard.text), 4)}{{- end }}
`;
  const rule = 'apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule';
  const groups = dump(
    { groups: ruleGroups('etcd', alerts, filter) },
    { noRefs: true, lineWidth: -1 },
  );
  return [
    [`charts/${folder}/templates/dashboard.yaml`, map],
    [
      `charts/${folder}/templates/prometheusrule.yaml`,
      `${header(rule, 'alerts', 'alerts')}spec:\n${indented(groups, 2)}{{- end }}\n`,
    ],
  ];
}

function withoutActions(text: string): string {
  if (text.includes('{{')) throw new Error('a text would be taken for a template');
  return text;
}

function indented(text: string, columns: number): string {
  return text.replaceAll(/^(?=.)/gm, ' '.repeat(columns));
}

/** Matches the repository's formatter, which puts arrays of scalars on one line if they fit. */
function formatJson(value: unknown): string {
  const spread = JSON.stringify(value, undefined, 2);
  const text = spread.replaceAll(
    /^(.*)\[\n([^[\]{}]*)\n *\](,?)$/gm,
    (whole, start, items, end) => {
      const line = `${start}[${items.trim().replaceAll(/,\n */g, ', ')}]${end}`;
      return line.length <= LINE_LENGTH_MAX ? line : whole;
    },
  );
  return `${text}\n`;
}

export function manifestFiles(root: string): ReadonlyMap<string, string> {
  return new Map([
    ['manifests/operator.yaml', operatorManifest(root)],
    ['manifests/namespaced/operator.yaml', namespacedManifest(root)],
    ['manifests/deletion-protection.yaml', protectionManifest(root)],
  ]);
}

function crdTemplate(crd: CustomResourceDefinition): string {
  const text = dump(
    { ...crd, metadata: { name: crd.metadata.name } },
    { noRefs: true, lineWidth: 100 },
  );
  if (text.includes('{{')) throw new Error('a description would be taken for a template');
  const name = `  name: ${crd.metadata.name}\n`;
  const keep = `${name}  {{- if .Values.crds.keep }}
  annotations:
    helm.sh/resource-policy: keep
  {{- end }}
`;
  return `{{- /* Generated from operator/api by \`npm run gen:charts\`; edits are overwritten. */}}
{{- if .Values.crds.enabled }}
${text.replace(name, keep)}{{- end }}
`;
}

function clusterValuesSchema(): JsonSchema {
  const fields = Object.entries(SPEC_SCHEMA.properties ?? {});
  const strings: JsonSchema = { type: 'object', additionalProperties: { type: 'string' } };
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Values of etcd-ts-cluster',
    type: 'object',
    additionalProperties: false,
    properties: {
      fullnameOverride: {
        type: 'string',
        description: "Name of the EtcdCluster; the release's name when empty.",
        pattern: '^([a-z]([-a-z0-9]*[a-z0-9])?)?$',
        maxLength: 50,
      },
      labels: { ...strings, description: 'Labels of the EtcdCluster.' },
      annotations: { ...strings, description: 'Annotations of the EtcdCluster.' },
      keep: { type: 'boolean', description: 'Leave the EtcdCluster on uninstall.' },
      ...Object.fromEntries(fields.map(([name, schema]) => [name, valueSchema(name, schema)])),
      defaultResources: {
        type: 'object',
        description: 'Used for a new cluster while resources is empty.',
      },
      // `helm upgrade --reuse-values` brings the empty default of release 0.8.0 along.
      monitoring: { type: 'object', description: 'Use metrics.', additionalProperties: false },
      metrics: metricsSchema(strings),
      tests: {
        type: 'object',
        description: 'helm test.',
        additionalProperties: false,
        properties: {
          image: { type: 'string', description: 'An image with etcdctl.' },
          resources: { type: 'object', description: 'Requests and limits of its Pod.' },
        },
      },
      global: { type: 'object', description: 'Set by Helm for charts inside of others.' },
    },
  };
}

function metricsSchema(strings: JsonSchema): JsonSchema {
  const enabled: JsonSchema = { type: 'boolean', description: 'Create it.' };
  const labels: JsonSchema = { ...strings, description: 'Its labels.' };
  const part = (description: string, properties: JsonSchema['properties'] = {}): JsonSchema => ({
    type: 'object',
    description,
    additionalProperties: false,
    properties: { enabled, labels, ...properties },
  });
  return {
    type: 'object',
    description: 'Metrics of members.',
    additionalProperties: false,
    properties: {
      podMonitor: part('PodMonitor of the Prometheus operator.', {
        interval: {
          type: 'string',
          description: 'Between scrapes.',
          pattern: '^[0-9]+(ms|s|m|h)$',
        },
      }),
      dashboards: part("ConfigMap with Grafana's dashboard.", {
        annotations: { ...strings, description: 'Its annotations.' },
      }),
      alerts: part('PrometheusRule of the Prometheus operator.', {
        selector: { type: 'string', description: 'PromQL label matchers of the members.' },
      }),
    },
  };
}

/** A top-level value may be empty to use the API's default, so none of its fields is required. */
function valueSchema(name: string, schema: Schema): JsonSchema {
  const { required: _, ...converted } = jsonSchema(schema);
  const { pattern } = converted;
  return name === 'version' && pattern !== undefined
    ? { ...converted, pattern: `^$|${pattern}` }
    : converted;
}

/**
 * Kubernetes' structural schema as JSON Schema. Fields that are not known are refused, not dropped.
 */
function jsonSchema(schema: Schema): JsonSchema {
  const { properties, items, additionalProperties, format: _format, nullable, ...rest } = schema;
  const plain = Object.entries(rest).filter(([keyword]) => !keyword.startsWith('x-kubernetes-'));
  const isOpen = schema['x-kubernetes-preserve-unknown-fields'] === true;
  const fields = Object.entries(properties ?? {});
  return {
    ...Object.fromEntries(plain),
    ...(schema.type === undefined ? { type: ['number', 'string'] } : {}),
    ...(nullable === true ? { type: [schema.type ?? 'object', 'null'] } : {}),
    ...(items === undefined ? {} : { items: jsonSchema(items) }),
    ...(properties === undefined
      ? {}
      : {
          properties: Object.fromEntries(fields.map(([key, field]) => [key, jsonSchema(field)])),
        }),
    ...(additionalProperties === undefined
      ? schema.type === 'object' && !isOpen && { additionalProperties: false }
      : { additionalProperties: jsonSchema(additionalProperties) }),
  };
}

/** Omits Helm-specific parts and the CRDs, which are in manifests/crds. */
function operatorManifest(root: string): string {
  const objects = plainObjects(root, OPERATOR_NAMESPACE, {});
  const namespace: KubeObject = {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: {
      name: OPERATOR_NAMESPACE,
      labels: {
        'app.kubernetes.io/part-of': 'etcd-ts',
        'pod-security.kubernetes.io/enforce': 'restricted',
      },
    },
  };
  return `# The operator in its own namespace. Generated from charts/etcd-ts-operator by \`npm run gen:charts\`; edits are
# overwritten. The CustomResourceDefinitions come first:
#   kubectl apply --server-side -f manifests/crds -f manifests/operator.yaml
${documentsText([namespace, ...objects])}`;
}

/** Contains only namespaced objects. The namespace and the CRDs must already exist. */
function namespacedManifest(root: string): string {
  const values = { watchNamespace: TEAM_NAMESPACE, rbac: { aggregate: false } };
  return `# The operator with rights in the one namespace that it manages, ${TEAM_NAMESPACE}, where it runs too. Generated from
# charts/etcd-ts-operator by \`npm run gen:charts\`; edits are overwritten. An administrator applies manifests/crds once; who
# may grant rights in the namespace applies this. For another namespace:
#   sed -E 's/(namespace(: |=))${TEAM_NAMESPACE}$/\\1team-a/' manifests/namespaced/operator.yaml | kubectl apply -f -
${documentsText(plainObjects(root, TEAM_NAMESPACE, values))}`;
}

/** A separate file, because it needs Kubernetes 1.30. */
function protectionManifest(root: string): string {
  const values = { deletionProtection: { enabled: true } };
  const objects = plainObjects(root, OPERATOR_NAMESPACE, values);
  return `# Refuses to delete members and their volumes, for everyone except the operator and Kubernetes. For Kubernetes 1.30 and later.
# Generated from charts/etcd-ts-operator by \`npm run gen:charts\`; edits are overwritten.
${documentsText(objects.filter(({ kind }) => kind.startsWith('ValidatingAdmissionPolicy')))}`;
}

function plainObjects(root: string, namespace: string, values: Values): readonly KubeObject[] {
  const chart = loadChart(join(root, 'charts/etcd-ts-operator'));
  const release = { name: 'etcd-ts-operator', namespace };
  return renderObjects(chart, release, { ...values, crds: { enabled: false } })
    .filter(({ metadata }) => metadata.annotations?.['helm.sh/hook'] === undefined)
    .map(withoutHelm);
}

function documentsText(objects: readonly KubeObject[]): string {
  const rank = ({ kind }: KubeObject): number => {
    const index = KIND_ORDER.indexOf(kind);
    if (index === -1) throw new Error(`${kind} has no place in the order of kinds`);
    return index;
  };
  const sorted = [...objects].sort((a, b) => rank(a) - rank(b));
  return sorted.map((object) => dump(object, { noRefs: true, lineWidth: 100 })).join('---\n');
}

/** Removes the chart's label, and names kubectl as the manager. */
function withoutHelm(object: KubeObject): KubeObject {
  return JSON.parse(
    JSON.stringify(object, (key, value) => {
      if (key === 'helm.sh/chart') return undefined;
      return key === 'app.kubernetes.io/managed-by' && value === 'Helm' ? 'kubectl' : value;
    }),
  );
}
