// The changes for our builds still fit the installed package. A failure after an update of the
// package means that a compiled addon would lack a source file or one of our calls.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ADDON_PACKAGE } from '../../../scripts/image/addon-plan.ts';
import { bindingSources, librarySources } from '../../../scripts/image/addon-sources.ts';
import { ROOT } from '../../support/paths.ts';

const read = (file: string) =>
  readFileSync(`${ROOT}/node_modules/${ADDON_PACKAGE}/${file}`, 'utf8');
const LIBRARY = 'deps/rocksdb/rocksdb.gyp';

it('compiles each file of the engine once, without assertions', () => {
  const { [LIBRARY]: buildFile, ...units } = librarySources(read(LIBRARY));
  const engine = (text: string) => text.match(/"rocksdb\/(?:db|table|util)\/[\w/]{2,}\.cc"/g);
  expect(engine(read(LIBRARY)).length).toBeGreaterThan(150);
  expect(engine(buildFile + Object.values(units).join(''))).toEqual(engine(read(LIBRARY)));
  for (const path of Object.keys(units)) expect(buildFile).toContain(path.split('/').at(-1));
  expect(buildFile).toContain('"NDEBUG"');
});

it('adds the calls to the binding, or refuses sources that it does not know', () => {
  const sources = bindingSources(read('binding.gyp'), read('binding.cc'));
  expect(sources['binding.cc']).toMatch(/FUNCTION\(column_compact\).*FUNCTION\(db_init\)/s);
  expect(() => bindingSources('{}', '')).toThrow('NAPI_INIT');
  expect(() => librarySources('{}')).toThrow('the list of sources');
});
