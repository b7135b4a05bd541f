// Runs a program: finds the command, parses its flags, and turns errors into a message and an exit
// code.

import { messageOf, shorten } from '../base/message-of.ts';
import { escapeControls } from '../base/safe-text.ts';
import { flushOutput, writeError, writeOut } from '../process/output.ts';
import {
  type Command,
  type FoundCommand,
  findCommand,
  flagSetOf,
  inheritedFlags,
  nameOf,
  suggestions,
} from './command.ts';
import { COMPLETE, completions } from './completions.ts';
import { Exit, ExitError, SilentExit } from './exit-error.ts';
import { FlagError, type FlagSet } from './flag-set.ts';
import { Group } from './groups.ts';
import { rawArguments, requireUtf8 } from './raw-text.ts';
import { helpText, usageText } from './usage.ts';

/** Runs the program and ends the process with its exit code. */
export async function runProgram(program: Command, args: readonly string[]): Promise<never> {
  // Hide deprecation warnings from users. Node warns when an IP address is the TLS server name.
  process.noDeprecation = true;
  const withHelp = { ...program, commands: [...(program.commands ?? []), helpCommand(program)] };
  const exitCode = await exitCodeOf(() => runCommandLine(withHelp, rawArguments(args)));
  await flushOutput();
  process.exit(exitCode);
}

function helpCommand(program: Command): Command {
  return {
    use: 'help [command]',
    short: 'Shows help for a command',
    group: Group.utility,
    run: ({ args }) => {
      const { path, unknown } = findCommand(program, args);
      if (unknown !== undefined) return Promise.reject(unknownCommand(path, unknown));
      writeOut(helpText(path));
      return Promise.resolve();
    },
  };
}

async function exitCodeOf(run: () => Promise<void>): Promise<number> {
  try {
    await run();
    return Exit.success;
  } catch (error) {
    if (error instanceof SilentExit) return error.exitCode;
    writeError(`Error: ${escapeControls(shorten(messageOf(error)))}\n`);
    return error instanceof ExitError ? error.exitCode : Exit.error;
  }
}

async function runCommandLine(program: Command, args: readonly string[]): Promise<void> {
  if (args[0] === COMPLETE) {
    writeOut(completions(program, args.slice(1)));
    return;
  }
  const found = findCommand(program, args);
  const { path, command } = found;
  const flags = flagSetOf(path);
  if (found.unknown !== undefined) {
    flags.refuseLookAlike(found.unknown);
    throw unknownCommand(path, found.unknown);
  }
  const rest = parseFlags(flags, found);
  if (flags.bool('help') || command.run === undefined) {
    writeOut(helpText(path));
    return;
  }
  if (!command.takesBytes) for (const argument of rest) requireUtf8('an argument', argument);
  const inherited = inheritedFlags(path).map((spec) => spec.name);
  await command.run({ flags, args: rest, commandLine: args, inherited });
}

function parseFlags(flags: FlagSet, found: FoundCommand): readonly string[] {
  try {
    return flags.parse(found.rest);
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    const text = `${shorten(error.message)}${didYouMean(error.near)}`;
    writeError(`Error: ${text}\n${usageText(found.path)}\n`);
    throw new SilentExit(Exit.error);
  }
}

function unknownCommand(path: readonly Command[], word: string): ExitError {
  const command = path.at(-1);
  const hint = didYouMean(command === undefined ? [] : suggestions(command, word));
  const name = path.map(nameOf).join(' ');
  const text = `unknown command "${word}" for "${name}"${hint}\nRun '${name} --help' for usage.`;
  return new ExitError(Exit.error, text);
}

/** Uses the wording of Go's cobra. */
function didYouMean(near: readonly string[]): string {
  return near.length === 0 ? '' : `\n\nDid you mean this?\n\t${near.join('\n\t')}\n`;
}
