// Implements `etcdctl put`. etcd: put_command.go.

import type { PutOptions } from '../../client/op.ts';
import { parseInt64 } from '../../lib/base/go-number.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { rawBytes } from '../../lib/command-line/raw-text.ts';
import { readInput } from '../../lib/command-line/terminal.ts';
import { boolFlag, textFlag } from '../flag-specs.ts';
import { requestBytesMax, withSession } from '../global-flags.ts';
import { putPrinter } from '../print/keys.ts';
import { numberArgument } from './number-argument.ts';

const FLAGS: readonly FlagSpec[] = [
  textFlag('lease', 'lease ID (in hexadecimal) to attach to the key', '0'),
  boolFlag('prev-kv', 'return the previous key-value pair'),
  boolFlag('ignore-value', 'keep the current value'),
  boolFlag('ignore-lease', 'keep the current lease'),
];

const NEEDS = 'put command needs 1 argument and input from stdin or 2 arguments';

export const putCommand: Command = {
  use: 'put [options] <key> <value>',
  short: 'Puts a key',
  long: `Puts a key. Without a value on the command line, the value is read from standard input:

  cat file | etcdctl put <key>

A value that begins with '-' looks like a flag; write '--' before it:

  etcdctl put <key> -- <value>`,
  group: Group.keys,
  takesBytes: true,
  flags: FLAGS,
  run,
};

/** A key, its value and how to store it. */
export interface PutRequest {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly options: PutOptions;
}

async function run(invocation: Invocation): Promise<void> {
  const isPiped = invocation.args.length === 1 && !invocation.flags.bool('ignore-value');
  const piped = isPiped ? await readInput(requestBytesMax(invocation)) : undefined;
  const { key, value, options } = putRequest(invocation, piped);
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.kv.put(key, value, options);
    display.show(putPrinter, response);
  });
}

/** Parses the arguments of a put, also within a transaction. Throws ExitError. */
export function putRequest(
  { flags, args }: Pick<Invocation, 'flags' | 'args'>,
  piped: Uint8Array = new Uint8Array(),
): PutRequest {
  const [key, text] = args;
  if (key === undefined) throw badArgs(NEEDS);
  const ignoreValue = flags.bool('ignore-value');
  if (ignoreValue && text !== undefined) {
    throw badArgs("put command needs only 1 argument when 'ignore-value' is set");
  }
  // etcd stores the first word and drops the others.
  if (args.length > 2) {
    throw badArgs(`put command got ${args.length} arguments; write a value with spaces in quotes`);
  }
  if (!ignoreValue && text === undefined && piped.length === 0) throw badArgs(NEEDS);
  return {
    key: rawBytes(key),
    value: text === undefined ? piped : rawBytes(text),
    options: {
      lease: leaseOf(flags.text('lease')),
      prevKv: flags.bool('prev-kv'),
      ignoreValue,
      ignoreLease: flags.bool('ignore-lease'),
    },
  };
}

function leaseOf(text: string): bigint {
  return numberArgument(
    () => parseInt64(text, 16),
    (why) => `bad lease ID (${why}), expecting ID in Hex`,
  );
}
