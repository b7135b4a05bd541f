// Owns the entry of the etcd command: command line, environment and file in; a running member, or
// an exit code and its output, out. The only reader of process.argv and process.env on the server
// side.
import { closeSync, fstatSync, openSync } from 'node:fs';
import { readNamedFile } from '../../process/files.ts';
import { messageOf } from '../../process/message-of.ts';
import { writeError, writeOut } from '../../process/output.ts';
import { runMain } from '../../process/run-main.ts';
import type { Logger } from '../base/logger.ts';
import { ConfigError, type LogNote } from '../config/config-error.ts';
import { type LoadOutcome, loadConfig, PROXY_COMMANDS } from '../config/config-load.ts';
import { CONFIG_FILE_BYTES_MAX } from '../config/limits.ts';
import { versionText } from '../config/usage.ts';
import { type Logging, LogOutputError, openLogging } from '../log/logging.ts';
import { explainMissingStore } from '../member/start-error.ts';
import { setCollectorFlag } from './collector-flag.ts';
import { findDefaultHost } from './default-host.ts';

const CALLER = 'cli/main.ts';

runMain(main);

async function main(): Promise<void> {
  if (PROXY_COMMANDS.includes(process.argv[2] ?? '')) {
    const { runProxy } = await import('../proxy/main.ts');
    await runProxy(process.argv.slice(2));
    return;
  }
  const outcome = loadConfig({
    args: ['etcd', ...process.argv.slice(2)],
    environment: process.env,
    versionText: versionText(process.platform, process.arch, process.versions.node),
    readFile: readConfigFile,
    defaultHost: findDefaultHost,
  });
  if (outcome.kind === 'exit') {
    leave(outcome);
    return;
  }
  const logging = openConfigured(outcome);
  if (logging === undefined) return;
  const logger = logging.logger(CALLER);
  writeNotes(logger, outcome.notes);
  superviseFailures(logger);
  try {
    // Loaded only now: --version and a bad flag answer without the server and its native code.
    const { serve } = await import('../member/serve-process.ts').catch(explainMissingStore);
    // After loading: once a flag has changed, V8 rejects the code cache of Node's own modules.
    setCollectorFlag();
    await serve(outcome.config, logging);
  } catch (error) {
    fail(logger, 'failed to start etcd', error);
  }
}

/**
 * The loggers that the configuration asks for; undefined after the process was told to end for want
 * of them.
 */
function openConfigured(outcome: Extract<LoadOutcome, { kind: 'run' }>): Logging | undefined {
  try {
    return openLogging(outcome.config.log);
  } catch (error) {
    if (!(error instanceof LogOutputError)) throw error;
    const note: LogNote = {
      level: 'warn',
      message: 'failed to verify flags',
      fields: { error: error.message },
    };
    leave({ kind: 'exit', exitCode: 1, stdout: '', stderr: '', notes: [...outcome.notes, note] });
    return undefined;
  }
}

function leave(outcome: Extract<LoadOutcome, { kind: 'exit' }>): void {
  if (outcome.notes.length > 0) {
    const logging = openLogging({ level: 'info', format: 'json', outputs: ['stderr'] });
    writeNotes(logging.logger(CALLER), outcome.notes);
  }
  writeError(outcome.stderr);
  writeOut(outcome.stdout);
  process.exitCode = outcome.exitCode;
}

function writeNotes(logger: Logger, notes: readonly LogNote[]): void {
  for (const note of notes) logger[note.level](note.message, note.fields);
}

/**
 * A broken invariant, a promise nobody owned, or a database that cannot be read or written: what is
 * in memory is not to be trusted any more.
 */
function superviseFailures(logger: Logger): void {
  const supervise = (event: 'uncaughtException' | 'unhandledRejection', message: string): void => {
    process.on(event, (error: unknown) => {
      // By name: the class comes with native code, which is not loaded for every command.
      const isStore = error instanceof Error && error.name === 'StoreFatalError';
      fail(logger, isStore ? 'etcd server cannot continue' : message, error);
    });
  };
  supervise('uncaughtException', 'uncaught error');
  supervise('unhandledRejection', 'unhandled rejection');
}

function fail(logger: Logger, message: string, error: unknown): never {
  logger.fatal(message, { error });
  process.exit(1);
}

/** Throws ConfigError. */
function readConfigFile(path: string): string {
  try {
    const fd = openSync(path, 'r');
    try {
      const { size } = fstatSync(fd);
      if (size > CONFIG_FILE_BYTES_MAX) {
        throw new ConfigError(`${path} has ${size} bytes, more than ${CONFIG_FILE_BYTES_MAX}`);
      }
      return readNamedFile(path, fd).toString();
    } finally {
      closeSync(fd);
    }
  } catch (cause) {
    if (cause instanceof ConfigError) throw cause;
    throw new ConfigError(messageOf(cause), { cause });
  }
}
