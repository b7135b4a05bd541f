// A member in a cgroup of its own, with TLS, the audit log and an encrypted archive.

import { join } from 'node:path';
import { EtcdClient, readTlsFiles } from '../../../client/index.ts';
import { lastLines } from '../../support/attempt.ts';
import { Cgroup } from '../../support/cgroup.ts';
import { describe, MemberProcess } from '../../support/member-process.ts';
import { ROOT } from '../../support/paths.ts';

const TLS = join(ROOT, 'test/fixtures/tls');

export interface Site {
  readonly folder: string;
  readonly limitBytes: number;
  /** The flags and variables of the archive. */
  readonly archive: Readonly<Record<string, string>>;
  readonly credentials: Readonly<Record<string, string>>;
  /** A member ended without being told to. */
  readonly onDeath: (error: Error) => void;
}

export function connect(members: readonly LimitedMember[]): EtcdClient {
  return new EtcdClient({
    endpoints: members.map(({ url }) => url),
    tls: readTlsFiles({ ca: `${TLS}/ca.crt` }),
    requestTimeoutMs: 120_000,
    // Each client has a connection of its own.
    grpcOptions: { 'grpc.use_local_subchannel_pool': 1 },
  });
}

export class LimitedMember {
  readonly name: string;
  readonly url: string;
  readonly peerUrl: string;
  readonly cgroup: Cgroup;
  readonly #site: Site;
  readonly #ports: { readonly clientPort: number; readonly peerPort: number };
  #process: MemberProcess | undefined;

  constructor(site: Site, name: string, [clientPort = 0, peerPort = 0]: readonly number[]) {
    this.name = name;
    this.url = `https://127.0.0.1:${clientPort}`;
    this.peerUrl = `https://127.0.0.1:${peerPort}`;
    this.cgroup = new Cgroup(name, site.limitBytes);
    this.#site = site;
    this.#ports = { clientPort, peerPort };
  }

  get dataDir(): string {
    return join(this.#site.folder, this.name);
  }

  /** Does not wait until it serves. */
  start(cluster: readonly LimitedMember[], state: 'new' | 'existing'): void {
    const { archive, credentials, limitBytes, onDeath } = this.#site;
    const flags = {
      name: this.name,
      'listen-client-urls': this.url,
      'advertise-client-urls': this.url,
      'listen-peer-urls': this.peerUrl,
      'initial-advertise-peer-urls': this.peerUrl,
      'initial-cluster': cluster.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(),
      'initial-cluster-state': state,
      'cert-file': `${TLS}/server.crt`,
      'key-file': `${TLS}/server.key`,
      'peer-auto-tls': true,
      'quota-backend-bytes': 32 * limitBytes,
      'log-outputs': `stderr,${this.dataDir}.log`,
      'audit-log-path': `${this.dataDir}.audit`,
      ...archive,
    };
    const variables = Object.entries(credentials).map(([name, value]) => `${name}=${value}`);
    const started = new MemberProcess({
      ...this.#ports,
      dataDir: this.dataDir,
      prefix: [...this.cgroup.prefix, 'env', ...variables],
      args: Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
    });
    this.#process = started;
    void started.exited.then((exit) => {
      if (this.#process !== started) return;
      const how = `${describe(exit)} and ${this.cgroup.oomKills} OOM kills`;
      onDeath(new Error(`${this.name} ended with ${how}\n${lastLines(started.log, 5)}`));
    });
  }

  async kill(): Promise<void> {
    const running = this.#process;
    this.#process = undefined;
    await running?.kill();
  }
}
