// Finds the code blocks of the manual, and splits shell blocks into commands.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../support/paths.ts';

export interface Block {
  readonly page: string;
  readonly line: number;
  /** Of its fence, or "indented". */
  readonly language: string;
  readonly text: string;
}

/** Output, diagrams, and programs, which the suites `package` and `testing` run. */
const OTHER_LANGUAGES = ['text', 'ts', 'js'];
const BLOCK = /^( *)```(\w*).*\n([\s\S]*?)^ *```|(?<=\n\n)((?: {4}(?! *```).*\n)+)/gm;

export function read(path: string): string {
  return readFileSync(join(ROOT, path), 'utf8');
}

/** Every shell block and configuration example. */
export function manualBlocks(): readonly Block[] {
  const docs = readdirSync(join(ROOT, 'docs'), { recursive: true }).map((name) => `docs/${name}`);
  return ['README.md', 'README.zh-CN.md', ...docs]
    .filter((page) => page.endsWith('.md') && !page.startsWith('docs/adr/'))
    .flatMap((page) => blocksOf(page));
}

export function blocksOf(page: string, source: string = read(page)): readonly Block[] {
  return [...source.matchAll(BLOCK)]
    .map((found) => {
      const [, indent = '    ', language = 'indented', fenced, indented = ''] = found;
      const text = (fenced ?? indented).replace(new RegExp(`^${indent}`, 'gm'), '');
      return { page, line: source.slice(0, found.index).split('\n').length, language, text };
    })
    .filter(({ language }) => !OTHER_LANGUAGES.includes(language));
}

/** The first block of the page that contains `words`. */
export function block(page: string, words: string): Block {
  const found = blocksOf(page).find(({ text }) => text.includes(words));
  if (found === undefined) throw new Error(`${page} has no block with "${words}"`);
  return found;
}

/** The first command between backquotes that contains `words`. */
export function inline(page: string, words: string): Block {
  for (const [index, line] of read(page).split('\n').entries()) {
    const text = line.split('`').find((part, at) => at % 2 === 1 && part.includes(words));
    if (text !== undefined) return { page, line: index + 1, language: 'sh', text };
  }
  throw new Error(`${page} has no command with "${words}"`);
}

/** Without comments. A command goes on over indented lines, up to the word that closes it. */
export function commandsOf({ language, text }: Block): readonly string[] {
  if (language === 'console') return text.match(/(?<=^\$ ).*/gm) ?? [];
  return text
    .replace(/(?:^| +)# .*/gm, '')
    .split(/\n(?! |\}|done\b|fi\b|else\b)/)
    .filter((command) => command.trim() !== '');
}

export function placeOf({ page, line }: Block): string {
  return `${page}:${line}`;
}

/** The YAML or JSON of a block that only shows, or only patches, some fields of a resource. */
export function maybeSpecPart({ language, text }: Block): string | undefined {
  if (language === 'yaml') return /^(?:kind: Etcd\w+\n)?spec:/.test(text) ? text : undefined;
  return /^kubectl patch etcdcluster main --type=merge -p '(\{"spec".*)'\n$/.exec(text)?.[1];
}
