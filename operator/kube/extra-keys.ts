// Reads and writes the keys that an EtcdUser's Secret has beside its credentials. An annotation
// lists them, so that a key which someone else added is never removed:
//
//    etcd-ts.io/extra-keys: endpoints,host,port,etcd-client.crt=tls.crt
import { ANNOTATION_EXTRA_KEYS } from '../api/labels.ts';
import { CREDENTIAL_KEYS } from '../api/user-schema.ts';
import type { ExtraKeys, ObservedExtras } from '../model/secrets.ts';
import { type Json, recordAt, textAt } from './decode.ts';
import { secretValue } from './secret-reader.ts';

/** A whole Secret, or a merge patch for one. */
interface SecretBody {
  readonly metadata: object;
  readonly data: Json;
}

/** Empty for a Secret without the annotation. */
export function extrasIn(secret: unknown): { readonly extras?: ObservedExtras } {
  const annotations = recordAt(recordAt(secret, 'metadata'), 'annotations');
  const listed = textAt(annotations, ANNOTATION_EXTRA_KEYS);
  if (listed === undefined) return {};
  const data = recordAt(secret, 'data');
  const values = new Map<string, string>();
  const copies = new Map<string, string>();
  const absent = new Set<string>();
  for (const [name = '', from] of listed.split(',').map((entry) => entry.split('='))) {
    // Whatever the annotation says, credentials are neither given to the planner nor removed.
    if (CREDENTIAL_KEYS.includes(name)) continue;
    if (from === undefined) {
      values.set(name, Buffer.from(textAt(data, name) ?? '', 'base64').toString());
      continue;
    }
    const source = textAt(data, from);
    if (source === undefined) absent.add(from);
    copies.set(name, source === undefined || source === data[name] ? from : '');
  }
  const found = { values: Object.fromEntries(values), copies: Object.fromEntries(copies) };
  return { extras: { ...found, absent: [...absent] } };
}

/**
 * Adds the keys to a write, so that a copy changes together with its source, and a program that
 * restarts for each change of the Secret restarts once.
 */
export function withExtras(
  body: SecretBody,
  wanted: ExtraKeys | undefined,
  before: ExtraKeys | undefined,
): SecretBody {
  if (wanted === undefined) return body;
  const values = Object.entries(wanted.values).map(([name, text]) => [name, secretValue(text)]);
  const data: Json = { ...body.data, ...Object.fromEntries(values) };
  const named = Object.entries(wanted.copies);
  const copies = named.filter(([, from]) => from in data).map(([name, from]) => [name, data[from]]);
  const kept = new Set(namesOf(wanted));
  const removed = namesOf(before).flatMap((name) => (kept.has(name) ? [] : [[name, null]]));
  const listed = [...Object.keys(wanted.values), ...named.map((pair) => pair.join('='))].join(',');
  const annotations = {
    ...recordAt(body.metadata, 'annotations'),
    [ANNOTATION_EXTRA_KEYS]: listed,
  };
  return {
    metadata: { ...body.metadata, annotations },
    data: { ...data, ...Object.fromEntries([...copies, ...removed]) },
  };
}

function namesOf(keys: ExtraKeys | undefined): readonly string[] {
  return Object.keys({ ...keys?.values, ...keys?.copies });
}
