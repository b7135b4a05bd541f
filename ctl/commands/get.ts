// Implements `etcdctl get`. etcd: get_command.go.

import type { GetOptions } from '../../client/op.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { rawBytes } from '../../lib/command-line/raw-text.ts';
import type { SortTarget } from '../../lib/proto/gen/rpc.ts';
import { withSession } from '../global-flags.ts';
import { getPrinter, valuesPrinter } from '../print/keys.ts';
import { showParts } from '../print/range-parts.ts';
import { getParts } from './get-parts.ts';

const FLAGS: readonly FlagSpec[] = [
  {
    name: 'consistency',
    kind: 'text',
    initial: 'l',
    usage: 'l = linearizable, s = serializable',
  },
  { name: 'order', kind: 'text', initial: '', usage: 'ASCEND or DESCEND' },
  {
    name: 'sort-by',
    kind: 'text',
    initial: '',
    usage: 'CREATE, KEY, MODIFY, VALUE or VERSION',
  },
  { name: 'limit', kind: 'int', initial: '0', usage: 'maximum number of results (0: no limit)' },
  { name: 'prefix', kind: 'bool', initial: 'false', usage: 'match all keys with this prefix' },
  {
    name: 'from-key',
    kind: 'bool',
    initial: 'false',
    usage: 'match all keys greater than or equal to the key',
  },
  { name: 'rev', kind: 'int', initial: '0', usage: 'read at this revision (0: the latest)' },
  { name: 'keys-only', kind: 'bool', initial: 'false', usage: 'return keys without values' },
  {
    name: 'count-only',
    kind: 'bool',
    initial: 'false',
    usage: 'return only the number of keys',
  },
  {
    name: 'print-value-only',
    kind: 'bool',
    initial: 'false',
    usage: 'print only values (format simple)',
  },
  { name: 'min-create-rev', kind: 'int', initial: '0', usage: 'minimum create revision' },
  { name: 'max-create-rev', kind: 'int', initial: '0', usage: 'maximum create revision' },
  { name: 'min-mod-rev', kind: 'int', initial: '0', usage: 'minimum modification revision' },
  { name: 'max-mod-rev', kind: 'int', initial: '0', usage: 'maximum modification revision' },
  {
    name: 'stream',
    kind: 'bool',
    initial: 'false',
    usage: 'stream the results in parts (etcd 3.7)',
  },
];

const SORT_TARGETS: Readonly<Record<string, keyof typeof SortTarget>> = {
  CREATE: 'create',
  KEY: 'key',
  MODIFY: 'mod',
  VALUE: 'value',
  VERSION: 'version',
  '': 'key',
};

const SORT_ORDERS: Readonly<Record<string, 'ascend' | 'descend' | 'none'>> = {
  ASCEND: 'ascend',
  DESCEND: 'descend',
  '': 'none',
};

export const getCommand: Command = {
  use: 'get [options] <key> [range_end]',
  short: 'Gets a key or a range of keys',
  group: Group.keys,
  takesBytes: true,
  flags: FLAGS,
  run,
};

/** A key and how to get it. */
export interface GetRequest {
  readonly key: Uint8Array;
  readonly options: GetOptions;
}

async function run(invocation: Invocation): Promise<void> {
  const { flags } = invocation;
  const { key, options } = getRequest(invocation);
  await withSession(invocation, async (session) => {
    const response = await getParts(session, key, options, flags.bool('stream'));
    // The output may wait for its reader, such as a pager.
    session.client.close();
    const { display } = session;
    if (flags.bool('count-only') && display.format !== 'fields') {
      throw badArgs('--count-only is only for `--write-out=fields`');
    }
    const valueOnly = flags.bool('print-value-only');
    if (valueOnly && display.format !== 'simple') {
      throw badArgs('print-value-only is only for `--write-out=simple`');
    }
    await showParts(display, valueOnly ? valuesPrinter : getPrinter, response);
  });
}

/** Parses the arguments of a get, also within a transaction. Throws ExitError. */
export function getRequest({ flags, args }: Pick<Invocation, 'flags' | 'args'>): GetRequest {
  const [key, rangeEnd] = args.map(rawBytes);
  if (key === undefined) {
    throw badArgs('get command needs one argument as key and an optional argument as range_end');
  }
  const prefix = flags.bool('prefix');
  const fromKey = flags.bool('from-key');
  if (prefix && fromKey) throw chooseOne('prefix', 'from-key');
  if (flags.bool('keys-only') && flags.bool('count-only')) {
    throw chooseOne('keys-only', 'count-only');
  }
  if (rangeEnd !== undefined && (prefix || fromKey)) throw tooMany();
  const serializable = isSerializable(flags.text('consistency'));
  return {
    key,
    options: {
      ...(rangeEnd === undefined ? {} : { rangeEnd }),
      prefix,
      fromKey,
      serializable,
      limit: flags.int('limit'),
      revision: Math.max(flags.int('rev'), 0),
      sortOrder: choice(SORT_ORDERS, flags.text('order'), 'sort order'),
      sortTarget: choice(SORT_TARGETS, flags.text('sort-by'), 'sort target'),
      keysOnly: flags.bool('keys-only'),
      countOnly: flags.bool('count-only'),
      ...revisionBounds(flags, 'create', 'Create'),
      ...revisionBounds(flags, 'mod', 'Mod'),
    },
  };
}

/** "s" is serializable, "l" is not. Throws ExitError for others. */
export function isSerializable(consistency: string): boolean {
  if (consistency === 's') return true;
  if (consistency === 'l') return false;
  throw new ExitError(Exit.badFeature, `unknown consistency flag "${consistency}"`);
}

export function chooseOne(one: string, other: string): ExitError {
  return badArgs(`\`--${one}\` and \`--${other}\` cannot be set at the same time, choose one`);
}

export function tooMany(): ExitError {
  return badArgs(
    'too many arguments, only accept one argument when `--prefix` or `--from-key` is set',
  );
}

function revisionBounds(flags: FlagSet, flag: string, name: 'Create' | 'Mod'): GetOptions {
  const min = flags.int(`min-${flag}-rev`);
  const max = flags.int(`max-${flag}-rev`);
  if (max > 0 && min > max) {
    throw new ExitError(Exit.badFeature, `getMin${name}Rev(=${min}) > getMax${name}Rev(=${max})`);
  }
  return {
    ...(min > 0 ? { [`min${name}Revision`]: min } : {}),
    ...(max > 0 ? { [`max${name}Revision`]: max } : {}),
  };
}

function choice<Value>(values: Readonly<Record<string, Value>>, text: string, what: string): Value {
  const name = text.toUpperCase();
  const value = Object.hasOwn(values, name) ? values[name] : undefined;
  if (value === undefined) throw new ExitError(Exit.badFeature, `bad ${what} ${text}`);
  return value;
}
