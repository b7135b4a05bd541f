// Goal: a file that etcd's reader takes is read here, to the same values. Method: texts with what
// sigs.k8s.io/yaml 1.4 made of them. A failure means that somebody's configuration file is refused
// or misread.
import { expect, it } from 'vitest';
import { parseYaml } from '../../../lib/yaml/yaml.ts';

it.each([
  ['a: [\n  x,\n  z\n]\nb: 1', { a: ['x', 'z'], b: 1 }],
  ['a: [\nx,\nz]\nb: 1', { a: ['x', 'z'], b: 1 }],
  ['s:\n  a: [\n  x,\n  z\n  ]\nb: 1', { s: { a: ['x', 'z'] }, b: 1 }],
  ['a: {\n"x": 1\n}', { a: { x: 1 } }],
  ['a:\n- b: {\n    x: 1\n  }\n  c: "many\n  lines"', { a: [{ b: { x: 1 }, c: 'many lines' }] }],
  ['a:\n- b: "many\n  lines"', { a: [{ b: 'many lines' }] }],
  ['a:\n- |\n  echo "[\n\n   b\nc: [\nd]', { a: ['echo "[\n\n b\n'], c: ['d'] }],
  ['a: !!binary |\n  eHl6\nb: !!bool true', { a: 'xyz', b: 'true' }],
  ['a: !!timestamp 2001-01-01T00:00:00Z', { a: '2001-01-01T00:00:00Z' }],
  ['a: [x,\tz]', { a: ['x', 'z'] }],
  ['a: [\n# comment ]\nx\n]', { a: ['x'] }],
  ['a: "many\nlines"\nb: [\nx ]', { a: 'many lines', b: ['x'] }],
  ["a: 'it''s\n[ open'\nb: 1", { a: "it's [ open", b: 1 }],
  ['a: "x\n\nz"', { a: 'x\nz' }],
  ['a: 1\na: 2', { a: 2 }],
  ['---\na: 1\n...\n---\nb: 2\n', { a: 1 }],
  ['# comment\n---\na: 1\n---\n: : [\n', { a: 1 }],
  [
    'a: 010\nb: 0o10\nc: 1_000\nd: 0x10\ne: 1e3\nf: 5.0',
    { a: 8, b: 8, c: 1000, d: 16, e: 1000, f: 5 },
  ],
  ['a: 1:30\nb: 2001-01-01\nc: ~\nd:', { a: '1:30', b: '2001-01-01', c: null, d: null }],
  ['x: &x\n  a: 1\n<<: *x', { x: { a: 1 }, a: 1 }],
  ['\ufeffa: 1\r\nb: http://x:1 #c\r\n', { a: 1, b: 'http://x:1' }],
  ['# comment\r\n---\r\na: 1\r\n', { a: 1 }],
  ['# comment\ra: 1\n---\nb: 2', { a: 1 }],
  ['# nothing but\n\n  # comments', undefined],
  ['', undefined],
])('reads %j', (text, value) => {
  expect(parseYaml(text)).toEqual(value);
});

it.each(['a: [', 'a: x: y', 'a: @x', '\ta: 1', 'a: 1\n\tb: 2', "a: 'x'y", 'a: many\nlines'])(
  'refuses %j, as etcd does',
  (text) => {
    expect(() => parseYaml(text)).toThrow();
  },
);
