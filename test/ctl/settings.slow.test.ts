// Goal: `etcdutl check-config` tells what a start would, and `reset-password` is a way back that
// works once and only from the files. Method: the programs and a real member.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { freePorts } from '../support/free-ports.ts';
import { ROOT } from '../support/paths.ts';
import { PROGRAMS } from '../support/programs.ts';
import { run } from '../support/run.ts';
import { PATIENT, ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';
import { until } from '../support/until.ts';

const utl = await Tool.make('etcdutl');
afterAll(() => utl.remove());

describe('check-config', () => {
  const NAMED = ['--name=a', '--data-dir=absent'];
  const check = (flags: string[], env = {}) =>
    utl.run(['check-config', '--', ...NAMED, ...flags], { env });

  it('prints only the settings that were set', async () => {
    const { stdout } = await check(['--log-level=info'], { ETCD_SNAPSHOT_COUNT: '7' });
    expect(stdout.split('\n').map((line) => line.replace(/ +/g, ' '))).toEqual([
      'name flag a',
      'data-dir flag absent',
      'snapshot-count variable 7',
      'log-level flag info',
      'The configuration is valid.',
      '',
    ]);
  });

  it('prints each setting with its source for --all, and creates nothing', async () => {
    const env = { ETCD_SNAPSHOT_COUNT: '7' };
    const { status, stdout } = await utl.run(['check-config', '--all', '--', ...NAMED], { env });
    expect(stdout).toMatch(/^name +flag +a$/m);
    expect(stdout).toMatch(/^snapshot-count +variable +7$/m);
    expect(stdout).toMatch(/^archive-retention +default +168h0m0s$/m);
    expect([status, existsSync(join(utl.directory, 'absent'))]).toEqual([0, false]);
  });

  it('refuses a retention without a unit', async () => {
    const text =
      '\ufeffname: a\r\ndata-dir: a\r\narchive-url: file:///a\r\narchive-retention: 168\r\n';
    writeFileSync(join(utl.directory, 'etcd.yaml'), text);
    const { status, stdout } = await utl.run(['check-config', '--config-file=etcd.yaml']);
    expect(stdout).toMatch(/^refused: archive-retention has no unit/m);
    expect(status).toBe(1);
  });

  it.each([
    ['/data # on the SSD', 'warning: ETCD_DATA_DIR .* includes a comment'],
    ['~/data', 'warning: ETCD_DATA_DIR .* begins with a ~'],
    [`$\{HOME}/data`, 'warning: ETCD_DATA_DIR .* includes a variable'],
    ['etcd.env/data', 'refused: .*etcd.env is not a directory'],
  ])('reports the data directory %s', async (value, finding) => {
    writeFileSync(join(utl.directory, 'etcd.env'), `ETCD_NAME=a\nETCD_DATA_DIR=${value}\n`);
    const { status, stdout } = await utl.run(['check-config', '--environment-file=etcd.env']);
    expect([status, stdout]).toEqual([
      finding.startsWith('refused') ? 1 : 0,
      expect.stringMatching(finding),
    ]);
  });

  it('refuses an audit policy that would lose a rule', async () => {
    writeFileSync(join(utl.directory, 'audit.yaml'), 'rules:\n- kinds: [read]\n  kinds: [write]\n');
    const { status, stdout } = await check([
      '--audit-log-path=-',
      '--audit-policy-file=audit.yaml',
    ]);
    expect([status, stdout]).toEqual([
      1,
      expect.stringMatching(
        /^refused: invalid audit policy .*audit.yaml: line 3 .*kinds: \[read\]$/m,
      ),
    ]);
  });

  it.each(['', '# rules:\n', '---\n'])('refuses the empty audit policy %j', async (text) => {
    writeFileSync(join(utl.directory, 'audit.yaml'), text);
    const { stdout } = await check(['--audit-log-path=-', '--audit-policy-file=audit.yaml']);
    expect(stdout).toMatch(/^refused: invalid audit policy .*audit.yaml: it is empty/m);
  });

  it('takes a name for a path only if the data directory is named after it', async () => {
    expect((await check(['--name=$(POD_NAME)'])).stdout).not.toContain('warning: ');
    const { status, stdout } = await utl.run(['check-config', '--', '--name=$(POD_NAME)']);
    expect([status, stdout]).toEqual([1, expect.stringMatching('--name .* includes a variable')]);
  });

  it.each([
    [['--archive-url=file:///a', '--archive-age-recipient='], 'recipient is empty'],
    [['--client-cert-auth'], 'an https URL'],
    [['--archive-url=file:///a', '--archive-age-recipients-file=lost.txt'], 'lost.txt'],
    [['--snapshot-cuont=1'], 'snapshot-cuont'],
  ])('refuses %j', async (flags, cause) => {
    const { status, stdout } = await check(flags);
    expect([status, stdout]).toEqual([1, expect.stringMatching(`refused: .*${cause}`)]);
  });

  it.each<[string, (ports: string[]) => string[], string]>([
    ['a name outside the cluster', () => ['--name=other'], 'local name'],
    ["another member's URL", () => ['--name=b'], 'initial-advertise-peer-urls'],
    ['one URL twice', ([, peer]) => [`--initial-cluster=a=${peer},b=${peer}`], 'duplicate url'],
    ['one port for both sides', ([, peer]) => [`--listen-client-urls=${peer}`], 'same port'],
    ['one port for metrics', ([client]) => [`--listen-metrics-urls=${client}`], 'same port'],
    ['TLS without a key', ([url]) => [`--listen-client-urls=${url.replace('p:', 'ps:')}`], 'TLS'],
    ['a log in a missing folder', () => ['--log-outputs=/missing/etcd.log'], '/missing'],
    ['an audit log that is a folder', () => ['--audit-log-path=/'], 'is a directory'],
  ])('refuses %s, as a start does', async (_, slip, cause) => {
    const urls = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
    const [client, peer, other] = urls;
    const good = [
      ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
      ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`],
      `--initial-cluster=a=${peer},b=${other}`,
    ];
    expect((await check(good)).stdout).toContain('The configuration is valid.');
    const flags = [...good, ...slip(urls), `--data-dir=${utl.directory}/${new URL(peer).port}`];
    const { status, stdout } = await check(flags);
    expect([status, stdout]).toEqual([1, expect.stringMatching(`refused: .*${cause}`)]);
    expect((await run(process.execPath, [PROGRAMS.etcd, '--name=a', ...flags])).code).toBe(1);
  });

  it('passes the settings of a running member, which ignores its initial cluster', async () => {
    const member = await ServerProcess.start();
    onTestFinished(() => member.remove());
    const url = `http://${member.endpoint}`;
    const urls = [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`];
    const stale = '--initial-cluster=other=http://127.0.0.1:1';
    const { status, stdout } = await check([...urls, stale, `--data-dir=${member.dataDir}`]);
    expect(status, stdout).toBe(0);
  });

  it("reads the environment file of the service, and not the shell's variables", async () => {
    const file = join(ROOT, 'docs/systemd/etcd.env');
    const env = { ETCD_NAME: 'shell' };
    const { status, stdout } = await utl.run(['check-config', `--environment-file=${file}`], {
      env,
    });
    expect(stdout).toMatch(/^name +variable +infra1$/m);
    expect([status, stdout]).toEqual([0, expect.stringContaining('valid only on a machine with')]);
    for (const slip of [`--config-file=${file}`, file]) {
      expect((await utl.run(['check-config', slip])).stdout).toContain('with --environment-file');
    }
  });

  it('prints no password', async () => {
    const { stdout } = await check(['--discovery-user=u', '--discovery-password=SECRET']);
    expect(stdout).toMatch(/^discovery-password +flag/m);
    expect(stdout).not.toContain('SECRET');
  });
});

describe('reset-password', () => {
  async function locked(rootPassword?: string) {
    const member = await ServerProcess.start(['--bcrypt-cost=4']);
    onTestFinished(() => member.remove());
    const connect = (more = {}) =>
      new EtcdClient({ endpoints: [member.endpoint], ...PATIENT, ...more });
    await using client = connect();
    await client.auth.userAdd('root', rootPassword);
    await client.auth.userGrantRole('root', 'root');
    await client.auth.enable();
    return {
      file: join(member.dataDir, 'member/PASSWORD'),
      reset: (stdin: string, ...flags: string[]) =>
        utl.run(['reset-password', `--data-dir=${member.dataDir}`, ...flags], { stdin }),
      log: () => member.output,
      async restart(logged: string) {
        await member.restart();
        await until(logged, () => member.output.includes(logged));
      },
      async isRoot(user: string, password: string) {
        await using other = connect({ credentials: { user, password } });
        return await other.auth.userList().then(Boolean, () => false);
      },
    };
  }
  const DONE = 'reset a password from the data directory';

  it('sets the password at the next start, once', async () => {
    const { file, reset, restart, isRoot } = await locked('lost');
    expect((await reset('\ufeffnew pass\r\n')).status).toBe(0);
    expect(readFileSync(file, 'utf8')).not.toContain('new pass');
    expect(await isRoot('root', 'new pass')).toBe(false);
    await restart(DONE);
    expect([await isRoot('root', 'new pass'), await isRoot('root', 'lost')]).toEqual([true, false]);
    expect(existsSync(file)).toBe(false);
  });

  it('ignores an old or malformed request, and serves', async () => {
    const { file, reset, restart, isRoot } = await locked('kept');
    await reset('new');
    const request = JSON.parse(readFileSync(file, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...request, createdMs: request.createdMs - 3_700_000 }));
    await restart('more than an hour old');
    writeFileSync(file, '{"user":');
    await restart('failed to reset a password');
    expect([await isRoot('root', 'kept'), existsSync(file)]).toEqual([true, false]);
  });

  it('adds another user where root has no password', async () => {
    const { reset, restart, isRoot } = await locked();
    await reset('new');
    await restart('name a new user with --user');
    await reset('new', '--user=rescue');
    await restart(DONE);
    expect(await isRoot('rescue', 'new')).toBe(true);
  });

  it('takes no password in the name, and logs none', async () => {
    const { file, reset, restart, isRoot, log } = await locked('kept');
    for (const user of ['root:s3cret', 'root:other', 'admin:s3cret']) {
      expect((await reset('s3cret', `--user=${user}`)).stderr).toContain('without a password');
    }
    expect(existsSync(file)).toBe(false);
    await reset('new', '--user=system:s3cret');
    await restart(DONE);
    expect([await isRoot('system:s3cret', 'new'), log().includes('s3cret')]).toEqual([true, false]);
  });

  it('says that it grants the role root, and that it replaces a request', async () => {
    const { reset } = await locked('kept');
    expect((await reset('new')).stdout).not.toMatch(/role|replaces/);
    expect((await reset('new', '--user=app')).stdout).toMatch(
      /replaces.*"app" will get the role root/s,
    );
  });

  it('refuses a bad password or directory, and leaves nothing', async () => {
    const { file, reset } = await locked('kept');
    expect((await reset('\n')).stderr).toContain('empty password');
    expect((await reset('a\nb\n')).stderr).toContain('more than one line');
    expect((await reset('x'.repeat(73))).stderr).toContain('longer than 72 bytes');
    expect((await reset('x', '--data-dir=absent')).stderr).toContain('not the data directory');
    expect(existsSync(file)).toBe(false);
  });
});
