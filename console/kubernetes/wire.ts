// Splits a protobuf message into its fields without a schema.
import type { Binary } from '../../server/console/api.ts';

export type WireValue = bigint | Binary;

/** By field number. */
export type WireMessage = ReadonlyMap<number, readonly WireValue[]>;

const VARINT = 0n;
const DELIMITED = 2n;

/** Undefined for other bytes. Kubernetes' built-in kinds have no fields of fixed width. */
export function maybeMessage(bytes: Binary): WireMessage | undefined {
  const fields = new Map<number, WireValue[]>();
  let at = 0;
  const varint = (): bigint | undefined => {
    let value = 0n;
    for (let shift = 0n; shift < 64n && at < bytes.length; shift += 7n) {
      const byte = bytes.charCodeAt(at++);
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    return undefined;
  };
  while (at < bytes.length) {
    const [tag = 0n, value] = [varint(), varint()];
    const number = Number(tag >> 3n);
    if (number === 0 || value === undefined) return undefined;
    const values = fields.get(number) ?? [];
    fields.set(number, values);
    if ((tag & 7n) === VARINT) {
      values.push(BigInt.asIntN(64, value));
    } else if ((tag & 7n) === DELIMITED && value <= bytes.length - at) {
      values.push(bytes.slice(at, at + Number(value)));
      at += Number(value);
    } else return undefined;
  }
  return fields;
}
