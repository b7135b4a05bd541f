// Wraps file operations whose errors Node garbles. Its recursive mkdir reports a read-only or full
// disk as ENOENT, and hangs under /proc. Its readFile does not say which path is a directory.
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { mkdir, open, stat } from 'node:fs/promises';
import { dirname } from 'node:path';

/** As `mkdir -p`. Returns the topmost directory that it created; undefined when there was none. */
export function makeDirectoriesSync(path: string, mode?: number): string | undefined {
  const make = (): string | undefined => {
    try {
      mkdirSync(path, mode);
      return path;
    } catch (error) {
      if (hasCode(error, 'EEXIST') && statSync(path).isDirectory()) return undefined;
      throw error;
    }
  };
  try {
    return make();
  } catch (error) {
    if (!lacksParent(error, path)) throw error;
    const parent = makeDirectoriesSync(dirname(path), mode);
    const own = make();
    return parent ?? own;
  }
}

/** The same without blocking, for file systems that may be remote. */
export async function makeDirectories(path: string, mode?: number): Promise<void> {
  const make = (): Promise<void> =>
    mkdir(path, mode).catch(async (error: unknown) => {
      if (!hasCode(error, 'EEXIST') || !(await stat(path)).isDirectory()) throw error;
    });
  try {
    await make();
  } catch (error) {
    if (!lacksParent(error, path)) throw error;
    await makeDirectories(dirname(path), mode);
    await make();
  }
}

/** The content of a file; every error names it. `fd` is the file when it is open already. */
export function readNamedFile(path: string, fd?: number): Buffer {
  try {
    return readFileSync(fd ?? path);
  } catch (error) {
    throw error instanceof Error ? Object.assign(error, { path }) : error;
  }
}

/** Makes the names in a directory durable. */
export async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/**
 * What to append to "permission denied"; empty for other errors. etcd's image runs as root and ours
 * does not, so the files that it used are often root's.
 */
export function ownerAdvice(error: unknown, what: string): string {
  const [uid, gid] = [process.getuid?.(), process.getgid?.()];
  if (!hasCode(error, 'EACCES') || uid === undefined) return '';
  return (
    `; the member runs as user ${uid}: give it ${what} (chown -R ${uid}:${gid}), ` +
    'or run it as the owner (docker run --user, runAsUser in Kubernetes)'
  );
}

function lacksParent(error: unknown, path: string): boolean {
  return hasCode(error, 'ENOENT') && dirname(path) !== path;
}

function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
