// Goal: the kubectl plugin shows what is there, changes what it says, and runs etcdctl as the root
// of the cluster. Method: the program itself, a real member with users, a server that speaks the
// Kubernetes API, and a small program in the place of kubectl, which forwards a port as it does. A
// failure means a person who cannot get at a cluster in trouble.

import { execFile } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { podSelector } from '../../../operator/api/labels.ts';
import { PROGRAMS } from '../../support/programs.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';
import { FakeApiServer, type StoredObject } from '../kube/fake-api-server.ts';

const CLUSTERS = '/apis/etcd-ts.io/v1alpha1/namespaces/db/etcdclusters';
const MEMBERS = '/apis/etcd-ts.io/v1alpha1/namespaces/db/etcdmembers';
const CORE = '/api/v1/namespaces/db';
const PASSWORD = 'open sesame';

/** What kubectl does for `port-forward pod/NAME`, with the real member behind it. */
const KUBECTL = (port: number): string => `#!${process.execPath}
const net = require('node:net');
const server = net.createServer((near) => {
  const far = net.connect(${port}, '127.0.0.1');
  for (const socket of [near, far]) socket.on('error', () => {});
  near.pipe(far).pipe(near);
});
server.listen(0, '127.0.0.1', () => {
  console.log('Forwarding from 127.0.0.1:' + server.address().port + ' -> 2379');
});
`;

let folder: string;
let member: ServerProcess;
let api: FakeApiServer;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-ts-plugin-'));
  member = await ServerProcess.start(['--bcrypt-cost=4']);
  const client = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
  await client.kv.put('greeting', 'hello');
  await client.auth.userAdd('root', PASSWORD);
  await client.auth.roleAdd('root');
  await client.auth.userGrantRole('root', 'root');
  await client.auth.enable();
  client.close();
  writeFileSync(join(folder, 'kubectl'), KUBECTL(member.clientPort));
  chmodSync(join(folder, 'kubectl'), 0o755);
  api = new FakeApiServer();
  writeFileSync(join(folder, 'config'), kubeconfig(await api.start()));
  putObjects();
});

afterAll(async () => {
  await api.stop();
  await member.remove();
  rmSync(folder, { recursive: true });
});

function kubeconfig(server: string): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'here',
    contexts: [{ name: 'here', context: { cluster: 'here', user: 'me', namespace: 'db' } }],
    clusters: [{ name: 'here', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'me', user: {} }],
  });
}

function putObjects(): void {
  api.put(CLUSTERS, {
    apiVersion: 'etcd-ts.io/v1alpha1',
    kind: 'EtcdCluster',
    metadata: { name: 'main' },
    spec: { replicas: 2, auth: { enabled: true, rootSecretRef: { name: 'root' } } },
    status: {
      readyReplicas: 2,
      authEnabled: true,
      members: [
        {
          name: 'main-a',
          id: '1f',
          role: 'Leader',
          phase: 'Voter',
          healthy: true,
          version: '3.7.1',
          dbSizeBytes: 0,
        },
        { name: 'main-b', id: '2f', role: 'Voter', phase: 'Voter', healthy: true },
      ],
      conditions: [
        { type: 'Ready', status: 'True', reason: 'AllMembersReady', message: '2 members' },
        { type: 'Protected', status: 'False', reason: 'BudgetDisabled', message: '' },
      ],
    },
  });
  const spec = { clusterName: 'main' };
  api.put(MEMBERS, { kind: 'EtcdMember', metadata: { name: 'main-b' }, spec });
  for (const [day, phase] of ['Succeeded', 'Succeeded', 'Failed'].entries()) {
    const metadata = { name: `day-${day}`, creationTimestamp: `2026-12-1${day}T00:00:00Z` };
    const path = MEMBERS.replace('etcdmembers', 'etcdbackups');
    api.put(path, { kind: 'EtcdBackup', metadata, spec, status: { phase } });
  }
  const password = Buffer.from(PASSWORD).toString('base64');
  api.put(`${CORE}/secrets`, { kind: 'Secret', metadata: { name: 'root' }, data: { password } });
  const env = [{ name: 'TOKEN', value: 'hush' }];
  api.put(`${CORE}/pods`, {
    kind: 'Pod',
    metadata: { name: 'main-a', labels: podSelector('main') },
    spec: { nodeName: 'node1', containers: [{ name: 'etcd', env }] },
  });
}

async function run(...args: readonly string[]): Promise<string> {
  const { KUBERNETES_SERVICE_HOST: _, ...env } = process.env;
  const { stdout } = await promisify(execFile)(process.execPath, [PROGRAMS.plugin, ...args], {
    cwd: folder,
    env: {
      ...env,
      KUBECONFIG: join(folder, 'config'),
      PATH: `${folder}${delimiter}${env['PATH'] ?? ''}`,
    },
  });
  return stdout;
}

function stored(path: string): StoredObject | undefined {
  return api.objects.get(path);
}

it('draws a cluster, and marks what is not as it should be', async () => {
  const text = await run('status', 'main');
  expect(text).toContain('main  2 of 2 ready');
  expect(text).toMatch(/├─ main-a {2}Leader .* <16 MiB .*node1/);
  expect(text).toContain('└─ main-b  Voter');
  expect(text).toContain('  Ready=True  AllMembersReady: 2 members');
  expect(text).toContain('! Protected=False  BudgetDisabled');
  expect(text).toContain('! backup day-2  Failed\n  backup day-1  Succeeded\n  Ready');
});

it('runs etcdctl with the password of root, and leaves nothing behind', async () => {
  expect(await run('run', 'main', '--', 'get', 'greeting')).toBe('greeting\nhello\n');
  const left = readdirSync(tmpdir()).filter((name) => name.startsWith('kubectl-etcd-ts-'));
  expect(left).toEqual([]);
  await expect(run('run', 'main', '--', 'get')).rejects.toMatchObject({ code: 128 });
});

it('serves --cluster through forwarded ports, and fails for a member that it leaves out', async () => {
  const failure = await run('run', 'main', '--', 'scrub', '--cluster').catch((error) => error);
  expect(failure).toMatchObject({ code: 1, stderr: expect.stringMatching(/left out.*main-b/) });
  expect(failure.stdout).toMatch(/^No damage on etcd member.*\n$/);
  expect(failure.stdout).not.toContain(member.endpoint);
});

it('lets a cluster sleep, and wakes it with as many members', async () => {
  await run('hibernate');
  expect(stored(`${CLUSTERS}/main`)).toMatchObject({ spec: { replicas: 0 } });
  await run('wake');
  expect(stored(`${CLUSTERS}/main`)).toMatchObject({ spec: { replicas: 2 } });
});

it('removes the member that is named, and asks for one fewer', async () => {
  await run('remove', 'main-b');
  expect(stored(`${MEMBERS}/main-b`)).toBeUndefined();
  expect(stored(`${CLUSTERS}/main`)).toMatchObject({ spec: { replicas: 1, paused: false } });
});

it('asks the operator for a backup like those of the schedule, and for a recovery', async () => {
  const spec = { clusterName: 'main', bucket: { volume: { claimName: 'backups' } } };
  const schedule = { kind: 'EtcdBackupSchedule', metadata: { name: 'hourly' } };
  api.put(CLUSTERS.replace('etcdclusters', 'etcdbackupschedules'), {
    ...schedule,
    spec: { backup: spec },
  });
  await run('backup', 'main');
  const backups = [...api.objects].filter(([path]) => /\/etcdbackups\/(?!day-)/.test(path));
  expect(backups.map(([, backup]) => backup['spec'])).toEqual([spec]);
  await run('recover', 'main', '--wait=false');
  const annotations = { 'etcd-ts.io/recover-quorum': 'auto' };
  expect(stored(`${CLUSTERS}/main`)).toMatchObject({ metadata: { annotations } });
  await expect(run('restore', 'main', 'hourly-1')).rejects.toMatchObject({ code: 128 });
});

it('writes a report without secrets', async () => {
  await run('report', 'main', '-o', 'report');
  const files = readdirSync(join(folder, 'report'));
  expect(files).toContain('cluster.json');
  const text = files.map((file) => readFileSync(join(folder, 'report', file), 'utf8')).join('\n');
  expect(text).toContain('AllMembersReady');
  expect(text).toContain('TOKEN');
  expect(text).not.toContain('hush');
  expect(text).not.toContain(PASSWORD);
  expect(text).not.toContain(Buffer.from(PASSWORD).toString('base64'));
});

it('completes its commands for kubectl', async () => {
  expect(await run('__complete', 'hi')).toMatch(/^hibernate\t/);
});
