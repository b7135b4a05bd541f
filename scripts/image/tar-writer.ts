// Streams a tar archive. Sorted entries, a fixed timestamp and numeric owners make the bytes and
// the layer digest reproducible.
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { type Header, type Pack, pack } from 'tar-stream';

interface Placed {
  /** Absolute, as it will be in the image. */
  readonly path: string;
  /** User and group; root when left out. */
  readonly owner?: number;
}

export type Entry =
  | (Placed & { readonly kind: 'directory'; readonly mode: number })
  | (Placed & { readonly kind: 'file'; readonly mode: number; readonly content: string | Buffer })
  /** Copied from a file of this machine when the archive is written. */
  | (Placed & { readonly kind: 'copy'; readonly mode: number; readonly source: string })
  | (Placed & { readonly kind: 'link'; readonly target: string });

/** Sorts by path and adds missing parent directories. For duplicate paths, the last entry wins. */
export function completeEntries(entries: readonly Entry[]): readonly Entry[] {
  const byPath = new Map<string, Entry>();
  for (const entry of entries) {
    const parts = entry.path.split('/').slice(1, -1);
    for (let depth = 1; depth <= parts.length; depth += 1) {
      const path = `/${parts.slice(0, depth).join('/')}`;
      if (!byPath.has(path)) byPath.set(path, { kind: 'directory', path, mode: 0o755 });
    }
    byPath.set(entry.path, entry);
  }
  return [...byPath.values()].sort((a, b) => (a.path < b.path ? -1 : 1));
}

export function tarChunks(entries: readonly Entry[]): AsyncIterable<Buffer> {
  const archive = pack();
  fill(archive, entries).catch((error: Error) => archive.destroy(error));
  return archive as AsyncIterable<Buffer>;
}

async function fill(archive: Pack, entries: readonly Entry[]): Promise<void> {
  for (const entry of completeEntries(entries)) {
    const content = await contentOf(entry);
    await promisify((done: () => void) => archive.entry(headerOf(entry), content, done))();
  }
  archive.finalize();
}

function contentOf(entry: Entry): Promise<Buffer> | Buffer | string {
  if (entry.kind === 'copy') return readFile(entry.source);
  return entry.kind === 'file' ? entry.content : '';
}

function headerOf(entry: Entry): Partial<Header> & Pick<Header, 'name'> {
  const { path, owner = 0 } = entry;
  const header = { name: path.slice(1), uid: owner, gid: owner, mtime: new Date(0) };
  if (entry.kind === 'link')
    return { ...header, type: 'symlink', mode: 0o777, linkname: entry.target };
  if (entry.kind !== 'directory') return { ...header, mode: entry.mode };
  return { ...header, type: 'directory', mode: entry.mode, name: `${header.name}/` };
}
