// Finds the files of a data directory that its member cannot use because another user owns them,
// as after a command that was run with sudo.
import { accessSync, constants, lchownSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { hasCode } from '../../lib/process/files.ts';
import { type DataPaths, OPENED } from './data-dir.ts';

/** The directories that a start lists. Those of the store's generations have hexadecimal names. */
const LISTED = /^(?:member|wal|snap|rocks|[0-9a-f]{16})$/;

/** Names a file that this process may not read or write, with its owner and the remedy. */
export function ownerProblem({ dataDir, member, wal }: DataPaths): string | undefined {
  const path = [member, wal].flatMap(pathsIn).filter(isOpenedAtStart).find(isDenied);
  const owner = path === undefined ? undefined : ownerOf(path);
  if (owner === undefined) return undefined;
  const [uid, gid] = [process.getuid?.(), process.getgid?.()];
  const folders = wal.startsWith(`${dataDir}/`) ? dataDir : `${dataDir} and ${wal}`;
  return owner === uid
    ? `the mode of ${path} shuts out its owner: run chmod -R u+rwX on ${folders}`
    : `${path} belongs to user ${owner}, but this process runs as user ${uid}: ` +
        `run chown -R ${uid}:${gid} on ${folders}, or run it as the owner`;
}

/** Tells root of its own files in the data directory of another user, with the remedy. */
export function rootProblem(dataDir: string): string | undefined {
  if (!filesOfRoot(dataDir).some(isOpenedAtStart)) return undefined;
  const { uid, gid } = statSync(dataDir);
  return `some files belong to root: a member that runs as user ${uid} needs chown -R ${uid}:${gid} on ${dataDir}`;
}

function isOpenedAtStart(path: string): boolean {
  return [OPENED, LISTED].some((names) => names.test(basename(path)));
}

/** Root's files in a directory of another user. Root itself would not notice them. */
function filesOfRoot(directory: string): readonly string[] {
  if (process.getuid?.() !== 0 || !statSync(directory, { throwIfNoEntry: false })?.uid) return [];
  return pathsIn(directory).filter((path) => ownerOf(path) === 0);
}

/** Gives the files that root has written in a directory to the owner of that directory. */
export function returnToOwner(directory: string): void {
  const { uid, gid } = statSync(directory);
  try {
    for (const path of filesOfRoot(directory)) lchownSync(path, uid, gid);
  } catch (error) {
    // In a container, root may lack this capability. The member's start then names the remedy.
    if (!hasCode(error, 'EPERM')) throw error;
  }
}

/** A directory and everything below it that can be listed, without following links. */
function pathsIn(directory: string): readonly string[] {
  try {
    const entries = readdirSync(directory, { withFileTypes: true });
    const below = entries
      .filter(({ name }) => name !== 'lost+found')
      .flatMap((entry) => {
        const path = `${directory}/${entry.name}`;
        return entry.isDirectory() ? pathsIn(path) : path;
      });
    return [directory, ...below];
  } catch {
    return [directory];
  }
}

function ownerOf(path: string): number | undefined {
  try {
    return lstatSync(path).uid;
  } catch {
    return undefined;
  }
}

function isDenied(path: string): boolean {
  try {
    accessSync(path, constants.R_OK | constants.W_OK);
    return false;
  } catch (error) {
    return hasCode(error, 'EACCES');
  }
}
