// Configuration errors, and log messages that are buffered until a logger exists.
import type { LogFields } from '../../lib/base/logger.ts';

/**
 * An invalid configuration. The message is etcd's where etcd has the same error.
 * @example
 * ```ts
 * await assert.rejects(startServer({ flags: { 'max-txn-ops': 'many' } }), ConfigError);
 * ```
 */
export class ConfigError extends Error {
  override readonly name: string = 'ConfigError';
}

/** A line noted while the configuration is read, when no logger exists yet. */
export interface LogNote {
  /** The setting may be meant, so `etcdutl check-config` passes. */
  readonly isAdvice?: boolean;
  readonly level: 'info' | 'warn' | 'error' | 'fatal';
  readonly message: string;
  readonly fields: LogFields;
}

export function infoNote(message: string, fields: LogFields = {}): LogNote {
  return { level: 'info', message, fields };
}

export function warnNote(message: string, fields: LogFields = {}): LogNote {
  return { level: 'warn', message, fields };
}
