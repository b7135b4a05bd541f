// Implements `etcdctl get`. etcd: get_command.go.

import type { GetOptions } from '../../client/op.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { rawBytes } from '../../lib/command-line/raw-text.ts';
import type { SortTarget } from '../../lib/proto/gen/rpc.ts';
import { boolFlag, CONSISTENCY_FLAG, intFlag, RANGE_FLAGS, textFlag } from '../flag-specs.ts';
import { withSession } from '../global-flags.ts';
import { getPrinter, valuesPrinter } from '../print/keys.ts';
import { showParts } from '../print/range-parts.ts';
import { getParts } from './get-parts.ts';

const FLAGS: readonly FlagSpec[] = [
  CONSISTENCY_FLAG,
  textFlag('order', 'ASCEND or DESCEND'),
  textFlag('sort-by', 'CREATE, KEY, MODIFY, VALUE or VERSION'),
  intFlag('limit', 'maximum number of results (0: no limit)'),
  ...RANGE_FLAGS,
  intFlag('rev', 'read at this revision (0: the latest)'),
  boolFlag('keys-only', 'return keys without values'),
  boolFlag('count-only', 'return only the number of keys'),
  boolFlag('print-value-only', 'print only values (format simple)'),
  intFlag('min-create-rev', 'minimum create revision'),
  intFlag('max-create-rev', 'maximum create revision'),
  intFlag('min-mod-rev', 'minimum modification revision'),
  intFlag('max-mod-rev', 'maximum modification revision'),
  boolFlag('stream', 'stream the results in parts (etcd 3.7)'),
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
