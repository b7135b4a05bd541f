// The image's health check finds the member of its container from that member's own settings. A
// mount namespace stands for the container. A failure makes Compose wait for ever.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../support/free-ports.ts';
import { ROOT } from '../../support/paths.ts';
import { PROGRAMS } from '../../support/programs.ts';
import { run } from '../../support/run.ts';

const TLS = `${ROOT}/test/fixtures/tls`;
const listen = (url: string) => ['--listen-client-urls', url, `--advertise-client-urls=${url}`];
const mutual = (ca: string) => [
  ...listen('https://127.0.0.1:PORT'),
  ...[`--cert-file=${TLS}/server.crt`, `--key-file=${TLS}/server.key`],
  ...['--client-cert-auth', `--trusted-ca-file=${TLS}/${ca}.crt`],
];

/** Starts a member, and returns a function that runs the check beside it. */
async function start(flags: readonly string[], variables: Record<string, string> = {}) {
  const cwd = mkdtempSync(join(tmpdir(), 'etcd-ts-health-'));
  const [port, peerPort] = await freePorts(2);
  const fill = (text: string) => text.replaceAll('PORT', String(port));
  const [url, peer] = [`http://127.0.0.5:${port}`, `http://127.0.0.1:${peerPort}`];
  const file = {
    'listen-client-urls': url,
    'advertise-client-urls': url,
    'listen-peer-urls': peer,
  };
  writeFileSync(join(cwd, 'my etcd.yaml'), JSON.stringify(file));
  const env = { ...process.env, ...JSON.parse(fill(JSON.stringify(variables))) };
  const line = [process.execPath, PROGRAMS.etcd, `--listen-peer-urls=${peer}`, ...flags.map(fill)];
  const member = spawn('unshare', ['--mount', ...line], { cwd, env });
  const exited = once(member, 'exit');
  onTestFinished(async () => {
    member.kill('SIGKILL');
    await exited;
    rmSync(cwd, { recursive: true });
  });
  let log = '';
  member.stderr.on('data', (chunk) => {
    log += chunk;
  });
  // Testcontainers waits for this text.
  await expect.poll(() => log).toContain('"status":"SERVING"');
  const check = async () => {
    const script = [process.execPath, `${ROOT}/scripts/image/healthcheck.ts`];
    const { code, stdout } = await run('nsenter', ['-m', `-t${member.pid}`, ...script]);
    return `${code} ${stdout}`;
  };
  return { member, check };
}

describe.runIf(spawnSync('unshare', ['--mount', 'true']).status === 0)('the health check', () => {
  const url = 'https://127.0.0.1:PORT';
  it.each<[string, string[], Record<string, string>?]>([
    ['a file with a space in its relative name', ['--config-file', 'my etcd.yaml']],
    [
      'variables',
      ['--auto-tls'],
      { ETCD_LISTEN_CLIENT_URLS: url, ETCD_ADVERTISE_CLIENT_URLS: url },
    ],
    ['a host whitelist', [...listen('http://127.0.0.1:PORT'), '--host-whitelist=etcd.example']],
    ['a socket', listen('unix://localhost:PORT')],
    ['client certificates', mutual('ca')],
  ])('follows %s', async (_, flags, variables) => {
    const { check } = await start(flags, variables);
    await expect.poll(check).toMatch(/^0 200 .*"health":"true"/);
  });

  it('says that it has no certificate, and still fails for a hung member', async () => {
    const { member, check } = await start(mutual('stranger-ca'));
    await expect.poll(check).toMatch(/^0 .*accepts no certificate/);
    member.kill('SIGSTOP');
    expect(await check()).toMatch(/^1 https:/);
  });
});
