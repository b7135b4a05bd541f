// Decodes an object as kube-apiserver stores it: "k8s\0", then a runtime.Unknown with the kind and
// the object. Fields that schemas.ts does not name are shown by number, as "#7".
import type { Binary } from '../../server/console/api.ts';
import { maybeText } from '../binary.ts';
import { MESSAGE_DEPTH_MAX } from '../limits.ts';
import { type FieldType, KINDS, OBJECT, type Schema } from './schemas.ts';
import { maybeMessage, type WireMessage, type WireValue } from './wire.ts';

const MAGIC = 'k8s\0';

/** Undefined for any other value. */
export function maybeObject(value: Binary): object | undefined {
  if (!value.startsWith(MAGIC)) return undefined;
  const envelope = value.slice(MAGIC.length);
  const [apiVersion, kind] = [1, 2].map((number) => fieldOf(fieldOf(envelope, 1), number));
  const object = messageIn(fieldOf(envelope, 2));
  if (object === undefined || typeof apiVersion !== 'string' || typeof kind !== 'string')
    return undefined;
  const schema = { ...OBJECT, ...KINDS[`${apiVersion} ${kind}`] };
  return { apiVersion, kind, ...decodeMessage(object, schema, 0) };
}

function messageIn(value: WireValue | undefined): WireMessage | undefined {
  return typeof value === 'string' ? maybeMessage(value) : undefined;
}

function fieldOf(value: WireValue | undefined, number: number): WireValue | undefined {
  return messageIn(value)?.get(number)?.[0];
}

function decodeMessage(message: WireMessage, schema: Schema, depth: number): object {
  const entries = [...message].flatMap(([number, values]) => {
    const field = schema[number] ?? `#${number}`;
    const [label, type] = typeof field === 'string' ? [field] : field;
    const name = label.replace(/\[]|\{}/, '');
    const decode = (value: WireValue = '') => decodeValue(value, type, depth + 1);
    if (label.endsWith('{}')) {
      const pairs = values.map((pair) => [fieldOf(pair, 1), decode(fieldOf(pair, 2))]);
      return [[name, Object.fromEntries(pairs)]];
    }
    if (label.endsWith('[]') || values.length > 1) return [[name, values.map(decode)]];
    // Kubernetes also writes the strings that are not set.
    return values[0] === '' && typeof type !== 'object' ? [] : [[name, decode(values[0])]];
  });
  return Object.fromEntries(entries);
}

function decodeValue(value: WireValue, type: FieldType | undefined, depth: number): unknown {
  if (typeof value === 'bigint') {
    if (type === 'bool') return value !== 0n;
    return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  }
  if (type === 'bytes' || depth > MESSAGE_DEPTH_MAX) return btoa(value);
  if (type === 'time') return timeOf(value);
  if (type === 'wrapped' || type === 'intOrString') {
    const number = type === 'wrapped' ? 1 : fieldOf(value, 1) === 1n ? 3 : 2;
    return decodeValue(fieldOf(value, number) ?? '', undefined, depth + 1);
  }
  const text = typeof type === 'object' ? undefined : maybeText(value);
  // A line feed is also the tag that most messages begin with.
  if (text !== undefined && !text.startsWith('\n')) return text;
  const message = maybeMessage(value);
  if (message === undefined) return text ?? btoa(value);
  return decodeMessage(message, typeof type === 'object' ? type : {}, depth);
}

function timeOf(value: Binary): string | undefined {
  const ms = Number(fieldOf(value, 1) ?? 0) * 1000 + Number(fieldOf(value, 2) ?? 0) / 1e6;
  return new Date(ms).toJSON()?.replace('.000', '');
}
