// Builds docs/ as a site in dist/site: `npm run docs:site -- [BASE]`, where BASE is the path under
// which it is served. VitePress is installed on first use, so that `npm ci` does not wait for it.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { RELEASE } from '../lib/base/release.ts';
import { installPackages } from './package/tools.ts';
import { sidebarOf, sitePage, sitePathOf } from './site/pages.ts';

/** Outside node_modules, where Vite would take the pages for a dependency. */
const PROJECT = resolve('dist/site-project');
const PAGES = join(PROJECT, 'pages');

const read = (path: string): string => readFileSync(path, 'utf8');
const manifest: { repository: { url: string } } = JSON.parse(read('package.json'));
const repositoryUrl = manifest.repository.url.replace(/^git\+|\.git$/g, '');

installPackages(PROJECT, { vitepress: '1.6.4' });
rmSync(PAGES, { recursive: true, force: true });
for (const path of readdirSync('docs', { recursive: true, encoding: 'utf8' })) {
  const [source, target] = [join('docs', path), join(PAGES, sitePathOf(path))];
  if (/\.(png|svg)$/.test(path)) cpSync(source, target);
  if (!path.endsWith('.md')) continue;
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(target, sitePage(path, read(source), `${repositoryUrl}/blob/v${RELEASE}`));
}

const sidebar = {
  '/': sidebarOf('README.md', read('docs/README.md')),
  '/operator/': sidebarOf('operator/README.md', read('docs/operator/README.md')),
};
const base = `/${process.argv[2] ?? ''}/`.replace(/\/+/g, '/');
const site = { base, outDir: resolve('dist/site'), repositoryUrl, sidebar };
cpSync('scripts/site/config.mjs', join(PAGES, '.vitepress/config.mjs'));
writeFileSync(join(PAGES, '.vitepress/site.json'), JSON.stringify(site));
execFileSync(join(PROJECT, 'node_modules/.bin/vitepress'), ['build', PAGES], { stdio: 'inherit' });
