// Goal: a grant that stops halfway says so, and repeating it completes the change. Method: a signed
// token, which the member refuses after each change of a role, so that every run takes one step.
// A failure means that a role silently keeps a right.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Tool } from '../support/tool-process.ts';
import { EtcdctlRig } from './etcdctl-rig.ts';

it('reports a grant that stops halfway, and continues it', async () => {
  const folder = await Tool.make('etcdctl');
  onTestFinished(() => folder.remove());
  const key = join(folder.directory, 'key');
  writeFileSync(key, 'k'.repeat(32));
  const rig = await EtcdctlRig.start([
    '--bcrypt-cost=4',
    `--auth-token=jwt,sign-method=HS256,priv-key=${key}`,
  ]);
  onTestFinished(() => rig.remove());
  const grant = 'role grant-permission r';
  for (const line of [
    'role add r',
    `${grant} read a`,
    `${grant} readwrite a --prefix`,
    'user add root:root',
    'auth enable',
  ]) {
    await rig.out(line.split(' '));
  }
  const narrow = async () => {
    const body = JSON.stringify({ name: 'root', password: 'root' });
    const url = `http://${rig.server.endpoint}/v3/auth/authenticate`;
    const { token } = (await (await fetch(url, { method: 'POST', body })).json()) as {
      token: string;
    };
    return await rig.failure([
      `--auth-jwt-token=${token}`,
      ...`${grant} read a --prefix`.split(' '),
    ]);
  };
  for (let left = 6; left > 1; left--) {
    expect(await narrow()).toEqual([
      1,
      expect.stringContaining(`partly updated (1 of ${left} steps)`),
    ]);
  }
  expect(await narrow()).toEqual([0, '']);
  expect(await rig.out(['--user=root:root', 'role', 'get', 'r'])).toBe(
    'Role r\nKV Read:\n\ta\n\t[a, b) (prefix a)\nKV Write:\n',
  );
});
