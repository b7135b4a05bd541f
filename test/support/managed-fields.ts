// A model of managedFields, in which an API server records who set each field of an object.
import type { ManagedFields, ObjectMeta } from '../../operator/api/meta.ts';
import { FIELD_MANAGER } from '../../operator/api/names.ts';

type Fields = Record<string, unknown>;

interface Stored {
  readonly metadata: ObjectMeta;
}

/** Lists whose items have a key, with the fields it is made of. */
const KEYS: Readonly<Record<string, readonly string[]>> = {
  ports: ['port', 'protocol'],
  ownerReferences: ['uid'],
};

/** Maps that belong to one writer as a whole. */
const ATOMIC: ReadonlySet<string> = new Set(['selector']);

/** `object` as it is after the operator has applied it: `before` is what there was. */
export function applied<T extends Stored>(object: T, before: T | undefined): T {
  const { managedFields: _, name: __, namespace: ___, ...metadata } = object.metadata;
  const spec = 'spec' in object ? object.spec : {};
  const entry: ManagedFields = {
    manager: FIELD_MANAGER,
    operation: 'Apply',
    fieldsV1: fieldsOf({ metadata, spec }, ''),
  };
  const others = (before?.metadata.managedFields ?? []).filter(
    ({ manager }) => manager !== FIELD_MANAGER,
  );
  return { ...object, metadata: { ...object.metadata, managedFields: [entry, ...others] } };
}

/**
 * `object` after `manager` has changed the field at `path` ("f:spec", "f:type"), which the others
 * lose.
 */
export function takenOver<T extends Stored>(
  object: T,
  manager: string,
  path: readonly string[],
): T {
  const others = (object.metadata.managedFields ?? []).map((entry) => ({
    ...entry,
    fieldsV1: withoutField(entry.fieldsV1, path),
  }));
  const fieldsV1 = [...path].reverse().reduce<Fields>((inner, key) => ({ [key]: inner }), {});
  const taken: ManagedFields = { manager, operation: 'Update', fieldsV1 };
  return { ...object, metadata: { ...object.metadata, managedFields: [...others, taken] } };
}

function fieldsOf(value: unknown, name: string): Fields {
  if (typeof value !== 'object' || value === null || ATOMIC.has(name)) return {};
  if (Array.isArray(value)) {
    const keys = KEYS[name];
    if (keys === undefined) return {};
    const items = value.map((item: Fields) => {
      const key = Object.fromEntries(keys.map((field) => [field, item[field]]));
      return [`k:${JSON.stringify(key)}`, { '.': {}, ...fieldsOf(item, '') }];
    });
    return { '.': {}, ...Object.fromEntries(items) };
  }
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return Object.fromEntries(fields.map(([key, field]) => [`f:${key}`, fieldsOf(field, key)]));
}

/**
 * The fields but for the one at `path`. A node whose last child goes is not written down any more.
 */
export function withoutField(
  fields: Readonly<Fields>,
  [key = '', ...rest]: readonly string[],
): Fields {
  const { [key]: inner, ...others } = fields;
  if (inner === undefined || rest.length === 0 || typeof inner !== 'object') return others;
  const left = withoutField({ ...inner }, rest);
  return Object.keys(left).length === 0 ? others : { ...others, [key]: left };
}
