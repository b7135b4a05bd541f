// Parses command lines as the v2 etcdctl does: flags have one or two dashes and may precede or
// follow the arguments. Errors match Go's flag package. etcd: it uses github.com/urfave/cli.

import { readGoFlag } from '../../lib/base/go-flag.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { FlagError, type FlagSet, type FlagSpec } from '../../lib/command-line/flag-set.ts';

/** Parses leading flags and returns the remaining arguments. Throws FlagError. */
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

/** Parses flags at any position before "--". Throws FlagError. */
export function parseAnywhere(flags: FlagSet, args: readonly string[]): readonly string[] {
  const end = args.indexOf('--');
  for (const argument of end < 0 ? args : args.slice(0, end)) flags.refuseLookAlike(argument);
  return parseLeading(flags, flagsFirst(flags.specs, args));
}

/** Moves known flags and their possible values to the front. Arguments after "--" do not move. */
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
