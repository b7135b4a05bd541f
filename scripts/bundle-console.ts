// Builds the console: its script, the lazily loaded editor and the static files.
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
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
  cpSync(join(root, 'console/static'), dir, { recursive: true });
  // Compressed, because every user of the client library installs them too.
  for (const file of output) {
    if (file.type !== 'chunk') continue;
    rmSync(join(dir, `${file.fileName}.gz`), { force: true });
    writeFileSync(join(dir, `${file.fileName}.br`), brotliCompressSync(file.code));
  }
  const style = join(dir, 'style.css');
  writeFileSync(`${style}.br`, brotliCompressSync(readFileSync(style)));
  rmSync(style);
  const sources = output.flatMap((file) => (file.type === 'chunk' ? file.moduleIds : []));
  writeFileSync(join(dir, 'licenses.txt'), licensesOf(sources));
}
