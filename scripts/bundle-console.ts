// Builds the console: its script, the lazily loaded editor and the static files.
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'rolldown';

export async function bundleConsole(root: string): Promise<void> {
  const dir = join(root, 'dist/console');
  const { output } = await build({
    input: join(root, 'console/main.tsx'),
    tsconfig: join(root, 'console/tsconfig.json'),
    platform: 'browser',
    write: false,
    output: { dir, format: 'esm', minify: true, chunkFileNames: '[name].js' },
  });
  cpSync(join(root, 'console/static'), dir, { recursive: true });
  // Compressed, because every user of the client library installs them too.
  for (const file of output) {
    if (file.type !== 'chunk') continue;
    rmSync(join(dir, file.fileName), { force: true });
    writeFileSync(join(dir, `${file.fileName}.gz`), gzipSync(file.code));
  }
  const packages = output
    .flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []))
    .flatMap((id) => /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(id)?.[1] ?? []);
  const licenses = [...new Set(packages)]
    .sort()
    .map(
      (name) => `${name}\n\n${readFileSync(join(root, 'node_modules', name, 'LICENSE'), 'utf8')}`,
    );
  writeFileSync(join(dir, 'licenses.txt'), licenses.join('\n\n'));
}
