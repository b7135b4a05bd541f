// Writes lib/proto/gen/*.ts from lib/proto/*.proto. Runs from the repository's root: `npm run
// gen:proto`.

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { emitFile } from './proto/emit.ts';
import { emitJsonTable, emitMethodPaths } from './proto/emit-json.ts';
import { parseSchema } from './proto/schema.ts';

const SOURCES = 'lib/proto';
const TARGET = `${SOURCES}/gen`;

const schemas = readdirSync(SOURCES)
  .filter((name) => name.endsWith('.proto'))
  .sort()
  .map((name) => parseSchema(name, readFileSync(`${SOURCES}/${name}`, 'utf8')));
mkdirSync(TARGET, { recursive: true });
for (const schema of schemas) {
  writeFileSync(`${TARGET}/${schema.file.replace('.proto', '.ts')}`, emitFile(schema, schemas));
}
writeFileSync(`${TARGET}/json-table.ts`, emitJsonTable(schemas));
writeFileSync(`${TARGET}/method-path.ts`, emitMethodPaths(schemas));
