// Goal: the parts of the largest folders are layers, so each can be read without those above it.
// Method: every import within such a folder, of values or of types, is compared with the table.
import { expect, it } from 'vitest';
import { relativeImports, sources } from './support/sources.ts';

/** Stands for the files directly in a folder that its row does not name. */
const OTHER_FILES = '*';

/** The layers of a folder, lowest first. A layer imports only from itself and from earlier ones. */
const LAYERS: Readonly<Record<string, string>> = {
  'operator/reconcile/': `view/ checks/ tls/ users/ backups/ objects/ members/ storage/ rollout/
    lifecycle/ takeover/ status/ *`,
  'server/member/': 'components/ parts/ sockets/ boot/ disk/ peers/ duties/ services/ *',
  'server/storage/': `file-system.ts node-file-system.ts wal/ snap/ limits.ts blocks/ bbolt/ rocks/
    * scrub/ memory/ store-replacement.ts`,
  'server/storage/rocks/': `* writeback/ generations/ records/ opening/ bulk/ transfer/ replacer.ts
    compression-watch.ts flush-watch.ts rocks-backend.ts snapshots/ offline/`,
};

const FOLDERS = Object.entries(LAYERS).map(([folder, row]) => ({
  folder,
  layers: row.split(/\s+/),
  files: sources.filter(({ path }) => path.startsWith(folder)),
}));

it.each(FOLDERS)('lists exactly the layers that $folder has', ({ folder, layers, files }) => {
  const found = new Set(files.map(({ path }) => layerOf(path, folder, layers)));
  expect([...found].sort()).toEqual([...layers].sort());
});

it.each(FOLDERS)('has no import of a higher layer in $folder', ({ folder, layers, files }) => {
  const heightOf = (path: string): number => layers.indexOf(layerOf(path, folder, layers));
  const upward = files.flatMap((source) =>
    relativeImports(source)
      .filter(({ target }) => target.startsWith(folder) && heightOf(target) > heightOf(source.path))
      .map(({ target, line }) => `${source.path}:${line} imports ${target}`),
  );
  expect(upward).toEqual([]);
});

function layerOf(path: string, folder: string, layers: readonly string[]): string {
  const name = path.slice(folder.length).replace(/\/.*/, '/');
  return name.endsWith('/') || layers.includes(name) ? name : OTHER_FILES;
}
