// The ways to start a cluster, and the proxies in front of one.
import { match, rejects, strictEqual } from 'node:assert';
import { DnsServer } from '../../support/dns-server.ts';
import { type Block, block, inline, read } from '../blocks.ts';
import { CERTIFICATES, Cluster, issueCertificates } from '../cluster.ts';
import { type Procedure, type Site, SWITCH } from '../site.ts';

const PAGE = 'docs/operations.md';
const FLAGS = block(PAGE, '--initial-cluster-state new');
const FILE = {
  check: block('docs/operations.md', 'check-config'),
  start: block('docs/zh-CN/first-hour.md', '--config-file'),
  gateway: block('docs/proxies.md', 'gateway start'),
  grpc: block('docs/proxies.md', 'grpc-proxy start'),
};
const SRV = {
  start: block(PAGE, '--discovery-srv'),
  client: inline(PAGE, 'etcdctl --discovery-srv'),
};
const REGISTRY = { size: block(PAGE, '_config/size'), start: block(PAGE, '--discovery-token') };
const TLS = {
  CERTIFICATES,
  start: block('docs/tls.md', '--peer-cert-file'),
  clients: block('docs/tls.md', 'auth enable'),
};

export const STARTS: readonly Procedure[] = [
  { name: 'start', isCluster: true, blocks: { FLAGS }, run: (site) => startBy(site, FLAGS) },
  { name: 'config-file', blocks: FILE, run: fromFiles },
  { name: 'discovery-srv', blocks: SRV, run: byDns },
  { name: 'discovery-token', blocks: REGISTRY, run: byRegistry },
  { name: 'tls', blocks: TLS, run: withTls },
];

async function startBy(site: Site, command: Block): Promise<void> {
  await Cluster.start(site, { start: (machine) => machine.follow(command, /ready to serve/) });
}

async function fromFiles(site: Site): Promise<void> {
  const file = 'docs/examples/infra1.yaml';
  const { first } = await Cluster.start(site, {
    start: async (machine) => {
      await machine.sh('cd /var; mkdir -p docs/examples');
      await machine.write(file, machine.own(read(file)));
      await machine.follow(FILE.check, /^name +file +infra\d$.*is valid/ms);
      await machine.follow(FILE.start, /ready to serve/);
    },
  });
  const proxy = await site.machine(5);
  for (const command of [FILE.gateway, FILE.grpc]) {
    await proxy.follow(command, async () => {
      await proxy.sh(
        `etcdctl --endpoints 127.0.0.1:23790 put line ${command.line}; systemctl stop etcd`,
      );
      strictEqual(await first.sh('etcdctl get line'), `line\n${command.line}\n`);
    });
  }
}

async function byDns(site: Site): Promise<void> {
  const dns = await DnsServer.start(SWITCH, 53);
  for (const [service, port] of [
    ['server', 2380],
    ['client', 2379],
  ] as const) {
    const targets = [1, 2, 3].map((n) => ({ port, target: `infra${n}.example.com` }));
    dns.services.set(`_etcd-${service}._tcp.example.com`, targets);
  }
  const machines = await Promise.all([1, 2, 3].map((n) => site.machine(n)));
  await Promise.all(machines.map((machine) => machine.follow(SRV.start, /ready to serve/)));
  await (await site.machine(5)).follow(SRV.client, /(?:, started, infra\d.*){3}/s);
}

async function byRegistry(site: Site): Promise<void> {
  const registry = await site.machine(9);
  await registry.type(
    'etcd --listen-client-urls http://10.0.0.9:2379 --advertise-client-urls http://10.0.0.9:2379',
  );
  await registry.follow(REGISTRY.size, /^OK/);
  await startBy(site, REGISTRY.start);
}

async function withTls(site: Site): Promise<void> {
  const machines = await Promise.all([1, 2, 3].map((n) => site.machine(n)));
  const [first] = machines;
  await issueCertificates(first);
  await Promise.all(machines.map((machine) => machine.follow(TLS.start, /ready to serve/)));
  await first.follow(TLS.clients, /(?:is healthy.*){3}Snapshot saved/s);
  await rejects(
    first.sh('ETCDCTL_CERT=infra1.crt ETCDCTL_KEY=infra1.key etcdctl get greeting'),
    /permission denied/,
  );
  const asPeer = (name: string): Promise<string> =>
    first.sh(
      `curl -fsS --cacert ca.crt --cert ${name}.crt --key ${name}.key https://10.0.0.2:2380/version`,
    );
  match(await asPeer('infra1'), /etcdserver/);
  await rejects(asPeer('root'));
}
