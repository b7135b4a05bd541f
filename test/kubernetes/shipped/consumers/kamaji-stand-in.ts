// Does with a DataStore what Kamaji's controller does for a tenant, by its source
// (internal/datastore/etcd.go, internal/resources/datastore, internal/builders/controlplane).

import { ok } from 'node:assert';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { EtcdClient } from '../../../../client/client.ts';
import type { Json } from '../../../../operator/kube/decode.ts';
import type { Workspace } from '../workspace.ts';
import { ApiServerPods } from './api-server-pods.ts';
import { readSecret } from './recipe.ts';

/** Like Kamaji, it signs with the first certificate of ca.crt, and fails if the key differs. */
const SIGN = `openssl req -newkey rsa:2048 -nodes -keyout server.key -subj "/O=system:masters/CN=$TENANT" |
  openssl x509 -req -CA ca.crt -CAkey ca.key -days 3650 -out server.crt \
    -extfile <(printf 'extendedKeyUsage=clientAuth,serverAuth,codeSigning\\nkeyUsage=digitalSignature\\nauthorityKeyIdentifier=keyid')`;

export class KamajiStandIn {
  readonly #space: Workspace;
  readonly #store: Json;
  /** The CAs with which each tenant's certificate was issued. */
  readonly #issuedWith = new Map<string, string>();
  #issued = 0;

  /** `store` is the spec of the DataStore. */
  constructor(space: Workspace, store: Json) {
    this.#space = space;
    this.#store = store;
  }

  /** Lets a cluster without Kamaji accept a DataStore. */
  static async defineDataStore(space: Workspace): Promise<void> {
    const name = 'datastores.kamaji.clastix.io';
    const openAPIV3Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
    await space.rig.kube.createOnce('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
      metadata: { name },
      spec: {
        group: 'kamaji.clastix.io',
        scope: 'Cluster',
        names: { kind: 'DataStore', plural: 'datastores' },
        versions: [{ name: 'v1alpha1', served: true, storage: true, schema: { openAPIV3Schema } }],
      },
    });
    await space.kubectl('wait', '--for=condition=Established', `crd/${name}`);
  }

  async addTenant(name: string): Promise<ApiServerPods> {
    await this.asRoot(async ({ auth }) => {
      await auth.userAdd(name, undefined);
      await auth.roleAdd(name);
      await auth.roleGrantPermission(name, { key: `/${name}/`, prefix: true, type: 'readwrite' });
      await auth.userGrantRole(name, name);
    });
    await this.#space.secret(`${name}-datastore`, {});
    await this.#issue(name);
    return await ApiServerPods.create(this.#space, name, {
      flags: [
        '--etcd-compaction-interval=0',
        `--etcd-prefix=/${name}`,
        `--etcd-servers=${this.#store.endpoints.map((each) => `https://${each}`)}`,
        '--etcd-cafile=/etcd/ca.crt',
        '--etcd-certfile=/etcd/server.crt',
        '--etcd-keyfile=/etcd/server.key',
      ],
      volumes: [{ name: 'etcd', secret: { secretName: `${name}-datastore` } }],
    });
  }

  /** Reissues the certificate and rolls the tenant if the CAs have changed. Says if it did. */
  async reconcile(tenant: ApiServerPods): Promise<boolean> {
    if (!(await this.#issue(tenant.name))) return false;
    await tenant.restart(`certificate ${this.#issued}`);
    return true;
  }

  /** Connects anew each time. This machine has no cluster DNS, so it looks up the Service. */
  async asRoot<T>(use: (client: EtcdClient) => Promise<T>): Promise<T> {
    const { certificateAuthority, clientCertificate } = this.#store.tlsConfig;
    const [serverName, port] = this.#store.endpoints[0].split(':');
    const { rig, core } = this.#space;
    const { subsets } = await rig.kube.get(`${core}/endpoints/${serverName.split('.')[0]}`);
    const client = new EtcdClient({
      endpoints: subsets[0].addresses.map(({ ip }) => `https://${ip}:${port}`),
      tls: {
        ca: await this.#content(certificateAuthority.certificate),
        cert: await this.#content(clientCertificate.certificate),
        key: await this.#content(clientCertificate.privateKey),
        serverName,
      },
    });
    return await use(client).finally(() => client.close());
  }

  async #issue(tenant: string): Promise<boolean> {
    const { certificate, privateKey } = this.#store.tlsConfig.certificateAuthority;
    const ca = await this.#content(certificate);
    if (this.#issuedWith.get(tenant) === ca) return false;
    const { rig, core } = this.#space;
    const folder = mkdtempSync(join(rig.folder, `${tenant}-`));
    writeFileSync(join(folder, 'ca.crt'), ca);
    writeFileSync(join(folder, 'ca.key'), await this.#content(privateKey));
    await this.#space.shell(`TENANT=${tenant}\n${SIGN}`, folder);
    const files = ['ca.crt', 'server.crt', 'server.key'];
    const entries = files.map((file) => [file, readFileSync(join(folder, file), 'utf8')]);
    await rig.kube.patch(`${core}/secrets/${tenant}-datastore`, {
      stringData: Object.fromEntries(entries),
    });
    this.#issuedWith.set(tenant, ca);
    this.#issued += 1;
    return true;
  }

  async #content({ secretReference: { namespace, name, keyPath } }: Json): Promise<string> {
    const text = (await readSecret(this.#space, name))[keyPath];
    ok(namespace === this.#space.namespace && text, `no ${keyPath} in ${namespace}/${name}`);
    return text;
  }
}
