// Reads files and explains their errors. Node's readFile does not say which path is a directory.
import { readFileSync } from 'node:fs';

/** The content of a file; every error names it. `fd` is the file when it is open already. */
export function readNamedFile(path: string, fd?: number): Buffer {
  try {
    return readFileSync(fd ?? path);
  } catch (error) {
    throw error instanceof Error ? Object.assign(error, { path }) : error;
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

export function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  return error instanceof Error && 'code' in error && codes.includes(String(error.code));
}
