// Builds an embedded member's configuration from an object of etcd flags, validated as on the
// command line. The environment and configuration files are ignored.

import type { Logger } from '../../lib/base/logger.ts';
import type { ServerConfig } from '../config/config.ts';
import { ConfigError, type LogNote } from '../config/config-error.ts';
import { buildGiven } from '../config/config-load.ts';
import { parseCommandLine } from '../config/flags.ts';

/**
 * etcd's flags without the leading dashes, in the units that `etcd --help` gives.
 *
 * @example
 * ```ts
 * const flags: ServerFlags = { name: 'infra1', 'max-txn-ops': 256, 'enable-v2': true };
 * ```
 */
export type ServerFlags = Readonly<Record<string, string | number | boolean>>;

/** Flags that only the etcd command acts on. */
const COMMAND_FLAGS = [
  'config-file',
  'version',
  'log-outputs',
  'log-format',
  'enable-log-rotation',
];

/** Flags that work on files in the data directory. */
const DISK_FLAGS = [
  'data-dir',
  'wal-dir',
  'archive-url',
  'auto-tls',
  'peer-auto-tls',
  'force-new-cluster',
];

/** Throws ConfigError. */
export function configOf(
  flags: ServerFlags,
  storage: 'disk' | 'memory',
  logger: Logger,
): ServerConfig {
  refuse(flags, COMMAND_FLAGS, 'an embedded member');
  if (storage === 'memory') refuse(flags, DISK_FLAGS, 'a member in memory');
  const line = parseCommandLine(Object.entries(flags).map(([name, value]) => `--${name}=${value}`));
  if (line.kind === 'help') throw new ConfigError('--help does not apply to an embedded member');
  if (line.kind === 'error') throw new ConfigError(line.message);
  const notes: LogNote[] = [];
  const show = (name: string): string => `--${name}`;
  const given = { ...line, unitless: new Set<string>(), ignored: [], show };
  const { config } = buildGiven(given, { fromFile: false, defaultHost: undefined }, notes);
  for (const { level, message, fields } of notes) logger[level](message, fields);
  return config;
}

function refuse(flags: ServerFlags, names: readonly string[], member: string): void {
  const name = names.find((one) => flags[one]);
  if (name !== undefined) throw new ConfigError(`--${name} does not apply to ${member}`);
}
