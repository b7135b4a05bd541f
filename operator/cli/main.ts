// The operator's entry point: the only place where it reads process.argv, process.env and signals.
import { messageOf } from '../../lib/base/message-of.ts';
import { writeError, writeOut } from '../../lib/process/output.ts';
import { runMain } from '../../lib/process/run-main.ts';
import { parseFlags } from './flags.ts';
import { openLog } from './logging.ts';
import { tuneMemory } from './memory-tuning.ts';

runMain(main);

async function main(): Promise<void> {
  const outcome = parseFlags(process.argv.slice(2), process.env);
  if (outcome.kind === 'exit') {
    (outcome.code === 0 ? writeOut : writeError)(outcome.text);
    process.exitCode = outcome.code;
    return;
  }
  const log = openLog(outcome.config.logLevel);
  for (const event of ['uncaughtException', 'unhandledRejection']) {
    // After an unexpected error the process state is unreliable, so exit and restart.
    process.on(event, (error: unknown) => {
      log('error', event, { error: error instanceof Error ? error.stack : String(error) });
      process.exit(1);
    });
  }
  tuneMemory();
  const stop = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => stop.abort());
  try {
    // Loaded late, so that --help and flag errors do not wait for it.
    const { runOperator } = await import('./run-operator.ts');
    process.exit(await runOperator(outcome.config, log, stop.signal));
  } catch (error) {
    log('error', 'the operator failed', { error: messageOf(error) });
    process.exit(1);
  }
}
