// Writes the generated chart and manifest files. Run `npm run gen:charts` from the repository root
// after changing operator/api or charts/. test/charts/generated.test.ts fails if they are stale.
import { writeFileSync } from 'node:fs';
import { chartFiles, manifestFiles } from './charts/generated-files.ts';

for (const [path, text] of chartFiles()) writeFileSync(path, text);
for (const [path, text] of manifestFiles('.')) writeFileSync(path, text);
