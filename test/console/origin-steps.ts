// Pages of other sites in a real browser, against a member with default flags.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Browser } from 'playwright-core';
import { EtcdClient } from '../../client/client.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';

/** The browser resolves it to loopback, as it does for a site that rebinds its name. */
export const FOREIGN_NAME = 'site.example';

/** Runs in the page. Writes a key without a preflight, and opens a WebSocket. */
async function attempt(host: string) {
  const body = JSON.stringify({ key: btoa('written'), value: btoa('1') });
  await fetch(`http://${host}/v3/kv/put`, { method: 'POST', body, mode: 'no-cors' });
  const socket = new WebSocket(`ws://${host}/v3/watch`);
  return await new Promise((resolve) => {
    socket.onopen = () => resolve('opened');
    socket.onerror = () => resolve('refused');
  });
}

export async function checkOrigins(browser: Browser): Promise<string> {
  const site = createServer((_, response) => response.end('a page')).listen(0, '127.0.0.1');
  await once(site, 'listening');
  const { port } = site.address();
  const member = await ServerProcess.start([`--cors=http://listed.${FOREIGN_NAME}:${port}`]);
  const client = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
  const page = await browser.newPage();
  const outcome = async (url: string, host: string) => {
    await page.goto(url);
    return [await page.evaluate(attempt, host), (await client.kv.get('written')).count];
  };
  try {
    const rebound = member.endpoint.replace('127.0.0.1', FOREIGN_NAME);
    for (const [url, host] of [
      [`http://${FOREIGN_NAME}:${port}`, member.endpoint],
      [`http://127.0.0.1:${port}`, member.endpoint],
      [`http://${rebound}/version`, rebound],
    ]) {
      assert.deepEqual(await outcome(url, host), ['refused', 0], url);
    }
    const listed = await outcome(`http://listed.${FOREIGN_NAME}:${port}`, member.endpoint);
    assert.deepEqual(listed, ['opened', 1]);
    return '';
  } finally {
    await page.close();
    client.close();
    await member.remove();
    site.close();
  }
}
