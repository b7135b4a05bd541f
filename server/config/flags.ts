// Parses a command line as Go's flag package does, with the same error messages: one or two dashes,
// the value after "=" or in the next argument, and booleans without a value. It does not read the
// environment or interpret the values.

import { readGoFlag } from '../../lib/base/go-flag.ts';
import { flagHint } from '../../lib/base/nearest-word.ts';
import { lookAlikeFlag } from '../../lib/base/pasted.ts';
import { joinFeatureGates } from './feature-gates.ts';
import { type Flag, type FlagValue, FlagValueError, parseGivenValue } from './flag-values.ts';
import { ACCEPTED_FLAGS } from './old-flags.ts';

export type CommandLine =
  | {
      readonly kind: 'flags';
      readonly values: ReadonlyMap<string, FlagValue>;
      /** The flags whose last value is empty. */
      readonly empty: ReadonlySet<string>;
      /** Positional arguments after the flags. etcd accepts none. */
      readonly rest: readonly string[];
    }
  | { readonly kind: 'help' }
  /** The message is printed before the usage. */
  | { readonly kind: 'error'; readonly message: string };

/**
 * Parses the arguments after the name of the program, or of the command that has these `flags`;
 * `given` are the values from the arguments before.
 */
export function parseCommandLine(
  args: readonly string[],
  flags: ReadonlyMap<string, Flag> = ACCEPTED_FLAGS,
  given: ReadonlyMap<string, FlagValue> = new Map(),
): CommandLine {
  const values = new Map(given);
  const empty = new Set<string>();
  let next = 0;
  while (next < args.length) {
    const argument = args[next] ?? '';
    const pasted = lookAlikeFlag(argument, (name) => flags.has(name));
    if (pasted !== undefined) return { kind: 'error', message: pasted };
    if (argument === '--') return { kind: 'flags', values, empty, rest: args.slice(next + 1) };
    const read = readGoFlag(args, next, (name) => standsAlone(flags.get(name)));
    if (read === undefined) break;
    const { name, value: text } = read;
    next = read.next;
    if (name === '' || name.startsWith('-')) {
      return { kind: 'error', message: `bad flag syntax: ${argument}` };
    }
    const flag = flags.get(name);
    if (flag === undefined || flag.options.fileOnly === true) {
      if (name === 'help' || name === 'h') return { kind: 'help' };
      return { kind: 'error', message: unknownFlag(name, flags) };
    }
    if (text === undefined) return { kind: 'error', message: `flag needs an argument: -${name}` };
    const value = readValue(flag, text);
    if (value.kind === 'error') return value;
    if (text === '' && flag.kind !== 'void') empty.add(name);
    else empty.delete(name);
    values.set(name, withEarlier(flag, values.get(name), value.value));
  }
  return { kind: 'flags', values, empty, rest: args.slice(next) };
}

function withEarlier(flag: Flag, earlier: FlagValue | undefined, value: FlagValue): FlagValue {
  if (earlier === undefined) return value;
  if (flag.kind === 'features') return joinFeatureGates(String(earlier), String(value));
  if (flag.options.appends !== true || !Array.isArray(earlier) || !Array.isArray(value))
    return value;
  return [...earlier, ...value];
}

/** True for flags that take a value only after "=". */
function standsAlone(flag: Flag | undefined): boolean {
  return flag?.kind === 'bool' || flag?.kind === 'void';
}

type ReadValue =
  | { readonly kind: 'value'; readonly value: FlagValue }
  | { readonly kind: 'error'; readonly message: string };

function readValue(flag: Flag, text: string): ReadValue {
  try {
    return { kind: 'value', value: parseGivenValue(flag, text) };
  } catch (error) {
    if (!(error instanceof FlagValueError)) throw error;
    const message =
      flag.kind === 'bool'
        ? `invalid boolean value ${JSON.stringify(text)} for -${flag.name}: ${error.message}`
        : `invalid value ${JSON.stringify(text)} for flag -${flag.name}: ${error.message}`;
    return { kind: 'error', message };
  }
}

/** Go's error message, followed by suggestions. */
function unknownFlag(name: string, flags: ReadonlyMap<string, Flag>): string {
  const known = [...flags.keys()].filter((key) => flags.get(key)?.options.hidden !== true);
  const hint = flagHint(name, known);
  return `flag provided but not defined: -${name}${hint}`;
}
