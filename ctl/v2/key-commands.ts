// The v2 commands that read and write keys. etcd: the files of etcdctl/ctlv2/command.

import { maybeUtf8Text } from '../../lib/base/bytes.ts';
import { Exit, SilentExit } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { readInput } from '../../lib/command-line/terminal.ts';
import { printErrorLine, printLine } from '../../lib/process/output.ts';
import { switchFlag, TTL_FLAG, type V2Command, type V2Invocation } from './command.ts';
import { failure, serverCall } from './failure.ts';
import { type KeyEvent, type KeyNode, KeysApi } from './keys.ts';
import { printEvent } from './print.ts';
import { openClient } from './session.ts';

const SORT = switchFlag('sort', 'sort the keys by name');
const QUORUM = switchFlag('quorum', 'require a quorum for the read', 'q');

function previous(name: string, kind: FlagSpec['kind'], usage: string): FlagSpec {
  return { name, kind, initial: kind === 'int' ? '0' : '', usage };
}

export const KEY_COMMANDS: readonly V2Command[] = [
  {
    name: 'mk',
    takes: '<key> <value>',
    short: 'Creates a key that does not exist yet',
    flags: [switchFlag('in-order', 'create a key with a generated name under <key>'), TTL_FLAG],
    run: make,
  },
  {
    name: 'mkdir',
    takes: '<key>',
    short: 'Creates a directory that does not exist yet',
    flags: [TTL_FLAG],
    run: (invocation) => setDirectory(invocation, false),
  },
  {
    name: 'rm',
    takes: '<key>',
    short: 'Deletes a key or a directory',
    flags: [
      switchFlag('dir', 'delete an empty directory too'),
      switchFlag('recursive', 'delete a directory with all keys below it', 'r'),
      previous('with-value', 'text', 'delete only a key with this value'),
      previous('with-index', 'int', 'delete only a key with this modified index'),
    ],
    run: remove,
  },
  {
    name: 'rmdir',
    takes: '<key>',
    short: 'Deletes an empty directory or a key',
    run: async (invocation) => {
      const { key, keys } = await openKeys(invocation);
      printUnlessDirectory(
        invocation,
        await serverCall(() => keys.delete(key, { isDirectory: true })),
      );
    },
  },
  {
    name: 'get',
    takes: '<key>',
    short: 'Shows the value of a key',
    flags: [SORT, QUORUM],
    run: get,
  },
  {
    name: 'ls',
    takes: '[key]',
    short: 'Lists the keys of a directory',
    flags: [
      SORT,
      switchFlag('recursive', 'list all keys below it', 'r'),
      switchFlag('p', 'append a slash to directories'),
      QUORUM,
    ],
    run: list,
  },
  {
    name: 'set',
    takes: '<key> <value>',
    short: 'Sets the value of a key',
    flags: [
      TTL_FLAG,
      previous('swap-with-value', 'text', 'set only a key with this value'),
      previous('swap-with-index', 'int', 'set only a key with this modified index'),
    ],
    run: set,
  },
  {
    name: 'setdir',
    takes: '<key>',
    short: 'Creates a directory or sets its time to live',
    flags: [TTL_FLAG],
    run: (invocation) => setDirectory(invocation, undefined),
  },
  {
    name: 'update',
    takes: '<key> <value>',
    short: 'Sets the value of a key that exists',
    flags: [TTL_FLAG],
    run: update,
  },
  {
    name: 'updatedir',
    takes: '<key>',
    short: 'Sets the time to live of a directory that exists',
    flags: [TTL_FLAG],
    run: (invocation) => setDirectory(invocation, true),
  },
];

interface OpenKeys {
  readonly key: string;
  readonly keys: KeysApi;
}

/** etcd: the client is opened first, so connection errors take precedence. */
async function openKeys({ globals, args }: V2Invocation): Promise<OpenKeys> {
  const keys = new KeysApi(await openClient(globals));
  const [key] = args;
  if (key === undefined) throw failure(Exit.badArgs, 'key required');
  return { key, keys };
}

/** The second argument, or standard input. */
async function readValue({ args }: V2Invocation): Promise<string> {
  const value = args[1] ?? maybeUtf8Text(await readInput());
  if (value === undefined) {
    throw failure(Exit.badArgs, 'the value is not UTF-8, and the v2 API has only text; use base64');
  }
  if (args[1] === undefined && value === '') throw failure(Exit.badArgs, 'value required');
  return value;
}

async function make(invocation: V2Invocation): Promise<void> {
  const { globals, flags } = invocation;
  const { key, keys } = await openKeys(invocation);
  const value = await readValue(invocation);
  const ttlSeconds = flags.int('ttl');
  const event = await serverCall(() =>
    flags.bool('in-order')
      ? keys.createInOrder(key, value, ttlSeconds)
      : keys.set(key, value, { ttlSeconds, prevExist: false }),
  );
  printEvent(event, globals.text('output'));
}

async function set(invocation: V2Invocation): Promise<void> {
  const { globals, flags } = invocation;
  const { key, keys } = await openKeys(invocation);
  const value = await readValue(invocation);
  const options = {
    ttlSeconds: flags.int('ttl'),
    prevValue: flags.text('swap-with-value'),
    prevIndex: flags.int('swap-with-index'),
  };
  printEvent(await serverCall(() => keys.set(key, value, options)), globals.text('output'));
}

async function update(invocation: V2Invocation): Promise<void> {
  const { globals, flags } = invocation;
  const { key, keys } = await openKeys(invocation);
  const value = await readValue(invocation);
  const options = { ttlSeconds: flags.int('ttl'), prevExist: true };
  printEvent(await serverCall(() => keys.set(key, value, options)), globals.text('output'));
}

async function setDirectory(
  invocation: V2Invocation,
  prevExist: boolean | undefined,
): Promise<void> {
  const { globals, flags } = invocation;
  const { key, keys } = await openKeys(invocation);
  const options = {
    ttlSeconds: flags.int('ttl'),
    isDirectory: true,
    ...(prevExist === undefined ? {} : { prevExist }),
  };
  const event = await serverCall(() => keys.set(key, '', options));
  const format = globals.text('output');
  if (format !== 'simple') printEvent(event, format);
}

async function remove(invocation: V2Invocation): Promise<void> {
  const { flags } = invocation;
  const { key, keys } = await openKeys(invocation);
  const options = {
    isDirectory: flags.bool('dir'),
    isRecursive: flags.bool('recursive'),
    prevValue: flags.text('with-value'),
    prevIndex: flags.int('with-index'),
  };
  printUnlessDirectory(invocation, await serverCall(() => keys.delete(key, options)));
}

function printUnlessDirectory({ globals }: V2Invocation, event: KeyEvent): void {
  const format = globals.text('output');
  if (!event.node.isDirectory || format !== 'simple') printEvent(event, format);
}

async function get(invocation: V2Invocation): Promise<void> {
  const { globals, flags } = invocation;
  const { key, keys } = await openKeys(invocation);
  const options = {
    recursive: false,
    sorted: flags.bool('sort'),
    quorum: flags.bool('quorum'),
  };
  const event = await serverCall(() => keys.get(key, options));
  if (event.node.isDirectory) {
    printErrorLine(`${event.node.key}: is a directory`);
    throw new SilentExit(Exit.error);
  }
  printEvent(event, globals.text('output'));
}

async function list({ globals, flags, args }: V2Invocation): Promise<void> {
  const keys = new KeysApi(await openClient(globals));
  const options = {
    recursive: flags.bool('recursive'),
    sorted: flags.bool('sort'),
    quorum: flags.bool('quorum'),
  };
  const event = await serverCall(() => keys.get(args[0] ?? '/', options));
  const format = globals.text('output');
  if (format !== 'simple') {
    printEvent(event, format);
    return;
  }
  if (!event.node.isDirectory) printLine(event.node.key);
  const waiting: KeyNode[] = [...(event.node.nodes ?? [])].reverse();
  for (let node = waiting.pop(); node !== undefined; node = waiting.pop()) {
    printLine(node.isDirectory && flags.bool('p') ? `${node.key}/` : node.key);
    waiting.push(...[...(node.nodes ?? [])].reverse());
  }
}
