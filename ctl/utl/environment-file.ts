// Parses a file as systemd's EnvironmentFile= does. It is no shell script: nothing is expanded, and
// a # after a value belongs to the value. systemd: src/basic/env-file.c.

const COMMENT = /[#;][^\n]*/.source;
const QUOTED = /(?:'[^']*'|"(?:[^"\\]|\\[\s\S])*")[ \t]*/.source;
const BARE = /(?:[^\\\n]|\\[\s\S])*/.source;
const LINE = new RegExp(
  `[ \\t\\n]*(?:${COMMENT}|([^=\\n]*)(?:=[ \\t]*((?:${QUOTED})*)(${BARE}))?)`,
  'g',
);
const NAME = /^[A-Za-z_]\w*$/;

export interface EnvironmentFile {
  readonly variables: Readonly<Record<string, string>>;
  /** The numbers of the lines that systemd skips. Their text may be a password. */
  readonly ignoredLines: readonly number[];
}

export function parseEnvironmentFile(content: string): EnvironmentFile {
  const text = content.replace(/\r\n?/g, '\n');
  const variables = new Map<string, string>();
  const ignoredLines: number[] = [];
  for (const { 0: all, 1: name = '', 2: quoted = '', 3: bare, index } of text.matchAll(LINE)) {
    if (bare !== undefined && NAME.test(name.trimEnd())) {
      variables.set(name.trim(), unquoted(quoted) + unescaped(bare.trimEnd(), /\\([\s\S])/g));
    } else if (bare !== undefined || name !== '') {
      ignoredLines.push(text.slice(0, index + all.search(/\S/)).split('\n').length);
    }
  }
  return { variables: Object.fromEntries(variables), ignoredLines };
}

function unquoted(parts: string): string {
  return (parts.match(new RegExp(QUOTED, 'g')) ?? [])
    .map((part) => {
      const inner = part.trimEnd().slice(1, -1);
      return part.startsWith('"') ? unescaped(inner, /\\(["\\`$\n])/g) : inner;
    })
    .join('');
}

function unescaped(text: string, escapes: RegExp): string {
  return text.replace(escapes, (_, character: string) => (character === '\n' ? '' : character));
}
