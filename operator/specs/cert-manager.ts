// Builds the cert-manager Certificates: one for each member port, and a client certificate for
// `root`.
import { DEFAULTS } from '../api/defaults.ts';
import { fingerprint } from '../api/hash.ts';
import { ANNOTATION_APPLIED_HASH, clusterLabels } from '../api/labels.ts';
import type { ObjectMeta } from '../api/meta.ts';
import { issuedNames } from '../api/tls.ts';
import type { CertificateRequest } from '../model/cert-manager.ts';
import { clientNames, memberNames } from './certificates.ts';
import { type ClusterContext, ownerOf } from './context.ts';
import { CERTIFICATE_LIFETIME_MS, REVISIONS_KEPT } from './limits.ts';

const SERVER_USAGES = ['digital signature', 'server auth', 'client auth'];
export const CLIENT_USAGES: readonly string[] = ['digital signature', 'client auth'];
const ADDRESS = /^[0-9.]+$|:/;

export function buildRequests(
  context: ClusterContext,
  serialOf?: (name: string) => string | undefined,
): readonly CertificateRequest[] {
  const request = (name: string, wanted: WantedCertificate): CertificateRequest => {
    const [labels, serialNumber] = [clusterLabels(context.name, 'tls'), serialOf?.(name)];
    const metadata = {
      name,
      namespace: context.namespace,
      labels,
      ownerReferences: ownerOf(context),
    };
    const subject = serialNumber && { subject: { serialNumber } };
    return buildRequest(metadata, { ...wanted, ...subject }, CERTIFICATE_LIFETIME_MS);
  };
  const { client, peer } = context.spec.tls;
  const names = issuedNames(context.name);
  const requests: CertificateRequest[] = [];
  if (client?.certManager !== undefined) {
    const { issuerRef } = client.certManager;
    const all = [...new Set([...clientNames(context), ...(client.names ?? [])])];
    const subject = {
      dnsNames: all.filter((name) => !ADDRESS.test(name)),
      ipAddresses: all.filter((name) => ADDRESS.test(name)),
      usages: SERVER_USAGES,
    };
    requests.push(
      request(names.server, { issuerRef, ...subject }),
      request(names.client, { issuerRef, commonName: 'root', usages: CLIENT_USAGES }),
    );
  }
  if (peer?.certManager !== undefined) {
    const { issuerRef } = peer.certManager;
    const dnsNames = memberNames(context);
    requests.push(request(names.peer, { issuerRef, dnsNames, usages: SERVER_USAGES }));
  }
  return requests;
}

export type WantedCertificate = Pick<
  CertificateRequest['spec'],
  'commonName' | 'subject' | 'uris' | 'dnsNames' | 'ipAddresses' | 'usages'
> & {
  readonly issuerRef: { readonly name: string; readonly kind?: string; readonly group?: string };
};

export function buildRequest(
  metadata: ObjectMeta,
  { issuerRef, ...subject }: WantedCertificate,
  lifetimeMs: number,
): CertificateRequest {
  const { kind = DEFAULTS.issuerKind, group = DEFAULTS.issuerGroup } = issuerRef;
  const hours = lifetimeMs / 3_600_000;
  const spec = {
    secretName: metadata.name,
    issuerRef: { name: issuerRef.name, kind, group },
    ...subject,
    duration: `${hours}h`,
    // Renew after two thirds of the lifetime, like the operator's own certificates.
    renewBefore: `${hours / 3}h`,
    privateKey: { algorithm: 'ECDSA', size: 256, rotationPolicy: 'Always' },
    revisionHistoryLimit: REVISIONS_KEPT,
    secretTemplate: { labels: metadata.labels ?? {} },
  } as const;
  return {
    apiVersion: 'cert-manager.io/v1',
    kind: 'Certificate',
    metadata: { ...metadata, annotations: { [ANNOTATION_APPLIED_HASH]: fingerprint(spec) } },
    spec,
  };
}
