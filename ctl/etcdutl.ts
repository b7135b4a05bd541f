// Starts etcdutl, whose commands need the native addon of the store.

import { messageOf } from '../lib/base/message-of.ts';
import { Exit } from '../lib/command-line/exit-error.ts';
import { runProgram } from '../lib/command-line/program.ts';
import { printErrorLine } from '../lib/process/output.ts';
import { runMain } from '../lib/process/run-main.ts';
import { withStoreAddon } from '../server/member/boot/store-addon.ts';
import { keepToSystemLimit } from '../server/member/parts/memory-limit.ts';

keepToSystemLimit();
runMain(async () => {
  const { ETCDUTL } = await withStoreAddon(() => import('./utl/program.ts')).catch(
    (error: unknown) => {
      printErrorLine(`Error: ${messageOf(error)}`);
      return process.exit(Exit.error);
    },
  );
  await runProgram(ETCDUTL, process.argv.slice(2));
});
