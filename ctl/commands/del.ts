// Implements `etcdctl del`. etcd: del_command.go.

import { setTimeout as wait } from 'node:timers/promises';
import type { DeleteOptions } from '../../client/op.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { rawBytes } from '../../lib/command-line/raw-text.ts';
import { writeError } from '../../lib/process/output.ts';
import { boolFlag } from '../flag-specs.ts';
import { withSession } from '../global-flags.ts';
import { RANGE_PAUSE_MS } from '../limits.ts';
import { quoted } from '../print/go-text.ts';
import { deletePrinter } from '../print/keys.ts';
import { chooseOne, tooMany } from './get.ts';

const FLAGS: readonly FlagSpec[] = [
  boolFlag('prefix', 'match all keys with this prefix'),
  boolFlag('prev-kv', 'return the deleted key-value pairs'),
  boolFlag('from-key', 'match all keys greater than or equal to the key'),
  boolFlag('range', 'delete a range without the delay of 2 seconds'),
];

export const delCommand: Command = {
  use: 'del [options] <key> [range_end]',
  short: 'Deletes a key or the range [key, range_end)',
  group: Group.keys,
  takesBytes: true,
  flags: FLAGS,
  run,
};

/** A key and how to delete it. */
export interface DeleteRequest {
  readonly key: Uint8Array;
  readonly options: DeleteOptions;
}

async function run(invocation: Invocation): Promise<void> {
  const { key, options } = await deleteRequest(invocation);
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.kv.delete(key, options);
    display.show(deletePrinter, response);
  });
}

/** Parses the arguments of a del, also within a transaction. Throws ExitError. */
export async function deleteRequest({
  flags,
  args,
}: Pick<Invocation, 'flags' | 'args'>): Promise<DeleteRequest> {
  const [key, rangeEnd] = args.map(rawBytes);
  if (key === undefined || args.length > 2) {
    throw badArgs('del command needs one argument as key and an optional argument as range_end');
  }
  const prefix = flags.bool('prefix');
  const fromKey = flags.bool('from-key');
  if (prefix && fromKey) throw chooseOne('prefix', 'from-key');
  if (rangeEnd !== undefined) {
    if (prefix || fromKey) throw tooMany();
    if (!flags.bool('range')) await giveTimeToThink(key, rangeEnd);
  }
  const prevKv = flags.bool('prev-kv');
  const range = rangeEnd === undefined ? { prefix, fromKey } : { rangeEnd };
  return { key, options: { ...range, prevKv } };
}

async function giveTimeToThink(key: Uint8Array, rangeEnd: Uint8Array): Promise<void> {
  writeError(
    `Warning: Keys between ${quoted(key)} and ${quoted(rangeEnd)} will be deleted. ` +
      'Please interrupt the command within next 2 seconds to cancel. ' +
      'You can provide `--range` flag to avoid the delay.\n',
  );
  await wait(RANGE_PAUSE_MS);
}
