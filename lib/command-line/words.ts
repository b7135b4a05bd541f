// Splits a line that users type into words, some of them in quotes. etcd: Argify in etcdctl's
// util.go.
import { Exit, ExitError } from './exit-error.ts';
import { rawByte, rawBytes, rawText } from './raw-text.ts';

/** Only ASCII white space separates words. The last alternative is a quote that is not closed. */
const WORD = /"(?:[^"\\]|\\.)*"|'[^']*'|[^'" \t\n\f\r][^ \t\n\f\r]*|['"]/gs;

const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  '"': '"',
};

/** Takes and returns raw text. Throws ExitError for a bad escape or an open quote. */
export function words(line: string): readonly string[] {
  return (line.match(WORD) ?? []).map((word) => {
    if (word === '"' || word === "'") {
      throw new ExitError(Exit.invalidInput, `a quote (${word}) is not closed in: ${line}`);
    }
    if (word.startsWith("'")) return rawText(rawBytes(word.slice(1, -1)));
    return word.startsWith('"') ? unquote(word) : rawText(rawBytes(word));
  });
}

/** The raw text of a Go string in double quotes or backquotes. Throws ExitError. */
export function unquote(text: string): string {
  const inner = text.slice(1, -1);
  if (text.startsWith('`')) return inner;
  const plain = inner.replace(
    /\\(?:x([0-9a-fA-F]{2})|([0-3][0-7]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|(.))/gsu,
    (_, x?: string, octal?: string, u?: string, upper?: string, letter?: string) => {
      if (x !== undefined) return rawByte(Number.parseInt(x, 16));
      if (octal !== undefined) return rawByte(Number.parseInt(octal, 8));
      const char = letter === undefined ? maybeCharacter(u ?? upper ?? '') : ESCAPES[letter];
      if (char === undefined) throw new ExitError(Exit.invalidInput, 'invalid syntax');
      return char;
    },
  );
  // Escaped bytes may together be a character.
  return rawText(rawBytes(plain));
}

function maybeCharacter(hex: string): string | undefined {
  const code = Number.parseInt(hex, 16);
  const isSurrogate = code >= 0xd800 && code <= 0xdfff;
  return isSurrogate || code > 0x10ffff ? undefined : String.fromCodePoint(code);
}
