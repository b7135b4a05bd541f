// Reads the repository's files for the tests of its rules: their text, their code without comments
// and strings, and their imports.
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';

export const ROOT: string = resolve(import.meta.dirname, '../..');

interface Source {
  /** Path from the root, with slashes. */
  readonly path: string;
  readonly folder: string;
  readonly text: string;
  /** The text without comments and without what is in strings. */
  readonly code: string;
}

const TOP = ['lib', 'server', 'client', 'ctl', 'operator', 'console', 'scripts', 'bench', 'test'];
const SKIPPED: ReadonlySet<string> = new Set([
  'node_modules',
  'dist',
  'coverage',
  '.git',
  '.cache',
]);

export const allFiles: readonly string[] = walk(ROOT);
export const sources: readonly Source[] = allFiles
  .filter((path) => /\.m?[jt]sx?$/.test(path))
  .filter((path) => TOP.includes(path.split('/')[0] ?? '') || !path.includes('/'))
  .filter((path) => !isGenerated(path))
  .map(readSource);

interface Import {
  readonly specifier: string;
  readonly typeOnly: boolean;
  readonly line: number;
}

/** Static, re-exporting, dynamic and type imports, and files that workers are started from. */
export function imports(source: Source): readonly Import[] {
  const found: Import[] = [];
  const patterns = [
    /^\s*(?:import|export)\s+(type\s+)?([^'";]*?\s+from\s+)?'([^']+)'/gm,
    /(?<![\w.])()()import\(\s*'([^']+)'/g,
    /new URL\(()()\s*'(\.[^']+\.ts)'/g,
  ];
  for (const pattern of patterns) {
    for (const match of source.text.matchAll(pattern)) {
      const [, keyword, names = '', specifier = ''] = match;
      const listed = /\{([^}]*)\}/.exec(names)?.[1]?.split(',') ?? [''];
      const allTypes = listed.every((name) => name.trim() === '' || /^\s*type\s/.test(name));
      found.push({
        specifier,
        typeOnly: keyword !== undefined && keyword !== '' ? true : names.includes('{') && allTypes,
        line: lineOf(source.text, match.index),
      });
    }
  }
  return found;
}

export function relativeImports(source: Source): readonly (Import & { readonly target: string })[] {
  return imports(source)
    .filter(({ specifier }) => specifier.startsWith('.'))
    .map((found) => {
      const absolute = resolve(ROOT, dirname(source.path), found.specifier);
      return { ...found, target: relative(ROOT, absolute) };
    });
}

export function packageOf(specifier: string): string {
  return specifier
    .split('/')
    .slice(0, specifier.startsWith('@') ? 2 : 1)
    .join('/');
}

/** "server/rpc" for server/rpc/grpc/x.ts, "client" for client/x.ts, "." for files at the root. */
export function folderOf(path: string): string {
  const [top = '', second = ''] = path.split('/');
  if (!path.includes('/')) return '.';
  const twoLevels = ['lib', 'server', 'operator'].includes(top);
  return twoLevels && path.split('/').length > 2 ? `${top}/${second}` : top;
}

/** Lines of code that match, as "path:line code". */
export function matches(list: readonly Source[], pattern: RegExp): readonly string[] {
  return textMatches(
    list.map(({ path, code }) => ({ path, text: code })),
    pattern,
  );
}

export function textMatches(
  list: readonly { readonly path: string; readonly text: string }[],
  pattern: RegExp,
): readonly string[] {
  const found: string[] = [];
  for (const { path, text } of list) {
    if (!new RegExp(pattern, `${pattern.flags}m`).test(text)) continue;
    for (const [index, line] of text.split('\n').entries()) {
      if (pattern.test(line)) found.push(`${path}:${index + 1} ${line.trim()}`);
    }
  }
  return found;
}

function lineOf(text: string, index: number): number {
  return text.slice(0, index).split('\n').length + (text[index] === '\n' ? 1 : 0);
}

function walk(directory: string): readonly string[] {
  const found: string[] = [];
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (SKIPPED.has(entry.name) || entry.name.endsWith('.etcd')) continue;
    const path = join(directory, entry.name);
    if (entry.isDirectory()) found.push(...walk(path));
    else if (entry.isFile()) found.push(relative(ROOT, path));
  }
  return found;
}

export function isGeneratedSource(path: string): boolean {
  return path.endsWith('.ts') && isGenerated(path);
}

function isGenerated(path: string): boolean {
  return path.split('/').includes('gen');
}

export function readSource(path: string): Source {
  const text = readFileSync(join(ROOT, path), 'utf8');
  return { path, folder: folderOf(path), text, code: codeOf(text) };
}

/**
 * Blanks comments, strings and regular expressions, keeping lines. One expression finds whichever
 * starts first. A slash starts a regular expression where no value can end before it. Templates are
 * blanked whole.
 */
export function codeOf(text: string): string {
  const literal =
    /\/\/[^\n]*|\/\*[\s\S]*?\*\/|'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|`(?:[^`\\]|\\[\s\S])*`|(?<=[=(,:[!&|?{};]\s*|return\s+)\/(?:[^/\\[\n]|\\.|\[(?:[^\]\\\n]|\\.)*\])+\/[a-z]*/g;
  return text.replace(literal, (found) => found.replace(/[^\n]/g, ' '));
}
