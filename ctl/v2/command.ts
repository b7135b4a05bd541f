// Types and shared flags of the v2 commands.
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';

export interface V2Invocation {
  /** The flags in front of the command, which all commands share. */
  readonly globals: FlagSet;
  readonly flags: FlagSet;
  readonly args: readonly string[];
  /** The raw arguments after the command name, in which `exec-watch` looks for "--". */
  readonly commandLine: readonly string[];
}

export interface V2Command {
  readonly name: string;
  /** The positional arguments, such as "<key> <value>". */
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
