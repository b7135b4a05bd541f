// Members in network namespaces of their own, routed through that of this process, which must be a
// new one. Rules on forwarded packets therefore touch peers only, and clients reach every member.

import { ok } from 'node:assert';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { EtcdClient } from '../../../client/index.ts';
import { DnsServer } from '../../support/dns-server.ts';
import { expect } from '../../support/failure.ts';
import { MemberProcess } from '../../support/member-process.ts';
import { TIED } from '../../support/tied.ts';
import { delay, retried } from '../../support/until.ts';
import { Sidecar } from './sidecar.ts';

const ROUTER = '10.9.0.1';

/** The credentials of all clients, also in the Go programs. */
export const ROOT = { user: 'root', password: 'secret' };

export const RECOVERY_MS = 60_000;
export const REQUEST = { timeoutMs: 5000 };

export interface Host {
  readonly name: string;
  readonly address: string;
  readonly endpoint: string;
  readonly peerUrl: string;
  readonly client: EtcdClient;
  /** Carries the peers' connections to it, if the site has sidecars. */
  readonly sidecar: Sidecar | undefined;
  /** A command that runs a program there. */
  readonly enter: readonly string[];
}

export class Site {
  readonly hosts: Host[] = [];
  readonly dns: DnsServer;
  readonly #folder: string;
  readonly #processes: Map<Host, MemberProcess> = new Map();
  readonly #stopped: Set<Host> = new Set();

  private constructor(folder: string, dns: DnsServer) {
    this.#folder = folder;
    this.dns = dns;
  }

  static async create(folder: string, size: number, hasSidecars: boolean): Promise<Site> {
    ok(Object.keys(networkInterfaces()).length === 0, 'a site needs namespaces of its own');
    writeFileSync(join(folder, 'resolv.conf'), `nameserver ${ROUTER}\n`);
    sh(`ip link set lo up; ip address add ${ROUTER}/32 dev lo; echo 1 >/proc/sys/net/ipv4/ip_forward
      mount --bind '${folder}/resolv.conf' /etc/resolv.conf`);
    const site = new Site(folder, await DnsServer.start(ROUTER, 53));
    for (let number = 1; number <= size; number++) await site.#addHost(number, hasSidecars);
    return site;
  }

  /** Starts a member, and starts it again a second after each exit. */
  async supervise(
    host: Host,
    bin: string,
    cluster: readonly Host[],
    args: string[],
  ): Promise<void> {
    for (;;) {
      const launched = new MemberProcess({
        ...{ dataDir: join(this.#folder, host.name), clientPort: 2379, peerPort: 2380 },
        ...{ bin, prefix: [...TIED, ...host.enter] },
        args: [
          `--name=${host.name}`,
          `--listen-client-urls=http://${host.endpoint}`,
          `--advertise-client-urls=http://${host.endpoint}`,
          `--listen-peer-urls=http://${host.address}:2380`,
          `--initial-advertise-peer-urls=${host.peerUrl}`,
          `--initial-cluster=${cluster.map(({ name, peerUrl }) => `${name}=${peerUrl}`)}`,
          '--bcrypt-cost=4',
          ...args,
        ],
      });
      this.#processes.set(host, launched);
      await launched.exited;
      do await delay(1000);
      while (this.#stopped.has(host));
    }
  }

  /** Ends a member, which stays down until `heal`. */
  stop(host: Host, signal: NodeJS.Signals): void {
    this.#stopped.add(host);
    process.kill(this.#processes.get(host).pid, signal);
  }

  /** Waits until every voter takes writes and all agree. */
  leaderOf(voters: readonly Host[]): Promise<Host> {
    const find = async () => {
      await Promise.all(
        voters.map(({ client }) => client.kv.put('leader', '', { timeoutMs: 2000 })),
      );
      const all = await Promise.all(voters.map(({ client }) => client.maintenance.status(REQUEST)));
      expect(new Set(all.map((status) => status.leader)).size === 1, 'the members disagree');
      return voters[all.findIndex((status) => status.header.memberId === status.leader)];
    };
    return retried('a leader', find, RECOVERY_MS);
  }

  saveLogs(): void {
    for (const [{ name }, { log }] of this.#processes) {
      writeFileSync(join(this.#folder, `${name}.log`), log);
    }
  }

  /** Drops the packets from one host to another. Undefined stands for every peer. */
  drop(from: Host | undefined, to: Host | undefined): void {
    const ends = `${from ? `-s ${from.address}` : ''} ${to ? `-d ${to.address}` : ''}`;
    sh(`iptables -A FORWARD ${ends} -j DROP`);
  }

  /**
   * Kills a member, and resolves when it runs again. Peers and clients find its ports closed until
   * `heal`, so the time of its return does not depend on how fast a process starts.
   */
  async killAndHide(host: Host): Promise<void> {
    const reject = '-p tcp --syn -j REJECT --reject-with tcp-reset';
    sh(`iptables -A FORWARD -s ${host.address} ${reject}; iptables -A FORWARD -d ${host.address} ${reject}
      iptables -A OUTPUT -d ${host.address} ${reject} --dport 2379`);
    const { pid, exited } = this.#processes.get(host);
    process.kill(pid, 'SIGKILL');
    await exited;
    const ask = async () => (await fetch(`http://${host.address}:2380/version`)).json();
    await retried(`the restart of ${host.name}`, ask, RECOVERY_MS);
  }

  heal(): void {
    sh('iptables -F');
    this.#stopped.clear();
    this.dns.isSilent = () => false;
    for (const { sidecar } of this.hosts) sidecar?.heal();
  }

  async #addHost(number: number, hasSidecar: boolean): Promise<void> {
    const [command, ...args] = [...TIED, 'unshare', '--net', 'sh', '-c', 'echo; exec sleep 1h'];
    const holder = spawn(command, args, { stdio: ['ignore', 'pipe', 'ignore'] });
    await once(holder.stdout, 'data');
    const [name, address, gateway] = [`m${number}`, `10.9.${number}.2`, `10.9.${number}.1`];
    const enter = ['nsenter', `--net=/proc/${holder.pid}/ns/net`];
    sh(`ip link add name ${name} type veth peer name eth0 netns ${holder.pid}
      ip address add ${gateway}/24 dev ${name}; ip link set dev ${name} up
      ${enter.join(' ')} sh -ec 'ip link set lo up; ip address add ${address}/24 dev eth0
        ip link set eth0 up; ip route add default via ${gateway}'`);
    this.dns.addresses.set(`${name}.test`, hasSidecar ? gateway : address);
    const endpoint = `${address}:2379`;
    this.hosts.push({
      ...{ name, address, endpoint, enter, peerUrl: `http://${name}.test:2380` },
      client: new EtcdClient({ endpoints: [endpoint], credentials: ROOT }),
      sidecar: hasSidecar ? new Sidecar(gateway, address) : undefined,
    });
  }
}

export async function enableAuth({ auth }: EtcdClient): Promise<void> {
  await auth.roleAdd('root');
  await auth.userAdd(ROOT.user, ROOT.password);
  await auth.userGrantRole(ROOT.user, 'root');
  await auth.enable();
}

function sh(script: string): void {
  execFileSync('sh', ['-ec', script]);
}
