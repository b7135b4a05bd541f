// Owns what a command of the v2 API is and what it gets to work with.
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';

export interface V2Invocation {
  /** The flags in front of the command, which all commands share. */
  readonly globals: FlagSet;
  readonly flags: FlagSet;
  readonly args: readonly string[];
  /** What stood behind the command's name; `exec-watch` looks for its own "--" there. */
  readonly commandLine: readonly string[];
}

export interface V2Command {
  readonly name: string;
  /** What it takes after its flags: "<key> <value>". */
  readonly takes: string;
  readonly short: string;
  readonly flags?: readonly FlagSpec[];
  readonly commands?: readonly V2Command[];
  readonly run?: (invocation: V2Invocation) => Promise<void>;
}

/** A flag without a value. */
export function switchFlag(name: string, usage: string, short?: string): FlagSpec {
  return { name, kind: 'bool', initial: 'false', usage, ...(short === undefined ? {} : { short }) };
}

export const TTL_FLAG: FlagSpec = {
  name: 'ttl',
  kind: 'int',
  initial: '0',
  usage: 'time to live in seconds (0: no expiration)',
};
