// The logger port. Folders log through this interface; only the cli folders know the library behind
// it.

/**
 * Values of a log line beside its message. BigInt ids are printed as lowercase hex by the caller.
 */
export type LogFields = Readonly<Record<string, unknown>>;

/**
 * One method per level of etcd's logs. `fatal` logs only; leaving the process is the caller's act.
 */
export interface Logger {
  /** Details for finding a fault. */
  debug(message: string, fields?: LogFields): void;
  /** Normal events, such as a start or an election. */
  info(message: string, fields?: LogFields): void;
  /** Something is slow or was refused. */
  warn(message: string, fields?: LogFields): void;
  /** An operation failed, and the member continues. */
  error(message: string, fields?: LogFields): void;
  /** The member cannot continue. Only writes the line: the caller stops. */
  fatal(message: string, fields?: LogFields): void;
}

/** A logger that discards everything, for tests and tools. */
export const SILENT_LOGGER: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  fatal: () => undefined,
};

export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'panic' | 'fatal';

/** Which lines a process writes, how and where. */
export interface LogConfig {
  readonly level: LogLevel;
  readonly format: 'json' | 'console';
  /** "stderr", "stdout" or file paths, without duplicates; "default" is resolved to "stderr". */
  readonly outputs: readonly string[];
  /** For the file among the outputs. */
  readonly rotation?: LogRotation;
}

/** When a log file is rotated, and how old files are retained. */
export interface LogRotation {
  readonly fileBytesMax: number;
  /** Days to retain old files; 0 means forever. */
  readonly backupDaysMax: number;
  /** The number of old files to retain; 0 means all. */
  readonly backupsMax: number;
  /** Names of old files have local time, instead of UTC. */
  readonly localTime: boolean;
  readonly compress: boolean;
}
