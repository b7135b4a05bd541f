// Implements the Logger interface with pino, in etcd's line format:
// {"level","ts","caller","msg",...fields}. Writes are synchronous, so a crash loses nothing. A
// disabled level costs one comparison.

import { openSync } from 'node:fs';
import { type DestinationStream, type Logger as PinoLogger, pino } from 'pino';
import type { LogConfig, LogFields, Logger, LogLevel, LogRotation } from '../../lib/base/logger.ts';
import { messageOf, shorten } from '../../lib/base/message-of.ts';
import { escapeControls, withoutUrlPasswords } from '../../lib/base/safe-text.ts';
import { LogOutput } from '../../lib/process/log-output.ts';
import { JOURNAL_SOCKET, JournalOutput } from './journal.ts';
import { logTimestamp } from './log-clock.ts';
import { LogSampler } from './log-sampler.ts';
import { RotatingFile } from './rotating-file.ts';

/**
 * Maximum characters in a field, since clients control some values. It fits the text of a slow
 * request.
 */
const LOG_FIELD_LENGTH_MAX = 20_000;

/** The loggers of a process. */
export interface Logging {
  /** A logger whose lines name `caller`: the source file, as in "node/node.ts". */
  logger(caller: string): Logger;
}

type LineLevel = 'debug' | 'info' | 'warn' | 'error' | 'fatal';

const RANKS: Readonly<Record<LogLevel, number>> = {
  debug: 0,
  info: 1,
  warn: 2,
  error: 3,
  panic: 4,
  fatal: 4,
};

/** An output that cannot be opened. The message is etcd's. */
export class LogOutputError extends Error {
  override readonly name: string = 'LogOutputError';
}

/** Opens the outputs. Throws LogOutputError when one cannot be opened. */
export function openLogging(config: LogConfig): Logging {
  const outputs = config.outputs.map((name) => openOutput(name, config.rotation));
  const stream: DestinationStream = {
    write(line: string): void {
      const text = escapeControls(config.format === 'console' ? consoleLine(line) : line);
      for (const output of outputs) output.write(output instanceof JournalOutput ? line : text);
    },
  };
  const root = pino(
    {
      level: config.level === 'panic' ? 'fatal' : config.level,
      base: null,
      timestamp: () => `,"ts":"${logTimestamp()}"`,
      formatters: { level: (label) => ({ level: label }) },
    },
    stream,
  );
  const sampler = new LogSampler();
  const rank = RANKS[config.level];
  return {
    logger: (caller) => new LineLogger(root.child({ caller }), sampler, rank),
  };
}

type Output = LogOutput | RotatingFile | JournalOutput;

function openOutput(name: string, rotation: LogRotation | undefined): Output {
  if (name === 'systemd/journal') return openJournal();
  const target = name === 'stderr' ? 2 : name === 'stdout' ? 1 : name;
  try {
    if (typeof target === 'string' && rotation !== undefined) {
      return new RotatingFile(target, rotation);
    }
    return new LogOutput(typeof target === 'string' ? openSync(target, 'a') : target);
  } catch (cause) {
    const reason = messageOf(cause);
    throw new LogOutputError(`couldn't open sink "${name}": ${reason}`, { cause });
  }
}

function openJournal(): JournalOutput {
  const stderr = new LogOutput(2);
  try {
    return new JournalOutput(JOURNAL_SOCKET, 'etcd', (line) => stderr.write(line));
  } catch (cause) {
    throw new LogOutputError(`cannot log to the systemd journal: ${messageOf(cause)}`, { cause });
  }
}

/** Writes the lines of one caller. */
class LineLogger implements Logger {
  readonly #pino: PinoLogger;
  readonly #sampler: LogSampler;
  readonly #rank: number;

  constructor(parent: PinoLogger, sampler: LogSampler, rank: number) {
    this.#pino = parent;
    this.#sampler = sampler;
    this.#rank = rank;
  }

  debug(message: string, fields?: LogFields): void {
    if (this.#rank <= RANKS.debug) this.#write('debug', message, fields);
  }

  info(message: string, fields?: LogFields): void {
    if (this.#rank <= RANKS.info) this.#write('info', message, fields);
  }

  warn(message: string, fields?: LogFields): void {
    if (this.#rank <= RANKS.warn) this.#write('warn', message, fields);
  }

  error(message: string, fields?: LogFields): void {
    if (this.#rank <= RANKS.error) this.#write('error', message, fields);
  }

  fatal(message: string, fields?: LogFields): void {
    this.#write('fatal', message, fields);
  }

  #write(level: LineLevel, message: string, fields: LogFields | undefined): void {
    if (level !== 'fatal' && !this.#sampler.admit(message, Date.now())) return;
    const line: Record<string, unknown> = { msg: message };
    for (const key in fields) line[key] = fieldValue(fields[key]);
    if (level === 'fatal') {
      const stack = stackOf(fields);
      if (stack !== undefined) line['stacktrace'] = stack;
    }
    this.#pino[level](line);
  }
}

/** Errors are printed by their message, ids by their digits; everything else as JSON has it. */
function fieldValue(value: unknown): unknown {
  if (value instanceof Error) return fieldValue(messageOf(value));
  if (typeof value === 'string') {
    return withoutUrlPasswords(value.length > LOG_FIELD_LENGTH_MAX ? shorten(value) : value);
  }
  return typeof value === 'bigint' ? value.toString() : value;
}

function stackOf(fields: LogFields | undefined): string | undefined {
  const error = fields?.['error'];
  return error instanceof Error ? error.stack : undefined;
}

/** The console form of a line: the four known keys and the rest as JSON, separated by tabs. */
function consoleLine(line: string): string {
  const { level, ts, caller, msg, ...fields }: Record<string, unknown> = JSON.parse(line);
  const rest = Object.keys(fields).length === 0 ? '' : `\t${JSON.stringify(fields)}`;
  return `${ts}\t${level}\t${caller}\t${msg}${rest}\n`;
}
