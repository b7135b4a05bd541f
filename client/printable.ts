// Makes responses readable in logs. The methods are hidden own properties, not those of a subclass,
// so a response still equals the plain objects and Uint8Arrays that tests compare it with.
import { isUtf8 } from 'node:buffer';
import { type InspectOptions, inspect } from 'node:util';

type Fields = Readonly<Record<string, unknown>>;

const TO_STRING = hidden(function (this: Uint8Array, encoding?: BufferEncoding): string {
  return asBuffer(this).toString(encoding);
});

const TO_JSON = hidden(function (this: Fields): unknown {
  return readable(this, String);
});

const INSPECT = hidden(function (this: Fields, _depth: number, options: InspectOptions): string {
  return inspect(
    readable(this, (id) => id),
    { ...options, depth: null },
  );
});

/** Adds `toString` to the bytes in `message`, and JSON and console forms to what holds bytes or IDs. */
export function printable<Message>(message: Message): Message {
  visit(message);
  return message;
}

/** The same memory as a Buffer. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Returns whether the holder of `value` has to convert it. */
function visit(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return typeof value === 'bigint';
  if (value instanceof Uint8Array) {
    // Empty values are one shared array, which prints as '' anyway.
    if (value.length > 0) Object.defineProperty(value, 'toString', TO_STRING);
    return true;
  }
  let converts = false;
  if (Array.isArray(value)) {
    for (const item of value) converts = visit(item) || converts;
    return converts;
  }
  for (const name in value) converts = visit((value as Fields)[name]) || converts;
  if (converts) {
    Object.defineProperty(value, 'toJSON', TO_JSON);
    Object.defineProperty(value, inspect.custom, INSPECT);
  }
  return false;
}

function readable(value: unknown, showId: (id: bigint) => unknown): unknown {
  if (typeof value === 'bigint') return showId(value);
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Uint8Array) {
    const bytes = asBuffer(value);
    return isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString('base64') };
  }
  if (Array.isArray(value)) return value.map((item) => readable(item, showId));
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, readable(field, showId)]),
  );
}

function hidden(value: unknown): PropertyDescriptor {
  return { value, configurable: true, writable: true };
}
