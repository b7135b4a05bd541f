// Command-line handling for `etcd gateway start` and `etcd grpc-proxy start`: subcommands, flags,
// help and startup failures. etcd: server/etcdmain, with Go's cobra.

import { messageOf } from '../../lib/base/message-of.ts';
import { commandHint } from '../../lib/base/nearest-word.ts';
import { shownArguments } from '../../lib/base/safe-text.ts';
import {
  flushOutput,
  printErrorLine,
  printLine,
  writeError,
  writeOut,
} from '../../lib/process/output.ts';
import { PROCESS_SCHEDULER } from '../../lib/process/scheduler.ts';
import type { FlagRow } from '../config/flag-table.ts';
import { type FlagValue, FlagValues, flagsOf } from '../config/flag-values.ts';
import { parseCommandLine } from '../config/flags.ts';
import { rowUsage } from '../config/usage.ts';
import { connectServiceManager } from '../host/systemd.ts';
import { type Logging, openLogging } from '../log/logging.ts';

export interface ProxyContext {
  readonly values: FlagValues;
  readonly logging: Logging;
}

export interface ProxyCommand {
  /** The word after `etcd`. */
  readonly name: string;
  readonly about: string;
  readonly flags: readonly FlagRow[];
  /** Whether to enable debug logging. */
  readonly isDebug: (values: FlagValues) => boolean;
  /** Resolves once the proxy is serving. Throws CommandFailure if it cannot start. */
  readonly start: (context: ProxyContext) => Promise<void>;
}

/** A startup failure, with the same message and output stream as in etcd. */
export class CommandFailure extends Error {
  override readonly name: string = 'CommandFailure';
  readonly output: 'stdout' | 'stderr';

  constructor(message: string, output: 'stdout' | 'stderr' = 'stderr', options?: ErrorOptions) {
    super(message, options);
    this.output = output;
  }
}

/** Runs the command that `args` begin with until the process ends. */
export async function runCommand(command: ProxyCommand, args: readonly string[]): Promise<void> {
  const line = readLine(command, args.slice(1));
  if (line.kind === 'error') {
    writeError(`Error: ${line.message}\n${usageOf(command)}\n`);
    process.exitCode = 1;
    return;
  }
  if (line.kind === 'help') {
    writeOut(`${command.about}\n\n${usageOf(command)}`);
    return;
  }
  const values = new FlagValues(line.given, flagsOf(command.flags));
  const level = command.isDebug(values) ? 'debug' : 'info';
  const logging = openLogging({ level, format: 'json', outputs: ['stderr'] });
  const logger = logging.logger('proxy/command.ts');
  logger.info('Running: ', { args: ['etcd', ...shownArguments(args)] });
  try {
    await command.start({ values, logging });
  } catch (error) {
    const print =
      error instanceof CommandFailure && error.output === 'stdout' ? printLine : printErrorLine;
    print(messageOf(error));
    await flushOutput();
    process.exit(1);
  }
  connectServiceManager(process.env, PROCESS_SCHEDULER, logger).ready();
}

type CommandLine =
  | { readonly kind: 'start'; readonly given: ReadonlyMap<string, FlagValue> }
  | { readonly kind: 'help' }
  | { readonly kind: 'error'; readonly message: string };

/** As in cobra, flags may precede or follow `start`. The default subcommand is help. */
function readLine(command: ProxyCommand, args: readonly string[]): CommandLine {
  const flags = flagsOf(command.flags);
  const words: string[] = [];
  let given: ReadonlyMap<string, FlagValue> = new Map();
  let rest = args;
  while (rest.length > 0) {
    const part = parseCommandLine(rest, flags, given);
    if (part.kind !== 'flags') return part;
    given = part.values;
    const [word, ...others] = part.rest;
    if (word !== undefined) words.push(word);
    rest = others;
  }
  const [first = 'help'] = words;
  if (first === 'start') return { kind: 'start', given };
  if (first === 'help') return { kind: 'help' };
  const hint = commandHint(first, ['start', 'help']);
  return { kind: 'error', message: `unknown command "${first}" for "etcd ${command.name}"${hint}` };
}

function usageOf(command: ProxyCommand): string {
  const flags = command.flags.map(rowUsage).join('');
  return `Usage:\n  etcd ${command.name} start [flags]\n\nFlags:\n${flags}`;
}
