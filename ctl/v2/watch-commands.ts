// The v2 watch commands. etcd: watch_command.go and exec_watch_command.go of etcdctl/ctlv2/command.

import { Exit, SilentExit } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { printErrorLine, writeError, writeOut } from '../../lib/process/output.ts';
import { runChild } from '../child-process.ts';
import { untilInterrupted, whenAborted } from '../interrupt.ts';
import { switchFlag, type V2Command, type V2Invocation } from './command.ts';
import { failure, serverCall } from './failure.ts';
import { type KeyEvent, KeysApi } from './keys.ts';
import { printEvent } from './print.ts';
import { openClient } from './session.ts';

const AFTER_INDEX: FlagSpec = {
  name: 'after-index',
  kind: 'int',
  initial: '0',
  usage: 'watch from the change after this index (0: from now on)',
};

export const WATCH_COMMANDS: readonly V2Command[] = [
  {
    name: 'watch',
    takes: '<key>',
    short: 'Shows the next change of a key',
    flags: [
      switchFlag('forever', 'show changes until CTRL+C', 'f'),
      AFTER_INDEX,
      switchFlag('recursive', 'watch all keys below it too', 'r'),
    ],
    run: watch,
  },
  {
    name: 'exec-watch',
    takes: '<key> -- <command> [args...]',
    short: 'Runs a command at every change of a key',
    flags: [AFTER_INDEX, switchFlag('recursive', 'watch all keys below it too', 'r')],
    run: execWatch,
  },
];

async function watch({ globals, flags, args }: V2Invocation): Promise<void> {
  const keys = new KeysApi(await openClient(globals));
  const [key] = args;
  if (key === undefined) throw failure(Exit.badArgs, 'key required');
  const isRecursive = flags.bool('recursive');
  await eachChange(changesOf(keys, key, flags.int('after-index'), isRecursive), (event) => {
    if (event.node.isDirectory) return true;
    if (isRecursive) writeOut(`[${event.action}] ${event.node.key}\n`);
    printEvent(event, globals.text('output'));
    return flags.bool('forever');
  });
}

async function execWatch(invocation: V2Invocation): Promise<void> {
  const { globals, flags, args } = invocation;
  const keys = new KeysApi(await openClient(globals));
  if (args.length < 2) throw failure(Exit.badArgs, 'key and command to exec required');
  const { key, command } = splitCommand(invocation);
  const changes = changesOf(keys, key, flags.int('after-index'), flags.bool('recursive'));
  await eachChange(changes, (event) => {
    if (event.node.isDirectory) printErrorLine(`Ignored dir ${event.node.key} change`);
    else void runAt(event, command);
    return true;
  });
}

/** The key precedes "--". Without "--", it is the last argument, as in etcd 3.5. */
function splitCommand({ args, commandLine }: V2Invocation): {
  readonly key: string;
  readonly command: readonly string[];
} {
  const [first = '', ...rest] = args;
  const command = rest[0] === '--' ? rest.slice(1) : rest;
  if (commandLine.includes('--')) return { key: first, command };
  return { key: args.at(-1) ?? '', command: args.slice(0, -1) };
}

/** Commands for successive changes run concurrently, as in etcd. */
async function runAt({ action, node }: KeyEvent, command: readonly string[]): Promise<void> {
  const end = await runChild(command, {
    ETCD_WATCH_ACTION: action,
    ETCD_WATCH_MODIFIED_INDEX: String(node.modifiedIndex),
    ETCD_WATCH_KEY: node.key,
    ETCD_WATCH_VALUE: node.value,
  });
  if (end.kind !== 'failed' || !end.reason.startsWith('exec:')) return;
  writeError(end.reason);
  process.exit(Exit.error);
}

function changesOf(
  keys: KeysApi,
  key: string,
  afterIndex: number,
  isRecursive: boolean,
): AsyncGenerator<KeyEvent> {
  return keys.watch(key, isRecursive, afterIndex > 0 ? afterIndex + 1 : 0);
}

/** Runs until `take` returns false. An interrupt counts as a normal exit. */
async function eachChange(
  changes: AsyncGenerator<KeyEvent>,
  take: (event: KeyEvent) => boolean,
): Promise<void> {
  await untilInterrupted(async (signal) => {
    const read = serverCall(async () => {
      for await (const event of changes) if (!take(event)) return;
    });
    const stopped = whenAborted(signal).then(() => {
      throw new SilentExit(Exit.success);
    });
    await Promise.race([read, stopped]);
  });
}
