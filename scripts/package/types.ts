// Bundles the type declarations reachable from the public API, including gRPC's.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { join } from 'node:path';
import { PUBLIC_MODULES } from './manifest.ts';
import { TOOLS } from './tools.ts';

const DECLARATIONS = 'dist/types';

export async function writeTypes(directory: string): Promise<void> {
  const args = ['-p', 'tsconfig.types.json', '--noCheck', '--outDir', DECLARATIONS];
  execFileSync('node_modules/.bin/tsc', args, { stdio: 'inherit' });
  const requireTool = createRequire(join(TOOLS, 'package.json'));
  const bundle = await requireTool('rollup').rollup({
    input: Object.fromEntries(
      PUBLIC_MODULES.map(({ name, path }) => [name, `${DECLARATIONS}/${path}.d.ts`]),
    ),
    external: (name: string) => isBuiltin(name),
    treeshake: { moduleSideEffects: false },
    // It warns of cycles in gRPC's types. The package suite compiles against the result.
    logLevel: 'silent',
    plugins: [
      { name: 'without-proto-loader', transform: withoutProtoLoader },
      requireTool('rollup-plugin-dts').dts({ respectExternal: true }),
    ],
  });
  await bundle.write({
    dir: directory,
    entryFileNames: '[name].d.cts',
    chunkFileNames: 'types-[hash].d.cts',
  });
  for (const { name } of PUBLIC_MODULES) {
    writeFileSync(join(directory, `${name}.d.mts`), `export * from './${name}.cjs';\n`);
  }
}

/** gRPC's types import those of its loader and so of protobufjs, which no caller of ours meets. */
function withoutProtoLoader(code: string): string {
  return code.replace(/^import type \{ (.*) \} from '@grpc\/proto-loader';/gm, (_, names: string) =>
    names.replace(/(\w+),?/g, 'type $1<_A = 0, _B = 0, _C = 0, _D = 0> = unknown;'),
  );
}
