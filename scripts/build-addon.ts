// Compiles the store's native addon if its npm package has no binary. Run `node
// scripts/build-addon.ts` from the repository root after `npm ci --ignore-scripts`. `npm run image`
// does this automatically. The Dockerfile uses a separate step, so that changing our code does not
// recompile the addon.
//
//   --arch amd64|arm64   for which machine (default: this one)
//
// CC, CXX, AR, CFLAGS, CXXFLAGS and LDFLAGS are used, JOBS says how many compilers run at a time
// (default: one per processor, as far as the memory allows).
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { printLine } from '../lib/process/output.ts';
import { ensureAddon } from './image/addon.ts';
import { parseArchitecture } from './image/image-config.ts';

const { values } = parseArgs({ options: { arch: { type: 'string' } } });
const architecture = parseArchitecture(values.arch ?? process.arch);
printLine(ensureAddon({ root: resolve('.'), cache: resolve('.cache/image'), architecture }));
