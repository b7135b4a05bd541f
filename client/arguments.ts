// Validates what JavaScript callers pass. The protobuf encoders trust their input, and would send
// a number as an empty value or ignore a misspelled option.
import { types } from 'node:util';

/** A type that can be tested at run time, and its name in error messages. */
export interface Kind {
  readonly expected: string;
  readonly test: (value: unknown) => boolean;
}

/** The options of a call. A string in place of a kind refuses that option, and says why. */
export type Shape = Readonly<Record<string, Kind | string>>;

export function kind(expected: string, test: Kind['test']): Kind {
  return { expected, test };
}

export const STRING: Kind = kind('a string', (value) => typeof value === 'string');
export const BOOLEAN: Kind = kind('true or false', (value) => typeof value === 'boolean');
export const FUNCTION: Kind = kind('a function', (value) => typeof value === 'function');
export const INTEGER: Kind = kind('an integer', Number.isInteger);
export const POSITIVE: Kind = kind(
  'a positive integer',
  (value) => Number.isInteger(value) && Number(value) > 0,
);
export const NUMBER: Kind = kind(
  'a number',
  (value) => typeof value === 'number' && !Number.isNaN(value),
);
/** The encoders drop a fraction. */
export const FINITE: Kind = kind('an integer or a fraction', Number.isFinite);
export const TTL: Kind = kind(
  'a positive integer or fraction',
  (value) => Number.isFinite(value) && Number(value) > 0,
);
/** Lease IDs are signed, member IDs unsigned. */
export const ID: Kind = kind(
  'a 64-bit bigint',
  (value) => typeof value === 'bigint' && value >= -(2n ** 63n) && value < 2n ** 64n,
);
/** No `instanceof` here or below: under Jest, callers have other globals than Node's modules. */
export const BYTES: Kind = kind(
  'a string or a Uint8Array',
  (value) => typeof value === 'string' || types.isUint8Array(value),
);
export const BINARY: Kind = kind('a Uint8Array', types.isUint8Array);
export const OBJECT: Kind = kind('an object', isObject);
export const STRINGS: Kind = arrayOf('strings', STRING);
export const SIGNAL: Kind = having('an AbortSignal', 'aborted', 'addEventListener');
export const CODEC: Kind = having('a codec, such as textCodec', 'decode');
export const CLIENT: Kind = having('an EtcdClient', 'kv');
export const SESSION: Kind = having('a Session', 'client', 'leaseId');

/** What other clients call our options. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['host', 'endpoints'],
  ['hosts', 'endpoints'],
  ['url', 'endpoints'],
  ['servers', 'endpoints'],
  ['port', 'endpoints'],
  ['leaseid', 'lease'],
  ['cafile', 'ca'],
  ['certfile', 'cert'],
  ['keyfile', 'key'],
  ['ex', 'ttlSeconds'],
  ['recursive', 'prefix'],
  ['withprefix', 'prefix'],
  ['rev', 'revision'],
  ['learner', 'isLearner'],
  ['if', 'compare'],
  ['then', 'success'],
  ['else', 'failure'],
]);

export function having(expected: string, ...fields: readonly string[]): Kind {
  return kind(expected, (value) => isObject(value) && fields.every((field) => field in value));
}

export function arrayOf(items: string, item: Kind): Kind {
  return kind(`an array of ${items}`, (value) => Array.isArray(value) && value.every(item.test));
}

export function oneOf(names: readonly string[]): Kind {
  const expected = `one of ${names.map((name) => `'${name}'`).join(', ')}`;
  return kind(expected, (value) => typeof value === 'string' && names.includes(value));
}

/** Throws TypeError unless `value` is of that kind. */
export function check(name: string, value: unknown, { expected, test }: Kind): void {
  if (!test(value)) throw new TypeError(`${name} must be ${expected}, got ${describe(value)}`);
}

/**
 * Throws TypeError for an option of the wrong type, and for a name that resembles a missing option.
 * Other names pass, because programs share one object between calls and add fields of their own.
 */
export function checkOptions(options: unknown, shape: Shape, name: string = 'options'): void {
  if (!isObject(options) || SIGNAL.test(options)) {
    throw new TypeError(`${name} must be an object, got ${describe(options)}`);
  }
  for (const field of Object.keys(options)) {
    const value = options[field];
    if (value === undefined || value === null) continue;
    const wanted = Object.hasOwn(shape, field) ? shape[field] : undefined;
    if (typeof wanted === 'string') throw new TypeError(`${name}.${field} ${wanted}`);
    if (wanted !== undefined) check(`${name}.${field}`, value, wanted);
    else {
      const [meant] =
        Object.entries(shape).find(([known, its]) =>
          resembles(field, known, typeof its === 'string' || its.test(value)),
        ) ?? [];
      if (meant === undefined || options[meant] !== undefined) continue;
      throw new TypeError(`${name}.${field} is unknown; did you mean ${meant}?`);
    }
  }
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) return false;
  return !Array.isArray(value) && !ArrayBuffer.isView(value) && !types.isPromise(value);
}

/** Never quotes a value, which may be a password. */
function describe(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (typeof value === 'number' && !Number.isInteger(value)) {
    return Number.isFinite(value) ? 'a fraction' : String(value);
  }
  if (types.isPromise(value)) return 'a Promise (is an await missing?)';
  return typeof value === 'object' ? (value.constructor?.name ?? 'object') : typeof value;
}

/**
 * Equal but for case, underscores, a unit, or one typing error in a longer name. A changed or added
 * letter often makes another word (`taken`, `limits`), so it counts only if the value fits too.
 */
function resembles(given: string, known: string, valueFits: boolean): boolean {
  const [a, b] = [stem(given), stem(known)];
  if (a === b || SYNONYMS.get(a) === known) return true;
  if (b.length < 5) return false;
  let at = 0;
  while (a[at] === b[at]) at++;
  const matchAfter = (inA: number, inB: number): boolean => a.slice(at + inA) === b.slice(at + inB);
  const isSwap = a[at] === b[at + 1] && a[at + 1] === b[at] && matchAfter(2, 2);
  return isSwap || matchAfter(0, 1) || (valueFits && (matchAfter(1, 1) || matchAfter(1, 0)));
}

function stem(name: string): string {
  return name.toLowerCase().replace(/[_-]|(?<=.)(?:ms|secs?|seconds)$/g, '');
}
