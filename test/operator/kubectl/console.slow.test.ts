// Goal: one command leads to the console of a cluster that requires client certificates, and
// `restart` ends with its roll. Method: the program, a real member with the operator's
// certificates, and a small program in the place of kubectl. A failure means a console that cannot
// be reached, or one that anybody on the machine can.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import { issueCertificate, type KeyPair } from '../../../operator/certificates/issue.ts';
import { buildCertificates } from '../../../operator/specs/certificates.ts';
import { clusterContext } from '../../../operator/specs/context.ts';
import { bundleConsole } from '../../../scripts/bundle-console.ts';
import { exampleCluster } from '../../support/cluster-examples.ts';
import { freePort } from '../../support/free-ports.ts';
import { ROOT } from '../../support/paths.ts';
import { ServerProcess } from '../../support/server-process.ts';
import { PluginRig } from './plugin-rig.ts';

const SPEC = { tls: { client: { auto: true } } };
const READY = {
  observedGeneration: 2,
  encrypted: ['client'],
  members: [{ name: 'main-a', role: 'Leader', healthy: true }],
  conditions: [{ type: 'Ready', status: 'True' }],
};

const rig = new PluginRig();
// The member reads the console's page at its start, and `npm test` comes before any build.
beforeAll(() => bundleConsole(ROOT));
beforeAll(() => rig.start());
afterAll(() => rig.stop());

/** A member with a console that requires the client certificate, behind a stand-in kubectl. */
async function startMember(): Promise<ServerProcess> {
  const cluster = { ...exampleCluster(SPEC), metadata: { name: 'main', namespace: 'db' } };
  const context = clusterContext(cluster, resolveSpec(SPEC), '3.7.1', 'cluster.local');
  const pairs = new Map<string, KeyPair>();
  for (const template of buildCertificates(context)) {
    const { name } = template.metadata;
    const authority = pairs.get(template.authority ?? '');
    const pair = await issueCertificate(template, authority, Date.now());
    pairs.set(name, pair);
    const files = {
      'tls.crt': pair.certificate,
      'tls.key': pair.key,
      'ca.crt': authority?.certificate,
    };
    const data: Record<string, string> = {};
    for (const [file, content = ''] of Object.entries(files)) {
      writeFileSync(join(rig.folder, `${name}.${file}`), content);
      data[file] = Buffer.from(content).toString('base64');
    }
    rig.api.put('/api/v1/namespaces/db/secrets', { kind: 'Secret', metadata: { name }, data });
  }
  const port = await freePort();
  const kubectl = `#!${process.execPath}
if (!process.argv.join(' ').endsWith('port-forward pod/main-a --address=127.0.0.1 :2390')) process.exit(1);
console.log('Forwarding from 127.0.0.1:${port} -> 2390');
setInterval(() => {}, 1000);
`;
  writeFileSync(join(rig.folder, 'kubectl'), kubectl, { mode: 0o755 });
  const server = join(rig.folder, 'main-server-tls');
  const flags = [
    `--listen-console-urls=https://:${port}`,
    `--cert-file=${server}.tls.crt`,
    `--key-file=${server}.tls.key`,
    `--trusted-ca-file=${server}.ca.crt`,
    '--client-cert-auth',
  ];
  return await ServerProcess.start(flags, 'https');
}

it('turns the console on, and serves it to whoever has the URL', async () => {
  const member = await startMember();
  onTestFinished(() => member.remove());
  rig.put(READY, SPEC);
  expect((await rig.run('console main')).errors).toContain('add --enable');
  const { code, lines } = await rig.run('console main --enable', async (line, interrupt) => {
    const url = /http:\S+/.exec(line)?.[0];
    if (url === undefined) return;
    const opened = await fetch(url, { redirect: 'manual' });
    const [cookie = ''] = opened.headers.get('set-cookie')?.split(';') ?? [];
    const ask = (path: string, headers: object, body: string = '{}'): Promise<Response> =>
      fetch(new URL(path, url), {
        method: 'POST',
        body,
        headers: { 'x-etcd-console': 'read', ...headers },
      });
    expect(await (await ask('/api/session', { cookie })).json()).toMatchObject({ revision: 1 });
    const watch = await ask('/v3/watch', { cookie }, '{"create_request":{"key":"YQ=="}}');
    const first = await watch.body?.getReader().read();
    expect(Buffer.from(first?.value ?? []).toString()).toContain('"created":true');
    expect((await ask('/api/session', {})).status).toBe(403);
    expect((await ask('/api/session', { cookie: `${cookie.slice(0, -1)}x` })).status).toBe(403);
    interrupt();
  });
  expect([code, lines.at(-1)]).toEqual([0, 'press Ctrl-C to stop']);
  const extraArgs = ['--listen-console-urls=https://:2390'];
  expect(rig.cluster).toMatchObject({ spec: { options: { extraArgs } } });
});

it("does not turn it on for etcd's own image", async () => {
  rig.put(READY, { image: { repository: 'gcr.io/etcd-development/etcd' } });
  expect((await rig.run('console main --enable')).errors).toContain('has no console');
});

it.each([
  ['Converged', 0, 'main is restarted'],
  ['OutsideWindow', 0, '--now'],
  ['RollHalted', 1, 'RollHalted'],
])('restart ends when the roll says %s', async (reason, code, said) => {
  rig.put({ ...READY, observedGeneration: 1 });
  const ended = await rig.run('restart main', (line) => {
    if (line !== 'waiting for the operator') return;
    expect(JSON.stringify(rig.cluster)).toContain('kubectl.kubernetes.io/restartedAt');
    const ready = { type: 'Ready', status: reason === 'Converged' ? 'True' : 'False' };
    rig.put({ ...READY, conditions: [ready, { type: 'Progressing', reason }] });
  });
  expect(ended.code).toBe(code);
  expect(`${ended.lines.at(-1)}${ended.errors}`).toContain(said);
});

it('restart --now names the generation that does not wait', async () => {
  rig.put(READY);
  await rig.run('restart main --now --wait=false');
  const annotations = { 'etcd-ts.io/ignore-window': '2' };
  expect(rig.cluster).toMatchObject({ metadata: { annotations } });
});
