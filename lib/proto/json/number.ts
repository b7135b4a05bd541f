// Parses JSON integers, which may be numbers or strings and use any notation.

/** Digits of the largest 64-bit number. */
const DIGITS_MAX = 20;

/**
 * The integer value of a valid JSON number; undefined if it has a fraction or too many digits for
 * 64 bits. Go: internal/encoding/json/decode_number.go.
 */
export function integerOf(text: string): bigint | undefined {
  const match = /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/.exec(text);
  if (match === null) return undefined;
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = match;
  const integer = whole === '0' ? '' : whole;
  const rest = fraction.replace(/0+$/, '');
  if (integer === '' && rest === '') return 0n;
  const shift = Number(exponent);
  if (Math.abs(shift) > 0x7fffffff) return undefined;
  const digits = shifted(integer, rest, shift);
  if (digits === undefined || digits.length > DIGITS_MAX) return undefined;
  const value = BigInt(digits);
  return sign === '' ? value : -value;
}

function shifted(integer: string, rest: string, shift: number): string | undefined {
  if (shift >= 0) {
    if (rest.length > shift || integer.length + shift > DIGITS_MAX) return undefined;
    return integer + rest.padEnd(shift, '0');
  }
  const end = integer.length + shift;
  if (rest !== '' || end < 0 || /[^0]/.test(integer.slice(end))) return undefined;
  return integer.slice(0, end) || '0';
}
