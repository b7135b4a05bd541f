// Goal: every sample is accepted and means what it says, also those in pages. Method: each is
// validated, and all its fields are looked up in the schema, since the API server would drop a
// field it does not know. A failure is a sample that misleads.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { expect, it } from 'vitest';
import { CLUSTER_SCHEMA } from '../../../operator/api/cluster-schema.ts';
import {
  type EtcdBackup,
  type EtcdBackupSchedule,
  validateBackup,
  validateSchedule,
} from '../../../operator/api/etcd-backup.ts';
import type { EtcdCluster } from '../../../operator/api/etcd-cluster.ts';
import { type EtcdUser, validateUser } from '../../../operator/api/etcd-user.ts';
import type { Schema } from '../../../operator/api/schema.ts';
import { problemsText, validateCluster } from '../../../operator/api/validation.ts';
import { manualBlocks, maybeSpecPart, placeOf } from '../../docs/blocks.ts';

const FOLDER = join(import.meta.dirname, '../../../manifests/samples');
const CONSUMERS = join(FOLDER, '../consumers');
const PAGES = join(import.meta.dirname, '../../../docs/operator');
const HEAD = { apiVersion: 'etcd-ts.io/v1alpha1', kind: 'EtcdCluster', metadata: { name: 'main' } };

function unknownFields(schema: Schema, value: unknown, path: string): readonly string[] {
  if (schema['x-kubernetes-preserve-unknown-fields'] === true) return [];
  if (Array.isArray(value)) {
    return value.flatMap((item) => unknownFields(schema.items ?? {}, item, `${path}[]`));
  }
  if (typeof value !== 'object' || value === null || path === '.metadata') return [];
  return Object.entries(value).flatMap(([key, field]) => {
    const inner = schema.properties?.[key] ?? schema.additionalProperties;
    return inner === undefined ? [`${path}.${key}`] : unknownFields(inner, field, `${path}.${key}`);
  });
}

/** Of an object of any of our kinds. */
function problemsOf(object: object): string {
  const { kind, spec } = { kind: '', spec: {}, ...object };
  switch (kind) {
    case 'EtcdBackup':
      return problemsText(validateBackup(spec as EtcdBackup['spec']));
    case 'PersistentVolumeClaim':
      // Kubernetes' own.
      return '';
    case 'EtcdBackupSchedule':
      return problemsText(validateSchedule(spec as EtcdBackupSchedule['spec']));
    case 'EtcdUser':
      return problemsText(validateUser({ ...(object as EtcdUser), metadata: { name: 'ada' } }));
    default:
      return [
        ...unknownFields(CLUSTER_SCHEMA, object, ''),
        problemsText(validateCluster(object as EtcdCluster)),
      ].join('');
  }
}

it.each(readdirSync(FOLDER))('%s', (name) => {
  const objects = loadAll(readFileSync(join(FOLDER, name), 'utf8')) as readonly object[];
  for (const object of objects) expect(problemsOf(object)).toBe('');
});

it.each(readdirSync(CONSUMERS))('the sample for %s is valid, and compacts', (name) => {
  const objects = loadAll(readFileSync(join(CONSUMERS, name, 'etcd.yaml'), 'utf8'));
  const ours = objects.filter(({ apiVersion }) => apiVersion === HEAD.apiVersion);
  expect(ours.map(problemsOf).join('')).toBe('');
  expect(ours[0].spec.options.autoCompactionRetention).toMatch(/^[1-9]/);
});

/** Our objects in fences of a page; a bare `spec` is a part of an EtcdCluster. */
function objectsOf(page: string): readonly object[] {
  const text = readFileSync(join(PAGES, page), 'utf8');
  return [...text.matchAll(/^```yaml\n(.*?)^```$/gms)]
    .flatMap(([, yaml = '']) => loadAll(yaml) as object[])
    .map((object) => ({ ...HEAD, ...object }))
    .filter(({ apiVersion }) => apiVersion === HEAD.apiVersion);
}

it.each(['backup.md', 'network.md', 'platforms.md', 'restore.md', 'tls.md', 'users.md'])(
  '%s',
  (page) => {
    const objects = objectsOf(page);
    expect(objects).not.toEqual([]);
    for (const object of objects) expect(problemsOf(object)).toBe('');
  },
);

it('accepts every part of a resource that the manual shows or patches', () => {
  for (const block of manualBlocks()) {
    for (const part of loadAll(maybeSpecPart(block) ?? '')) {
      // In a patch, null removes a field.
      const fields = JSON.parse(JSON.stringify(part), (_, value) => value ?? undefined);
      expect(problemsOf({ ...HEAD, ...fields }), placeOf(block)).toBe('');
    }
  }
});
