// Parses Go's notation of integers and booleans, with the error messages of strconv.

/** An invalid number. The message matches Go's. */
export class NumberError extends Error {
  override readonly name: string = 'NumberError';
}

/** One above the largest value. */
export const INT64_END: bigint = 2n ** 63n;
export const UINT32_END: bigint = 2n ** 32n;
export const UINT64_END: bigint = 2n ** 64n;

type Problem = 'syntax' | 'range';

interface IntegerKind {
  /** Go's function, which is named in messages. */
  readonly func: 'ParseInt' | 'ParseUint';
  readonly min: bigint;
  readonly end: bigint;
}

const INT64: IntegerKind = { func: 'ParseInt', min: -INT64_END, end: INT64_END };
const UINT64: IntegerKind = { func: 'ParseUint', min: 0n, end: UINT64_END };

const DIGITS: Readonly<Record<number, RegExp>> = {
  2: /^[01]+$/,
  8: /^[0-7]+$/,
  10: /^[0-9]+$/,
  16: /^[0-9a-fA-F]+$/,
};

const PREFIXES: Readonly<Record<number, string>> = { 2: '0b', 8: '0o', 10: '', 16: '0x' };

/** Base 0 takes the base from a prefix, as flags do. Throws NumberError. */
export function parseInt64(text: string, base: 0 | 10 | 16): bigint {
  return parseInteger(text, base, INT64);
}

export function parseUint64(text: string, base: 0 | 10 | 16): bigint {
  return parseInteger(text, base, UINT64);
}

/** Go's strconv.ParseBool; undefined for other texts. */
export function maybeGoBool(text: string): boolean | undefined {
  if (/^(?:1|t|T|true|TRUE|True)$/.test(text)) return true;
  return /^(?:0|f|F|false|FALSE|False)$/.test(text) ? false : undefined;
}

export function parseBool(text: string): boolean {
  const value = maybeGoBool(text);
  if (value === undefined) throw refused('ParseBool', text, 'invalid syntax');
  return value;
}

/**
 * Parses a setting in [min, end), or returns the problem. Underscores are ignored, as in YAML.
 * Values are clamped to 2^53 - 1: no real limit is that large, and users write the largest 64-bit
 * number to mean "unlimited".
 */
export function parseGoInteger(text: string, min: bigint, end: bigint): number | Problem {
  const value = readInteger(text.replace(/(?<=[^\W_])_+/g, ''), 0, min, end);
  if (typeof value === 'string') return value;
  return Math.min(Math.max(Number(value), Number.MIN_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
}

function parseInteger(text: string, base: 0 | 10 | 16, { func, min, end }: IntegerKind): bigint {
  const value = readInteger(text, base, min, end);
  if (typeof value === 'bigint') return value;
  throw refused(func, text, value === 'range' ? 'value out of range' : 'invalid syntax');
}

function readInteger(text: string, base: 0 | 10 | 16, min: bigint, end: bigint): bigint | Problem {
  const magnitude = min < 0n && /^[+-]/.test(text) ? text.slice(1) : text;
  const [digits, actual] = base === 0 ? detectBase(magnitude) : [magnitude, base];
  if (DIGITS[actual]?.test(digits) !== true) return 'syntax';
  const value = BigInt(`${PREFIXES[actual]}${digits}`) * (text.startsWith('-') ? -1n : 1n);
  return value < min || value >= end ? 'range' : value;
}

function detectBase(text: string): readonly [digits: string, base: number] {
  const plain = text.replace(/(?<=\w)_(?=\w)/g, '');
  const match = /^0([xXbBoO]?)(.+)$/.exec(plain);
  if (match === null) return [plain, 10];
  const [, letter = '', digits = ''] = match;
  const base = { x: 16, b: 2, o: 8, '': 8 }[letter.toLowerCase()] ?? 8;
  return [digits, base];
}

function refused(func: string, text: string, why: string): NumberError {
  return new NumberError(`strconv.${func}: parsing ${JSON.stringify(text)}: ${why}`);
}
