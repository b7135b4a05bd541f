// Runs etcdctl with ETCDCTL_API=2, for legacy users of the v2 API that --enable-v2 serves. etcd:
// etcdctl/ctlv2/ctl.go.

import { messageOf } from '../../lib/base/message-of.ts';
import { SERVER_VERSION } from '../../lib/base/version.ts';
import { Exit, SilentExit } from '../../lib/command-line/exit-error.ts';
import { FlagError, FlagSet, type FlagSpec } from '../../lib/command-line/flag-set.ts';
import { rawArguments, requireUtf8 } from '../../lib/command-line/raw-text.ts';
import { flagLines } from '../../lib/command-line/usage.ts';
import { flushOutput, printErrorLine, writeOut } from '../../lib/process/output.ts';
import { clusterHealthCommand } from './cluster-health.ts';
import { switchFlag, type V2Command } from './command.ts';
import { V2Exit } from './failure.ts';
import { parseAnywhere, parseLeading } from './go-flags.ts';
import { KEY_COMMANDS } from './key-commands.ts';
import { memberCommand } from './member-commands.ts';
import { GLOBAL_FLAGS } from './session.ts';
import { WATCH_COMMANDS } from './watch-commands.ts';

const HELP = switchFlag('help', 'show help', 'h');

const PROGRAM: V2Command = {
  name: 'etcdctl',
  takes: '<command>',
  short: 'A command-line client for the v2 API of etcd (ETCDCTL_API=2).',
  flags: [...GLOBAL_FLAGS, switchFlag('version', 'print the version', 'v')],
  commands: [clusterHealthCommand, ...KEY_COMMANDS, ...WATCH_COMMANDS, memberCommand],
};

/** Runs one command line and ends the process with its exit code. */
export async function runV2Program(args: readonly string[]): Promise<never> {
  let exitCode: number = Exit.success;
  try {
    // The v2 API has only text.
    await run(rawArguments(args).map((argument) => requireUtf8('an argument', argument)));
  } catch (error) {
    exitCode = error instanceof SilentExit ? error.exitCode : Exit.error;
    if (!(error instanceof SilentExit)) printErrorLine(messageOf(error));
  }
  await flushOutput();
  process.exit(exitCode);
}

async function run(args: readonly string[]): Promise<void> {
  const globals = new FlagSet(flagsOf(PROGRAM));
  const path = [PROGRAM];
  let rest = parse([PROGRAM], () => parseLeading(globals, args));
  if (globals.bool('version')) {
    writeOut(`etcdctl version: ${SERVER_VERSION}\nAPI version: 2\n`);
    return;
  }
  let command = PROGRAM;
  let isHelp = globals.bool('help');
  while (command.run === undefined && rest.length > 0 && !isHelp) {
    const [word = '', ...after] = rest;
    rest = after;
    if (word === 'help' || word === 'h') {
      isHelp = true;
      command = childOf(command, rest[0]) ?? command;
    } else {
      const next = childOf(command, word);
      if (next === undefined) {
        printErrorLine(`No help topic for '${word}'`);
        throw new SilentExit(V2Exit.unknownCommand);
      }
      command = next;
    }
    if (command !== path.at(-1)) path.push(command);
  }
  const flags = new FlagSet(flagsOf(command));
  const own = command === PROGRAM ? [] : parse(path, () => parseAnywhere(flags, rest));
  if (isHelp || flags.bool('help') || command.run === undefined) {
    writeOut(helpOf(path));
    return;
  }
  await command.run({ globals, flags, args: own, commandLine: rest });
}

function flagsOf(command: V2Command): readonly FlagSpec[] {
  return [...(command.flags ?? []), HELP];
}

function childOf(command: V2Command, name: string | undefined): V2Command | undefined {
  return command.commands?.find((child) => child.name === name);
}

function parse(path: readonly V2Command[], read: () => readonly string[]): readonly string[] {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    writeOut(`Incorrect Usage: ${error.message}\n\n${helpOf(path)}`);
    printErrorLine(error.message);
    throw new SilentExit(Exit.error);
  }
}

function helpOf(path: readonly V2Command[]): string {
  const command = path.at(-1) ?? PROGRAM;
  const names = path.map(({ name }) => name).join(' ');
  const commands = command.commands ?? [];
  const width = Math.max(0, ...commands.map(({ name }) => name.length));
  const list = commands.map(({ name, short }) => `  ${name.padEnd(width)}   ${short}\n`).join('');
  return [
    `${command.short}\n`,
    `Usage:\n  ${`${names} ${command.takes}`.trim()}\n`,
    ...(list === '' ? [] : [`Commands:\n${list}`]),
    `Flags:\n${flagLines(flagsOf(command))}`,
  ].join('\n');
}
