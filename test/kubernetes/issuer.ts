// What stands for cert-manager: its API, as far as the operator uses it, and an issuer that
// signs what Certificates ask for, with an authority of its own. The API server refuses an apply
// with fields that this schema does not have, so that it is a check of the names, too. They are
// those of cert-manager 1.18: deploy/crds/crd-certificates.yaml.
import { issueCertificate, type KeyPair } from '../../operator/certificates/issue.ts';
import { type Json, recordAt, textAt } from '../../operator/kube/decode.ts';
import { until } from '../support/until.ts';
import type { Kube } from './kube.ts';

const API = '/apis/cert-manager.io/v1';
const POLL_MS = 500;
const LIFETIME_MS = 86_400_000;
const CALLERS = '127.0.0.1';

const TEXT = { type: 'string' };
const TEXTS = { type: 'array', items: TEXT };

const record = (properties: Json, required: readonly string[] = []): Json => ({
  type: 'object',
  properties,
  ...(required.length === 0 ? {} : { required }),
});

const CERTIFICATE_SPEC = record(
  {
    secretName: TEXT,
    issuerRef: record({ name: TEXT, kind: TEXT, group: TEXT }, ['name']),
    commonName: TEXT,
    subject: record({ serialNumber: TEXT }),
    uris: TEXTS,
    dnsNames: TEXTS,
    ipAddresses: TEXTS,
    usages: TEXTS,
    duration: TEXT,
    renewBefore: TEXT,
    privateKey: record({
      algorithm: { type: 'string', enum: ['RSA', 'ECDSA', 'Ed25519'] },
      size: { type: 'integer' },
      rotationPolicy: { type: 'string', enum: ['Never', 'Always'] },
    }),
    revisionHistoryLimit: { type: 'integer', format: 'int32' },
    secretTemplate: record({ labels: { type: 'object', additionalProperties: TEXT } }),
  },
  ['issuerRef', 'secretName'],
);

const DEFINITION: Json = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'certificates.cert-manager.io' },
  spec: {
    group: 'cert-manager.io',
    names: { kind: 'Certificate', listKind: 'CertificateList', plural: 'certificates' },
    scope: 'Namespaced',
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: {
          openAPIV3Schema: record({
            spec: CERTIFICATE_SPEC,
            status: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
          }),
        },
      },
    ],
  },
};

export async function hasCertManager(kube: Kube): Promise<boolean> {
  return await kube.list(`${API}/certificates`).then(
    () => true,
    () => false,
  );
}

export async function installCertManager(kube: Kube): Promise<void> {
  await kube.createOnce('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', DEFINITION);
  await until('Certificates are served', async () => {
    await kube.list(`${API}/certificates`);
    return true;
  });
}

/** Signs every Certificate of a namespace once, and again for another spec or authority. */
export class Issuer {
  readonly #kube: Kube;
  readonly #namespace: string;
  #authority: KeyPair | undefined;
  /** Names of Certificates that have been answered, by UID and generation. */
  readonly #answered: Map<string, string>;
  #timer: NodeJS.Timeout | undefined;

  constructor(kube: Kube, namespace: string) {
    this.#kube = kube;
    this.#namespace = namespace;
    this.#authority = undefined;
    this.#answered = new Map();
    this.#timer = undefined;
  }

  /** With a new authority; certificates with these names follow at once. */
  async start(renewed: RegExp = /./): Promise<void> {
    this.stop();
    const metadata = { name: 'issuer' };
    const wanted = { metadata, names: [], uses: ['sign'] as const, lifetimeMs: LIFETIME_MS };
    const commonName = `authority of ${Date.now()}`;
    this.#authority = await issueCertificate({ ...wanted, commonName }, undefined, Date.now());
    for (const [id, name] of this.#answered) if (renewed.test(name)) this.#answered.delete(id);
    this.#look();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  #look(): void {
    // What fails is tried again: the API server is busy, or was restarted.
    const answered = this.#answerAll().catch(() => {});
    void answered.then(() => {
      this.#timer = setTimeout(() => this.#look(), POLL_MS);
    });
  }

  async #answerAll(): Promise<void> {
    const path = `${API}/namespaces/${this.#namespace}/certificates`;
    for (const certificate of await this.#kube.list(path)) {
      const { uid, name } = namesOf(certificate);
      if (this.#answered.has(uid)) continue;
      await this.#write(recordAt(certificate, 'spec'));
      const conditions = [{ type: 'Ready', status: 'True', message: 'up to date' }];
      await this.#kube.patch(`${path}/${name}/status`, { status: { conditions } });
      this.#answered.set(uid, name);
    }
  }

  async #write(spec: Json): Promise<void> {
    const authority = this.#authority;
    if (authority === undefined) throw new Error('the issuer has not been started');
    const list = (name: string): readonly string[] =>
      Array.isArray(spec[name]) ? spec[name].map(String) : [];
    const secretName = textAt(spec, 'secretName') ?? '';
    const { certificate, key } = await issueCertificate(
      {
        metadata: { name: secretName },
        commonName: textAt(spec, 'commonName') ?? '',
        // Members here call from an address that has no name below the headless Service.
        names: [...list('dnsNames'), ...list('ipAddresses'), CALLERS],
        uses: list('usages').includes('server auth')
          ? ['serverAuth', 'clientAuth']
          : ['clientAuth'],
        lifetimeMs: LIFETIME_MS,
      },
      authority,
      Date.now(),
    );
    const files = { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': authority.certificate };
    const data = Object.entries(files).map(([name, text]) => [name, btoa(text)]);
    const path = `/api/v1/namespaces/${this.#namespace}/secrets`;
    const type = 'kubernetes.io/tls';
    const metadata = { name: secretName, labels: recordAt(spec, 'secretTemplate', 'labels') };
    const body = { metadata, type, data: Object.fromEntries(data) };
    await this.#kube.createOnce(path, { apiVersion: 'v1', kind: 'Secret', ...body });
    await this.#kube.patch(`${path}/${secretName}`, { data: body.data });
  }
}

function namesOf(object: Json): { readonly uid: string; readonly name: string } {
  const metadata = recordAt(object, 'metadata');
  return {
    uid: `${metadata['uid']} ${metadata['generation']}`,
    name: textAt(metadata, 'name') ?? '',
  };
}
