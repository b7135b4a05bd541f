// Starts gRPC proxies as processes in front of a member.
import { EtcdClient } from '../../client/client.ts';
import { EtcdCommand } from './etcd-command.ts';
import { freePort } from './free-ports.ts';
import { PATIENT } from './server-process.ts';

export interface ProxyProcess {
  readonly command: EtcdCommand;
  readonly address: string;
  readonly client: EtcdClient;
}

export class Proxies {
  readonly #open: ProxyProcess[] = [];

  /** Resolves when the proxy serves clients. */
  async start(endpoint: string, args: readonly string[] = []): Promise<ProxyProcess> {
    const address = `127.0.0.1:${await freePort()}`;
    const command = new EtcdCommand([
      ...['grpc-proxy', 'start', '--listen-addr', address, '--endpoints', endpoint],
      ...['--advertise-client-url', address, ...args],
    ]);
    const client = new EtcdClient({ endpoints: [address], ...PATIENT });
    const proxy = { command, address, client };
    this.#open.push(proxy);
    await command.whenShown('started gRPC proxy');
    return proxy;
  }

  async stop(): Promise<void> {
    for (const { client, command } of this.#open.splice(0)) {
      client.close();
      await command.stop();
    }
  }
}

/** One of the proxy's own metrics. */
export async function proxyMetric(address: string, name: string): Promise<number> {
  const page = await (await fetch(`http://${address}/proxy/metrics`)).text();
  return Number(new RegExp(`^${name} (.*)$`, 'm').exec(page)?.[1]);
}
