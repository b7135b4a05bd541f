// The entry point of the etcd command. Reads flags, environment and configuration file, then runs a
// member or exits.

import type { Logger } from '../../lib/base/logger.ts';
import { keepToBudget } from '../../lib/process/memory-tuning.ts';
import { writeError, writeOut } from '../../lib/process/output.ts';
import { runMain } from '../../lib/process/run-main.ts';
import type { LogNote } from '../config/config-error.ts';
import { type LoadOutcome, PROXY_COMMANDS } from '../config/config-load.ts';
import { type Logging, LogOutputError, openLogging } from '../log/logging.ts';
import { findMemoryBudget } from '../member/components/memory-limit.ts';
import { withStoreAddon } from '../storage/store-addon.ts';
import { setCollectorFlag } from './collector-flag.ts';
import { setCompilerFlags } from './compiler-flags.ts';
import { loadProcessConfig } from './process-config.ts';
import { nameProcess } from './process-name.ts';

const CALLER = 'cli/main.ts';

runMain(main);

async function main(): Promise<void> {
  nameProcess(process.argv.slice(2));
  if (PROXY_COMMANDS.includes(process.argv[2] ?? '')) {
    const { runProxy } = await import('../proxy/main.ts');
    await runProxy(process.argv.slice(2));
    return;
  }
  const outcome = loadProcessConfig(process.argv.slice(2));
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
    // Loaded lazily, so that --version and flag errors do not need the server's native code.
    const { serve } = await withStoreAddon(() => import('./serve-process.ts'));
    // Flags are set as late as possible. Once one has changed, V8 rejects the code cache of Node's
    // own modules, also in new threads. And the code of a start is not worth optimising.
    const budget = findMemoryBudget(outcome.config);
    keepToBudget(budget);
    await serve(outcome.config, logging, () => {
      setCollectorFlag(budget);
      setCompilerFlags();
    });
  } catch (error) {
    fail(logger, 'failed to start etcd', error);
  }
}

/** Opens the configured loggers. On failure, sets the exit code and returns undefined. */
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
 * Exits on a broken invariant, unhandled rejection or database failure, because the state in memory
 * can no longer be trusted.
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
