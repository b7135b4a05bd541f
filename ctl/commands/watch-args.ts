// Parses the arguments of `etcdctl watch`: keys from the command line or environment, and a command
// after "--". etcd: parseWatchArgs in watch_command.go.

import type { WatchOptions } from '../../client/watch.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import { rawBytes, requireUtf8 } from '../../lib/command-line/raw-text.ts';
import { boolFlag, intFlag } from '../flag-specs.ts';

export const WATCH_FLAGS: readonly FlagSpec[] = [
  {
    name: 'interactive',
    short: 'i',
    kind: 'bool',
    initial: 'false',
    usage: 'read watch commands from standard input',
  },
  boolFlag('prefix', 'match all keys with this prefix'),
  intFlag('rev', 'start revision (0: now)'),
  boolFlag('prev-kv', 'return the previous key-value pair of each event'),
  boolFlag('progress-notify', 'print periodic progress notifications'),
];

/** Keys from ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END. Empty means unset. */
export interface EnvironmentKeys {
  readonly key: string;
  readonly rangeEnd: string;
}

export interface WatchArgs {
  /** Key and range end. */
  readonly keys: readonly string[];
  /** The command to run for each event, if any. */
  readonly command: readonly string[];
}

const BAD_COUNT = 'bad number of arguments';

/**
 * `before` and `after` are the positional arguments on each side of "--". `after` is undefined
 * without "--". Throws ExitError.
 */
export function watchArgs(
  before: readonly string[],
  after: readonly string[] | undefined,
  environment: EnvironmentKeys,
): WatchArgs {
  if (after?.length === 0) throw badArgs(`${BAD_COUNT} (found separator --, but no commands)`);
  const command = (after ?? []).map((word) => requireUtf8('the command to run', word));
  if (environment.key === '') return { keys: before, command };
  if (before.length > 0) throw badArgs(`${BAD_COUNT} (found conflicting environment key)`);
  const { key, rangeEnd } = environment;
  return { keys: rangeEnd === '' ? [key] : [key, rangeEnd], command };
}

/** The key to watch and how. Throws ExitError. */
export function watchRequest(
  flags: FlagSet,
  keys: readonly string[],
): { readonly key: Uint8Array; readonly options: WatchOptions } {
  const [key, rangeEnd] = keys.map(rawBytes);
  if (key === undefined) throw badArgs(BAD_COUNT);
  const prefix = flags.bool('prefix');
  const isRange = rangeEnd !== undefined && keys.length === 2;
  if (isRange && prefix) throw badArgs('`range_end` and `--prefix` are mutually exclusive');
  return {
    key,
    options: {
      ...(isRange ? { rangeEnd } : { prefix }),
      startRevision: flags.int('rev'),
      prevKv: flags.bool('prev-kv'),
      progressNotify: flags.bool('progress-notify'),
    },
  };
}
