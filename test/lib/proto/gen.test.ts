// Goal: lib/proto/gen is what the sources say. Method: generate again in memory and compare. A
// failure means that somebody edited a generated file, or a .proto file without running `npm run
// gen:proto`.

import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { emitFile } from '../../../scripts/proto/emit.ts';
import { emitJsonTable, emitMethodPaths } from '../../../scripts/proto/emit-json.ts';
import { parseSchema, propertyName } from '../../../scripts/proto/schema.ts';

const FOLDER = new URL('../../../lib/proto/', import.meta.url);

const schemas = readdirSync(FOLDER)
  .filter((name) => name.endsWith('.proto'))
  .sort()
  .map((name) => parseSchema(name, readFileSync(new URL(name, FOLDER), 'utf8')));

describe('generated codecs', () => {
  it.each(schemas.map((schema) => [schema.file, schema] as const))('%s', (file, schema) => {
    const generated = readFileSync(new URL(`gen/${file.replace('.proto', '.ts')}`, FOLDER), 'utf8');
    expect(generated).toBe(emitFile(schema, schemas));
  });

  it('json-table.ts', () => {
    const generated = readFileSync(new URL('gen/json-table.ts', FOLDER), 'utf8');
    expect(generated).toBe(emitJsonTable(schemas));
  });

  it('lists every method', () => {
    expect(readFileSync(new URL('gen/method-path.ts', FOLDER), 'utf8')).toBe(
      emitMethodPaths(schemas),
    );
  });

  it('has no file without a source', () => {
    const expected = schemas.map((schema) => schema.file.replace('.proto', '.ts'));
    expect(readdirSync(new URL('gen/', FOLDER)).sort()).toEqual(
      [...expected, 'json-table.ts', 'method-path.ts'].sort(),
    );
  });
});

describe('property names', () => {
  it.each([
    ['ID', 'id'],
    ['grantedTTL', 'grantedTtl'],
    ['peerURLs', 'peerUrls'],
    ['memberID', 'memberId'],
    ['member_ID', 'memberId'],
    ['remaining_TTL', 'remainingTtl'],
    ['dbSizeInUse', 'dbSizeInUse'],
    ['prev_kv', 'prevKv'],
    ['Type', 'type'],
  ])('%s becomes %s', (name, property) => expect(propertyName(name)).toBe(property));
});

describe('sources', () => {
  it('refuses a line it does not know', () => {
    const parse = (text) => () => parseSchema('x.proto', `package x;\nmessage A {\n${text}`);
    expect(parse('map<string, B> m = 1;\n}')).toThrow('m is a map');
    expect(parse('optional B m 1;\n}')).toThrow('line 3');
  });
});
