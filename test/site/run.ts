// Goal: a reader finds a page of the manual's site on a phone and on a desktop. Method: the site is
// built and served under a path, and Chromium uses it. CHROMIUM_BIN names the browser.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { extname, join } from 'node:path';
import { chromium } from 'playwright-core';
import { ROOT } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';
import { runSuite } from '../support/suite.ts';

const BASE = '/etcd-ts/';
const SITE = join(ROOT, 'dist/site');
const TYPES = { '.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css' };
/** A word, and the pages of which one must be the first result. */
const SEARCHES = {
  NOSPACE: /\/full-disks\.html/,
  'database space exceeded': /etcd-ts\/(full-disks|troubleshooting)\.html/,
  backup: /etcd-ts\/backup\.html/,
  'quick start': /etcd-ts\/(index\.html)?#quick-start/,
  'getting started': /etcd-ts\/(index\.html)?#/,
  drain: /\/operator\/(node-maintenance\.html|troubleshooting\.html#a-drain)/,
  restore: /\/restore\.html/,
  scale: /\/scale\.html/,
};

const fileOf = (path: string) =>
  join(
    SITE,
    decodeURIComponent(path)
      .slice(BASE.length)
      .replace(/(^|\/)$/, '$1index.html'),
  );

await mustRun('npm', ['run', 'docs:site', '--', BASE], { cwd: ROOT, timeoutMs: 600_000 });
const server = createServer((request, response) => {
  const file = fileOf(new URL(request.url, 'http://site').pathname);
  if (!existsSync(file)) return response.writeHead(404).end();
  response.writeHead(200, { 'content-type': TYPES[extname(file)] ?? 'image/png' });
  response.end(readFileSync(file));
});
await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
const home = `http://127.0.0.1:${server.address().port}${BASE}`;
const executablePath = process.env['CHROMIUM_BIN'] ?? '/usr/bin/chromium';
const browser = await chromium.launch({ executablePath });

const pages = readdirSync(SITE, { recursive: true }).filter((name) => name.endsWith('.html'));

function checkLinks() {
  const links = pages.flatMap((page) =>
    [...readFileSync(join(SITE, page), 'utf8').matchAll(/<(?:a|img) [^>]*?(?:href|src)="([^"]+)"/g)]
      .map(([, link]) => ({ page, url: new URL(link, home + page) }))
      .filter(({ url }) => url.origin === new URL(home).origin),
  );
  const leadsSomewhere = ({ pathname, hash }) =>
    pathname.startsWith(BASE) &&
    existsSync(fileOf(pathname)) &&
    (hash === '' ||
      readFileSync(fileOf(pathname), 'utf8').includes(`id="${decodeURIComponent(hash.slice(1))}"`));
  const broken = links.filter(({ url }) => !leadsSomewhere(url));
  assert.deepEqual(
    broken.map(({ page, url }) => `${page}: ${url.pathname}${url.hash}`),
    [],
  );
  assert.ok(links.length > 1000);
  const unboxed = pages.filter((page) =>
    readFileSync(join(SITE, page), 'utf8').includes('<pre><code'),
  );
  assert.deepEqual(unboxed, []);
  return `${links.length} links of ${pages.length} pages`;
}

async function useAt(width: number, tally) {
  const page = await browser.newPage({ viewport: { width, height: 800 } });
  await tally.run(`the sidebar leads to a page at ${width} px`, async () => {
    await page.goto(home, { waitUntil: 'networkidle' });
    if (width < 960) await page.getByRole('button', { name: 'Menu' }).click();
    await page.locator('.VPSidebar').getByRole('link', { name: 'full disks' }).click();
    await page.getByRole('heading', { level: 1, name: 'Full disks' }).waitFor();
  });
  await tally.run(`every page fits ${width} px`, async () => {
    const wide = [];
    for (const name of pages) {
      await page.goto(home + name);
      if ((await page.evaluate('document.documentElement.scrollWidth')) > width) wide.push(name);
    }
    assert.deepEqual(wide, []);
  });
  for (const [word, expected] of Object.entries(SEARCHES)) {
    await tally.run(`a search for ${word} at ${width} px`, async () => {
      await page.goto(home, { waitUntil: 'networkidle' });
      await page.getByRole('button', { name: 'Search' }).click();
      await page.getByPlaceholder('Search').fill(word);
      await page.locator('.results a').first().click();
      await page.waitForURL((url) => url.href !== home);
      assert.match(page.url(), expected);
      return page.url().slice(home.length);
    });
  }
}

await runSuite({
  title: 'site',
  around: (_tally, runParts) => runParts().finally(() => browser.close()),
  parts: [
    { name: 'links', run: (tally) => tally.run('no link is broken', async () => checkLinks()) },
    { name: 'phone', run: (tally) => useAt(390, tally) },
    { name: 'desktop', run: (tally) => useAt(1280, tally) },
  ],
});
