// Parses flag values with Go's syntax for numbers, booleans and durations, and with the error
// messages of Go's flag package. Defaults go through the same parser.

import { must } from '../../lib/base/assert.ts';
import { cleanPath } from '../../lib/base/clean-path.ts';
import { DurationError, parseDurationNs } from '../../lib/base/duration.ts';
import {
  INT64_END,
  maybeGoBool,
  parseGoInteger,
  UINT32_END,
  UINT64_END,
} from '../../lib/base/go-number.ts';
import { UrlError } from '../../lib/base/member-urls.ts';
import { pastedValueProblem } from '../../lib/base/pasted.ts';
import type { EndpointUrl } from './config.ts';
import { parseEndpointUrls } from './endpoint-url.ts';
import { parseFeatureGates } from './feature-gates.ts';
import { FLAG_GROUPS, type FlagKind, type FlagOptions, type FlagRow } from './flag-table.ts';

/** An invalid flag value. The message matches Go's. */
export class FlagValueError extends Error {
  override readonly name: string = 'FlagValueError';
}

/** Durations are numbers of nanoseconds. */
export type FlagValue = string | boolean | number | readonly EndpointUrl[] | readonly string[];

export interface Flag {
  readonly name: string;
  readonly kind: FlagKind;
  readonly defaultText: string;
  readonly usage: string;
  readonly options: FlagOptions;
}

/** The rows of a table by their names. */
export function flagsOf(rows: readonly FlagRow[]): ReadonlyMap<string, Flag> {
  return new Map(
    rows.map(([name, kind, defaultText, usage, options = {}]) => [
      name,
      { name, kind, defaultText, usage, options },
    ]),
  );
}

/** Every flag of a member, file-only ones included. */
export const FLAGS: ReadonlyMap<string, Flag> = flagsOf(FLAG_GROUPS.flatMap((group) => group.rows));

/** Like parseFlagValue, but first checks user input for copy-and-paste damage. */
export function parseGivenValue(flag: Flag, text: string): FlagValue {
  const problem = pastedValueProblem(text, flag.kind === 'path');
  if (problem !== undefined) throw new FlagValueError(`it ${problem}`);
  return parseFlagValue(flag, text);
}

/** Throws FlagValueError. */
export function parseFlagValue(flag: Flag, text: string): FlagValue {
  const { choices, repeatsValue = false } = flag.options;
  if (choices !== undefined && !choices.includes(text)) {
    throw new FlagValueError(repeatsValue ? `invalid value "${text}"` : 'invalid value');
  }
  switch (flag.kind) {
    case 'string':
      return text;
    case 'path':
      return cleanPath(text);
    case 'bool':
      return readBool(text);
    case 'int':
      return readInteger(text, -INT64_END, INT64_END);
    case 'uint':
      return readInteger(text, 0n, UINT64_END);
    case 'uint32':
      return readUint32(text);
    case 'duration':
      return readDuration(text);
    case 'urls':
      return text === '' ? [] : readUrls(text);
    case 'origins':
      return text === '' ? [] : text.split(',').map(readOrigin);
    case 'list':
      return text === '' ? [] : text.split(',');
    case 'set':
      return text === '' ? [] : [...new Set(text.split(','))].sort();
    case 'features':
      return readFeatures(text);
    case 'void':
      return '';
  }
}

function readBool(text: string): boolean {
  const value = maybeGoBool(text);
  if (value === undefined) throw new FlagValueError('parse error');
  return value;
}

function readInteger(text: string, min: bigint, end: bigint): number {
  const value = parseGoInteger(text, min, end);
  if (value === 'syntax') throw new FlagValueError('parse error');
  if (value === 'range') throw new FlagValueError('value out of range');
  return value;
}

/** etcd: pkg/flags/uint32.go reports Go's number errors in full, unlike the flag package. */
function readUint32(text: string): number {
  const value = parseGoInteger(text, 0n, UINT32_END);
  if (typeof value === 'number') return value;
  const reason = value === 'range' ? 'value out of range' : 'invalid syntax';
  throw new FlagValueError(`strconv.ParseUint: parsing "${text}": ${reason}`);
}

function readDuration(text: string): number {
  try {
    return parseDurationNs(text);
  } catch (error) {
    if (error instanceof DurationError) throw new FlagValueError('parse error', { cause: error });
    throw error;
  }
}

function readUrls(text: string): readonly EndpointUrl[] {
  try {
    return parseEndpointUrls(text);
  } catch (error) {
    if (error instanceof UrlError) throw new FlagValueError(error.message, { cause: error });
    throw error;
  }
}

/** In the form in which browsers send it. etcd: requires a port, which they may leave out. */
function readOrigin(written: string): string {
  const text = written.trim();
  if (text === '*') return text;
  const url = URL.parse(text);
  if (url === null || url.host === '' || url.pathname.length > 1) {
    throw new FlagValueError(
      `${JSON.stringify(text)} is not an origin such as https://app.example`,
    );
  }
  return `${url.protocol}//${url.host}`;
}

function readFeatures(text: string): string {
  const parsed = parseFeatureGates(text);
  if (parsed.kind === 'error') throw new FlagValueError(parsed.message);
  return text;
}

/** The values that were given, and the defaults of all others. */
export class FlagValues {
  readonly #given: ReadonlyMap<string, FlagValue>;
  readonly #flags: ReadonlyMap<string, Flag>;

  constructor(given: ReadonlyMap<string, FlagValue>, flags: ReadonlyMap<string, Flag> = FLAGS) {
    this.#given = given;
    this.#flags = flags;
  }

  isGiven(name: string): boolean {
    return this.#given.has(name);
  }

  givenNames(): readonly string[] {
    return [...this.#given.keys()];
  }

  /** The value, whatever its kind. */
  get(name: string): FlagValue {
    const given = this.#given.get(name);
    if (given !== undefined) return given;
    const flag = must(this.#flags.get(name), `flag ${name}`);
    return parseFlagValue(flag, flag.defaultText);
  }

  text(name: string): string {
    const value = this.get(name);
    return typeof value === 'string' ? value : wrongKind(name);
  }

  isOn(name: string): boolean {
    const value = this.get(name);
    return typeof value === 'boolean' ? value : wrongKind(name);
  }

  count(name: string): number {
    const value = this.get(name);
    return typeof value === 'number' ? value : wrongKind(name);
  }

  durationMs(name: string): number {
    return this.count(name) / 1e6;
  }

  /** etcd: an empty list leaves the default in place. */
  urls(name: string): readonly EndpointUrl[] {
    const urls = readUrlItems(name, this.#items(name));
    if (urls.length > 0) return urls;
    const flag = must(this.#flags.get(name), `flag ${name}`);
    const fallback = parseFlagValue(flag, flag.defaultText);
    return typeof fallback === 'object' ? readUrlItems(name, fallback) : wrongKind(name);
  }

  list(name: string): readonly string[] {
    const texts: string[] = [];
    for (const item of this.#items(name))
      texts.push(typeof item === 'string' ? item : wrongKind(name));
    return texts;
  }

  #items(name: string): readonly (EndpointUrl | string)[] {
    const value = this.get(name);
    return typeof value === 'object' ? value : wrongKind(name);
  }
}

function readUrlItems(
  name: string,
  items: readonly (EndpointUrl | string)[],
): readonly EndpointUrl[] {
  const urls: EndpointUrl[] = [];
  for (const item of items) urls.push(typeof item === 'string' ? wrongKind(name) : item);
  return urls;
}

function wrongKind(name: string): never {
  throw new TypeError(`flag ${name} was read as the wrong type`);
}
