// Goal: members that know only a domain, or a token in a running etcd cluster, form one cluster;
// those that came too late are told so. Method: real members, a DNS server and a discovery cluster
// with TLS and users. A failure means that clusters started by discovery never come up.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { DnsServer } from '../../support/dns-server.ts';
import { type CommandOptions, EtcdCommand } from '../../support/etcd-command.ts';
import { freePort } from '../../support/free-ports.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

const READY = 'ready to serve client requests';
const TLS = resolve(import.meta.dirname, '../../fixtures/tls');

interface Place {
  readonly name: string;
  readonly client: string;
  readonly peerPort: number;
}

let folder: string;
const running: EtcdCommand[] = [];

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-ts-discovery-'));
});

afterEach(async () => {
  await Promise.all(running.splice(0).map((member) => member.stop()));
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function places(...names: readonly string[]): Promise<Place[]> {
  return await Promise.all(
    names.map(async (name) => ({
      name,
      client: `http://127.0.0.1:${await freePort()}`,
      peerPort: await freePort(),
    })),
  );
}

function start(place: Place, flags: readonly string[], options: CommandOptions = {}): EtcdCommand {
  const peer = `http://127.0.0.1:${place.peerPort}`;
  const member = new EtcdCommand(
    [
      ...['--name', place.name, '--data-dir', join(folder, `${place.name}-${place.peerPort}`)],
      ...['--listen-client-urls', place.client, '--advertise-client-urls', place.client],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
      ...flags,
    ],
    options,
  );
  running.push(member);
  return member;
}

async function memberNames(place: Place | undefined): Promise<readonly string[]> {
  await using client = new EtcdClient({ endpoints: [place?.client ?? ''], ...PATIENT });
  const { members } = await client.cluster.memberList();
  return members.map(({ name }) => name).sort();
}

describe('by the SRV records of a domain', () => {
  it('three members find each other, and a stranger is refused', async () => {
    const dns = await DnsServer.start();
    try {
      const three = await places('a', 'b', 'c');
      const targets = three.map(({ peerPort }) => ({ port: peerPort }));
      dns.services.set('_etcd-server-x._tcp.example.test', targets);
      const flags = ['--discovery-srv=example.test', '--discovery-srv-name=x'];
      const members = three.map((place) => start(place, flags, { nodeArgs: dns.nodeArgs }));
      await Promise.all(members.map((member) => member.whenShown(READY)));
      expect(await memberNames(three[0])).toEqual(['a', 'b', 'c']);

      const [stranger] = await places('stranger');
      if (stranger === undefined) throw new Error('no place');
      const { status, output } = await start(stranger, flags, { nodeArgs: dns.nodeArgs }).ended;
      expect(status).toBe(1);
      expect(output).toContain('cannot find local etcd member \\"stranger\\" in SRV records');
    } finally {
      await dns.close();
    }
  });
});

describe('by a token in a running cluster', () => {
  it('the first members to register form the cluster, the next one is refused', async () => {
    const registry = await ServerProcess.start(
      [
        ...['--cert-file', join(TLS, 'server.crt'), '--key-file', join(TLS, 'server.key')],
        ...['--trusted-ca-file', join(TLS, 'ca.crt'), '--client-cert-auth'],
      ],
      'https',
    );
    try {
      const flags = [
        ...['--discovery-token=t1', `--discovery-endpoints=https://${registry.endpoint}`],
        ...[`--discovery-cert=${join(TLS, 'client.crt')}`],
        ...[`--discovery-key=${join(TLS, 'client.key')}`],
        ...[`--discovery-cacert=${join(TLS, 'ca.crt')}`],
      ];
      const three = await places('a', 'b', 'late');
      const [a, b, late] = three;
      if (a === undefined || b === undefined || late === undefined) throw new Error('no place');
      const early = await start(a, flags).ended;
      expect(early.status).toBe(1);
      expect(early.output).toContain(
        'failed to join discovery cluster (discovery: size key not found)',
      );

      const { readTlsFiles } = await import('../../../client/tls.ts');
      const files = { ca: 'ca.crt', cert: 'client.crt', key: 'client.key' };
      const paths = Object.fromEntries(
        Object.entries(files).map(([kind, file]) => [kind, join(TLS, file)]),
      );
      await using client = new EtcdClient({
        endpoints: [`https://${registry.endpoint}`],
        tls: readTlsFiles(paths),
        ...PATIENT,
      });
      await client.kv.put('/_etcd/registry/t1/_config/size', '2');
      const first = start(a, flags);
      await first.whenShown('waiting for peers from discovery service');
      const second = start(b, flags);
      await Promise.all([first.whenShown(READY), second.whenShown(READY)]);
      expect(await memberNames(a)).toEqual(['a', 'b']);

      const refused = await start(late, flags).ended;
      expect(refused.status).toBe(1);
      expect(refused.output).toContain('(discovery: cluster is full)');
      expect(refused.output).not.toContain('register member itself');

      // A member with data does not ask again.
      await first.stop();
      await registry.kill();
      await start(a, flags).whenShown(READY);
    } finally {
      await registry.remove();
    }
  });
});
