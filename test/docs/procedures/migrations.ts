// From Go etcd and back: docs/migrate.md.
import { strictEqual } from 'node:assert';
import { dirname } from 'node:path';
import { debianEtcd } from '../../support/releases.ts';
import { until } from '../../support/until.ts';
import { type Block, block, read } from '../blocks.ts';
import { Cluster } from '../cluster.ts';
import type { Machine } from '../machine.ts';
import type { Procedure, Site } from '../site.ts';

const PAGE = 'docs/migrate.md';
const IN_PLACE = {
  check: block(PAGE, 'etcdutl check'),
  swap: block(PAGE, '# the old program'),
  to36: block(PAGE, 'downgrade enable 3.6'),
  to35: block(PAGE, 'downgrade enable 3.5'),
  back: block(PAGE, 'swap-back'),
};
const REPLACE = block(PAGE, 'member add new1');
/** Above the default, with which a new member would raise NOSPACE beside a large database. */
const QUOTA_BYTES = 8 * 2 ** 30;
const MIRROR = {
  copy: block('docs/operator/migration.md', 'make-mirror'),
  count: block('docs/operator/migration.md', '--count-only'),
};
const FLAGS = block('docs/operations.md', '--initial-cluster-state new')
  .text.replace('etcd ', '')
  .trim();
const prepare = async (): Promise<string> => dirname(await debianEtcd());

export const MIGRATIONS: readonly Procedure[] = [
  { name: 'swap', isCluster: true, blocks: IN_PLACE, prepare, run: inPlace },
  { name: 'replace', isCluster: true, blocks: { REPLACE }, prepare, run: byReplacing },
  { name: 'mirror', blocks: MIRROR, prepare, run: mirror },
];

function useServer(machine: Machine, folder: string): Promise<string> {
  return machine.sh(`ln -sf '${folder}/etcd' /usr/local/bin/etcd`);
}

function startGo(site: Site, go: string, flags = ''): Promise<Cluster> {
  return Cluster.start(site, {
    start: async (machine) => {
      await useServer(machine, go);
      await machine.type(`etcd ${machine.own(FLAGS)} ${flags}`);
    },
  });
}

async function inPlace(site: Site, go: string): Promise<void> {
  const cluster = await startGo(site, go);
  const { first } = cluster;
  const swapAll = async (commands: Block, folder: string): Promise<void> => {
    for (const machine of cluster.members) {
      await useServer(machine, folder);
      await machine.follow(commands, (output) => cluster.checkHashes(output), { '...': FLAGS });
      strictEqual(machine.log.includes('etcd-ts-version'), folder !== go);
    }
  };
  const restartAll = async (flag: string): Promise<void> => {
    for (const machine of cluster.members) {
      await machine.sh('systemctl stop etcd');
      await machine.type(`etcd ${machine.own(FLAGS)} ${flag}`);
    }
  };
  const hasVersion = (version: string) => (): Promise<unknown> =>
    cluster.each(async (machine) => {
      const tls = site.isSecure ? '--cacert ca.crt --cert root.crt --key root.key' : '';
      const answer = await machine.type(`curl -fsS ${tls} http://${machine.endpoint}/version`);
      strictEqual(JSON.parse(answer).etcdcluster, version);
    });

  // A file replaces the shell's variables, so it has to repeat those that ask for certificates.
  const security = ['client', 'peer'].map(
    (side) => `${side}-transport-security:
  cert-file: /etc/etcd/infra1.crt
  key-file: /etc/etcd/infra1.key
  trusted-ca-file: /etc/etcd/ca.crt
  client-cert-auth: true
`,
  );
  const settings = [read('docs/examples/infra1.yaml'), ...(site.isSecure ? security : [])];
  await first.write('/etc/etcd/config.yaml', settings.join(''));
  const urls = [
    '--listen-client-urls http://10.0.0.1:2379 --advertise-client-urls http://10.0.0.1:2379',
    '--listen-peer-urls http://10.0.0.1:2380 --initial-advertise-peer-urls http://10.0.0.1:2380',
  ];
  // The page abridges "a member's present settings", and certificates need an https URL.
  await first.follow(IN_PLACE.check, /InitialCorruptCheck/, {
    '--name infra1': `--name infra1 ${urls.join(' ')}`,
  });
  await swapAll(IN_PLACE.swap, '/opt/etcd-ts/bin');
  await restartAll('');
  await until('the cluster version rises', hasVersion('3.7.0'));
  await first.follow(IN_PLACE.to36, hasVersion('3.6.0'));
  await restartAll('--cluster-version-max 3.6');
  await first.follow(IN_PLACE.to35, hasVersion('3.5.0'));
  await swapAll(IN_PLACE.back, go);
}

async function byReplacing(site: Site, go: string): Promise<void> {
  const cluster = await startGo(site, go, `--quota-backend-bytes ${QUOTA_BYTES}`);
  const [old, ...others] = cluster.members;
  const added = await cluster.machine(11);
  const isReplaced = async (output: string): Promise<void> => {
    cluster.members = [...others, added];
    await cluster.checkHashes(output, 4);
    strictEqual((await cluster.client(added).maintenance.status()).dbSizeQuota, QUOTA_BYTES);
  };
  await added.follow(REPLACE, isReplaced, {
    '<id of new1>': () => cluster.id(added),
    '<id of infra1>': await cluster.id(old),
    '<leader>': async () => (await cluster.leader()).endpoint,
  });
}

async function mirror(site: Site, go: string): Promise<void> {
  const old = await startGo(site, go);
  const machine = await site.machine(5);
  await machine.sh('cat >> /etc/hosts', '10.0.0.1 old\n127.0.0.1 main-client.default.svc\n');
  // One self-signed certificate stands for the three files of the Secret.
  await machine.sh(`openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -subj /CN=root \\
  -addext subjectAltName=DNS:main-client.default.svc && cp tls.crt ca.crt`);
  const url = 'https://main-client.default.svc:2379';
  await machine.type(`etcd --listen-client-urls https://127.0.0.1:2379 --advertise-client-urls ${url} \\
  --cert-file tls.crt --key-file tls.key --trusted-ca-file ca.crt`);
  const ctl = `etcdctl --endpoints ${url} --cacert ca.crt --cert tls.crt --key tls.key`;
  const hasAllKeys = async (): Promise<void> => {
    await old.check();
    await old.stopWriting();
    const digest = "get --prefix '' | sha256sum";
    await until(
      'the copy',
      async () =>
        (await machine.sh(`${ctl} ${digest}`)) === (await old.first.sh(`etcdctl ${digest}`)),
    );
  };
  // It keeps its terminal.
  await machine.follow(MIRROR.copy, hasAllKeys, { 'key=tls.key': 'key=tls.key &' });
  await machine.follow(MIRROR.count, /("Count" : [1-9]\d*\n).*\1/s, {
    'kubectl etcd-ts run main --': ctl,
  });
}
