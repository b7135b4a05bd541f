// Collects the license notices of bundled packages.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The terms of the MIT license, which follow each package's own copyright notice. */
const MIT_TERMS = /Permission is hereby granted.*?DEALINGS\s+IN\s+THE\s+SOFTWARE\./gs;
/** Our own LICENSE has these terms. */
const APACHE_TERMS = /Apache License\s+Version 2\.0, January 2004.*?END OF TERMS AND CONDITIONS/gs;

/**
 * Name, version and license text of each package that one of `files` belongs to. Terms that several
 * packages share word for word stand once, at the end.
 */
export function licensesOf(files: readonly string[]): string {
  const folders = files.flatMap(
    (file) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? [],
  );
  const terms: string[] = [];
  const referTo = (text: string): string => {
    const words = text.replace(/\s+/g, ' ');
    if (!terms.includes(words)) terms.push(words);
    return `[Terms ${terms.indexOf(words) + 1}, at the end of this file]`;
  };
  const notices = [...new Set(folders)]
    .sort()
    .map((folder) => noticeOf(folder).replace(MIT_TERMS, referTo))
    .map((notice) => notice.replace(APACHE_TERMS, '[The Apache License 2.0, as in LICENSE]'));
  return [...notices, ...terms.map((text, i) => `=== Terms ${i + 1}\n\n${text}\n`)].join('\n\n');
}

function noticeOf(folder: string): string {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  const { name, version, license } = JSON.parse(read('package.json'));
  const texts = readdirSync(folder).filter((file) => /^(?:licen[cs]e|notice)/i.test(file));
  return [`=== ${name} ${version} (${license})`, ...texts.map(read)].join('\n\n');
}
