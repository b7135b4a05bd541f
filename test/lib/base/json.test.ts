// Large IDs survive parsing, and no string is taken for a number.
import { expect, it } from 'vitest';
import { JsonFormatError, parseJson } from '../../../lib/base/json.ts';

it.each([
  ['{"id":[18446744073709551615,-1000000000000000]}', { id: [2n ** 64n - 1n, -(10n ** 15n)] }],
  ['[999999999999999,1000000000000000.5,1e16]', [999999999999999, 1000000000000000.5, 1e16]],
  ['["18446744073709551615","\\u0000integer 5"]', ['18446744073709551615', '\u0000integer 5']],
])('reads %s', (text, value) => {
  expect(parseJson(text)).toEqual(value);
});

it('refuses what is not JSON', () => {
  expect(() => parseJson('{1000000000000000:1}')).toThrow(JsonFormatError);
});
