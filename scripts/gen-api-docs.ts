// `npm run docs:api`: builds the API reference in dist/api. Fails if an export has no docstring.
import { spawnSync } from 'node:child_process';
import { PUBLIC_MODULES } from './package/manifest.ts';
import { installTools, toolPath } from './package/tools.ts';

installTools();
const sources = PUBLIC_MODULES.map(({ path }) => `${path}.ts`);
const args = ['--options', 'scripts/package/typedoc.json', ...sources, ...process.argv.slice(2)];
process.exitCode = spawnSync(toolPath('typedoc'), args, { stdio: 'inherit' }).status ?? 1;
