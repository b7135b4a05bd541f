// Builds the console: its script, the lazily loaded editor and the static files.
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { build } from 'rolldown';
import { licensesOf } from './package/licenses.ts';

export async function bundleConsole(root: string): Promise<void> {
  const dir = join(root, 'dist/console');
  const { output } = await build({
    input: join(root, 'console/main.tsx'),
    tsconfig: join(root, 'console/tsconfig.json'),
    platform: 'browser',
    write: false,
    output: { dir, format: 'esm', minify: true, chunkFileNames: '[name].js' },
  });
  const style = join(root, 'console/static/style.css');
  mkdirSync(dir, { recursive: true });
  // Not cpSync, which deletes each file first: tests run several builds at once.
  for (const name of readdirSync(dirname(style))) {
    if (name !== 'style.css') copyFileSync(join(dirname(style), name), join(dir, name));
  }
  // Compressed, because every user of the client library installs them too.
  for (const file of output) {
    if (file.type !== 'chunk') continue;
    rmSync(join(dir, `${file.fileName}.gz`), { force: true });
    writeFileSync(join(dir, `${file.fileName}.br`), brotliCompressSync(file.code));
  }
  writeFileSync(join(dir, 'style.css.br'), brotliCompressSync(readFileSync(style)));
  const sources = output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
  writeFileSync(join(dir, 'licenses.txt'), licensesOf(sources));
}
