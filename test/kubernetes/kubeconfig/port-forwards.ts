// Reaches the members of any cluster: a loopback port for each Pod, whose connections each get a
// port forward of their own. `kubectl port-forward` would end all connections to a Pod when one of
// them is reset, so that calls would fail which the member did not drop.
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { KubeConfig, PortForward } from '@kubernetes/client-node';
import { PORTS } from '../../../operator/api/names.ts';
import type { MemberRef } from '../world.ts';

export class PortForwards {
  readonly #forward: PortForward;
  /** By namespace and name. */
  readonly #servers = new Map<string, Server>();

  /** For the cluster of the environment's KUBECONFIG. */
  constructor() {
    const config = new KubeConfig();
    config.loadFromDefault();
    this.#forward = new PortForward(config);
  }

  /** "http://127.0.0.1:40321"; undefined until the port is open. */
  urlOf(member: MemberRef): string | undefined {
    const key = `${member.namespace}/${member.name}`;
    const server = this.#servers.get(key) ?? this.#listen(member);
    this.#servers.set(key, server);
    const address = server.address() as AddressInfo | null;
    return address === null ? undefined : `http://127.0.0.1:${address.port}`;
  }

  /** Open connections end with their Pods. */
  closeAll(namespace: string): void {
    for (const [key, server] of this.#servers) {
      if (!key.startsWith(`${namespace}/`)) continue;
      this.#servers.delete(key);
      server.close();
    }
  }

  #listen(member: MemberRef): Server {
    return createServer({ noDelay: true }, (socket) => {
      socket.on('error', () => socket.destroy());
      this.#relay(member, socket).catch(() => socket.destroy());
    }).listen(0, '127.0.0.1');
  }

  async #relay({ namespace, name }: MemberRef, socket: Socket): Promise<void> {
    const ports = [PORTS.client];
    const inner = await this.#forward.portForward(namespace, name, ports, socket, null, socket);
    if (socket.destroyed) return inner.close();
    inner.on('close', () => socket.end());
    socket.on('close', () => inner.close());
  }
}
