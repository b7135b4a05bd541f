// Goal: what others change in an object of ours is seen, with their name, and what they add is not
// taken for a change. Method: the fields as a real API server has written them down, and edits of
// them. A failure is a fight without end, or a Service that leads clients elsewhere.
import { expect, it } from 'vitest';
import type { ManagedFields } from '../../../operator/api/meta.ts';
import { type LostField, lostFields } from '../../../operator/reconcile/objects/field-ownership.ts';
import { withoutField } from '../../support/managed-fields.ts';

const PORT = 'k:{"port":2379,"protocol":"TCP"}';
const OURS: ManagedFields = {
  manager: 'etcd-ts-operator',
  operation: 'Apply',
  fieldsV1: {
    'f:metadata': {
      'f:labels': { 'f:app': {} },
      'f:ownerReferences': { 'k:{"uid":"u1"}': {} },
    },
    'f:spec': {
      'f:type': {},
      'f:selector': {},
      'f:ports': { [PORT]: { '.': {}, 'f:name': {}, 'f:port': {}, 'f:protocol': {} } },
    },
  },
};
const OWNER = { apiVersion: 'v1', kind: 'EtcdCluster', name: 'main', uid: 'u1' };
const WANTED = {
  metadata: { name: 'main-client', labels: { app: 'etcd' }, ownerReferences: [OWNER] },
  spec: {
    type: 'ClusterIP',
    selector: { app: 'etcd', role: 'voter' },
    ports: [{ name: 'client', port: 2379, protocol: 'TCP' }],
  },
};

function seen(...managedFields: readonly ManagedFields[]): Parameters<typeof lostFields>[1] {
  return { ...WANTED, metadata: { ...WANTED.metadata, managedFields } };
}

function by(manager: string, fieldsV1: ManagedFields['fieldsV1']): ManagedFields {
  return { manager, operation: 'Update', fieldsV1 };
}

function without(...path: readonly string[]): ManagedFields {
  return { ...OURS, fieldsV1: withoutField(OURS.fieldsV1, path) };
}

function lost(...managedFields: readonly ManagedFields[]): readonly LostField[] {
  return lostFields(WANTED, seen(...managedFields));
}

it('an object as it was applied has lost nothing', () => {
  expect(lost(OURS)).toEqual([]);
});

it('ports, labels and annotations that others add are theirs', () => {
  const added = by('kubectl-edit', {
    'f:metadata': { 'f:labels': { 'f:team': {} }, 'f:annotations': { 'f:note': {} } },
    'f:spec': { 'f:ports': { 'k:{"port":9999,"protocol":"TCP"}': { '.': {}, 'f:port': {} } } },
  });
  expect(lost(OURS, added)).toEqual([]);
});

it('a field that somebody changed is told with their name', () => {
  const changed = by('kubectl-edit', { 'f:spec': { 'f:type': {} } });
  expect(lost(without('f:spec', 'f:type'), changed)).toEqual([
    { field: 'spec.type', manager: 'kubectl-edit' },
  ]);
});

it('so are a selector, a part of a port, and a port that was removed', () => {
  expect(lost(without('f:spec', 'f:selector'))).toEqual([{ field: 'spec.selector' }]);
  expect(lost(without('f:spec', 'f:ports', PORT, 'f:name'))).toHaveLength(1);
  expect(lost(without('f:spec', 'f:ports', PORT))).toHaveLength(1);
});

it('an object nobody knows the writers of has lost everything', () => {
  expect(lost().map(({ field }) => field)).toEqual(['metadata', 'spec']);
  const strange = by('x', { 'f:spec': { 'f:ports': { 'k:{broken': {} } } });
  expect(lost({ ...OURS, fieldsV1: strange.fieldsV1 }).length).toBeGreaterThan(0);
});
