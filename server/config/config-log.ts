// Reads the log settings: level, outputs and rotation. etcd: server/embed/config_logging.go, and
// lumberjack for the rotation.

import { cleanPath } from '../../lib/base/clean-path.ts';
import type { LogConfig, LogLevel, LogRotation } from '../../lib/base/logger.ts';
import type { AuditConfig } from './config.ts';
import { ConfigError } from './config-error.ts';
import type { FlagValues } from './flag-values.ts';

/** Size at which a log file is rotated. etcd: lumberjack's default. */
const LOG_FILE_MEGABYTES_DEFAULT = 100;

const LOG_LEVELS: Readonly<Record<string, LogLevel>> = {
  '': 'info',
  debug: 'debug',
  info: 'info',
  warn: 'warn',
  error: 'error',
  dpanic: 'panic',
  panic: 'panic',
  fatal: 'fatal',
};

/** Throws ConfigError. */
export function buildLog(values: FlagValues): LogConfig {
  const logger = values.text('logger');
  if (logger === 'capnslog') throw new ConfigError('--logger=capnslog is removed in v3.5');
  if (logger !== 'zap') throw new ConfigError(`unknown logger option "${logger}"`);
  const outputs = values.list('log-outputs');
  if (outputs.length > 1 && outputs.includes('default')) {
    throw new ConfigError('multi logoutput for "default" is not supported yet');
  }
  if (outputs.length > 1 && outputs.includes('systemd/journal')) {
    const shown = outputs.map((output) => JSON.stringify(output)).join(' ');
    throw new ConfigError(
      `running with systemd/journal but other '--log-outputs' values ([${shown}]) are configured with 'default'; override 'default' value with something else`,
    );
  }
  const rotation = values.isOn('enable-log-rotation')
    ? readRotation(outputs, values.text('log-rotation-config-json'))
    : undefined;
  const levelText = values.text('log-level');
  const level = new Map(Object.entries(LOG_LEVELS)).get(levelText.toLowerCase());
  if (level === undefined) throw new ConfigError(`unrecognized level: "${levelText}"`);
  const format = values.text('log-format');
  if (format !== 'json' && format !== 'console' && format !== '') {
    throw new ConfigError(`unknown log format: ${format}, supported values json, console`);
  }
  const resolved = outputs.length === 0 ? ['stderr'] : outputs.map(resolveOutput);
  const muted = resolved.includes('/dev/null');
  return {
    level,
    format: format === 'console' ? 'console' : 'json',
    outputs: muted ? ['/dev/null'] : [...new Set(resolved)],
    ...(rotation === undefined ? {} : { rotation }),
  };
}

/** Undefined without --audit-log-path. Throws ConfigError. */
export function readAudit(values: FlagValues): AuditConfig | undefined {
  const path = values.text('audit-log-path');
  const policyFile = values.text('audit-policy-file');
  const policy = values.text('audit-policy');
  if (policyFile !== '' && policy !== '') {
    throw new ConfigError('--audit-policy and --audit-policy-file are mutually exclusive');
  }
  if (path === '' && policyFile + policy !== '') {
    throw new ConfigError('an audit policy needs --audit-log-path');
  }
  if (path === '') return undefined;
  const rotation = parseRotation(values.text('audit-log-rotation-config-json'));
  return { path: path === 'stdout' ? '-' : path, policyFile, policy, rotation };
}

function resolveOutput(output: string): string {
  if (output === 'default') return 'stderr';
  return output.includes('/') ? cleanPath(output) : output;
}

const STANDARD_OUTPUTS: readonly string[] = ['default', 'stderr', 'stdout'];
const BYTES_PER_MEGABYTE = 1024 * 1024;

function readRotation(outputs: readonly string[], json: string): LogRotation {
  const files = outputs.filter((output) => !STANDARD_OUTPUTS.includes(output));
  if (files.length > 1 || (files.length === 0 && outputs.length <= 1)) {
    throw new ConfigError(
      '--log-outputs requires a single file path when --log-rotate-config-json is defined',
    );
  }
  return parseRotation(json);
}

function parseRotation(json: string): LogRotation {
  const fields = parseFields(json);
  const count = (name: string): number => {
    const value = fields.get(name) ?? 0;
    if (!Number.isSafeInteger(value)) throw mismatch(name, value, 'int');
    if (Number(value) < 0 && name === 'maxsize') {
      throw new ConfigError(`invalid log rotation config: ${name} is negative`);
    }
    // etcd: a negative age or number of files means no limit, like 0.
    return Math.max(Number(value), 0);
  };
  const isOn = (name: string): boolean => {
    const value = fields.get(name) ?? false;
    if (typeof value !== 'boolean') throw mismatch(name, value, 'bool');
    return value;
  };
  return {
    fileBytesMax: (count('maxsize') || LOG_FILE_MEGABYTES_DEFAULT) * BYTES_PER_MEGABYTE,
    backupDaysMax: count('maxage'),
    backupsMax: count('maxbackups'),
    localTime: isOn('localtime'),
    compress: isOn('compress'),
  };
}

/** Lowercases the field names, because Go matches them case-insensitively. */
function parseFields(json: string): ReadonlyMap<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch (cause) {
    const reason = jsonProblem(json, cause);
    throw new ConfigError(`improperly formatted log rotation config: ${reason}`, { cause });
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new ConfigError(
      `invalid log rotation config: json: cannot unmarshal ${kindOf(value)} into Go value of type embed.logRotationConfig`,
    );
  }
  return new Map(Object.entries(value).map(([name, field]) => [name.toLowerCase(), field]));
}

/** Follows Go's error message as closely as possible. */
function jsonProblem(json: string, cause: unknown): string {
  const position = /at position (\d+)/.exec(String(cause))?.[1];
  const character = json[Number(position ?? json.length)];
  if (character === undefined) return 'unexpected end of JSON input';
  return `invalid character '${character}' at position ${position}`;
}

function mismatch(name: string, value: unknown, type: string): ConfigError {
  return new ConfigError(
    `invalid log rotation config: json: cannot unmarshal ${kindOf(value)} into Go struct field logRotationConfig.Logger.${name} of type ${type}`,
  );
}

/** Describes the value as Go's JSON errors do. */
function kindOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'boolean') return 'bool';
  return typeof value === 'number' ? `number ${value}` : typeof value;
}
