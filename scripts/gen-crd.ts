// Writes the files generated from operator/api: its types, manifests/crds/*.yaml and
// docs/operator/conditions.md. Run `npm run gen:crd` from the repository root.
// test/operator/api/generated.test.ts fails if they are stale. It runs uncompiled sources, so types
// can be regenerated while the code that uses them does not compile.
import { mkdirSync, writeFileSync } from 'node:fs';
import { sourceFiles } from './crd/source-files.ts';

for (const directory of ['operator/api/gen', 'manifests/crds', 'docs/operator']) {
  mkdirSync(directory, { recursive: true });
}
write(sourceFiles());
// Imported late, because the schemas depend on the files just written.
const { generatedFiles } = await import('./crd/generated-files.ts');
write(generatedFiles());

function write(files: ReadonlyMap<string, string>): void {
  for (const [path, text] of files) writeFileSync(path, text);
}
