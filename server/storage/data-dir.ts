// Defines the layout of `--data-dir` and checks it before anything is opened. Inspection is
// read-only; directories are created in a separate step, after validation. The database provides
// the lock (see README.md).

import * as fs from 'node:fs';
import { dirname, relative } from 'node:path';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf, systemCodeOf, systemReason } from '../../lib/base/message-of.ts';
import { makeDirectoriesSync } from '../../lib/process/durable-files.ts';
import { ownerAdvice } from '../../lib/process/files.ts';
import { GENERATION_NAME } from './rocks/generations/pointer.ts';
import { refuseNewerFormat } from './rocks/opening/store-format.ts';

/** Where the parts of a member's data are. */
export interface DataPaths {
  readonly dataDir: string;
  readonly member: string;
  /** `<data-dir>/member/wal`, or `--wal-dir`. */
  readonly wal: string;
  readonly snap: string;
  /** Our database. */
  readonly rocks: string;
  /** The database of a Go etcd. */
  readonly bbolt: string;
  /** Where a base of the archive is restored to be verified. Never holds the only copy. */
  readonly verify: string;
}

/** A data directory that cannot be used. */
export class DataDirError extends Error {
  override readonly name: string = 'DataDirError';
}

const DIRECTORY_MODE = 0o700;
const FILE_MODE = 0o600;

/** Names a file system may bring into an otherwise empty directory. */
export const LOST_AND_FOUND = 'lost+found';

/** The expected file and subdirectory names of a directory. */
interface Contents {
  readonly files: RegExp;
  readonly directories: RegExp;
}

const NOTHING = /^$/;
const DATA_DIR: Contents = {
  files: /^REPLACEMENT$/,
  directories: /^member(?:\.replaced-[0-9a-f]+)?$/,
};
const MEMBER: Contents = {
  files: /^(?:PASSWORD|RESTORE|TOKENS)(?:\.tmp)?$/,
  directories: /^(?:wal|snap|rocks(?:\.old(?:\.\d+)?)?|verify\.tmp)$/,
};
const SNAP: Contents = {
  files: /^(?:tmp.*|db(?:\..*)?|[0-9a-f]{16}.*\.snap(?:\.db|\.broken)?)$/,
  directories: NOTHING,
};
const ROCKS: Contents = {
  files: /^(?:CURRENT|FORMAT|REPAIR|SCRUB)(?:\.tmp)?$/,
  directories: /^(?:[0-9a-f]{16}|aside|repair\.tmp)$/,
};
/** listSegments warns about files that are not segments. */
const WAL: Contents = { files: /./, directories: NOTHING };
/** Files that startup may open in these directories or in a generation. */
export const OPENED: RegExp =
  /^(?:db|CURRENT|FORMAT|REPAIR|SCRUB|LOCK|IDENTITY|SYNCED|(?:MANIFEST|OPTIONS)-.*|.*\.(?:wal|snap|db|log|sst|image|tmp))$/;

export function dataPaths(dataDir: string, walDir: string = ''): DataPaths {
  const member = `${dataDir}/member`;
  return {
    dataDir,
    member,
    wal: walDir === '' ? `${member}/wal` : walDir,
    snap: `${member}/snap`,
    rocks: `${member}/rocks`,
    bbolt: `${member}/snap/db`,
    verify: `${member}/verify.tmp`,
  };
}

/**
 * Checks, without writing, that the existing contents are usable, and warns about loose permissions
 * and unexpected files. Throws DataDirError and StoreFormatError.
 */
export function inspectDataDir(paths: DataPaths, logger: Logger): void {
  const { dataDir, member, wal, snap, rocks } = paths;
  refuseNewerFormat(rocks);
  const names = inspect(dataDir, 'data directory');
  if (names.some((entry) => entry.name === 'proxy' && entry.isDirectory())) {
    throw new DataDirError(`${dataDir} is the data directory of a v2 proxy, not of a member`);
  }
  const warn = (directory: string, entries: readonly fs.Dirent[], contents: Contents): void => {
    for (const entry of entries) {
      const { name } = entry;
      const known = entry.isDirectory() ? contents.directories : contents.files;
      // --wal-dir may be inside the data directory.
      if (known.test(name) || name === LOST_AND_FOUND || wal === `${directory}/${name}`) continue;
      const filename = relative(dataDir, `${directory}/${name}`);
      logger.warn('found invalid file under data directory', { filename, 'data-dir': dataDir });
    }
  };
  warn(dataDir, names, DATA_DIR);
  warn(member, inspect(member, 'data directory'), MEMBER);
  warn(snap, inspect(snap, 'data directory'), SNAP);
  const inRocks = inspect(rocks, 'data directory');
  warn(rocks, inRocks, ROCKS);
  warn(wal, inspect(wal, 'write-ahead log directory'), WAL);
  const generations = inRocks
    .filter((entry) => entry.isDirectory() && GENERATION_NAME.test(entry.name))
    .map(({ name }) => `${rocks}/${name}`);
  for (const path of [wal, snap, rocks, ...generations]) refuseSpecialFiles(path);
  for (const path of [dataDir, wal]) warnOfPermission(path, logger);
}

/** Opening a named pipe would wait for ever, and a device or socket holds no data of a member. */
function refuseSpecialFiles(directory: string): void {
  for (const entry of inspect(directory, 'data directory')) {
    if (entry.isFile() || entry.isDirectory() || !OPENED.test(entry.name)) continue;
    const path = `${directory}/${entry.name}`;
    const target = fs.statSync(path, { throwIfNoEntry: false });
    if (target === undefined || target.isFile() || target.isDirectory()) continue;
    throw new DataDirError(`${path} is not a regular file: move it out of the data directory`);
  }
}

/**
 * Creates missing directories and checks that they are writable. The WAL directory is created with
 * the log. Throws DataDirError.
 */
export function makeDataDir({ dataDir, member, snap, wal }: DataPaths): void {
  if (!wal.startsWith(`${dataDir}/`)) checkWalPlace(wal);
  for (const path of [dataDir, member, snap]) {
    try {
      makeDirectoriesSync(path, DIRECTORY_MODE);
      let probe = `${path}/.touch`;
      while (fs.statSync(probe, { throwIfNoEntry: false })?.isFile() === false) probe += '_';
      fs.writeFileSync(probe, '', { mode: FILE_MODE });
      fs.rmSync(probe, { force: true });
    } catch (error) {
      throw inaccessible('data directory', path, error);
    }
  }
}

/** The log is created last: a --wal-dir that cannot be written would leave a store behind. */
function checkWalPlace(wal: string): void {
  let path = wal;
  while (!fs.existsSync(path) && dirname(path) !== path) path = dirname(path);
  try {
    fs.accessSync(path, fs.constants.W_OK);
  } catch (error) {
    throw inaccessible('write-ahead log directory', path, error);
  }
}

/** Lists a directory; empty if it does not exist. */
function inspect(path: string, what: string): readonly fs.Dirent[] {
  try {
    return fs.readdirSync(path, { withFileTypes: true });
  } catch (error) {
    if (systemCodeOf(error) === 'ENOENT') return [];
    throw inaccessible(what, path, error);
  }
}

function inaccessible(what: string, path: string, error: unknown): DataDirError {
  const advice = ownerAdvice(error, 'the directory');
  const message = `cannot access ${what}: ${reasonOf(error, path)}${advice}`;
  return new DataDirError(message, { cause: error });
}

function reasonOf(error: unknown, path: string): string {
  const code = systemCodeOf(error);
  // mkdir returns this when a file has the name.
  if (code === 'EEXIST') return `${path}: not a directory`;
  const reason = systemReason(code);
  return reason === undefined ? messageOf(error) : `${path}: ${reason}`;
}

/** etcd: fileutil.CheckDirPermission; a warning, because some storage cannot do better. */
function warnOfPermission(path: string, logger: Logger): void {
  const mode = (fs.statSync(path, { throwIfNoEntry: false })?.mode ?? DIRECTORY_MODE) & 0o777;
  if (mode === DIRECTORY_MODE) return;
  logger.warn('check file permission', {
    error:
      `directory "${path}" exist, but the permission is "${modeText(mode)}". The recommended permission is ` +
      `"${modeText(DIRECTORY_MODE)}" to prevent possible unprivileged access to the data`,
  });
}

/** As Go prints a directory's mode: drwxr-x---. */
function modeText(mode: number): string {
  const letters = 'rwxrwxrwx';
  let text = 'd';
  for (let bit = 0; bit < 9; bit++) {
    text += (mode & (1 << (8 - bit))) === 0 ? '-' : letters.charAt(bit);
  }
  return text;
}
