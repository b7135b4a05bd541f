// Reads and writes what an EtcdUser's Secret has beside its credentials. Annotations list it, so
// that a key, label or annotation which someone else added is never removed:
//
//    etcd-ts.io/extra-keys: endpoints,host,port,etcd-client.crt=tls.crt
//    etcd-ts.io/extra-metadata: labels:team,annotations:example.com/reload
import { ANNOTATION_EXTRA_KEYS, ANNOTATION_EXTRA_METADATA } from '../api/labels.ts';
import type { StringMap } from '../api/meta.ts';
import { CREDENTIAL_KEYS } from '../api/user-schema.ts';
import type { Extras, ObservedExtras } from '../model/users.ts';
import { type Json, recordAt, textAt } from './decode.ts';
import { secretText, secretValue } from './secret-reader.ts';

/** A whole Secret, or a merge patch for one. */
interface SecretBody {
  readonly metadata: object;
  readonly data: Json;
}

const SECTIONS = ['labels', 'annotations'] as const;

export function extrasIn(secret: unknown): ObservedExtras {
  const metadata = recordAt(secret, 'metadata');
  const listed = (name: string): readonly string[] =>
    textAt(recordAt(metadata, 'annotations'), name)?.split(',') ?? [];
  const data = recordAt(secret, 'data');
  const values = new Map<string, string>();
  const copies = new Map<string, string>();
  const absent = new Set<string>();
  for (const [name = '', from] of listed(ANNOTATION_EXTRA_KEYS).map((entry) => entry.split('='))) {
    // Whatever the annotation says, credentials are neither given to the planner nor removed.
    if (CREDENTIAL_KEYS.includes(name)) continue;
    if (from === undefined) {
      values.set(name, secretText(data, name) ?? '');
      continue;
    }
    const source = textAt(data, from);
    if (source === undefined) absent.add(from);
    copies.set(name, source === undefined || source === data[name] ? from : '');
  }
  const entriesOf = (section: string): StringMap =>
    Object.fromEntries(
      Object.entries(recordAt(metadata, section))
        .filter(([key]) => listed(ANNOTATION_EXTRA_METADATA).includes(`${section}:${key}`))
        .map(([key, value]) => [key, String(value)]),
    );
  return {
    values: Object.fromEntries(values),
    copies: Object.fromEntries(copies),
    labels: entriesOf('labels'),
    annotations: entriesOf('annotations'),
    absent: [...absent],
  };
}

/**
 * Adds them to a write, so that a copy changes together with its source, and a program that
 * restarts for each change of the Secret restarts once.
 */
export function withExtras(body: SecretBody, wanted: Extras, before?: Extras): SecretBody {
  const values = Object.entries(wanted.values).map(([name, text]) => [name, secretValue(text)]);
  const data: Json = { ...body.data, ...Object.fromEntries(values) };
  const named = Object.entries(wanted.copies);
  const copies = named.filter(([, from]) => from in data).map(([name, from]) => [name, data[from]]);
  const keys = [...Object.keys(wanted.values), ...named.map((pair) => pair.join('='))].join(',');
  const entries = SECTIONS.flatMap((section) =>
    Object.keys(wanted[section]).map((key) => `${section}:${key}`),
  ).join(',');
  const [labels, annotations] = SECTIONS.map((section) => ({
    ...removals(before?.[section], wanted[section]),
    ...wanted[section],
    ...recordAt(body.metadata, section),
  }));
  const lists = {
    [ANNOTATION_EXTRA_KEYS]: keys,
    [ANNOTATION_EXTRA_METADATA]: entries || (before === undefined ? undefined : null),
  };
  const removed = removals(
    { ...before?.values, ...before?.copies },
    { ...wanted.values, ...wanted.copies },
  );
  return {
    metadata: { ...body.metadata, labels, annotations: { ...annotations, ...lists } },
    data: { ...data, ...Object.fromEntries(copies), ...removed },
  };
}

/** The entries of a merge patch that remove what is no longer wanted. */
function removals(before: StringMap | undefined, wanted: StringMap): Json {
  const names = Object.keys(before ?? {}).filter((name) => !Object.hasOwn(wanted, name));
  return Object.fromEntries(names.map((name) => [name, null]));
}
