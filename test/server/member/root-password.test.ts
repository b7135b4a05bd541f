// ETCD_ROOT_PASSWORD on real members. A failure means a new cluster that is open to everyone, or
// an existing one that serves without the password that it was given.

import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { configOf } from '../../../server/embed/flag-config.ts';
import { checkBitnamiSettings } from '../../../server/member/check-start.ts';
import { TestCluster } from '../../support/cluster.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { Tool } from '../../support/tool-process.ts';

const ENV = { ETCD_ROOT_PASSWORD: '"pä ss"' };

const STAYS_OPEN = 'is set, but authentication is off';

async function etcdutl(args: readonly string[], env = {}) {
  const utl = await Tool.make('etcdutl');
  onTestFinished(() => utl.remove());
  return await utl.run(args, { env });
}

const filesOf = (folder: string) => readdirSync(folder, { recursive: true }).sort();

async function prepare() {
  const member = await ServerProcess.prepare(['--bcrypt-cost=4']);
  onTestFinished(() => member.remove());
  const post = async (path, body = {}, headers = {}) => {
    const request = { method: 'POST', body: JSON.stringify(body), headers };
    return await (await fetch(`http://${member.endpoint}/v3/${path}`, request)).json();
  };
  const put = async () => (await post('kv/put', { key: btoa('a') })).message ?? 'written';
  const logIn = async (password) =>
    (await post('auth/authenticate', { name: 'root', password })).token;
  return { member, post, put, logIn };
}

it('closes a new cluster from its first request, and refuses it after `auth disable`', async () => {
  const { member, post, put, logIn } = await prepare();
  const started = member.restart(ENV);
  const answers = new Set();
  const ask = async () => answers.add(await put().catch(() => 'down'));
  await expect
    .poll(ask, { interval: 1, timeout: 60_000 })
    .toContain('etcdserver: user name is empty');
  await started;
  expect(answers).not.toContain('written');
  expect(member.output).not.toContain('pä ss');
  await post('kv/put', { key: btoa('a') }, { authorization: await logIn('"pä ss"') });
  await member.restart(ENV);
  await post('auth/disable', {}, { authorization: await logIn('"pä ss"') });
  await expect(member.restart(ENV)).rejects.toThrow(STAYS_OPEN);
  await member.restart();
  expect(await put()).toBe('written');
});

it('refuses a misnamed password only while authentication is off, and never logs it', async () => {
  const { member, post, put } = await prepare();
  const env = { ETCD_ROOT_PASS: 'made-up-words' };
  const { status, stdout } = await etcdutl(['check', '--', `--data-dir=${member.dataDir}`], env);
  expect([status, stdout]).toEqual([1, expect.stringMatching('refused: ETCD_ROOT_PASS is not')]);
  expect(stdout).not.toContain('made-up-words');
  for (const slip of [env, { ETCD_ROTO_PASSWORD: 'x' }, { ETCD_ROOT_PSSWORD_FILE: 'x' }])
    await expect(member.restart(slip)).rejects.toThrow('the new cluster would be open');
  await member.restart({ ETCD_RO_PASSWORD: 'x', ETCD_PASSWORD: 'x' });
  await member.restart({ ...env, ALLOW_NONE_AUTHENTICATION: 'yes' });
  await put();
  await expect(member.restart(env)).rejects.toThrow('authentication is off');
  await member.restart();
  await post('auth/user/add', { name: 'root', password: 'x' });
  await post('auth/user/grant', { user: 'root', role: 'root' });
  await post('auth/enable');
  await member.restart(env);
  expect(member.output).toContain('"environment-variable":"ETCD_ROOT_PASS"');
  expect(member.output).not.toContain('made-up-words');
});

it('finishes what a killed member began', async () => {
  const { member, post, put } = await prepare();
  await member.restart();
  await post('auth/user/add', { name: 'root', password: 'x' });
  await member.restart(ENV);
  expect(await put()).toMatch(/user name is empty/);
});

it('refuses a cluster in use before it changes a file, as the checks foretell', async () => {
  const { member, put } = await prepare();
  await member.restart();
  await put();
  const expectForetold = async (command: string) => {
    const { status, stdout } = await etcdutl([command, '--', `--data-dir=${member.dataDir}`], ENV);
    expect([status, stdout]).toEqual([1, expect.stringMatching(`refused: .*${STAYS_OPEN}`)]);
  };
  await expectForetold('check');
  await member.kill();
  const before = filesOf(member.dataDir);
  await expectForetold('check-config');
  await expect(member.restart(ENV)).rejects.toThrow(STAYS_OPEN);
  expect(filesOf(member.dataDir)).toEqual(before);
});

it('refuses a restored database without users before it converts it', async () => {
  const { member, put } = await prepare();
  await member.restart();
  await put();
  await member.kill();
  const { member: restored } = await prepare();
  const file = `${member.dataDir}/backup.db`;
  await etcdutl(['snapshot', 'save', file, `--data-dir=${member.dataDir}`]);
  await etcdutl(['snapshot', 'restore', file, `--data-dir=${restored.dataDir}`]);
  await expect(restored.restart(ENV)).rejects.toThrow(STAYS_OPEN);
  expect(readdirSync(`${restored.dataDir}/member`)).toEqual(['snap', 'wal']);
});

it('refuses a password file in UTF-16 without a byte order mark', async () => {
  const { member } = await prepare();
  const file = `${member.dataDir}/password`;
  mkdirSync(member.dataDir, { recursive: true });
  writeFileSync(file, 'secret', 'utf16le');
  await expect(member.restart({ ETCD_ROOT_PASSWORD_FILE: file })).rejects.toThrow('zero bytes');
});

it('refuses one of three while the cluster is open, and not once the others have closed it', () =>
  TestCluster.run({ size: 2, args: ['--bcrypt-cost=4'] }, async (cluster) => {
    const env: NodeJS.ProcessEnv = {};
    const [leader] = await cluster.leaderFirst();
    await leader.client.kv.put('a', 'b');
    const third = await cluster.create({ name: 'c', env });
    await cluster.join(third, false);
    await third.stop();
    Object.assign(env, ENV);
    await expect(cluster.restart(third)).rejects.toThrow(STAYS_OPEN);
    await leader.client.auth.userAdd('root', 'secret');
    await leader.client.auth.userGrantRole('root', 'root');
    await leader.client.auth.enable();
    await cluster.restart(third);
  }));

it('does not found an empty cluster with ETCD_START_FROM_SNAPSHOT, and starts on data', async () => {
  const { member } = await prepare();
  const env = { ETCD_START_FROM_SNAPSHOT: 'yes' };
  await expect(member.restart(env)).rejects.toThrow('etcdutl snapshot restore');
  expect(filesOf(member.dataDir)).toEqual([]);
  const { stdout } = await etcdutl(['check-config', '--', `--data-dir=${member.dataDir}`], env);
  expect(stdout).toContain('refused: ETCD_START_FROM_SNAPSHOT');
  await member.restart({ ETCD_START_FROM_SNAPSHOT: 'no' });
  await member.restart(env);
});

it("does not start empty in the default directory beside the data of Bitnami's image", async () => {
  const { member } = await prepare();
  const check = (flags = {}) =>
    checkBitnamiSettings(
      configOf({ name: 'absent', ...flags }, 'disk', SILENT_LOGGER),
      member.dataDir,
    );
  await check();
  mkdirSync(`${member.dataDir}/member`);
  await expect(check()).rejects.toThrow(`set ETCD_DATA_DIR=${member.dataDir}`);
  await check({ 'data-dir': `${member.dataDir}/other` });
});

it('does not start with an unusable file, and reads one saved on Windows', async () => {
  const { member, logIn } = await prepare();
  const env = { ...ENV, ETCD_ROOT_PASSWORD_FILE: `${member.dataDir}/password` };
  await expect(member.restart(env)).rejects.toThrow(/ETCD_ROOT_PASSWORD_FILE: .*no such file/);
  writeFileSync(env.ETCD_ROOT_PASSWORD_FILE, 'x'.repeat(73));
  await expect(member.restart(env)).rejects.toThrow(/_FILE: .*exceeds 72 bytes/);
  expect(existsSync(`${member.dataDir}/member`)).toBe(false);
  writeFileSync(env.ETCD_ROOT_PASSWORD_FILE, '\ufeffsecret\r\n');
  await member.restart(env);
  expect(await logIn('secret')).toBeTypeOf('string');
});
