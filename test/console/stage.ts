// What the console's checks run on: members with a console, and a page that records every error,
// violation of the CSP and request to another origin.
import { deepStrictEqual } from 'node:assert';
import { join } from 'node:path';
import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { EtcdClient } from '../../client/client.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { freePort } from '../support/free-ports.ts';
import { PATIENT } from '../support/server-process.ts';

const DESKTOP = { width: 1180, height: 680 };
const PHONE = { width: 390, height: 844 };

export interface Stage {
  readonly page: Page;
  readonly url: string;
  readonly endpoint: string;
  readonly client: EtcdClient;
  readonly cluster: TestCluster;
  readonly members: readonly TestMember[];
}

/** They build on each other, in this order. */
export type Steps = Readonly<Record<string, (stage: Stage) => Promise<unknown>>>;

export interface Setting {
  readonly memberCount: number;
  readonly scheme?: 'https';
  readonly flags?: readonly string[];
  /** Faulty disks, priorities, and an archive in the folder `archive` of the cluster's root. */
  readonly hasDisks?: boolean;
}

export async function withStage(
  browser: Browser,
  { memberCount, scheme, flags = [], hasDisks = false }: Setting,
  play: (stage: Stage) => Promise<void>,
): Promise<void> {
  const url = `${scheme ?? 'http'}://127.0.0.1:${await freePort()}`;
  const listen = [`--listen-console-urls=${url.replace('127.0.0.1', '')}`];
  await TestCluster.run({ args: ['--bcrypt-cost=4', ...flags] }, async (cluster) => {
    for (let i = 0; i < memberCount; i++) {
      const more = [`--archive-url=file://${cluster.root}/archive`, `--leader-priority=${i}`];
      const args = [...(i === 0 ? listen : []), ...(hasDisks ? more : [])];
      await cluster.create({ name: `infra${i}`, args, hasFaultyDisk: hasDisks });
    }
    const { members } = cluster;
    await cluster.foundWith(members);
    const { endpoint } = members[0];
    const client = new EtcdClient({ endpoints: [endpoint], ...PATIENT });
    const context = await browser.newContext({ viewport: DESKTOP, locale: 'en-US' });
    const page = await context.newPage();
    const faults: string[] = [];
    page.on('pageerror', (error) => faults.push(error.message));
    page.on(
      'console',
      (line) => /Content.Security|Trusted/.test(line.text()) && faults.push(line.text()),
    );
    page.on('request', (request) => request.url().startsWith(url) || faults.push(request.url()));
    try {
      await play({ page, url, endpoint, client, cluster, members });
      deepStrictEqual(faults, []);
    } finally {
      client.close();
      await context.close();
    }
  });
}

export async function open(page: Page, name: string): Promise<void> {
  await page.getByRole('navigation').getByRole('link', { name, exact: true }).click();
  await page.getByRole('heading', { name, level: 1 }).waitFor();
}

export function press(page: Page, name: string): Promise<void> {
  return page.getByRole('button', { name, exact: true }).last().click();
}

export function see(page: Page, text: string | RegExp): Promise<void> {
  return page.getByText(text).first().waitFor();
}

export async function enter(page: Page, label: string, text: string): Promise<void> {
  const input = page.getByLabel(label, { exact: true }).first();
  await input.fill(text);
  await input.press('Tab');
}

/** Runs all of axe's rules; with --screenshots, also saves the picture for the docs. */
export async function audit(page: Page, picture?: string): Promise<void> {
  if (picture !== undefined && process.argv.includes('--screenshots')) {
    await page.screenshot({ path: `docs/console/${picture}.png`, caret: 'initial' });
  }
  if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe.source);
  const violations = await page.evaluate<axe.Result[]>(
    'axe.run({ preload: false }).then((all) => all.violations)',
  );
  deepStrictEqual(
    violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`),
    [],
  );
}

/** Also at 390 px, where nothing may scroll sideways. SCREENSHOT_DIR gets both pictures. */
export async function auditNarrow(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOT_DIR'];
  for (const size of [PHONE, DESKTOP]) {
    await page.setViewportSize(size);
    await audit(page);
    if (folder)
      await page.screenshot({
        path: join(folder, `${size.width}-${name}.png`),
        fullPage: true,
        caret: 'initial',
      });
    const overflowing = await page
      .locator('html, main, header, dialog, .card, .preview')
      .evaluateAll((boxes) =>
        boxes
          .filter((box) => box.scrollWidth > box.clientWidth)
          .map((box) => box.className || box.tagName),
      );
    deepStrictEqual(overflowing, []);
  }
}

export function editor(page: Page) {
  return page.getByRole('textbox', { name: 'Value' });
}

export async function confirm(page: Page, name: string): Promise<void> {
  await page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Saves the edited value. With `refusal`, expects that message and returns to the editor. */
export async function save(page: Page, refusal?: string): Promise<void> {
  await press(page, 'Save');
  if (refusal === undefined) return confirm(page, 'Save');
  await page.getByRole('dialog').getByRole('button', { name: 'Save' }).click();
  await see(page, refusal);
  await confirm(page, 'Cancel');
}
