// Owns the module hook of ts-loader.mjs: TypeScript files are stripped of their types when they are
// loaded.

import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { transformSync } from 'rolldown/utils';

export async function load(url, context, nextLoad) {
  if (!url.startsWith('file:') || !new URL(url).pathname.endsWith('.ts'))
    return nextLoad(url, context);
  const file = fileURLToPath(url);
  const { code, map, errors } = transformSync(file, await readFile(file, 'utf8'), {
    sourcemap: true,
  });
  if (errors.length > 0) throw new Error(`${file}: ${errors[0].message}`);
  const json = JSON.stringify({ ...map, sourcesContent: undefined });
  const link = `data:application/json;base64,${Buffer.from(json).toString('base64')}`;
  const source = `${code}\n//# sourceMappingURL=${link}`;
  return { format: 'module', source, shortCircuit: true };
}
