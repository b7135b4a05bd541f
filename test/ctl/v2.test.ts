// Goal: scripts that were written for ETCDCTL_API=2 find their commands. Method: command lines as
// etcdctl 3.5 reads them, then the program against a real server. That its output is etcd's is
// shown by test/compat/transcripts/v2-etcdctl.txt. A failure means that such a script breaks.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseAnywhere, parseLeading } from '../../ctl/v2/go-flags.ts';
import { FlagSet, type FlagSpec } from '../../lib/command-line/flag-set.ts';
import { ServerProcess } from '../support/server-process.ts';
import { Tool } from '../support/tool-process.ts';

const SPECS: readonly FlagSpec[] = [
  { name: 'ttl', kind: 'int', initial: '0', usage: '' },
  { name: 'recursive', short: 'r', kind: 'bool', initial: 'false', usage: '' },
];

describe('flags of a command', () => {
  it.each<[string, string, number, boolean]>([
    ['--ttl 5 k v', 'k v', 5, false],
    ['k v -ttl=5 -r', 'k v', 5, true],
    ['-r k --recursive', 'k --recursive', 0, true],
    ['k -- --ttl', 'k --ttl', 0, false],
    ['k -1', 'k -1', 0, false],
    ['-r=false k', 'k', 0, false],
  ])('%s', (line, rest, ttl, isRecursive) => {
    const flags = new FlagSet(SPECS);
    expect(parseAnywhere(flags, line.split(' ')).join(' ')).toBe(rest);
    expect([flags.int('ttl'), flags.bool('recursive')]).toEqual([ttl, isRecursive]);
  });

  it.each([
    ['--nosuch', 'flag provided but not defined: -nosuch'],
    ['--ttl', 'flag needs an argument: -ttl'],
    ['--ttl=x', 'invalid value "x" for flag -ttl: parse error'],
    ['-r=x', 'invalid boolean value "x" for -r: parse error'],
  ])("are refused in Go's words: %s", (line, message) => {
    expect(() => parseLeading(new FlagSet(SPECS), [line])).toThrow(message);
  });
});

describe('the program', () => {
  let server: ServerProcess;
  let tool: Tool;

  beforeAll(async () => {
    [server, tool] = await Promise.all([
      ServerProcess.start(['--enable-v2']),
      Tool.make('etcdctl'),
    ]);
  });

  afterAll(async () => {
    tool.remove();
    await server.remove();
  });

  async function run(...args: readonly string[]): Promise<string> {
    const env = { ETCDCTL_API: '2', ETCDCTL_ENDPOINTS: `http://${server.endpoint}` };
    const patient = ['--timeout=2m', '--total-timeout=2m'];
    const { status, stdout, stderr } = await tool.run([...patient, ...args], { env });
    return `${status} ${stdout}${stderr}`;
  }

  it('sets, lists and watches keys, and finds them again after a crash', async () => {
    expect(await run('set', 'a/b', '1', '--ttl', '600')).toBe('0 1\n');
    await server.kill();
    await server.restart();
    expect(await run('get', 'a/b')).toBe('0 1\n');
    expect(await run('ls', '-r', '-p')).toBe('0 /a/\n/a/b\n');
    expect(await run('watch', '-r', '--after-index', '1', '/')).toBe('0 [set] /a/b\n1\n');
    expect(await run('mk', 'a/b', '2')).toMatch(/^4 Error: {2}105: Key already exists \(\/a\/b\)/);
    expect(await run('cluster-health')).toContain('cluster is healthy\n');
  });
});
