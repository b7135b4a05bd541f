// The check of a very long list. Frame times are printed, not judged: they are the machine's.

import { ok } from 'node:assert';
import { putOp } from '../../client/op.ts';
import { enter, open, press, type Setting, type Steps, see } from './stage.ts';

const KEY_COUNT = process.env['CI_FULL'] === '1' ? 1_000_000 : 50_000;
const BATCH = 1000;

const nameOf = (i: number): string => String(i).padStart(7, '0');

export const SCROLL_SETTING: Setting = {
  memberCount: 1,
  flags: [`--max-txn-ops=${BATCH}`, '--enable-grpc-gateway=false'],
};

export const SCROLL_STEPS: Steps = {
  async [`a folder of ${KEY_COUNT} keys opens`]({ page, url, client }) {
    for (let first = 0; first < KEY_COUNT; first += BATCH) {
      const success = Array.from({ length: BATCH }, (_, i) =>
        putOp(`/big/${nameOf(first + i)}`, 'v'),
      );
      await client.kv.txn({ success });
    }
    await page.goto(`${url}/#keys`);
    await page.getByRole('treeitem').click();
    const startMs = performance.now();
    await see(page, `Rows: ${(KEY_COUNT + 1).toLocaleString('en')}`);
    return `${Math.round(performance.now() - startMs)} ms`;
  },
  async 'it scrolls, and any row can be reached'({ page }) {
    const tree = page.getByRole('tree');
    const wheel = await tree.evaluate(scroll, 600 / KEY_COUNT);
    const drag = await tree.evaluate(scroll, 1);
    await see(page, nameOf(KEY_COUNT - 1));
    await tree.evaluate((box) => box.scrollTo(0, (box.scrollHeight - box.clientHeight) / 2));
    await see(page, nameOf(KEY_COUNT / 2));
    ok((await page.getByRole('treeitem').count()) < 30);
    await tree.press('Home');
    await see(page, nameOf(0));
    await tree.press('End');
    await see(page, nameOf(KEY_COUNT - 1));
    return `5 rows a frame: ${wheel}; top to bottom: ${drag}`;
  },
  async 'a search shows its progress, and its link scrolls to the key'({ page }) {
    const name = nameOf(KEY_COUNT - 4321);
    await open(page, 'Search');
    await enter(page, 'Contains', name);
    const progress = see(page, /Searched 31,250 of [\d,]+ keys/);
    await page.route('**/api/search', async (route) => {
      if (route.request().postDataJSON().from !== '') await progress;
      await route.continue();
    });
    await press(page, 'Search');
    await progress;
    await page.getByRole('link', { name }).click();
    await page.getByRole('treeitem', { name, selected: true }).waitFor();
  },
};

/** Runs in the page: scrolls through a share of the list in 120 frames. */
async function scroll(box: Element, share: number): Promise<string> {
  const frames: number[] = [];
  let last = await new Promise<number>(requestAnimationFrame);
  for (let i = 1; i <= 120; i++) {
    box.scrollTop = (box.scrollHeight * share * i) / 120;
    const now = await new Promise<number>(requestAnimationFrame);
    frames.push(now - last);
    last = now;
  }
  const ms = frames.sort((a, b) => a - b).map((frame) => frame.toFixed(1));
  return `median ${ms[60]} ms, p95 ${ms[114]} ms, max ${ms[119]} ms`;
}
