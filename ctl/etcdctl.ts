// Starts etcdctl, with the commands of the API version that the environment asks for.

import { Exit } from '../lib/command-line/exit-error.ts';
import { runProgram } from '../lib/command-line/program.ts';
import { enableCompileCache } from '../lib/process/compile-cache.ts';
import { printErrorLine } from '../lib/process/output.ts';
import { runMain } from '../lib/process/run-main.ts';
import { ETCDCTL } from './commands/program.ts';

runMain(main);

async function main(): Promise<void> {
  enableCompileCache();
  // Scripts choose the version of the API by this variable.
  const apiVersion = process.env['ETCDCTL_API'] ?? '';
  if (apiVersion === '2') {
    // The v2 commands are loaded lazily. Child processes do not inherit the API version.
    delete process.env['ETCDCTL_API'];
    const { runV2Program } = await import('./v2/program.ts');
    await runV2Program(process.argv.slice(2));
  } else if (apiVersion !== '' && apiVersion !== '3') {
    printErrorLine(`unsupported API version: ${apiVersion}`);
    process.exit(Exit.error);
  }
  await runProgram(ETCDCTL, process.argv.slice(2));
}
