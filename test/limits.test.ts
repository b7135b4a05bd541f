// Every limit of the product is a named constant, with the reason for its value. The sources are
// read as text; a failure names the file and the constant.
import { describe, expect, it } from 'vitest';
import { sources } from './support/sources.ts';

const PRODUCT = /^(?:lib|client|server|operator|ctl|console)\//;

/** Numbers that are no choice of ours, though they have the names of limits. */
const FIXED_NUMBERS: ReadonlySet<string> = new Set([
  // Ends of types and ranges: a TCP port, a socket's path, Go's duration.
  ...['PORT_MAX', 'PATH_BYTES_MAX', 'DURATION_NS_MAX'],
  // HTTP/2's and RocksDB's own.
  ...['DEFAULT_PAYLOAD_BYTES_MAX', 'DEFAULT_WINDOW_BYTES', 'WINDOW_BYTES_MAX'],
  ...['STREAM_ID_MAX', 'PAYLOAD_BYTES_LEGAL_MAX', 'BLOCK_BYTES'],
  // What the longest encoding of a message's head takes.
  ...['VARINT_BYTES_MAX', 'ALARM_BYTES_MAX', 'HEADER_BYTES_MAX', 'HEAD_BYTES_MAX'],
]);

describe('limits', () => {
  const product = sources.filter(({ path }) => PRODUCT.test(path));

  it('have a name', () => {
    // A table of times in limits.ts is a named constant too.
    const users = product.filter(({ path }) => !path.endsWith('/limits.ts'));
    expect(
      users.flatMap(({ path, code }) => unnamedIn(code).map((name) => `${path} ${name}`)),
    ).toEqual([]);
  });

  it('have a reason', () => {
    const bare = product.flatMap(({ path, text, code }) => {
      const names = path.endsWith('/limits.ts') ? exportsOf(code) : constantsIn(code);
      return names.filter((name) => !hasReason(text, name)).map((name) => `${path} ${name}`);
    });
    expect(bare).toEqual([]);
  });

  it('share the reason above the first of their group', () => {
    const text = [
      ...['// The header of the file.', '', 'const FIRST_MAX = 1;', ''],
      ...['/** Why. */', 'const A_MAX =', '  2;', 'export const B_MAX = 3;', ''],
      ...['const C_MAX = 4;', 'function f() {', '  const D_MAX = 5;', '}'],
    ].join('\n');
    const names = ['FIRST_MAX', 'A_MAX', 'B_MAX', 'C_MAX', 'D_MAX'];
    expect(names.filter((name) => hasReason(text, name))).toEqual(['A_MAX', 'B_MAX']);
  });

  it('are told from units, widths of fields and what follows from other numbers', () => {
    const limits = [
      'const ROWS_MAX = 4096;',
      'export const ASK_MS: number = 2 * 1000;',
      'const DIAL_TIMEOUT = 1_000;',
      'const POLL_INTERVAL = 5;',
      'const PIECE_BYTES = 32 * 1024;',
      'const options = { timeout: 1_000, name };',
      'retry({ delayMs: 250 });',
    ];
    expect(limits.map((line) => limitsIn(line).length)).toEqual(limits.map(() => 1));
    const others = [
      'const HOUR_MS = 60 * 60 * 1000;',
      'const BYTES_PER_MEGABYTE = 1024 * 1024;',
      'const HEADER_BYTES = 9;',
      'const PORT_MAX = 65_535;',
      'const KEYS_MAX = (PLACES * 3) / 4;',
      'const options = { timeout: ASK_MS, delayMs: 0 };',
      'const TYPES = { timeoutNow: 14 };',
    ];
    expect(others.flatMap(limitsIn)).toEqual([]);
  });
});

function limitsIn(code: string): readonly string[] {
  return [...constantsIn(code), ...unnamedIn(code)];
}

/** Names of the constants that are limits. */
function constantsIn(code: string): readonly string[] {
  return [...code.matchAll(/\bconst ([A-Z][A-Z\d_]*)(?:: number)? = ([\d_x.*+\s()<-]+);/g)]
    .filter(([, name = '', value = '']) => isLimit(name, value))
    .map(([, name = '']) => name);
}

/** Names of the options that are given a time as a bare number. */
function unnamedIn(code: string): readonly string[] {
  const options = /\b(\w*(?:[tT]imeout|[iI]nterval|Ms|Msecs)): [1-9][\d_]*\b/g;
  return [...code.matchAll(options)].map(([, name = '']) => name);
}

function exportsOf(code: string): readonly string[] {
  return [...code.matchAll(/^export const (\w+)/gm)].map(([, name = '']) => name);
}

/** Whether the paragraph that declares a constant at the top level has a comment above it. */
function hasReason(text: string, name: string): boolean {
  const declaration = new RegExp(`^(?:export )?const ${name}\\b`, 'm');
  const paragraph = text.split('\n\n').find((one) => declaration.test(one));
  return /^\/[*/]/m.test(paragraph?.split(declaration)[0] ?? '');
}

/** Sizes below a kilobyte are widths of fields, unless the name says more. */
function isLimit(name: string, value: string): boolean {
  if (FIXED_NUMBERS.has(name)) return false;
  if (/_PER_|^(?:SECOND|MINUTE|HOUR|DAY)_MS$/.test(name)) return false;
  if (/_(?:MAX|MS|SECONDS)$|TIMEOUT$|INTERVAL$/.test(name)) return true;
  return name.includes('BYTES') && /1024|\d{4}|\d_\d{3}|<</.test(value);
}
