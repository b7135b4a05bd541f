// Makes a restore atomic, wherever the WAL is, by building everything under temporary names. Either
// directory may be the mount point of a new volume, so those names are inside them.

import { readdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { makeDirectoriesSync, moveSync, removeSync } from '../../lib/process/durable-files.ts';
import { LOST_AND_FOUND } from '../../server/storage/data-dir.ts';

export interface RestorePlaces {
  /** Where member/snap is built. */
  readonly snap: string;
  /** Where the log is built. */
  readonly wal: string;
  /** A path for a temporary directory. */
  readonly scratch: string;
  /** Renames everything into place. */
  commit(): void;
  /** Removes only the files that the restore created. */
  abandon(): void;
}

/** An empty `walDir` means the default location. Creates nothing if it throws ExitError. */
export function prepareRestore(dataDir: string, walDir: string): RestorePlaces {
  checkPlaces(dataDir, walDir);
  const member = join(dataDir, 'member');
  const partial = `${member}.part`;
  const below = walDir === '' ? 'wal' : maybeBelow(member, walDir);
  const made: string[] = [];
  const make = (directory: string): void => {
    const first = makeDirectoriesSync(directory, 0o700);
    if (first !== undefined) made.push(first);
  };
  const abandon = (): void => {
    for (const path of made.reverse()) rmSync(path, { recursive: true, force: true });
  };
  const wal = below === undefined ? join(walDir, 'wal.part') : join(partial, below);
  try {
    make(join(partial, 'snap'));
    make(dirname(wal));
    // The log makes its own directory.
    if (below === undefined) made.push(wal);
  } catch (error) {
    abandon();
    throw error;
  }
  // This path cannot overlap the WAL directory.
  const scratch = join(partial, 'snap', 'scratch');
  const commit = (): void => {
    removeSync(scratch);
    if (below === undefined) {
      // A new log is one segment.
      for (const name of readdirSync(wal)) {
        moveSync(join(wal, name), join(walDir, name));
        made.push(join(walDir, name));
      }
      removeSync(wal);
    }
    moveSync(partial, member);
  };
  return { snap: join(partial, 'snap'), wal, scratch, commit, abandon };
}

function checkPlaces(dataDir: string, walDir: string): void {
  if (!isFresh(dataDir, walDir)) {
    throw refused(`data-dir ${JSON.stringify(dataDir)} not empty or could not be read`);
  }
  if (walDir === '') return;
  if (!isFresh(walDir, '')) {
    throw refused(`wal-dir ${JSON.stringify(walDir)} exists and is not empty: move its files away`);
  }
  const member = join(dataDir, 'member');
  const isAbove = maybeBelow(walDir, member) !== undefined;
  const isTaken = [join(member, 'snap'), join(member, 'rocks'), `${member}.part`].some(
    (taken) => maybeBelow(taken, walDir) !== undefined,
  );
  if (isAbove || isTaken) {
    throw refused(`wal-dir ${JSON.stringify(walDir)} overlaps the member's other data`);
  }
}

/** Whether it is missing, or as empty as a new volume. That of the log may be mounted in it. */
function isFresh(directory: string, walDir: string): boolean {
  const found = statSync(directory, { throwIfNoEntry: false });
  if (found === undefined) return true;
  const isExpected = (name: string): boolean =>
    name === LOST_AND_FOUND || (walDir !== '' && resolve(directory, name) === resolve(walDir));
  return found.isDirectory() && readdirSync(directory).every(isExpected);
}

/** `path` relative to `directory`: empty if they are equal, undefined if it is outside. */
function maybeBelow(directory: string, path: string): string | undefined {
  const way = relative(resolve(directory), resolve(path));
  return way === '..' || way.startsWith('../') ? undefined : way;
}

function refused(message: string): ExitError {
  return new ExitError(Exit.error, message);
}
