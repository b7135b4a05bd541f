// Goal: what etcdctl reads from a pipe, a terminal, its arguments or its environment arrives whole,
// or is refused. Method: the program against the real server, through a shell where Node cannot
// pass the bytes, and through script(1) for a terminal. A failure means a wrong password, key or
// value.
import { spawn } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdClient } from '../../client/client.ts';
import { PATIENT } from '../support/server-process.ts';
import { RunningTool } from '../support/tool-process.ts';
import { EtcdctlRig } from './etcdctl-rig.ts';

const isLinux = process.platform === 'linux';
const bytes = (text: string) => Buffer.from(text, 'latin1');
const utf16 = (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le');

let rig: EtcdctlRig;
let client: EtcdClient;
let etcdctl: string;

beforeAll(async () => {
  rig = await EtcdctlRig.start(['--bcrypt-cost=4']);
  client = new EtcdClient({ endpoints: [rig.server.endpoint], ...PATIENT });
  etcdctl = `${rig.tool.commandLine} --endpoints=${rig.server.endpoint} --dial-timeout=2m --command-timeout=2m`;
});

afterAll(async () => {
  client.close();
  await rig.remove();
});

/** The output has one character for each byte, and includes standard error. */
async function shell(line: string): Promise<string> {
  const script = `ctl() { ${etcdctl} "$@"; }; { ${line}; } 2>&1 | base64`;
  const { stdout } = await new RunningTool(spawn('bash', ['-c', script])).ended;
  return Buffer.from(stdout, 'base64').toString('latin1');
}

async function stored(key: string): Promise<Buffer | undefined> {
  const [kv] = (await client.kv.get(bytes(key))).kvs;
  return kv && Buffer.from(kv.value);
}

describe('input without an end', () => {
  it.each([
    ['ctl put k < /dev/zero', /the input is longer than the limit of 2097152 bytes/],
    ['ETCDCTL_MAX_REQUEST_BYTES=99 ctl put k < /dev/zero', /limit of 99 bytes/],
    ['ctl txn < /dev/zero', /the input is longer/],
    [`yes 'ver("k") = "1"' | ctl txn --max-request-bytes=99999`, /the input is longer/],
    ['ctl watch -i < /dev/zero', /a line is longer/],
    ['ctl get k --cacert=/dev/zero', /zero is too large/],
  ])('is refused: %s', async (line, wanted) => {
    expect(await shell(line)).toMatch(wanted);
  });
});

describe('a transaction', () => {
  it.each([
    [String.raw`put k "\xc3\xa9\xff\377\u00e9"`, bytes('\xc3\xa9\xff\xff\xc3\xa9')],
    ['put k 甲\u3000乙\u2028丙', Buffer.from('甲\u3000乙\u2028丙')],
    ['put k "a\rb"\r', bytes('a\rb')],
    ['\u00a0put k "a\u3000"\u00a0', Buffer.from('a\u3000')],
    [bytes('put k f\xfcr\xa0\x85'), bytes('f\xfcr\xa0\x85')],
  ])('keeps the bytes of %s', async (line, value) => {
    const stdin = Buffer.concat([bytes('\n'), Buffer.from(line), bytes('\n\n\n')]);
    await rig.out(['txn'], { stdin });
    expect(await stored('k')).toEqual(value);
  });

  it('compares bytes, and reads UTF-16', async () => {
    await client.kv.put(bytes('\xfe'), bytes('\xff'));
    const stdin = utf16('value("\\xfe") = "\\xff"\r\n\r\nput k 上\r\n\r\n\r\n');
    expect(await rig.out(['txn'], { stdin })).toBe('SUCCESS\n\nOK\n');
    expect(await stored('k')).toEqual(Buffer.from('上'));
  });

  it.each([
    ['put cut two words', 'in quotes'],
    ['put cut "open', 'is not closed'],
    ['put cut a\u3000', 'unusual space'],
    [String.raw`put cut "\udcff"`, 'invalid syntax'],
    [String.raw`put cut "\400"`, 'invalid syntax'],
  ])('refuses %s', async (line, message) => {
    expect((await rig.failure(['txn'], { stdin: `\n${line}\n\n\n` }))[1]).toContain(message);
    expect(await stored('cut')).toBeUndefined();
  });
});

describe.runIf(isLinux)('arguments and variables', () => {
  it('keep keys apart, also from U+FFFD', async () => {
    await shell(String.raw`ctl put $'id/\xfe' $'\xbc\xd7'; ctl put $'id/\xff' ''; ctl put id/� �`);
    expect(await stored('id/\xfe')).toEqual(bytes('\xbc\xd7'));
    expect(await stored('id/\xef\xbf\xbd')).toEqual(Buffer.from('\ufffd'));
    expect(await shell(String.raw`ctl get id/ $'id/\xff' --keys-only; ctl del $'id/\xff'`)).toBe(
      'id/\xef\xbf\xbd\n\nid/\xfe\n\n1\n',
    );
  });

  it('name the key of a watch', async () => {
    const { header } = await client.kv.put(bytes('w\xfe'), '\ufeffv');
    const watch = `watch --rev=${header?.revision}`;
    const show = `-- sh -c 'printenv ETCD_WATCH_VALUE; exit 1'`;
    for (const line of [
      String.raw`ctl ${watch} $'w\xfe' ${show}`,
      String.raw`ETCDCTL_WATCH_KEY=$'w\xfe' ctl ${watch} ${show}`,
    ]) {
      expect(await shell(line)).toContain('PUT\nw\xfe\n\xef\xbb\xbfv\n"\\ufeffv"\n');
    }
  });

  it('name permissions and quotas, and the keys of a lease are shown', async () => {
    const grant = String.raw`ctl role add b; ctl role grant-permission b read $'\xfd' --prefix`;
    expect(await shell(`${grant}; ctl role get b`)).toContain('[\xfd, \xfe) (prefix \xfd)');
    expect(await shell(String.raw`ctl quota set $'\xfd' --max-keys=9`)).toContain('"\\xfd"');
    const { id } = await client.leases.grant(600);
    await client.kv.put(bytes('l\xff'), '', { lease: id });
    expect(await shell(`ctl lease timetolive ${id.toString(16)} --keys`)).toContain('([l\xff])');
  });

  it.each([
    String.raw`ctl user add $'ada:\xfcsecret'`,
    String.raw`ctl user add ada --new-user-password $'\xfcsecret'`,
    String.raw`ETCDCTL_USER=$'ada:\xfcsecret' ctl get k`,
    String.raw`ctl lock $'\xff' true`,
    String.raw`ctl watch k -- echo $'\xff'`,
    String.raw`ETCDCTL_API=2 ETCDCTL_CMD set k $'\xff'`,
    String.raw`printf '\xff' | ETCDCTL_API=2 ETCDCTL_CMD --no-sync set k`,
  ])('are refused where only text will do: %s', async (line) => {
    const v2 = `${rig.tool.commandLine} --endpoints=${rig.server.endpoint}`;
    const output = await shell(line.replace('ETCDCTL_CMD', v2));
    expect(output).toContain('is not UTF-8');
    expect(output).not.toContain('secret');
  });
});

describe('a password', () => {
  const ROOT = ['--user', 'root:root'];
  const CHANGE = [...ROOT, 'user', 'passwd', 'ada'];
  const PIPED = [...CHANGE, '--interactive=false'];
  const expectPassword = (password: string) =>
    rig.out(['--user', 'ada', '--password', password, 'user', 'get', 'ada']);

  beforeAll(async () => {
    for (const name of ['root', 'ada']) await client.auth.userAdd(name, name);
    await client.auth.userGrantRole('root', 'root');
    await client.auth.enable();
  });

  it.each([
    ['no-line-end', 'no-line-end'],
    ['windows\r\n', 'windows'],
    ['\ufeffmarked\r', 'marked'],
    ['two words\n', 'two words'],
    [utf16('上密码\r\n'), '上密码'],
  ])('is piped whole: %j', async (stdin, password) => {
    await rig.out(PIPED, { stdin });
    await expectPassword(password);
  });

  it.each([
    ['', 'empty password'],
    ['\nsecret\n', 'empty password'],
    ['secret \n', 'white space'],
    ['sec\rret\n', 'control character'],
    [bytes('f\xfcr\n'), 'not UTF-8'],
    ['x'.repeat(5000), 'longer than'],
  ])('is refused: case %#', async (stdin, message) => {
    expect(await rig.failure(PIPED, { stdin })).toEqual([128, expect.stringContaining(message)]);
  });

  it('is not empty because a variable is not set', async () => {
    expect((await rig.failure([...ROOT, 'user', 'add', 'bob:']))[1]).toContain('empty password');
  });

  it('is not shown by --debug', async () => {
    const { stderr } = await rig.run([
      '--debug',
      '--user=a:secret',
      '--password=secret',
      'get',
      'k',
    ]);
    expect(stderr).toContain('ETCDCTL_USER=a:[hidden]');
    expect(stderr).not.toContain('secret');
  });

  it('leaves the rest of a pipe to the next reader', async () => {
    await rig.out(CHANGE, { stdin: ' twice \n twice ' });
    await expectPassword(' twice ');
    const stdin = 'root\n\nput k v\n\n\n';
    expect(await rig.out(['--user', 'root', 'txn'], { stdin })).toBe('Password: \nSUCCESS\n\nOK\n');
    const change = `ctl ${PIPED.join(' ')}`;
    await shell(String.raw`printf 'one\ntwo\n' | { ${change}; ${change}; }`);
    await expectPassword('two');
  });

  describe.runIf(isLinux)('at a terminal', () => {
    async function type(first: string, second?: string) {
      const command = `exec ${etcdctl} ${CHANGE.join(' ')}`;
      const env = { ...process.env, TERM: 'xterm' };
      const tool = new RunningTool(spawn('script', ['-qec', command, '/dev/null'], { env }));
      await tool.whenShown('Password of ada: ');
      tool.process.stdin.write(first);
      if (second !== undefined) {
        await tool.whenShown('confirmation: ');
        tool.process.stdin.write(second);
      }
      return await tool.ended;
    }

    it('is edited, and not shown', async () => {
      expect((await type('hix\x7fdden\r', 'oops\x15hidden\r')).stdout).not.toContain('dden');
      await expectPassword('hidden');
    });

    it('is pasted twice at once, and survives Ctrl-C and Ctrl-D', async () => {
      expect((await type('pasted\rpasted\r')).status).toBe(0);
      expect((await type('half\x03')).status).toBe(130);
      expect((await type('\x04')).stdout).toContain('empty password');
      await expectPassword('pasted');
    });
  });
});
