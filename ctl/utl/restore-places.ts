// Owns where a restored member is put, so that it appears whole or not at all wherever its log
// goes: everything is built under other names first. A log below the member's own directory is
// built with it.
import { existsSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { makeDirectoriesSync } from '../../lib/process/files.ts';
import { syncDirectory } from '../../server/storage/file-system.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';

export interface RestorePlaces {
  /** Where member/snap is built. */
  readonly snap: string;
  /** Where the log is built. */
  readonly wal: string;
  /** A directory that may be made, for what is not to stay. */
  readonly scratch: string;
  /** Gives everything its name. */
  commit(): void;
  /** Removes all that was made, and nothing else. */
  abandon(): void;
}

/** `walDir` may be empty: inside of the member. Throws ExitError, and has made nothing then. */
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
  const wal = below === undefined ? `${walDir}.part` : join(partial, below);
  try {
    make(join(partial, 'snap'));
    make(dirname(wal));
    // The log makes its own directory.
    if (below === undefined) made.push(wal);
  } catch (error) {
    abandon();
    throw error;
  }
  // Where no log can be.
  const scratch = join(partial, 'snap', 'scratch');
  const commit = (): void => {
    rmSync(scratch, { recursive: true, force: true });
    if (below === undefined) {
      renameSync(wal, walDir);
      made.push(walDir);
      syncDirectory(NODE_FILE_SYSTEM, dirname(walDir));
    }
    renameSync(partial, member);
    syncDirectory(NODE_FILE_SYSTEM, dataDir);
  };
  return { snap: join(partial, 'snap'), wal, scratch, commit, abandon };
}

function checkPlaces(dataDir: string, walDir: string): void {
  const found = statSync(dataDir, { throwIfNoEntry: false });
  if (found !== undefined && (!found.isDirectory() || readdirSync(dataDir).length > 0)) {
    throw refused(`data-dir ${JSON.stringify(dataDir)} not empty or could not be read`);
  }
  if (walDir === '') return;
  if (existsSync(walDir)) throw refused(`wal-dir ${JSON.stringify(walDir)} exists`);
  const member = join(dataDir, 'member');
  // A restore that fails removes this one: it must not hold anything of others.
  const partial = `${walDir}.part`;
  if (existsSync(partial)) throw refused(`${JSON.stringify(partial)} exists; remove it first`);
  const isAbove = maybeBelow(walDir, member) !== undefined;
  const isTaken = [join(member, 'snap'), join(member, 'rocks'), `${member}.part`].some(
    (taken) => maybeBelow(taken, walDir) !== undefined,
  );
  if (isAbove || isTaken) {
    throw refused(`wal-dir ${JSON.stringify(walDir)} overlaps the member's other data`);
  }
}

/**
 * The way from `directory` down to `path`, empty for the same place; undefined when it does not lie
 * there.
 */
function maybeBelow(directory: string, path: string): string | undefined {
  const way = relative(resolve(directory), resolve(path));
  return way === '..' || way.startsWith('../') ? undefined : way;
}

function refused(message: string): ExitError {
  return new ExitError(Exit.error, message);
}
