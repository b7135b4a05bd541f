// Every limit of the product is declared in a limits.ts, with the reason for its value. The sources
// are read as text; a failure names the file and the constant.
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
  /** Files whose numbers are checked: programs and the parts of them. */
  const owners = sources.filter(({ path }) => PRODUCT.test(path) && !path.endsWith('/limits.ts'));

  it('stand in limits.ts, with the reason for the number', () => {
    expect(
      owners.flatMap(({ path, code }) => limitsIn(code).map((name) => `${path} ${name}`)),
    ).toEqual([]);
  });

  it('have a reason', () => {
    // A group shares the comment above its first.
    const bare = sources
      .filter(({ path }) => path.endsWith('/limits.ts'))
      .flatMap(({ path, text }) =>
        [...text.matchAll(/\n\nexport const (\w+)/g)].map(([, name]) => `${path} ${name}`),
      );
    expect(bare).toEqual([]);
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

/** Names of the limits that code gives a number: constants, and options with a time. */
function limitsIn(code: string): readonly string[] {
  const constants = /\bconst ([A-Z][A-Z\d_]*)(?:: number)? = ([\d_x.*+\s()<-]+);/g;
  const options = /\b(\w*(?:[tT]imeout|[iI]nterval|Ms|Msecs)): [1-9][\d_]*\b/g;
  const named = [...code.matchAll(constants)]
    .filter(([, name = '', value = '']) => isLimit(name, value))
    .map(([, name = '']) => name);
  return [...named, ...[...code.matchAll(options)].map(([, name = '']) => name)];
}

/** Sizes below a kilobyte are widths of fields, unless the name says more. */
function isLimit(name: string, value: string): boolean {
  if (FIXED_NUMBERS.has(name)) return false;
  if (/_PER_|^(?:SECOND|MINUTE|HOUR|DAY)_MS$/.test(name)) return false;
  if (/_(?:MAX|MS|SECONDS)$|TIMEOUT$|INTERVAL$/.test(name)) return true;
  return name.includes('BYTES') && /1024|\d{4}|\d_\d{3}|<</.test(value);
}
