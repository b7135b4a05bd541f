// The S3 server that the samples name: https://minio.storage.svc:9000, with a private CA. It runs
// on this machine, behind a Service without a selector. Azurite starts on demand, in the same way.

import { once } from 'node:events';
import {
  type AddressInfo,
  connect,
  createServer as createRelay,
  type Server as Relay,
} from 'node:net';
import { pipeline } from 'node:stream';
import { createServer, type Server } from 'node:tls';
import { type Azurite, startAzurite } from '../../support/azurite.ts';
import { S3Server } from '../../support/s3-server.ts';
import type { Kube } from '../kube.ts';
import { Authority } from './authority.ts';

const HOST = 'minio.storage.svc';
const PORT = 9000;
export const S3_ENDPOINT: string = `https://${HOST}:${PORT}`;
const AZURE_HOST = 'azurite.storage.svc';
export const AZURE_ORIGIN: string = `https://${AZURE_HOST}:${PORT}`;

/** On what the suite creates outside a namespace, so that it can be removed again. */
export const SHIPPED_LABELS = { 'etcd-ts.test/shipped': 'true' };

export class ObjectStore {
  /** The data of a Secret for `credentialsSecretRef`, and of one for `caSecretRef`. */
  readonly keys: Readonly<Record<string, string>>;
  readonly ca: Readonly<Record<string, string>>;
  readonly #server: S3Server;
  readonly #front: Server;
  #azurite: Promise<Azurite> | undefined;
  #relay: Relay | undefined;

  private constructor(server: S3Server, front: Server, ca: string) {
    this.keys = server.credentials;
    this.ca = { 'ca.crt': ca };
    this.#server = server;
    this.#front = front;
  }

  static async start(kube: Kube, address: string): Promise<ObjectStore> {
    const server = await S3Server.start('127.0.0.1', ['etcd-backups', 'etcd-archive']);
    const files = await (await Authority.create('storage')).issue('minio', [HOST]);
    const front = createServer({ cert: files['tls.crt'], key: files['tls.key'] }, (socket) => {
      const inner = connect(Number(new URL(server.url).port), '127.0.0.1');
      // Pods end in the middle of requests.
      pipeline(socket, inner, socket, () => {});
    });
    await kube.create('/api/v1/namespaces', {
      metadata: { name: 'storage', labels: SHIPPED_LABELS },
    });
    await publish(kube, 'minio', front, address);
    return new ObjectStore(server, front, files['ca.crt']);
  }

  azurite(kube: Kube): Promise<Azurite> {
    this.#azurite ??= startAzurite([AZURE_HOST]).then(async (azurite) => {
      this.#relay = createRelay((socket) =>
        pipeline(socket, connect(azurite.port, '127.0.0.1'), socket, () => {}),
      );
      await publish(kube, 'azurite', this.#relay, (this.#front.address() as AddressInfo).address);
      return azurite;
    });
    return this.#azurite;
  }

  async stop(): Promise<void> {
    this.#relay?.close();
    await (await this.#azurite)?.stop();
    this.#front.close();
    await this.#server.stop();
  }
}

async function publish(kube: Kube, name: string, server: Relay, ip: string): Promise<void> {
  await once(server.listen(0, ip), 'listening');
  const { port } = server.address() as AddressInfo;
  const metadata = { name };
  await kube.create('/api/v1/namespaces/storage/services', {
    metadata,
    spec: { ports: [{ port: PORT }] },
  });
  await kube.create('/api/v1/namespaces/storage/endpoints', {
    metadata,
    subsets: [{ addresses: [{ ip }], ports: [{ port }] }],
  });
}
