// Defines commands, and finds the one that a command line names. As with Go's cobra, flags may
// precede the command's name, and a name may be abbreviated to any unique prefix.
import { nearestWords } from '../base/nearest-word.ts';
import { FlagSet, type FlagSpec } from './flag-set.ts';

/** The input of a command. */
export interface Invocation {
  readonly flags: FlagSet;
  readonly args: readonly string[];
  /** The whole command line after the program's name; `watch` looks for its own "--" there. */
  readonly commandLine: readonly string[];
  /** Flags inherited from parent commands. Environment variables may set these. */
  readonly inherited: readonly string[];
}

export interface Command {
  /** The name and arguments: "get [options] <key> [range_end]". */
  readonly use: string;
  readonly short: string;
  /** More text for its help. */
  readonly long?: string;
  /** Heading under which the help of the program lists it. */
  readonly group?: string;
  readonly flags?: readonly FlagSpec[];
  /** Its arguments are raw text, to be read with `rawBytes`. Other commands get only UTF-8. */
  readonly takesBytes?: true;
  /** Flags that subcommands inherit. */
  readonly sharedFlags?: readonly FlagSpec[];
  readonly commands?: readonly Command[];
  /** Absent for a command that only groups subcommands. */
  readonly run?: (invocation: Invocation) => Promise<void>;
}

const HELP_FLAG: FlagSpec = {
  name: 'help',
  short: 'h',
  kind: 'bool',
  initial: 'false',
  usage: 'show help for this command',
};

/** A command and its ancestors, starting with the program. */
export interface FoundCommand {
  readonly path: readonly Command[];
  readonly command: Command;
  /** The command line without the names of the commands. */
  readonly rest: readonly string[];
  /** Arguments of a program or group that name no command. */
  readonly unknown: string | undefined;
}

export function nameOf(command: Command): string {
  return command.use.split(' ')[0] ?? '';
}

export function findCommand(program: Command, args: readonly string[]): FoundCommand {
  const path: Command[] = [program];
  let command = program;
  let rest = [...args];
  for (;;) {
    const at = firstWord(rest, flagSetOf(path));
    const word = at === undefined ? undefined : rest[at];
    const next = word === undefined ? undefined : childOf(command, word);
    if (at === undefined || next === undefined) {
      return { path, command, rest, unknown: command.run === undefined ? word : undefined };
    }
    rest = [...rest.slice(0, at), ...rest.slice(at + 1)];
    path.push(next);
    command = next;
  }
}

/** All flags that the last command of `path` understands. */
export function flagSetOf(path: readonly Command[]): FlagSet {
  return new FlagSet([...inheritedFlags(path), ...ownFlags(path)]);
}

export function ownFlags(path: readonly Command[]): readonly FlagSpec[] {
  const command = path.at(-1);
  return [...(command?.flags ?? []), ...(command?.sharedFlags ?? []), HELP_FLAG];
}

export function inheritedFlags(path: readonly Command[]): readonly FlagSpec[] {
  return path.slice(0, -1).flatMap((command) => command.sharedFlags ?? []);
}

/** Commands whose names are near to `word`. */
export function suggestions(command: Command, word: string): readonly string[] {
  return nearestWords(word, (command.commands ?? []).map(nameOf));
}

function childOf(command: Command, word: string): Command | undefined {
  const children = command.commands ?? [];
  const exact = children.find((child) => nameOf(child) === word);
  if (exact !== undefined) return exact;
  const starting = children.filter((child) => nameOf(child).startsWith(word));
  return starting.length === 1 ? starting[0] : undefined;
}

/** Index of the first argument that is neither a flag nor the value of one. */
function firstWord(args: readonly string[], flags: FlagSet): number | undefined {
  for (let i = 0; i < args.length; i++) {
    const argument = args[i] ?? '';
    if (argument === '--') return undefined;
    if (!argument.startsWith('-') && argument !== '') return i;
    if (flags.takesNext(argument)) i++;
  }
  return undefined;
}
