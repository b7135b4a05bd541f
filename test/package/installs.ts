// Checks the ways to install from a checkout: the file of `npm pack`, and `npx --package`.
// Each must run a member outside the checkout.
import { strictEqual } from 'node:assert';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../support/free-ports.ts';
import { MemberProcess } from '../support/member-process.ts';
import { ROOT } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';

/** Packing compiles the checkout. */
const TIMEOUT_MS = 900_000;
const QUIET = ['--no-audit', '--no-fund', '--prefer-offline'];

const PROGRAM = `import { EtcdClient } from 'etcd-ts';
import { startEtcd } from 'etcd-ts/testing';
const etcd = await startEtcd();
for (const endpoints of [[etcd.url], [process.argv[2]]]) {
  const client = new EtcdClient({ endpoints });
  await client.kv.put('greeting', 'hello');
  client.close();
}
await etcd.stop();
`;

export async function checkInstalls(steps: Tally, folder: string): Promise<void> {
  let packed = '';
  await steps.run('npm pack in the checkout', async () => {
    packed = join(folder, 'packed');
    mkdirSync(packed, { recursive: true });
    packed = join(
      packed,
      (await run(ROOT, 'npm', 'pack', '--silent', '--pack-destination', packed)).trim(),
    );
    const project = mkdtempSync(join(folder, 'installed-'));
    writeFileSync(join(project, 'package.json'), '{ "private": true, "type": "module" }');
    await run(project, 'npm', 'install', ...QUIET, packed);
    return await useInstalled(project);
  });
  await steps.run('npx --package', async () => {
    const cwd = mkdtempSync(join(folder, 'npx-'));
    const npx = ['--yes', ...QUIET, `--package=${packed}`];
    // Installs it, which takes longer than a member may take to start.
    const bin = (await run(cwd, 'npx', ...npx, '--call', 'command -v etcd-ts')).trim();
    await withMember(cwd, bin, async (endpoint) => {
      const said = await run(
        cwd,
        'npx',
        ...npx,
        '--',
        'etcdctl-ts',
        `--endpoints=${endpoint}`,
        'put',
        'a',
        'b',
      );
      strictEqual(said, 'OK\n');
    });
    return '';
  });
}

/** Compiles and runs a program against the project's etcd-ts, and runs its member and tools. */
export async function useInstalled(project: string): Promise<string> {
  writeFileSync(join(project, 'program.ts'), PROGRAM.replace('process.argv[2]', "''"));
  writeFileSync(join(project, 'program.js'), PROGRAM);
  const types = [
    '--strict',
    '--noEmit',
    '--skipLibCheck',
    '--module',
    'nodenext',
    '--typeRoots',
    join(ROOT, 'node_modules/@types'),
    '--types',
    'node',
  ];
  await run(project, join(ROOT, 'node_modules/.bin/tsc'), ...types, 'program.ts');
  const bin = (name: string) => join(project, 'node_modules/.bin', name);
  await withMember(project, bin('etcd-ts'), async (endpoint) => {
    await run(project, process.execPath, 'program.js', endpoint);
    const get = [`--endpoints=${endpoint}`, 'get', 'greeting', '--print-value-only'];
    strictEqual(await run(project, bin('etcdctl-ts'), ...get), 'hello\n');
  });
  return (await run(project, bin('etcdutl-ts'), 'hashkv', 'data')).trim();
}

async function withMember(cwd: string, bin: string, use: (endpoint: string) => Promise<void>) {
  const [clientPort = 0, peerPort = 0] = await freePorts(2);
  const member = await MemberProcess.start({
    dataDir: join(cwd, 'data'),
    clientPort,
    peerPort,
    bin,
  });
  try {
    await use(member.endpoint);
  } finally {
    await member.stop();
  }
}

function run(cwd: string, command: string, ...args: readonly string[]): Promise<string> {
  return mustRun(command, args, { cwd, timeoutMs: TIMEOUT_MS });
}
