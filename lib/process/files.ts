// Reads files and explains their errors. Node's readFile does not say which path is a directory.
import { closeSync, openSync, readSync } from 'node:fs';
import { INPUT_BYTES_MAX } from './limits.ts';

/** The content of a file; every error names it. A pipe has no size, so the bytes are counted. */
export function readNamedFile(path: string, bytesMax: number = INPUT_BYTES_MAX): Buffer {
  const fd = openSync(path, 'r');
  try {
    const chunks: Buffer[] = [];
    const chunk = Buffer.allocUnsafe(Buffer.poolSize);
    for (let sizeBytes = 0; sizeBytes <= bytesMax;) {
      const count = readSync(fd, chunk);
      if (count === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(chunk.subarray(0, count)));
      sizeBytes += count;
    }
  } catch (error) {
    throw error instanceof Error ? Object.assign(error, { path }) : error;
  } finally {
    closeSync(fd);
  }
  throw new Error(`${path} is too large: it has more than ${bytesMax} bytes`);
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
