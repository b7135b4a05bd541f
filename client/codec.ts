// Converts values to bytes and back, for recipes that store a program's own types.

import { isUtf8 } from 'node:buffer';
import { utf8Text } from '../lib/base/bytes.ts';
import type { KeyValue } from '../lib/proto/gen/kv.ts';
import { check, FUNCTION, kind } from './arguments.ts';
import type { BytesLike } from './method.ts';
import { asBuffer } from './printable.ts';

/** Converts between a program's values and the bytes in etcd. */
export interface Codec<Value> {
  /** Turns a value into what is stored. */
  encode(value: Value): BytesLike;
  /** Throws for invalid bytes, which any client may have written. */
  decode(bytes: Uint8Array): Value;
}

/**
 * Strings as UTF-8.
 * @example
 * ```ts
 * const text = textCodec.decode(kv.value);
 * ```
 */
export const textCodec: Codec<string> = {
  encode: (text) => text,
  decode: (bytes) => utf8Text(bytes),
};

/**
 * JSON that `validate` accepts, when it is read and when it is written. `validate` returns the
 * value or throws, as the `parse` of a Zod schema does. Without it, any JSON is accepted.
 * @example
 * ```ts
 * const codec = jsonCodec(z.object({ port: z.number() }).parse);
 * ```
 */
export function jsonCodec<Value = unknown>(
  validate: (parsed: unknown) => Value = (parsed) => parsed as Value,
): Codec<Value> {
  check('validate', validate, FUNCTION);
  return {
    encode: (value) => {
      const text = jsonText(value);
      validate(JSON.parse(text));
      return text;
    },
    decode: (bytes) => validate(JSON.parse(utf8Text(bytes))),
  };
}

export function jsonText(value: unknown): string {
  check(
    'value',
    value,
    kind('JSON data', (data) => !(data instanceof Promise)),
  );
  const text: string | undefined = JSON.stringify(value);
  if (text === undefined) throw new TypeError(`value must be JSON data, got ${typeof value}`);
  return text;
}

/** Text that encodes to the same bytes again, a byte order mark included. */
export function exactText(bytes: Uint8Array): string {
  if (!isUtf8(bytes)) throw new TypeError('not UTF-8 text; read the bytes with kv.get');
  return asBuffer(bytes).toString();
}

export function invalidValue(key: string, cause: unknown): Error {
  return new Error(`invalid value of key ${key}`, { cause });
}

/** Names the key when `decode` throws. */
export function decodeValue<Value>(
  { key, value }: KeyValue,
  decode: (bytes: Uint8Array) => Value,
): Value {
  try {
    return decode(value);
  } catch (cause) {
    throw invalidValue(utf8Text(key), cause);
  }
}
