// Objects that were stored under a released definition keep their meaning under this one, and none
// looks ready before the operator has seen it. Stored examples are pruned as an API server prunes
// them when it reads. A failure means a setting that silently disappears.
import { readdirSync, readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import { expect, it } from 'vitest';
import type { CustomResourceDefinition } from '../../../operator/api/crd.ts';
import { checkSchema, type Schema } from '../../../operator/api/schema.ts';
import { validateCluster } from '../../../operator/api/validation.ts';
import { decodeCluster, decodeMember } from '../../../operator/kube/decode.ts';
import { PREVIOUS_RELEASE } from '../../../operator/kubectl/added-fields.ts';
import { exampleCluster, STORED_SPECS } from '../../support/cluster-examples.ts';
import { releasedResources } from '../../support/format-fixtures.ts';

const FOLDER = new URL('../../../manifests/crds/', import.meta.url);
const SCHEMAS = new Map(
  readdirSync(FOLDER).map((file) => {
    const { spec } = load(readFileSync(new URL(file, FOLDER), 'utf8')) as CustomResourceDefinition;
    return [String(spec.names['kind']), spec.versions[0]?.schema.openAPIV3Schema ?? {}];
  }),
);

function pruned(schema: Schema, value: unknown): unknown {
  if (schema['x-kubernetes-preserve-unknown-fields'] === true) return value;
  if (Array.isArray(value)) return value.map((item) => pruned(schema.items ?? {}, item));
  if (typeof value !== 'object' || value === null) return value;
  const kept = Object.entries(value).flatMap(([name, field]) => {
    const inner = schema.properties?.[name] ?? schema.additionalProperties;
    if (inner === undefined || (field === null && inner.nullable !== true)) return [];
    return [[name, pruned(inner, field)]];
  });
  return Object.fromEntries(kept);
}

it.each(STORED_SPECS)('a stored spec is read whole, and is valid: %j', (spec) => {
  expect(pruned(SCHEMAS.get('EtcdCluster') ?? {}, { spec })).toEqual({ spec });
  expect(validateCluster(exampleCluster(spec))).toEqual([]);
});

it('has the resources of the previous release', () => {
  expect(releasedResources().map(([release]) => release)).toContain(PREVIOUS_RELEASE);
});

it.each(releasedResources())('the resources of %s are read whole, and are valid', (_, text) => {
  const { running, samples } = JSON.parse(text);
  expect(samples.length).toBeGreaterThan(4);
  for (const { kind, spec, status } of [running.cluster, ...running.members, ...samples]) {
    // It was the default of a field that has no effect.
    delete status?.endRevokedStreams;
    const stored = status === undefined ? { spec } : { spec, status };
    const schema = SCHEMAS.get(kind) ?? {};
    expect(pruned(schema, stored)).toEqual(stored);
    expect(checkSchema(schema, stored, kind)).toEqual([]);
    if (kind === 'EtcdCluster') expect(validateCluster(exampleCluster(spec))).toEqual([]);
  }
});

it.each([...SCHEMAS])('an %s is unobserved until the operator writes a status', (_, schema) => {
  const status = schema.properties?.['status'] ?? {};
  expect(pruned(status, status.default)).toEqual({ observedGeneration: -1 });
});

it('the operator never writes that default back', () => {
  const raw = { metadata: { name: 'a', uid: 'u' }, spec: { clusterName: 'a' } };
  expect(decodeMember({ ...raw, status: { observedGeneration: -1 } }).status).toBeUndefined();
  const status = { observedGeneration: 3 };
  expect(decodeCluster({ ...raw, status }).status).toEqual(status);
});

it('a cluster that was stored with fields of an earlier release is valid', () => {
  const spec = {
    replicas: 3,
    bootstrap: { adoptVolumes: true },
    auth: { enabled: true, endRevokedStreams: false },
    monitoring: { podMonitor: false },
  };
  const raw = { metadata: { name: 'a', uid: 'u' }, spec, status: { lastValidSpec: spec } };
  const cluster = decodeCluster(raw);
  expect(validateCluster(cluster)).toEqual([]);
  expect(cluster.status?.lastValidSpec).toEqual({
    replicas: 3,
    bootstrap: {},
    auth: { enabled: true },
  });
});
