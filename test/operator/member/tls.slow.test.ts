// Goal: members that are started with the flags and the certificates of an encrypted cluster find
// each other and are asked by the operator. Method: two real members and what the operator would
// issue, with "localhost" in the place of names in cluster DNS. A failure means a cluster with
// spec.tls that never gets its second member.

import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import type { EtcdCluster } from '../../../operator/api/etcd-cluster.ts';
import { SURFACES } from '../../../operator/api/tls.ts';
import { fingerprintsOf } from '../../../operator/certificates/inspect.ts';
import { issueCertificate, type KeyPair } from '../../../operator/certificates/issue.ts';
import { EtcdMembers } from '../../../operator/member/etcd-members.ts';
import { parseLoaded } from '../../../operator/member/loaded-certificates.ts';
import type { MemberAct } from '../../../operator/model/action.ts';
import type { MemberAnswer, MemberEndpoint } from '../../../operator/model/observed.ts';
import { buildCertificates } from '../../../operator/specs/certificates.ts';
import { clusterContext, placeOf } from '../../../operator/specs/context.ts';
import { etcdArgs } from '../../../operator/specs/etcd-flags.ts';
import { tlsMounts, tlsVolumes } from '../../../operator/specs/tls-files.ts';
import { freePort } from '../../support/free-ports.ts';
import { PROGRAMS } from '../../support/programs.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';
import { FakeApiServer } from '../kube/fake-api-server.ts';

const CLUSTER: EtcdCluster = {
  apiVersion: 'etcd-ts.io/v1alpha1',
  kind: 'EtcdCluster',
  metadata: { name: 'main', namespace: 'db', uid: 'u1' },
  spec: { tls: { client: { auto: true }, peer: { auto: true } } },
};
const encrypted = clusterContext(CLUSTER, resolveSpec(CLUSTER.spec), '3.7.1', 'cluster.local');

interface Member {
  readonly name: string;
  readonly url: string;
  readonly secret: string;
  readonly peerUrl: string;
  readonly flags: readonly string[];
}

const started: ServerProcess[] = [];
const pairs = new Map<string, KeyPair & { readonly ca: string }>();
let folder: string;
let members: EtcdMembers;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-ts-tls-'));
  for (const template of buildCertificates(encrypted)) {
    const authority = pairs.get(template.authority ?? '');
    const names = template.names.length === 0 ? [] : [...template.names, 'localhost'];
    const pair = await issueCertificate({ ...template, names }, authority, Date.now());
    const ca = authority?.certificate ?? pair.certificate;
    pairs.set(template.metadata.name, { ...pair, ca });
  }
  const secretOf = new Map(
    tlsVolumes(encrypted).map(({ name, secret }) => [
      name,
      Reflect.get(Object(secret), 'secretName'),
    ]),
  );
  for (const { name, mountPath } of tlsMounts(encrypted)) {
    const pair = pairs.get(String(secretOf.get(name)));
    if (pair === undefined) throw new Error(`no certificate for ${name}`);
    mkdirSync(join(folder, mountPath), { recursive: true });
    writeFileSync(join(folder, mountPath, 'tls.crt'), pair.certificate);
    writeFileSync(join(folder, mountPath, 'tls.key'), pair.key);
    writeFileSync(join(folder, mountPath, 'ca.crt'), pair.ca);
  }
  const own = pairs.get('main-client-tls');
  const material = { ca: own?.ca ?? '', cert: own?.certificate ?? '', key: own?.key ?? '' };
  members = new EtcdMembers(() => material);
});

afterAll(async () => {
  members.close();
  for (const member of started) await member.remove();
  rmSync(folder, { recursive: true });
});

function printOf(secret: string): string | undefined {
  return fingerprintsOf(pairs.get(secret)?.certificate ?? '')[0];
}

async function memberAt(name: string, context = encrypted): Promise<Member> {
  const [client, peer, metrics] = [await freePort(), await freePort(), await freePort()];
  const flags = etcdArgs(context, placeOf(context, name))
    .filter((flag) => !flag.startsWith('--data-dir='))
    .map((flag) =>
      flag
        .replace(`${name}.main-peers.db.svc`, 'localhost')
        .replaceAll('0.0.0.0', '127.0.0.1')
        .replace('=/etc/', `=${folder}/etc/`)
        .replaceAll(':2379', `:${client}`)
        .replaceAll(':2380', `:${peer}`)
        .replace(':2381', `:${metrics}`),
    );
  const [url, peerUrl] = [`https://localhost:${client}`, `https://localhost:${peer}`];
  return { name, url, secret: 'db/main-client-tls', peerUrl, flags };
}

async function start({ flags }: Member, cluster: readonly Member[], state: string): Promise<void> {
  const list = cluster.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
  const initial = [`--initial-cluster=${list}`, `--initial-cluster-state=${state}`];
  started.push(await ServerProcess.start([...flags, ...initial], 'https'));
}

it('members start, are asked and join over TLS, and turn away who has no certificate', async () => {
  const soon = (): AbortSignal => AbortSignal.timeout(120_000);
  const [first, second] = [await memberAt('main-aaaaa'), await memberAt('main-bbbbb')];
  await start(first, [first], 'new');
  expect(await members.status(first, soon())).toMatchObject({ kind: 'answered' });
  await members.perform([first], { kind: 'memberAdd', peerUrl: second.peerUrl }, soon());
  await start(second, [first, second], 'existing');
  expect(await members.status(second, soon())).toMatchObject({ isLearner: true });
  const metrics = first.flags.find((flag) => flag.startsWith('--listen-metrics-urls='));
  const text = await (await fetch(`${metrics?.split('=')[1]}/metrics`)).text();
  const told = parseLoaded(text);
  expect(told.isTold).toBe(true);
  const prints = new Set(told.certificates.map(({ fingerprint }) => fingerprint));
  const files = ['client-ca', 'server-tls', 'peer-ca', 'peer-tls', 'peer-client-tls'];
  expect([...prints].sort()).toEqual(files.map((name) => printOf(`main-${name}`)).sort());
  expect(told.handshakes.map(({ issuer }) => issuer)).toContain(printOf('main-client-ca'));
  const stranger = new EtcdMembers(() => ({ ca: pairs.get('main-client-tls')?.ca ?? '' }));
  await expect(stranger.status(first, soon())).rejects.toThrow();
  stranger.close();
}, 300_000);

it('while TLS is turned on, members take both, and move one after the other', async () => {
  const soon = (): AbortSignal => AbortSignal.timeout(120_000);
  const opened = { ...encrypted, encrypted: [], opened: SURFACES };
  const [first, second] = [
    await memberAt('main-ccccc', opened),
    await memberAt('main-ddddd', opened),
  ];
  const plain = (member: Member): Member => ({
    ...member,
    url: member.url.replace('https:', 'http:'),
    peerUrl: member.peerUrl.replace('https:', 'http:'),
  });
  await start(first, [plain(first)], 'new');
  const endpoint = { name: first.name, url: plain(first).url };
  const act = (action: MemberAct): Promise<unknown> => members.perform([endpoint], action, soon());
  await act({ kind: 'memberAdd', peerUrl: plain(second).peerUrl });
  await start(second, [plain(first), plain(second)], 'existing');
  const { memberId: secondId } = await members.status(second, soon());
  const { memberId: firstId, clusterId } = await members.status(endpoint, soon());
  await expect
    .poll(
      async () => {
        await act({ kind: 'memberPromote', memberId: secondId });
        const { entries } = await members.memberList([first], clusterId, soon());
        return entries.filter(({ isLearner }) => !isLearner).length;
      },
      { timeout: 120_000 },
    )
    .toBe(2);
  // From here on each needs the other for every write.
  for (const [memberId, { peerUrl }] of [
    [secondId, second],
    [firstId, first],
  ] as const) {
    await act({ kind: 'memberUpdate', memberId, peerUrl });
  }
  const { entries } = await members.memberList([first], clusterId, soon());
  expect(entries.flatMap(({ peerUrls }) => peerUrls).sort()).toEqual(
    [first.peerUrl, second.peerUrl].sort(),
  );
  const metrics = first.flags.find((flag) => flag.startsWith('--listen-metrics-urls='));
  const url = `${metrics?.split('=')[1]}/metrics`;
  await expect
    .poll(
      async () => {
        const { lastCalls } = parseLoaded(await (await fetch(url)).text());
        const used = lastCalls.filter(({ atMs }) => atMs > 0);
        return used.map(({ surface, isSecure }) => `${surface} ${isSecure}`).sort();
      },
      { timeout: 120_000 },
    )
    .toEqual(['client false', 'client true', 'peer false', 'peer true']);
}, 300_000);

/** The leader's status comes last, as it does when the leader is the busiest member. */
class SlowLeader extends EtcdMembers {
  override async status(endpoint: MemberEndpoint, signal: AbortSignal): Promise<MemberAnswer> {
    const answer = await super.status(endpoint, signal);
    if (answer.memberId === answer.leaderId) await new Promise((done) => setTimeout(done, 300));
    return answer;
  }
}

it('operator and plugin promote at the leader when a certificate says who calls', async () => {
  const soon = (): AbortSignal => AbortSignal.timeout(120_000);
  const all = [await memberAt('main-eeeee'), await memberAt('main-fffff')];
  await Promise.all(all.map((member) => start(member, all, 'new')));
  const { ca = '', certificate: cert = '', key = '' } = pairs.get('main-client-tls') ?? {};
  const root = new EtcdClient({
    endpoints: all.map(({ url }) => url),
    tls: { ca, cert, key },
    ...PATIENT,
  });
  await root.auth.roleAdd('root');
  await root.auth.userAdd('root', 'secret');
  await root.auth.userGrantRole('root', 'root');
  await root.auth.enable();
  const joinOne = async (name: string): Promise<{ name: string; memberId: string }> => {
    const member = await memberAt(name);
    const add = { kind: 'memberAdd', peerUrl: member.peerUrl } as const;
    // Refused until the members have been connected for five seconds.
    // An addition whose answer is lost has happened all the same.
    await expect
      .poll(
        async () => {
          const refusal = await members.perform(all, add, soon()).catch(String);
          const listed = (await root.cluster.memberList()).members.flatMap((it) => it.peerUrls);
          return listed.includes(member.peerUrl) ? 'listed' : refusal;
        },
        { timeout: 120_000, interval: 500 },
      )
      .toBe('listed');
    all.push(member);
    await start(member, all, 'existing');
    return { name, memberId: (await members.status(member, soon())).memberId };
  };
  const learners = async (): Promise<number> =>
    (await root.cluster.memberList()).members.filter(({ isLearner }) => isLearner).length;

  const { memberId } = await joinOne('main-ggggg');
  const operator = new SlowLeader(() => ({ ca, cert, key }));
  do await operator.perform(all, { kind: 'memberPromote', memberId }, soon());
  while ((await learners()) > 0);
  operator.close();

  const learner = await joinOne('main-hhhhh');
  const answers = await Promise.all(all.slice(0, 3).map((each) => members.status(each, soon())));
  const leads = (index: number): number =>
    Number(answers[index]?.memberId === answers[index]?.leaderId);
  const endpoints = [0, 1, 2].sort((a, b) => leads(a) - leads(b)).map((at) => all[at]?.url);
  expect(await promoteByPlugin(learner, endpoints)).toContain('promoted');
  expect(await learners()).toBe(0);
  root.close();
}, 300_000);

/** As from a Pod, which calls the members by their own addresses. */
async function promoteByPlugin(
  { name, memberId }: { readonly name: string; readonly memberId: string },
  endpoints: readonly unknown[],
): Promise<string> {
  const api = new FakeApiServer();
  const cluster = { server: await api.start(), 'insecure-skip-tls-verify': true };
  const own = '/apis/etcd-ts.io/v1alpha1/namespaces/db';
  const status = {
    endpoints,
    encrypted: SURFACES,
    members: [{ name: 'main-eeeee', role: 'Voter', healthy: true }],
  };
  api.put(`${own}/etcdclusters`, { ...CLUSTER, metadata: { name: 'main' }, status });
  const spec = { clusterName: 'main' };
  const member = { kind: 'EtcdMember', metadata: { name }, spec, status: { memberID: memberId } };
  api.put(`${own}/etcdmembers`, member);
  const { ca = '', certificate = '', key = '' } = pairs.get('main-client-tls') ?? {};
  const data = { 'ca.crt': btoa(ca), 'tls.crt': btoa(certificate), 'tls.key': btoa(key) };
  const secret = { kind: 'Secret', metadata: { name: 'main-client-tls' }, data };
  api.put('/api/v1/namespaces/db/secrets', secret);
  const config = {
    'current-context': 'here',
    contexts: [{ name: 'here', context: { cluster: 'here', user: 'me', namespace: 'db' } }],
    clusters: [{ name: 'here', cluster }],
    users: [{ name: 'me', user: {} }],
  };
  writeFileSync(join(folder, 'config'), JSON.stringify(config));
  const env = { KUBECONFIG: join(folder, 'config'), KUBERNETES_SERVICE_HOST: '127.0.0.1' };
  try {
    const args = [PROGRAMS.plugin, 'promote', name];
    return (await promisify(execFile)(process.execPath, args, { env })).stdout;
  } finally {
    await api.stop();
  }
}
