// The module hook of ts-loader.mjs: compiles TypeScript files for Node 20 when they are loaded.

import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transformSync } from 'rolldown/utils';

const target = 'node20';
const HELPERS = '@oxc-project/runtime/';

export async function load(url, context, nextLoad) {
  if (!url.startsWith('file:') || !new URL(url).pathname.endsWith('.ts')) {
    return nextLoad(url, context);
  }
  const file = fileURLToPath(url);
  const result = transformSync(file, readFileSync(file, 'utf8'), { target, sourcemap: true });
  if (result.errors.length > 0) throw new Error(`${file}: ${result.errors[0].message}`);
  const { code, map } = result.code.includes(HELPERS) ? await withHelpers(file) : result;
  const json = JSON.stringify({ ...map, sourcesContent: undefined });
  const link = `data:application/json;base64,${Buffer.from(json).toString('base64')}`;
  return { format: 'module', source: `${code}\n//# sourceMappingURL=${link}`, shortCircuit: true };
}

/** `using` needs a helper, which only the bundler has. All other imports stay as they are. */
async function withHelpers(input) {
  const { build } = await import('rolldown');
  const { output } = await build({
    input,
    external: (id) => id !== input && !id.includes('@oxc-project'),
    makeAbsoluteExternalsRelative: false,
    platform: 'node',
    transform: { target },
    treeshake: false,
    write: false,
    output: { dir: dirname(input), sourcemap: 'hidden' },
  });
  return output[0];
}
