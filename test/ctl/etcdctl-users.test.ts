// Goal: etcdctl's commands on users and roles show what etcd's show, and the member that they talk
// to keeps passwords, hashes and tokens to itself. Method: as in etcdctl-keys.test.ts, with a
// member that logs and traces all it can, whose logs, traces and pages are then searched. A failure
// means that scripts break, or that whoever reads a log can log in.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { ToolRun } from '../support/tool-process.ts';
import { EtcdctlRig } from './etcdctl-rig.ts';

const ROOT = ['--user', 'root:rootsecret'];
const ADA = ['--user', 'ada:adasecret'];

let rig: EtcdctlRig;
/** All that the member has sent by OTLP, where texts stand as they are. */
let traces = '';
const collector = createServer((request, response) => {
  request.setEncoding('latin1').on('data', (part) => {
    traces += part;
  });
  request.on('end', () => response.end());
});

beforeAll(async () => {
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  const { port } = collector.address() as AddressInfo;
  rig = await EtcdctlRig.start([
    '--log-level=debug',
    '--bcrypt-cost=4',
    // Every request is a slow one, and is logged with its content.
    '--warning-apply-duration=1ns',
    '--warning-unary-request-duration=1ns',
    '--enable-distributed-tracing',
    `--distributed-tracing-address=http://127.0.0.1:${port}`,
    '--distributed-tracing-sampling-rate=1000000',
  ]);
});

afterAll(async () => {
  await rig.remove();
  collector.close();
});

const out = (args: readonly string[], options?: ToolRun): Promise<string> => rig.out(args, options);
const failure = (args: readonly string[], options?: ToolRun): ReturnType<EtcdctlRig['failure']> =>
  rig.failure(args, options);

describe('before authentication is enabled', () => {
  it('users are made', async () => {
    expect(await failure(['auth', 'enable'])).toEqual([
      1,
      'Error: etcdserver: root user does not exist',
    ]);
    expect(await out(['user', 'add', 'root:rootsecret'])).toBe('User root created\n');
    const stdin = new TextEncoder().encode('firstsecret\n');
    const add = ['user', 'add', 'ada', '--interactive=false'];
    expect(await out(add, { stdin })).toBe('User ada created\n');
    expect(await out(['user', 'add', 'cert', '--no-password'])).toBe('User cert created\n');
    expect(await out(['user', 'list'])).toBe('ada\ncert\nroot\n');
    expect(await failure(['user', 'add', ':x'])).toEqual([
      128,
      'Error: empty user name is not allowed',
    ]);
    expect(await failure(['user', 'add', 'ada:x'])).toEqual([
      1,
      'Error: etcdserver: user name already exists',
    ]);
  });

  it('passwords change', async () => {
    const stdin = new TextEncoder().encode('adasecret\n');
    const change = ['user', 'passwd', 'ada', '--interactive=false'];
    expect(await out(change, { stdin })).toBe('Password updated\n');
  });

  it('a user without a password is not reported to get one', async () => {
    const stdin = new TextEncoder().encode('certsecret\n');
    expect(await failure(['user', 'passwd', 'cert', '--interactive=false'], { stdin })).toEqual([
      1,
      'Error: user cert was added with --no-password and cannot get one: delete the user and add it again',
    ]);
  });

  it('an unknown variable is named without its value', async () => {
    const { stderr } = await rig.run(['user', 'list'], { env: { ETCDCTL_PASS: 'adasecret' } });
    expect(JSON.parse(stderr)['environment-variable']).toBe('ETCDCTL_PASS');
  });

  it('roles get permissions', async () => {
    const grant = ['role', 'grant-permission', 'r'];
    expect(await out(['role', 'add', 'r'])).toBe('Role r created\n');
    expect(await out([...grant, 'readwrite', 'a', 'b'])).toBe('Role r updated\n');
    expect(await out([...grant, 'read', 'c', '--prefix'])).toBe('Role r updated\n');
    expect(await out([...grant, 'write', 'd', '--from-key'])).toBe('Role r updated\n');
    expect(await out([...grant, 'write', 'e'])).toBe('Role r updated\n');
    expect(await out(['role', 'get', 'r'])).toBe(
      'Role r\nKV Read:\n\t[a, b) (prefix a)\n\t[c, d) (prefix c)\n' +
        'KV Write:\n\t[a, b) (prefix a)\n\t[d, <open ended>\n\te\n',
    );
    const revoke = ['role', 'revoke-permission', 'r'];
    expect(await out([...revoke, 'c', '--prefix'])).toBe(
      'Permission of range [c, d) is revoked from role r\n',
    );
    expect(await out([...revoke, 'd', '--from-key'])).toBe(
      'Permission of range [d, <open ended> is revoked from role r\n',
    );
    expect(await out([...revoke, 'e'])).toBe('Permission of key e is revoked from role r\n');
    expect(await failure([...revoke, 'e'])).toEqual([
      1,
      'Error: etcdserver: permission is not granted to the role',
    ]);
  });

  it('users get roles', async () => {
    const grant = ['user', 'grant-role', 'ada'];
    expect(await out([...grant, 'r'])).toBe('Role r is granted to user ada\n');
    expect(await out(['user', 'get', 'ada'])).toBe('User: ada\nRoles: r\n');
    expect(await out(['user', 'get', 'ada', '--detail'])).toBe(
      'User: ada\n\nRole r\nKV Read:\n\t[a, b) (prefix a)\nKV Write:\n\t[a, b) (prefix a)\n',
    );
    expect(await failure([...grant, 'none'])).toEqual([
      1,
      'Error: etcdserver: role name not found',
    ]);
  });
});

describe('while authentication is enabled', () => {
  it('everybody says who they are', async () => {
    expect(await out(['auth', 'enable'])).toBe('Authentication Enabled\n');
    expect(await failure(['get', 'a'])).toEqual([1, 'Error: etcdserver: user name is empty']);
    expect(await out([...ADA, 'put', 'a', '1'])).toBe('OK\n');
    expect(await failure([...ADA, 'put', 'b', '1'])).toEqual([
      1,
      'Error: etcdserver: permission denied',
    ]);
    expect(await failure(['--user', 'ada:wrongsecret', 'get', 'a'])).toEqual([
      2,
      'Error: etcdserver: authentication failed, invalid user ID or password',
    ]);
    expect(await failure(['--user', 'cert:wrongsecret', 'get', 'a'])).toEqual([
      2,
      'Error: rpc error: code = Unknown desc = auth: authentication failed, password was given for no password user',
    ]);
  });

  it('a narrower grant takes the write right, and the watch of a reader goes on', async () => {
    const grant = (...args: string[]) => out([...ROOT, 'role', 'grant-permission', 'r', ...args]);
    await grant('read', '/shop');
    await grant('readwrite', '/shop', '--prefix');
    const { header } = JSON.parse(await out([...ADA, 'put', '/shop/a', 'before', '-w', 'json']));
    const watch = rig.tool.start([
      ...ADA,
      'watch',
      '/shop',
      '--prefix',
      `--rev=${header.revision}`,
    ]);
    try {
      await watch.whenShown('before');
      expect(await grant('read', '/shop', '--prefix')).toBe('Role r updated\n');
      expect((await failure([...ADA, 'put', '/shop/a', '1']))[1]).toContain('permission denied');
      await out([...ROOT, 'put', '/shop/a', 'after']);
      await watch.whenShown('after');
    } finally {
      await watch.stop();
    }
    for (const flags of [[], ['--prefix']]) {
      await out([...ROOT, 'role', 'revoke-permission', 'r', '/shop', ...flags]);
    }
    expect(await out([...ROOT, 'role', 'get', 'r'])).not.toContain('/shop');
  });

  it('users see themselves, and root sees all', async () => {
    expect(await out([...ADA, 'user', 'get', 'ada'])).toBe('User: ada\nRoles: r\n');
    expect(await failure([...ADA, 'user', 'list'])).toEqual([
      1,
      'Error: etcdserver: permission denied',
    ]);
    expect(await out([...ROOT, 'user', 'list'])).toBe('ada\ncert\nroot\n');
    expect(await failure([...ROOT, 'user', 'delete', 'root'])).toEqual([
      1,
      'Error: etcdserver: invalid auth management',
    ]);
  });

  it('a restart changes nothing', async () => {
    const before = await out(['auth', 'status']);
    expect(before).toMatch(/^Authentication Status: true\nAuthRevision: \d+\n$/);
    const { output } = rig.server;
    await rig.server.restart();
    expect(await out(['auth', 'status'])).toBe(before);
    expect(await out([...ADA, 'get', 'a'])).toBe('a\n1\n');
    expectNoSecrets(output);
  });

  it('nobody reads a password, a hash or a token', async () => {
    const url = `http://${rig.server.endpoint}`;
    const login = await fetch(`${url}/v3/auth/authenticate`, {
      method: 'POST',
      body: JSON.stringify({ name: 'ada', password: 'adasecret' }),
    });
    const { token } = (await login.json()) as { readonly token: string };
    const read = async (sent: string): Promise<number> => {
      const body = JSON.stringify({ key: 'YQ==' });
      const headers = { authorization: sent };
      return (await fetch(`${url}/v3/kv/range`, { method: 'POST', headers, body })).status;
    };
    expect(await read(token)).toBe(200);
    const forged = `forged${token}`;
    expect(await read(forged)).toBe(401);
    const pages = ['/metrics', '/debug/vars', '/debug/requests', '/health?serializable=true'];
    const texts = pages.map(async (page) => (await fetch(url + page)).text());
    for (const text of [rig.server.output, ...(await Promise.all(texts))]) {
      expectNoSecrets(text);
      expect(text).not.toContain(token.split('.')[0]);
    }
    expect(rig.server.output).toContain('invalid auth token');
  });

  it('root disables it', async () => {
    expect(await out([...ROOT, 'auth', 'disable'])).toBe('Authentication Disabled\n');
    expect(await out(['get', 'a'])).toBe('a\n1\n');
  });

  it('no trace has a password, a hash or a token', async () => {
    await out(['user', 'add', 'late:latesecret']);
    // What is left is sent at the end.
    await rig.server.kill('SIGTERM');
    for (const method of ['Auth/UserAdd', 'Auth/Authenticate', 'KV/Range']) {
      await expect.poll(() => traces).toContain(method);
    }
    expectNoSecrets(traces);
    expectNoSecrets(rig.server.output);
  });
});

/** bcrypt's hashes begin with "$2a$", which is "JDJh" in the log of requests. */
function expectNoSecrets(text: string): void {
  expect(text.length).toBeGreaterThan(0);
  expect(text.match(/.{0,60}(?:secret|\$2[aby]\$|JDJh).{0,20}/g)).toBe(null);
  // The form of a simple token.
  expect(text.match(/[a-zA-Z]{16}\.\d+/g)).toBe(null);
}
