// The audit log: what each API leaves in it, its policy, and a disk that is slow or full.

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { parseYaml } from '../../../lib/yaml/yaml.ts';
import { bundleConsole } from '../../../scripts/bundle-console.ts';
import { MODE_HEADER } from '../../../server/console/guard.ts';
import { AuditFile } from '../../../server/log/audit-file.ts';
import { AuditPolicy } from '../../../server/rpc/audit/audit-policy.ts';
import { startEtcd } from '../../../server/testing/start.ts';
import { freePort } from '../../support/free-ports.ts';
import { ROOT } from '../../support/paths.ts';
import { b64, sharedEtcd } from './shared-etcd.ts';

function temporary(name: string) {
  const directory = mkdtempSync(join(tmpdir(), 'etcd-ts-audit-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return join(directory, name);
}

const linesOf = (path: string) =>
  readFileSync(path, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line));

it('names who did what through every API, without values or passwords', async () => {
  const path = temporary('audit.log');
  const policy = temporary('policy.yaml');
  writeFileSync(
    policy,
    '\ufeffrules:\r\n- kinds: [write, admin, login]\r\n- prefixes: [/quiet/secret]\r\n',
    'utf16le',
  );
  await bundleConsole(ROOT);
  const page = `http://127.0.0.1:${await freePort()}`;
  const { etcd, quiet, post, login } = await sharedEtcd({
    'audit-log-path': path,
    'audit-policy-file': policy,
    'enable-v2': true,
    'listen-console-urls': page,
  });
  const token = await login('quiet');
  await quiet.kv.put('/quiet/"\n\u009b', 'VALUE');
  await quiet.kv.get('/quiet/other');
  await quiet.kv.get('/quiet/', { prefix: true });
  await quiet.kv.put(Buffer.alloc(5000, 0xff), 'VALUE').catch(String);
  const { id } = await quiet.leases.grant(60);
  await post('/v3/kv/deleterange', { key: b64('/quiet/'), range_end: b64('/quiet0') }, token);
  await post('/v3/auth/authenticate', { name: 'root', password: 'WRONG PASSWORD' });
  const fromPage = (at: string, body: object) =>
    fetch(page + at, {
      method: 'POST',
      body: JSON.stringify(body),
      headers: { authorization: token, [MODE_HEADER]: 'write' },
    });
  await fromPage('/v3/kv/txn', {
    success: [{ requestPut: { key: b64('/quiet/c'), value: b64('VALUE') } }],
  });
  await fromPage('/api/leases', { prefix: '/quiet/' });
  await (
    await fromPage('/v3/watch', { create_request: { key: b64('/quiet/secret') } })
  ).body.cancel();
  await fetch(`${etcd.url}/v2/auth/users/root`, {
    method: 'PUT',
    body: '{"user":"root","password":"PASSWORD"}',
  });
  await fetch(`${etcd.url}/v2/auth/enable`, { method: 'PUT' });
  await fetch(`${etcd.url}/v2/keys/%61?value=VALUE`, {
    method: 'PUT',
    headers: { authorization: `Basic ${b64('root:PASSWORD')}` },
  });
  await etcd.stop();

  expect(linesOf(path).slice(-12)).toMatchObject([
    {
      time: expect.stringMatching(/^\d{4}-.*Z$/),
      user: 'quiet',
      address: expect.stringMatching(/^127.0.0.1:\d+$/),
      via: 'grpc',
      method: 'Put',
      key: '/quiet/"\n\u009b',
      revision: 2,
      result: 'OK',
    },
    { method: 'Range', key: '/quiet/', rangeEnd: '/quiet0' },
    {
      keyBase64: Buffer.alloc(1024, 0xff).toString('base64'),
      truncated: true,
      result: 'PermissionDenied',
    },
    { method: 'LeaseGrant', lease: id.toString(16), revision: 2 },
    { user: 'quiet', via: 'gateway', method: 'DeleteRange', revision: 3 },
    { user: 'root', method: 'Authenticate', result: 'InvalidArgument' },
    {
      user: 'quiet',
      via: 'console',
      ranges: [{ op: 'success put', key: '/quiet/c' }],
      succeeded: true,
      revision: 4,
    },
    { user: 'quiet', via: 'console', method: 'POST /api/leases', key: '/quiet/', result: 'OK' },
    { user: 'quiet', method: 'Watch', key: '/quiet/secret' },
    { user: '', via: 'v2', target: { path: '/v2/auth/users/root' } },
    { via: 'v2', target: { path: '/v2/auth/enable' } },
    { user: 'root', via: 'v2', method: 'PUT /v2/keys', key: '/a', result: 'OK' },
  ]);
  expect(linesOf(path)[0]).toMatchObject({ method: 'UserAdd', target: { user: 'root' } });
  for (const secret of ['VALUE', b64('VALUE'), 'PASSWORD', token, '\u009b'])
    expect(readFileSync(path, 'utf8')).not.toContain(secret);
});

it('excludes a request only when all of its keys are excluded', () => {
  const policy = new AuditPolicy(
    parseYaml('rules: [{prefixes: [/tmp/], log: false}, {users: [ada], log: true}]'),
  );
  const selects = (user, ...ranges) =>
    policy.selects(user, {
      kind: 'write',
      ranges: ranges.map(([key, end = '']) => ({ key: utf8Bytes(key), rangeEnd: utf8Bytes(end) })),
    });
  expect([
    selects('ada', ['/tmp/a']),
    selects('ada', ['/tmp/', '/tmp0']),
    selects('bob', ['/b']),
  ]).toEqual([false, false, false]);
  expect([
    selects('ada', ['/tmp/a'], ['/b']),
    selects('ada', ['/tmp/', '\0']),
    selects('ada'),
  ]).toEqual([true, true, true]);
});

it.each([
  'rules:\r\n  - users: [no]\r\n    log: False\r\n  - log: yes\r\n',
  '{"rules":[{"users":["no"],"log":false},{"log":true}]}',
])('reads booleans, and leaves names as text, in %j', (text) => {
  const policy = new AuditPolicy(parseYaml(text));
  const selects = (user) => policy.selects(user, { kind: 'write', ranges: [] });
  expect(['no', 'ada'].map(selects)).toEqual([false, true]);
});

it.each([
  ['rule: []', 'unknown field "rule"'],
  ['rules: [{kinds: [writes]}]', 'rules[0].kinds has "writes"'],
  ['rules: [{users: ada}]', 'rules[0].users must be a list'],
  ['rules: [{log: never}]', 'rules[0].log must be true or false'],
  ['whenFull: block', 'drop or refuse'],
])('does not start with the policy %s', async (policy, message) => {
  await expect(
    startEtcd({ flags: { 'audit-log-path': temporary('log'), 'audit-policy': policy } }),
  ).rejects.toThrow(message);
});

it.each([
  ['rules:\n- prefixes: [/a]\n  prefixes: [/b]', /line 3 .* dash .*lost: prefixes: \[\/a\]$/],
  ['rules:\n- users: [ada]\nrules:\n- kinds: [write]', /line 3 .*lost: rules: - users: \[ada\]$/],
  ['whenFull: drop\n---\nrules: [{kinds: [read]}]', /line 2 .*lost: rules: .*read/],
])('refuses the policy %j, and names what it would lose', async (policy, error) => {
  const flags = { 'audit-log-path': temporary('log'), 'audit-policy': policy };
  await expect(startEtcd({ flags })).rejects.toThrow(error);
});

const ROTATION = {
  fileBytesMax: 1e9,
  backupsMax: 2,
  backupDaysMax: 0,
  localTime: false,
  compress: false,
};

it('rotates between lines and keeps the newest files', async () => {
  const path = temporary('audit.log');
  const file = new AuditFile(path, { ...ROTATION, fileBytesMax: 3 }, SILENT_LOGGER);
  for (let i = 0; i < 5; i++) {
    file.write(lineOf(`${i}\n`));
    await expect.poll(() => linesOf(path)).toEqual([i]);
  }
  await file.close();
  await expect
    .poll(() =>
      readdirSync(dirname(path))
        .sort()
        .flatMap((name) => linesOf(join(dirname(path), name))),
    )
    .toEqual([2, 3, 4]);
});

it('records how many lines it dropped when the disk fell behind', async () => {
  const path = temporary('audit.log');
  const file = new AuditFile(path, ROTATION, SILENT_LOGGER);
  for (let i = 0; i < 20; i++) file.write(lineOf(`"${'x'.repeat(2 ** 20)}"\n`));
  expect(file.isFull).toBe(true);
  await expect.poll(() => file.isFull).toBe(false);
  file.write(lineOf('"after"\n'));
  await file.close();
  expect(linesOf(path).slice(16)).toMatchObject([{ dropped: 4 }, 'after']);
});

it.runIf(existsSync('/dev/full'))(
  'can refuse audited requests while the disk is full, except those of root',
  async () => {
    const policy = '{whenFull: refuse, rules: [{kinds: [write]}]}';
    const { root, quiet, log, post } = await sharedEtcd({
      'audit-log-path': '/dev/full',
      'audit-policy': policy,
    });
    await quiet.kv.put('/quiet/a', '1');
    await expect.poll(() => log.join()).toContain('failed to write the audit log');
    await expect(quiet.kv.put('/quiet/a', '2')).rejects.toThrow('the audit log cannot be written');
    await root.kv.put('/quiet/a', '3');
    expect((await quiet.kv.get('/quiet/a')).kvs[0].version).toBe(2);
    // A new password ends root's token, and its client has to be told to log in.
    await root.auth.userChangePassword('root', 'PASSWORD');
    await root.kv.put('/quiet/a', '4');
    const put = { key: b64('/quiet/a') };
    expect((await post('/v3/kv/put', put, 'ended.1')).text).toContain('invalid auth token');
    expect((await quiet.kv.get('/quiet/a')).kvs[0].version).toBe(3);
  },
);

function lineOf(text) {
  return { sizeBytesMax: text.length, writeTo: (out, at) => at + out.write(text, at) };
}
