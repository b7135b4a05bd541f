// Checks search, history, the editor and the work on prefixes, by what is stored afterwards.
import { deepStrictEqual, notStrictEqual, ok, strictEqual } from 'node:assert';
import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import { putOp } from '../../client/op.ts';
import { signIn } from './access-steps.ts';
import {
  audit,
  auditNarrow,
  confirm,
  editor,
  enter,
  open,
  press,
  type Stage,
  type Steps,
  save,
  see,
} from './stage.ts';

const SPACED = '{ "id": 9007199254740993, "2": [ ], "1": "a, b" }';
const BINARY = Buffer.of(0, 255, 128);

async function edit({ page, url, client }: Stage, key: string, value: string) {
  await client.kv.put(key, value);
  await page.goto(`${url}/#keys?key=${key}`);
  await page.getByRole('heading', { name: key }).waitFor();
  await page.getByLabel('Allow editing').check();
  await press(page, 'Edit');
  await editor(page).press('Control+End');
}

export async function downloaded(page: Page, start: () => Promise<void>) {
  const [file] = await Promise.all([page.waitForEvent('download'), start()]);
  return readFileSync(await file.path());
}

export function upload(page: Page, content: string | Buffer) {
  return page.getByLabel('File', { exact: true }).setInputFiles({
    name: 'keys.json',
    mimeType: 'application/json',
    buffer: Buffer.from(content),
  });
}

export const prefixField = (page: Page) => page.getByRole('dialog').getByRole('textbox');

export const DAILY_STEPS: Steps = {
  async 'JSON is highlighted, keeps its bytes, and warns when broken'(stage) {
    const { page, client } = stage;
    await edit(stage, '/app/order', SPACED);
    const colorOf = (text: string) =>
      editor(page)
        .getByText(text)
        .evaluate((token) => getComputedStyle(token).color);
    notStrictEqual(await colorOf('"id"'), await colorOf('9007199254740993'));
    await page.keyboard.press('Backspace');
    await see(page, 'Not valid JSON');
    await page.locator('.cm-lintRange-error').waitFor();
    await audit(page, 'editor');
    await press(page, 'Save');
    await see(page, 'Save anyway');
    await auditNarrow(page, 'save');
    await press(page, 'Cancel');
    strictEqual(await client.kv.getString('/app/order'), SPACED);
    await editor(page).press('End');
    await page.keyboard.type(', "n": 1.0}');
    await press(page, 'Save');
    await see(page, /\+\s+"n": 1\.0/);
    await confirm(page, 'Save');
    await see(page, /"id": 9007199254740993,\n {2}"2": \[\],\n {2}"1": "a, b"/);
    strictEqual(await client.kv.getString('/app/order'), `${SPACED.slice(0, -1)}, "n": 1.0}`);
    await press(page, 'Edit');
    await editor(page).locator('span').first().waitFor();
    await editor(page).press('Control+a');
    await page.keyboard.type('[9007199254740993]');
    await press(page, 'Format');
    await save(page);
    strictEqual(await client.kv.getString('/app/order'), '[\n  9007199254740993\n]');
  },
  async 'line ends are kept, and YAML is validated'(stage) {
    const { page, client } = stage;
    for (const [key, value, end] of [
      ['/app/crlf', '\ufeffa\r\nb', '\r\n'],
      ['/app/mixed', 'a\r\nb\nc\rd', '\n'],
    ]) {
      await edit(stage, key, value);
      await page.keyboard.type('\nz');
      await save(page);
      strictEqual(await client.kv.getString(key), `${value}${end}z`);
    }
    await edit(stage, '/app/service', '# web\nports: [80]\nname: "web"');
    await page.keyboard.type('\nname: again');
    await see(page, 'Not valid YAML: duplicated mapping key');
    await press(page, 'Dark');
    await auditNarrow(page, 'yaml');
    await press(page, 'Light');
    await press(page, 'Save');
    await confirm(page, 'Save anyway');
    ok((await client.kv.getString('/app/service'))?.endsWith('again'));
  },
  async 'a deleted key is restored from before the compaction'({ page, url, client: { kv } }) {
    await kv.put('/app/limit', 'compacted');
    const { header } = await kv.put('/app/limit', '{"rps":100}');
    await kv.compact((await kv.put('/other', '')).header.revision);
    for (let i = 0; i < 52; i++) await kv.putJson('/app/limit', { rps: i });
    await kv.delete('/app/limit');
    await page.goto(`${url}/#keys?key=/app/limit`);
    await see(page, 'does not exist');
    await press(page, 'History');
    await see(page, /-\s+"rps": 51/);
    await see(page, 'was compacted');
    await press(page, 'Older');
    await press(page, `Revision ${header.revision + 2} Modified`);
    await see(page, /-\s+"rps": 100/);
    strictEqual(await page.getByRole('list', { name: 'History' }).getByRole('button').count(), 4);
    await audit(page, 'history');
    await auditNarrow(page, 'history');
    await press(page, `Revision ${header.revision} Modified`);
    await press(page, 'Restore this revision');
    await confirm(page, 'Restore');
    strictEqual(await kv.getString('/app/limit'), '{"rps":100}');
  },
  async 'a new key has a TTL and a visible trailing space; copy and download'({ page, client }) {
    await press(page, 'New key');
    await enter(page, 'Key', '/app/temp ');
    await enter(page, 'Time to live (seconds)', '600');
    await editor(page).fill(SPACED);
    await save(page);
    await page.getByRole('treeitem', { name: 'temp\\x20' }).waitFor();
    const [{ lease }] = (await client.kv.get('/app/temp ')).kvs;
    strictEqual((await client.leases.timeToLive(lease)).grantedTtl, 600);
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    for (const [button, text] of [
      ['Copy key', '/app/temp '],
      ['Copy value', SPACED],
    ]) {
      await press(page, button);
      await see(page, 'Copied');
      strictEqual(await page.evaluate(() => navigator.clipboard.readText()), text);
      // The second copy is made as over plain HTTP.
      await page.evaluate('navigator.clipboard.writeText = undefined');
    }
    await client.kv.put('/app/temp ', BINARY);
    await see(page, 'Copy as base64');
    deepStrictEqual(await downloaded(page, () => press(page, 'Download')), BINARY);
  },
  async 'a prefix is exported, and imported elsewhere after a preview'({ page, client: { kv } }) {
    for (const rack of 'abc') {
      await kv.txn({
        success: Array.from({ length: 100 }, (_, i) => putOp(`/app/hosts/${rack}${i}`, '值')),
      });
    }
    for (const key of 'ab') await kv.put(`/app/large/${key}`, key.repeat(900_000));
    await press(page, 'Export');
    await prefixField(page).fill('/app/');
    await see(page, 'Keys: 308');
    await auditNarrow(page, 'export');
    const file = await downloaded(page, () => confirm(page, 'Download'));
    await kv.put('/copy/limit', '{"rps":5}');
    await press(page, 'Import');
    await upload(page, file);
    await see(page, 'Unchanged: 308');
    await prefixField(page).fill('/copy/');
    await see(page, 'To create: 307. To overwrite: 1.');
    await page.getByRole('dialog').getByText('/copy/limit').click();
    await see(page, /-\s+"rps": 5/);
    await audit(page, 'import');
    await auditNarrow(page, 'import');
    await kv.put('/copy/order', 'theirs');
    await press(page, 'Import');
    await see(page, /Stopped after [1-9]\d* of 308 keys/);
    strictEqual(await kv.getString('/copy/order'), 'theirs');
    await confirm(page, 'Import');
    const under = async (prefix: string) =>
      (await kv.get(prefix, { prefix: true })).kvs.map(({ key, value }) => [
        key.slice(prefix.length),
        value,
      ]);
    deepStrictEqual(await under('/copy/'), await under('/app/'));
  },
  async "bad files are explained, and etcdctl's JSON is read in UTF-16"({ page, client }) {
    await press(page, 'Import');
    const entry = { key: 'a', value: '' };
    for (const [content, message] of [
      ['{', 'Not valid JSON'],
      ['null', 'not an export'],
      ['{"keys":[{"key":"a","value":1}]}', 'Entry 1'],
      ['{"kvs":[{"key":"YQ==","version":1},{"key":"Yg==","value":null}]}', '--keys-only'],
      [JSON.stringify({ keys: [entry, entry] }), 'twice'],
      [JSON.stringify({ keys: Array(20_001).fill(entry) }), 'The limit is'],
      [JSON.stringify({ keys: [{ key: 'a', value: 'x'.repeat(2e6) }] }), 'max-request-bytes'],
    ]) {
      await upload(page, content);
      await see(page, message);
    }
    await upload(page, Buffer.from('\ufeff{"kvs":[{"key":"YQ==","value":"Yg=="}]}\r\n', 'utf16le'));
    await confirm(page, 'Import');
    strictEqual(await client.kv.getString('a'), 'b');
    for (const content of [
      '{"kvs":[{"key":"YQ=="},{"key":"Yg==","value":"Yg=="}]}',
      '{"kvs":[{"key":"YQ==","value":""}]}',
    ]) {
      await client.kv.put('a', 'b');
      await press(page, 'Import');
      await upload(page, content);
      await confirm(page, 'Import');
      strictEqual(await client.kv.getString('a'), '');
    }
  },
  async 'a prefix is deleted, but no more keys than were counted'({ page, client: { kv } }) {
    await press(page, 'Delete prefix');
    await see(page, 'Enter a prefix');
    await prefixField(page).fill('/copy/');
    await see(page, '/copy/: 308');
    for (const key of ['/copy/late', '/copy0']) await kv.put(key, '');
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
    await see(page, 'Nothing was deleted');
    await see(page, '/copy/: 309');
    await auditNarrow(page, 'delete');
    await confirm(page, 'Delete');
    await see(page, 'Keys deleted under /copy/: 309');
    strictEqual((await kv.get('/copy', { prefix: true })).count, 1);
  },
  async 'a search is bounded, continues, reads values and is canceled'({ page, client }) {
    await open(page, 'Search');
    await enter(page, 'Contains', 'HOSTS');
    await press(page, 'Search');
    await see(page, 'Matches: 200.');
    await press(page, 'Search the next keys');
    await see(page, 'Matches: 100.');
    for (const key of ['/app/database', '/secret/database'])
      await client.kv.put(key, 'host=Postgres-1 port=5432');
    await enter(page, 'Contains', 'postgres');
    await press(page, 'Search');
    await see(page, 'No matches.');
    await page.getByLabel('Also in values').check();
    await press(page, 'Search');
    await page.getByRole('row', { name: '/secret/database host=Postgres-1' }).waitFor();
    await audit(page, 'search');
    await auditNarrow(page, 'search');
    await page.route('**/api/search', () => undefined, { times: 1 });
    await Promise.all([page.waitForRequest('**/api/search'), press(page, 'Search')]);
    await Promise.all([page.waitForEvent('requestfailed'), press(page, 'Cancel')]);
    await see(page, 'was canceled');
  },
  async 'all of it stays within the permissions of a user'({ page, url, client: { auth } }) {
    for (const name of ['root', 'bob']) {
      await auth.userAdd(name, name);
      await auth.roleAdd(name);
      await auth.userGrantRole(name, name);
    }
    await auth.roleGrantPermission('bob', { type: 'read', key: '/app/', prefix: true });
    await auth.roleGrantPermission('bob', { type: 'write', key: '/app/hosts/a', prefix: true });
    await auth.enable();
    await signIn(page, 'bob');
    await see(page, 'Matches: 1. Keys searched: 309.');
    const headers = {
      'x-etcd-console': 'read',
      authorization: await page.evaluate<string>('sessionStorage.token'),
    };
    for (const [key, count] of Object.entries({ '/app/database': 1, '/secret/database': 0 })) {
      const response = await page.request.post(`${url}/api/history`, {
        headers,
        data: { key, upTo: 1e9 },
      });
      strictEqual((await response.json()).rows.length, count);
    }
    await open(page, 'Keys');
    await page.getByLabel('Allow editing').check();
    await press(page, 'Import');
    await upload(page, '{"keys":[{"key":"/app/limit","value":""}]}');
    await see(page, 'You need permission');
    await press(page, 'Cancel');
    await press(page, 'Delete prefix');
    await prefixField(page).fill('/');
    await see(page, 'under /: 100');
    await confirm(page, 'Delete');
    await press(page, 'Export');
    await see(page, 'Keys: 209');
  },
};
