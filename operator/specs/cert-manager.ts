// Builds the cert-manager Certificates: one for each member port, and a client certificate for
// `root`.
import { DEFAULTS } from '../api/defaults.ts';
import { fingerprint } from '../api/hash.ts';
import { ANNOTATION_APPLIED_HASH, clusterLabels } from '../api/labels.ts';
import { issuedNames } from '../api/tls.ts';
import type { CertificateRequest } from '../model/cert-manager.ts';
import { clientNames, memberNames } from './certificates.ts';
import { type ClusterContext, ownerOf } from './context.ts';
import { CERTIFICATE_HOURS, REVISIONS_KEPT } from './limits.ts';

const SERVER_USAGES = ['digital signature', 'server auth', 'client auth'];
const CLIENT_USAGES = ['digital signature', 'client auth'];
const ADDRESS = /^[0-9.]+$|:/;

export function buildRequests(context: ClusterContext): readonly CertificateRequest[] {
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
      request(context, names.server, { issuerRef, ...subject }),
      request(context, names.client, { issuerRef, commonName: 'root', usages: CLIENT_USAGES }),
    );
  }
  if (peer?.certManager !== undefined) {
    const { issuerRef } = peer.certManager;
    const dnsNames = memberNames(context);
    requests.push(request(context, names.peer, { issuerRef, dnsNames, usages: SERVER_USAGES }));
  }
  return requests;
}

interface Wanted {
  readonly issuerRef: { readonly name: string; readonly kind?: string; readonly group?: string };
  readonly commonName?: string;
  readonly dnsNames?: readonly string[];
  readonly ipAddresses?: readonly string[];
  readonly usages: readonly string[];
}

function request(
  context: ClusterContext,
  name: string,
  { issuerRef, ...subject }: Wanted,
): CertificateRequest {
  const labels = clusterLabels(context.name, 'tls');
  const { kind = DEFAULTS.issuerKind, group = DEFAULTS.issuerGroup } = issuerRef;
  const spec = {
    secretName: name,
    issuerRef: { name: issuerRef.name, kind, group },
    ...subject,
    duration: `${CERTIFICATE_HOURS}h`,
    // Renew after two thirds of the lifetime, like the operator's own certificates.
    renewBefore: `${CERTIFICATE_HOURS / 3}h`,
    privateKey: { algorithm: 'ECDSA', size: 256, rotationPolicy: 'Always' },
    revisionHistoryLimit: REVISIONS_KEPT,
    secretTemplate: { labels },
  } as const;
  return {
    apiVersion: 'cert-manager.io/v1',
    kind: 'Certificate',
    metadata: {
      name,
      namespace: context.namespace,
      labels,
      annotations: { [ANNOTATION_APPLIED_HASH]: fingerprint(spec) },
      ownerReferences: ownerOf(context),
    },
    spec,
  };
}
