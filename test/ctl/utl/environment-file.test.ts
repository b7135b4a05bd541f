// The syntax of systemd's EnvironmentFile=. A failure means that check-config checks other settings
// than the service gets.
import { expect, it } from 'vitest';
import { parseEnvironmentFile } from '../../../ctl/utl/environment-file.ts';

it.each([
  ['A=1\r\n# B=2\r\n; C=3\r\n\r\n', '1'],
  ['  A = one two  ', 'one two'],
  ['A=1 # no comment', '1 # no comment'],
  ['A="one \\"$two\\" \\n"', 'one "$two" \\n'],
  ["A='one\ntwo\\'", 'one\ntwo\\'],
  ['A=one,\\\ntwo', 'one,two'],
  ['A=a=b "c"', 'a=b "c"'],
  ['A=1\nA=', ''],
])('reads %j', (text, value) => {
  expect(parseEnvironmentFile(text)).toEqual({ variables: { A: value }, ignoredLines: [] });
});

it('lists the lines that set nothing', () => {
  const { variables, ignoredLines } = parseEnvironmentFile('\ufeffA=1\n\nexport B=2\nname: c\nD=4');
  expect([variables, ignoredLines]).toEqual([{ D: '4' }, [1, 3, 4]]);
});
