// Owns turning values into bytes and back, for the recipes that hold values of a program's own
// type.
import { utf8Text } from '../lib/base/bytes.ts';
import type { BytesLike } from './method.ts';

/** Converts between a program's values and the bytes in etcd. */
export interface Codec<Value> {
  /** Turns a value into what is stored. */
  encode(value: Value): BytesLike;
  /** Throws for bytes that are no such value: any client may have written them. */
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
 * value or throws, as the `parse` of a Zod schema does.
 * @example
 * ```ts
 * const codec = jsonCodec(z.object({ port: z.number() }).parse);
 * ```
 */
export function jsonCodec<Value>(validate: (parsed: unknown) => Value): Codec<Value> {
  return {
    encode: (value) => {
      const text = JSON.stringify(value);
      validate(JSON.parse(text));
      return text;
    },
    decode: (bytes) => validate(JSON.parse(utf8Text(bytes))),
  };
}
