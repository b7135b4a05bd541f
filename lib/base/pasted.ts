// Recognizes what word processors, web pages and Windows editors do to commands and variables. Such
// input is refused with its cause: read literally it names another key range or another directory.

/** Hyphens, dashes and minus signs other than ASCII's. */
const DASHES = /[\u00ad\u2010-\u2015\u2212\ufe58\ufe63\uff0d]/g;
const QUOTES = '\u2018\u2019\u201a\u201c\u201d\u201e\u00ab\u00bb';
const QUOTE_AT_AN_END = new RegExp(`^[${QUOTES}]|[${QUOTES}]$`, 'g');
const QUOTED = new RegExp(`^(?:[${QUOTES}]|"[^]*"$|'[^]*'$)|/[${QUOTES}]$`);
/** No-break and zero-width spaces, and the byte order mark. */
const INVISIBLE = /[\u00a0\u200b\u202f\u2060\ufeff]/;

const CARRIAGE_RETURN =
  'ends in a carriage return: the script or file that sets it has Windows (CRLF) line endings';

/** Why an argument that looks like a known flag is not one; undefined for any other argument. */
export function lookAlikeFlag(
  argument: string,
  isKnown: (name: string) => boolean,
): string | undefined {
  const [written = ''] = argument.split('=', 1);
  const [first = ''] = written.split(INVISIBLE).filter((part) => part !== '');
  const plain = first.replace(QUOTE_AT_AN_END, '').replace(DASHES, '-').replace(/\r$/, '');
  const name = /^-{1,3}([^-].*)$/.exec(plain)?.[1];
  if (plain === written || name === undefined || !isKnown(name)) return undefined;
  const meant = `${name.length === 1 ? '-' : '--'}${name}`;
  return `${JSON.stringify(written)} ${causeOf(written)}; write ${meant}`;
}

function causeOf(written: string): string {
  if (written.search(DASHES) >= 0) return 'has a typographic dash instead of "-"';
  if (INVISIBLE.test(written)) return 'has a no-break space or an invisible character';
  return written.endsWith('\r') ? CARRIAGE_RETURN : 'has typographic quotes';
}

/** Describes paste damage in the value of a flag or variable. The text follows its name. */
export function pastedValueProblem(text: string, isPath: boolean): string | undefined {
  if (text.endsWith('\r')) return CARRIAGE_RETURN;
  if (!isPath) return undefined;
  if (QUOTED.test(text)) return 'has quotes that would become part of the path: remove them';
  if (INVISIBLE.test(text.charAt(0) + text.slice(-1))) {
    return 'begins or ends with a no-break space or an invisible character';
  }
  return undefined;
}

/** A byte order mark in an environment file becomes part of the first variable's name. */
export function markedVariable(names: readonly string[], prefix: string): string | undefined {
  const found = names.find((name) => name.startsWith(`\ufeff${prefix}`));
  if (found === undefined) return undefined;
  return `${found.slice(1)} is preceded by a byte order mark: save the file that sets it without one`;
}
