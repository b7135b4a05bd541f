// The tidiness rule for changes to files: programs make them with lib/process/durable-files.ts. A
// failure names a file that may report as done what a power cut would undo.
import { describe, expect, it } from 'vitest';
import { codeOf, sources } from './support/sources.ts';

/** The files that change the disk without lib/process/durable-files.ts, and why they may. */
const BARE_CHANGES: Readonly<Record<string, string>> = {
  // They write piece by piece, and then sync the file and its directory.
  'ctl/part-file.ts': 'open',
  'lib/bucket/folder-bucket.ts': 'open',
  'server/storage/rocks/opening/generation-directory.ts': 'truncate',
  'server/storage/rocks/generations/index-checkpoint.ts': 'link open',
  'server/storage/rocks/transfer/file-stream.ts': 'open',
  'server/storage/snapshot-receive.ts': 'open',
  // The port of the Raft log, which orders its own syncs and is tested on a disk that loses data.
  'server/storage/node-file-system.ts': 'rename',
  // Logs and reports, which may be devices or mounted files.
  'ctl/backup/commands.ts': 'writeFile',
  'lib/process/output.ts': 'appendFile',
  'server/cli/process-name.ts': 'writeFile',
  'server/log/audit-file.ts': 'open',
  'server/log/logging.ts': 'open',
  'server/log/rotating-file.ts': 'appendFile createWriteStream open rename',
  // A journal whose last lines may be lost: their clients log in again.
  'server/storage/token-file.ts': 'appendFile',
  // Caches, probes and temporary files, which no later process relies on.
  'lib/process/cached-loader.ts': 'rename writeFile',
  'operator/kubectl/etcdctl.ts': 'writeFile',
  'server/storage/data-dir.ts': 'writeFile',
  'server/storage/log-spill.ts': 'open',
  'server/storage/rocks/made-links.ts': 'link',
  'server/storage/rocks/offline/blank-block.ts': 'open',
  'server/storage/rocks/offline/salvage-store.ts': 'truncate',
  'server/storage/rocks/offline/stopped-store.ts': 'symlink',
  'server/storage/rocks/writeback/space-release.ts': 'open',
};

describe('changes to files', () => {
  const programs = sources.filter(
    ({ folder }) => !['scripts', 'bench', 'test', '.'].includes(folder),
  );

  it('are told from reads', () => {
    const found = (text: string): readonly string[] =>
      bareChanges({ path: 'x.ts', folder: 'x', text, code: codeOf(text) });
    expect(found("import { readFile, rename as mv } from 'node:fs/promises';")).toEqual(['rename']);
    expect(found("import * as fs from 'node:fs';\nfs.mkdirSync(a);")).toEqual(['mkdir']);
    expect(found("import { open } from 'node:fs';\nopen(join(a, b), 'wx');")).toEqual(['open']);
    expect(found("import { open, rm } from 'node:fs';\nopen(a, 'r');")).toEqual([]);
  });

  it('are made by lib/process/durable-files.ts, so that they survive a power cut', () => {
    const found = programs
      .filter(({ path }) => path !== 'lib/process/durable-files.ts')
      .map((source) => [source.path, bareChanges(source).join(' ')])
      .filter(([, names]) => names !== '');
    expect(Object.fromEntries(found)).toEqual(BARE_CHANGES);
  });
});

/** The functions of node:fs with which a file creates, writes or renames something. */
function bareChanges({ text, code }: (typeof sources)[number]): readonly string[] {
  const imported = [...text.matchAll(/\{([^{}]*)\} (?:from |= await import\()'node:fs\b/g)];
  const names = [
    ...imported.map(([, list]) => list),
    ...(code.match(/\bfs\.[\w.]+/g) ?? []),
  ].join();
  const changing =
    /\b(rename|writeFile|appendFile|copyFile|cp|mkdir|link|symlink|truncate|createWriteStream)(?:Sync)?\b/g;
  const found = [...names.matchAll(changing)].map(([, name = '']) => name);
  const opensToWrite = /\bopen(?:Sync)?\)?\([^;]*?, '(?:[wa]x?\+?|r\+)'/.test(text);
  return [...new Set(found), ...(opensToWrite ? ['open'] : [])].sort();
}
