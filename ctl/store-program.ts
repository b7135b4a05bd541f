// Runs a program whose commands need the native addon of the store, or says why it cannot.

import { messageOf } from '../lib/base/message-of.ts';
import type { Command } from '../lib/command-line/command.ts';
import { Exit } from '../lib/command-line/exit-error.ts';
import { runProgram } from '../lib/command-line/program.ts';
import { printErrorLine } from '../lib/process/output.ts';
import { runMain } from '../lib/process/run-main.ts';
import { keepToSystemLimit } from '../server/member/components/memory-limit.ts';
import { withStoreAddon } from '../server/storage/store-addon.ts';

export function runWithStoreAddon(load: () => Promise<Command>): void {
  keepToSystemLimit();
  runMain(async () => {
    const program = await withStoreAddon(load).catch((error: unknown) => {
      printErrorLine(`Error: ${messageOf(error)}`);
      return process.exit(Exit.error);
    });
    await runProgram(program, process.argv.slice(2));
  });
}
