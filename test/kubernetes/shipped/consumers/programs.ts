// The page "Connect a program" with the real CoreDNS and Patroni. Each has only the Secret of its
// EtcdUser, on the README's cluster, and works through a replacement, a renewal, a roll, a
// deletion of the cluster and a restore, and through an upgrade and its rollback.

import {
  deepStrictEqual,
  doesNotMatch,
  match,
  notStrictEqual,
  rejects,
  strictEqual,
} from 'node:assert';
import { Resolver } from 'node:dns/promises';
import { load } from 'js-yaml';
import { issueCertificate } from '../../../../operator/certificates/issue.ts';
import type { Json } from '../../../../operator/kube/decode.ts';
import { PREVIOUS_RELEASE } from '../../../../operator/kubectl/added-fields.ts';
import { block, inline, read } from '../../../docs/blocks.ts';
import { builtRelease } from '../../../support/releases.ts';
import { until } from '../../../support/until.ts';
import { releaseImage } from '../../nodes/images.ts';
import { shellBlocks } from '../examples.ts';
import { useImageOf } from '../roll-back.ts';
import { nameOf, ours, STEP_MS, type Workspace } from '../workspace.ts';
import { COREDNS_IMAGE, corednsImage, PATRONI_IMAGE, patroniImage } from './program-images.ts';
import { readSecret } from './recipe.ts';

const PAGE = 'docs/operator/connect.md';
const SAMPLE = 'manifests/samples/three-members.yaml';
const WITH_USERS = '{"spec":{"auth":{"enabled":true}}}';
const DNS_PORT = 1053;
/** The operator renews it after half of this, and the kubelet needs up to two minutes. */
const BRIEF_MS = 360_000;

const PATRONI_CONFIG = `
name: first
restapi: { listen: "0.0.0.0:8008", connect_address: "patroni:8008" }
bootstrap: { dcs: { ttl: 30 }, initdb: [no-sync] }
postgresql:
  listen: 127.0.0.1:5432
  connect_address: patroni:5432
  data_dir: /tmp/data
  pgpass: /tmp/pgpass
  parameters: { unix_socket_directories: /tmp, jit: "off" }
  authentication: { superuser: { username: postgres }, replication: { username: replicator } }
`;

export async function runCoreDns(space: Workspace): Promise<string> {
  await createUsers(space, 'coredns');
  const resolvesNewRecord = await startCoreDns(space);
  await resolvesNewRecord();
  await checkDenial(space);
  await replaceLeader(space);
  await resolvesNewRecord();
  await comeBack(space, fromVolumes, resolvesNewRecord);
  await comeBack(space, withLateUser, resolvesNewRecord);
  await restore(space, resolvesNewRecord);

  const { 'tls.crt': first } = await readSecret(space, 'coredns-etcd');
  await space.shell(command('etcd-ts.io/renew', 'coredns'));
  await whenChanged(space, 'coredns-etcd', 'tls.crt', first);
  await roll(space);
  await resolvesNewRecord();
  await space.kubectl('delete', 'pod', 'coredns');
  await (await startCoreDns(space))();
  return '';
}

/** Resolves with a check that it works. */
async function startCoreDns(space: Workspace): Promise<() => Promise<void>> {
  await space.rig.loadImage(await corednsImage());
  const [plugin] = /^etcd \{.*?^\}/ms.exec(read(PAGE));
  const [{ env }] = load(block(PAGE, 'volumeMounts').text).spec.containers;
  const container = { image: COREDNS_IMAGE, command: ['coredns', '-conf', '/config/file'], env };
  const address = await startPod(space, 'coredns', container, `.:${DNS_PORT} {\n${plugin}\n}\n`);
  let count = 0;
  return async () => {
    count += 1;
    const host = `192.0.2.${count}`;
    await space.etcdctl('main', 'put', `/skydns/test/r${count}`, JSON.stringify({ host }));
    const resolver = new Resolver({ timeout: 2000, tries: 1 });
    resolver.setServers([`${address}:${DNS_PORT}`]);
    deepStrictEqual(await until('CoreDNS answers', () => resolver.resolve4(`r${count}.test`)), [
      host,
    ]);
  };
}

/** Resolves with a check that it works. */
async function startPatroni(space: Workspace): Promise<() => Promise<void>> {
  await space.rig.loadImage(await patroniImage());
  const { env } = load(block(PAGE, 'PATRONI_SCOPE').text);
  const container = { image: PATRONI_IMAGE, command: ['patroni', '/config/file'], env };
  const api = `http://${await startPod(space, 'patroni', container, PATRONI_CONFIG)}:8008`;
  let count = 0;
  return async () => {
    count += 1;
    const body = JSON.stringify({ mark: count });
    const writes = async () => (await fetch(`${api}/config`, { method: 'PATCH', body })).ok;
    await until('Patroni leads', async () => (await fetch(`${api}/primary`)).ok, STEP_MS / 2);
    await until('Patroni writes', writes);
    match(await space.etcdctl('main', 'get', '/service/pg/config'), new RegExp(`"mark":${count}`));
  };
}

export async function runPatroni(space: Workspace): Promise<string> {
  await createUsers(space, 'patroni');
  const { password } = await readSecret(space, 'patroni-etcd');
  await space.shell(command('"password":""', 'patroni'));
  await whenChanged(space, 'patroni-etcd', 'password', password);
  // The image takes long to build, and the certificate is brief.
  await patroniImage();
  const endMs = await shortenCertificate(space);
  const leadsAndWrites = await startPatroni(space);
  try {
    await leadsAndWrites();
    await replaceLeader(space);
    await leadsAndWrites();
    // The roll makes it connect again, which only the renewed certificate can.
    await until('its first certificate has expired', () => Date.now() > endMs, 2 * BRIEF_MS);
    await roll(space);
    await leadsAndWrites();
    doesNotMatch(await space.kubectl('logs', 'patroni'), /demot/i);
    await comeBack(space, fromVolumes, leadsAndWrites);
    await restore(space, leadsAndWrites);
  } catch (cause) {
    throw new Error(`${cause}\n${await space.kubectl('logs', 'patroni', '--tail=80')}`, { cause });
  }
  return '';
}

/** Both programs start beside the previous release, and neither is restarted. */
export async function runProgramsUpgrade(space: Workspace): Promise<string> {
  const [members = '', older = ''] = shellBlocks('upgrading.md', 'Rolling back');
  const [upgrade = ''] = shellBlocks('upgrading.md', 'Upgrading the operator');
  const goBack = async (): Promise<void> => {
    await space.shell(older, await builtRelease(PREVIOUS_RELEASE));
    await useImageOf(space, PREVIOUS_RELEASE);
  };
  try {
    await space.rig.loadImage(await releaseImage(PREVIOUS_RELEASE));
    await goBack();
    await space.kubectl('apply', '--filename', SAMPLE);
    await space.kubectl('patch', 'etcdcluster/main', '--type=merge', `--patch=${WITH_USERS}`);
    await createUsers(space, 'coredns', 'patroni');
    const checks = [await startCoreDns(space), await startPatroni(space)];
    const check = async (): Promise<void> => {
      await roll(space);
      for (const works of checks) await works();
      const { authEnabled, defaultCompaction } = await space.ready('main');
      deepStrictEqual([authEnabled, defaultCompaction], [true, undefined]);
    };
    for (const works of checks) await works();
    await space.shell(upgrade);
    await useImageOf(space, 'this checkout');
    await check();
    await space.shell(members);
    await goBack();
    await check();
    doesNotMatch(await space.kubectl('logs', 'patroni'), /demot/i);
    return '';
  } finally {
    await useImageOf(space, 'this checkout');
    await space.rig.kubectl.installOperator();
  }
}

/** A command of the manual, for another user. */
function command(words: string, user: string): string {
  return inline('docs/operator/users.md', words).text.replace('apisix', user);
}

/** Applies the README's cluster and the page's EtcdUsers at once. */
async function createUsers(space: Workspace, ...names: readonly string[]): Promise<void> {
  await space.kubectl('apply', '--filename', SAMPLE);
  await space.apply(names.map((name) => load(block(PAGE, `name: ${name}\n`).text)));
  await space.ready('main');
  for (const name of names) await space.condition('EtcdUser', name, 'Ready');
}

async function checkDenial(space: Workspace): Promise<void> {
  match(await space.shell(block(PAGE, 'status.conditions').text), /coredns-etcd/);
  const files = await readSecret(space, 'coredns-etcd');
  const { leader } = await space.ready('main');
  const etcdctl = ['exec', leader, '--', 'etcdctl', `--user=coredns:${files.password}`];
  await rejects(space.kubectl(...etcdctl, 'get', '--prefix', '/skydns'), /permission denied/);
  const show = block(PAGE, 'usage.denied').text;
  const denied = await until(
    'it is reported',
    async () => (await space.shell(show)) || undefined,
    STEP_MS,
  );
  strictEqual(denied.trim(), 'read "/skydns" to "/skydnt"');
}

/** Resolves with the Pod's address. */
async function startPod(space: Workspace, name: string, container: Json, file: string) {
  const { rig, core } = space;
  await rig.kube.createOnce(`${core}/configmaps`, { metadata: { name }, data: { file } });
  const volumes = [
    { name: 'etcd', secret: { secretName: `${name}-etcd` } },
    { name: 'config', configMap: { name } },
  ];
  const volumeMounts = volumes.map((each) => ({ name: each.name, mountPath: `/${each.name}` }));
  const containers = [{ name, ...container, volumeMounts }];
  const spec = { restartPolicy: 'Never', containers, volumes };
  await rig.kube.create(`${core}/pods`, { metadata: { name }, spec });
  const address = async () => (await rig.kube.get(`${core}/pods/${name}`)).status.podIP;
  return await until(`${name} has an address`, address, STEP_MS);
}

/** Gives Patroni a certificate that is not due yet, and resolves with the time when it expires. */
async function shortenCertificate(space: Workspace): Promise<number> {
  const ca = await readSecret(space, 'main-client-ca');
  const { certificate, key } = await issueCertificate(
    { commonName: '', names: [], metadata: {}, uses: ['clientAuth'], lifetimeMs: BRIEF_MS },
    { certificate: ca['tls.crt'], key: ca['tls.key'] },
    Date.now(),
  );
  const stringData = { 'tls.crt': certificate, 'tls.key': key };
  await space.rig.kube.patch(`${space.core}/secrets/patroni-etcd`, { stringData });
  return Date.now() + BRIEF_MS;
}

async function whenChanged(space: Workspace, secret: string, key: string, before: string) {
  const look = async () => ![before, ''].includes((await readSecret(space, secret))[key]);
  await until(`${key} of ${secret} changes within a minute`, look, 60_000);
}

async function replaceLeader(space: Workspace): Promise<void> {
  const { leader } = await space.ready('main');
  await space.kubectl('delete', 'etcdmember', leader, '--timeout=4m');
  const isWhole = async () =>
    (await space.ready('main')).members.every(({ name }) => name !== leader);
  await until(`${leader} is replaced`, isWhole, STEP_MS);
}

/** Deletes the cluster and lets `create` bring it back. The program is not restarted. */
async function comeBack(
  space: Workspace,
  create: (space: Workspace) => Promise<unknown>,
  works: () => Promise<void>,
): Promise<void> {
  const authority = async () => (await readSecret(space, 'main-client-ca'))['tls.crt'];
  const before = await authority();
  await space.kubectl('delete', '--filename', SAMPLE, '--cascade=foreground');
  await create(space);
  await space.ready('main');
  await space.condition('EtcdCluster', 'main', 'Authenticated');
  strictEqual(await authority(), before);
  await until('the program works again', () => works().then(() => true), STEP_MS);
}

async function restore(space: Workspace, works: () => Promise<void>): Promise<void> {
  const s3 = await space.s3({ bucket: 'etcd-backups' });
  await space.backUp('last', { clusterName: 'main', bucket: { s3 } });
  await comeBack(space, fromBackup, works);
}

function fromVolumes(space: Workspace): Promise<string> {
  return space.kubectl('apply', '--filename', SAMPLE);
}

/** As Flux does, applies the user only once the cluster is ready. */
async function withLateUser(space: Workspace): Promise<void> {
  await space.kubectl('delete', 'etcduser', 'coredns');
  await fromVolumes(space);
  await space.ready('main');
  await createUsers(space, 'coredns');
}

async function fromBackup(space: Workspace): Promise<void> {
  const bootstrap = { restore: { backupName: 'last' } };
  await space.create(ours('EtcdCluster', 'main', { replicas: 3, bootstrap }));
  const message = await space.reason('main', 'Progressing', 'VolumesAmbiguous');
  await space.shell(message.slice(message.indexOf('kubectl')));
}

async function roll(space: Workspace): Promise<void> {
  const uids = async () =>
    new Map((await space.voters('main')).map((pod) => [nameOf(pod), pod.metadata.uid]));
  const before = await uids();
  const { snapshotCount = 20_000 } =
    (await space.rig.kube.get(space.path('EtcdCluster', 'main'))).spec.options ?? {};
  const spec = { options: { snapshotCount: snapshotCount + 1 } };
  await space.rig.kube.patch(space.path('EtcdCluster', 'main'), { spec });
  await space.ready('main');
  for (const [name, uid] of await uids()) notStrictEqual(uid, before.get(name));
}
