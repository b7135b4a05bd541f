// Owns reading command lines as etcdctl of the v2 API does: flags with one dash or two, all of a
// command's before its arguments or after them. Messages are those of Go's flag package.
// etcd: it uses github.com/urfave/cli.

import { readGoFlag } from '../../lib/base/go-flag.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { FlagError, type FlagSet, type FlagSpec } from '../../lib/command-line/flag-set.ts';

/** Reads the flags in front and returns what follows the last of them. Throws FlagError. */
export function parseLeading(flags: FlagSet, args: readonly string[]): readonly string[] {
  let at = 0;
  while (at < args.length) {
    if (args[at] === '--') return args.slice(at + 1);
    const read = readGoFlag(args, at, (name) => specOf(flags.specs, name)?.kind === 'bool');
    if (read === undefined) break;
    const { name, value } = read;
    const spec = specOf(flags.specs, name);
    if (spec === undefined) throw new FlagError(`flag provided but not defined: -${name}`);
    if (value === undefined) throw new FlagError(`flag needs an argument: -${name}`);
    assign(flags, spec, name, value);
    at = read.next;
  }
  return args.slice(at);
}

/** Reads a command's flags wherever they stand before "--". Throws FlagError. */
export function parseAnywhere(flags: FlagSet, args: readonly string[]): readonly string[] {
  const end = args.indexOf('--');
  for (const argument of end < 0 ? args : args.slice(0, end)) flags.refuseLookAlike(argument);
  return parseLeading(flags, flagsFirst(flags.specs, args));
}

/**
 * Known flags first, each with what follows it: that may be its value. What is behind "--" stays
 * where it is.
 */
function flagsFirst(specs: readonly FlagSpec[], args: readonly string[]): readonly string[] {
  const first: string[] = [];
  const rest: string[] = [];
  let mayBeValue = false;
  for (const [i, argument] of args.entries()) {
    const isFlag = isKnown(specs, argument);
    if (mayBeValue && !isFlag) {
      mayBeValue = false;
      first.push(argument);
    } else if (argument === '--') {
      return [...first, '--', ...rest, ...args.slice(i + 1)];
    } else if (isFlag) {
      first.push(argument);
      mayBeValue = !argument.includes('=');
    } else rest.push(argument);
  }
  return [...first, ...rest];
}

function isKnown(specs: readonly FlagSpec[], argument: string): boolean {
  const read = readGoFlag([argument], 0, () => true);
  return read !== undefined && specOf(specs, read.name) !== undefined;
}

function specOf(specs: readonly FlagSpec[], name: string): FlagSpec | undefined {
  return specs.find((spec) => spec.name === name || spec.short === name);
}

function assign(flags: FlagSet, spec: FlagSpec, name: string, value: string): void {
  try {
    flags.set(spec.name, value);
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    const quoted = JSON.stringify(value);
    const isOutside = messageOf(error).endsWith('value out of range');
    const reason = isOutside ? 'value out of range' : 'parse error';
    const text =
      spec.kind === 'bool'
        ? `invalid boolean value ${quoted} for -${name}: ${reason}`
        : `invalid value ${quoted} for flag -${name}: ${reason}`;
    throw new FlagError(text, { cause: error });
  }
}
