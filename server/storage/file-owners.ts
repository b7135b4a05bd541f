// Finds the files of a data directory that its member cannot use because another user owns them,
// as after a command that was run with sudo.
import { accessSync, constants, lchownSync, lstatSync, readdirSync, statSync } from 'node:fs';
import { hasCode } from '../../lib/process/files.ts';
import type { DataPaths } from './data-dir.ts';

/** Names a file that this process may not read or write, with its owner and the remedy. */
export function ownerProblem({ dataDir, member, wal }: DataPaths): string | undefined {
  const path = [member, wal].flatMap(pathsIn).find(isDenied);
  const owner = path === undefined ? undefined : ownerOf(path);
  if (owner === undefined) return undefined;
  const [uid, gid] = [process.getuid?.(), process.getgid?.()];
  const folders = wal.startsWith(`${dataDir}/`) ? dataDir : `${dataDir} and ${wal}`;
  return owner === uid
    ? `the mode of ${path} shuts out its owner: run chmod -R u+rwX on ${folders}`
    : `${path} belongs to user ${owner}, but this process runs as user ${uid}: ` +
        `run chown -R ${uid}:${gid} on ${folders}, or run it as the owner`;
}

/** Root's files in a directory of another user. Root itself would not notice them. */
export function filesOfRoot(directory: string): readonly string[] {
  if (process.getuid?.() !== 0 || !statSync(directory, { throwIfNoEntry: false })?.uid) return [];
  return pathsIn(directory).filter((path) => ownerOf(path) === 0);
}

/** Gives the files that root has written in a directory to the owner of that directory. */
export function returnToOwner(directory: string): void {
  const { uid, gid } = statSync(directory);
  for (const path of filesOfRoot(directory)) lchownSync(path, uid, gid);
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
