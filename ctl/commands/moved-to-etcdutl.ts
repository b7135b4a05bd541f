// Runs the commands that etcdctl had up to 3.5, and that are now etcdutl's. They run in a child
// process, so that etcdctl itself needs none of the store's code.

import { fileURLToPath } from 'node:url';
import type { Invocation } from '../../lib/command-line/command.ts';
import { Exit, ExitError, SilentExit } from '../../lib/command-line/exit-error.ts';
import { writeError } from '../../lib/process/output.ts';
import { runChild } from '../child-process.ts';

/** The script, from the sources or from a bundle of etcdctl in a folder of dist/. */
const ETCDUTL = import.meta.url.endsWith('.ts') ? '../etcdutl.ts' : '../ctl/etcdutl.js';

/** Passes on the arguments and those of the named flags that were given. */
export async function runEtcdutl(
  command: string,
  { flags, args }: Invocation,
  names: readonly string[],
): Promise<void> {
  writeError(`Deprecated: Use \`etcdutl ${command}\` instead.\n\n`);
  const given = names.filter((name) => flags.changed(name));
  const line = [
    ...[process.execPath, fileURLToPath(new URL(ETCDUTL, import.meta.url)), ...command.split(' ')],
    ...given.map((name) => `--${name}=${flags.shown(name)}`),
    ...['--', ...args],
  ];
  const end = await runChild(line, {}, { standsIn: true });
  if (end.kind === 'failed') throw new ExitError(Exit.error, end.reason);
  if (end.exitCode !== 0) throw new SilentExit(end.exitCode);
}
