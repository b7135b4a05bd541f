// Collects the license notices of bundled packages.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Name, version and license text of each package that one of `files` belongs to. */
export function licensesOf(files: readonly string[]): string {
  const folders = files.flatMap(
    (file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? [],
  );
  return [...new Set(folders)].sort().map(noticeOf).join('\n\n');
}

function noticeOf(folder: string): string {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  const { name, version, license } = JSON.parse(read('package.json'));
  const texts = readdirSync(folder).filter((file) => /^(?:licen[cs]e|notice)/i.test(file));
  return [`=== ${name} ${version} (${license})`, ...texts.map(read)].join('\n\n');
}
