// Arguments, variables and input lines are bytes, but are parsed as strings. In raw text, a byte
// that is not decoded as UTF-8 is the lone surrogate U+DC00 plus its value, as in Python's
// surrogateescape. Keys and values get their bytes back; everything else refuses such text.
import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { badArgs } from './exit-error.ts';

const BYTE_BASE = 0xdc00;
const BYTE = /([\udc80-\udcff])/u;
/** What Node puts into process.argv and process.env in place of such a byte. */
const REPLACEMENT = '\ufffd';

/** Loses nothing: `rawBytes` returns the same bytes. */
export function rawText(bytes: Buffer): string {
  return isUtf8(bytes) ? bytes.toString() : Array.from(bytes, rawByte).join('');
}

export function rawByte(byte: number): string {
  return String.fromCharCode(byte < 0x80 ? byte : BYTE_BASE + byte);
}

export function rawBytes(text: string): Buffer {
  const parts = text.split(BYTE);
  return Buffer.concat(
    parts.map((part, i) =>
      i % 2 === 0 ? Buffer.from(part) : Buffer.of(part.charCodeAt(0) - BYTE_BASE),
    ),
  );
}

/** Returns `text`. Throws ExitError, which names `what` but not the text: it may be a password. */
export function requireUtf8(what: string, text: string): string {
  if (BYTE.test(text)) throw badArgs(`${what} is not UTF-8 text; convert it to UTF-8`);
  return text;
}

/** The raw text of the last arguments of this process. Throws ExitError. */
export function rawArguments(args: readonly string[]): readonly string[] {
  return args.map((argument, i) =>
    original('an argument', argument, () => startStrings('cmdline').at(i - args.length)),
  );
}

/** The raw text of an environment variable; empty if it is not set. Throws ExitError. */
export function rawVariable(name: string): string {
  return original(name, process.env[name] ?? '', () =>
    startStrings('environ')
      .find((entry) => entry.startsWith(`${name}=`))
      ?.slice(name.length + 1),
  );
}

function original(what: string, decoded: string, read: () => string | undefined): string {
  if (!decoded.includes(REPLACEMENT)) return decoded;
  const bytes = Buffer.from((process.platform === 'linux' && read()) || '', 'latin1');
  if (bytes.toString() === decoded) return rawText(bytes);
  throw badArgs(
    `${what} has bytes that are not UTF-8, or U+FFFD, and Node.js cannot tell which on this system; ` +
      'give such keys and values to etcdctl txn, in double quotes and with escapes like \\xff',
  );
}

/** What Linux started this process with, one character for each byte. */
function startStrings(file: 'cmdline' | 'environ'): readonly string[] {
  return readFileSync(`/proc/self/${file}`, 'latin1').split('\0').slice(0, -1);
}
