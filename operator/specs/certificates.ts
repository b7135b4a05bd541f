// Builds the templates of operator-issued certificates: for each port, a CA and the certificates
// that it signs. All members share one certificate per port, valid for every name under the
// headless Service, so that Pods differ only in names.
//
// Certificates from a user or cert-manager are copied into member Secrets with the same names.
//
//    client port   NAME-client-ca signs NAME-server-tls (members) and NAME-client-tls (clients)
//    peer port     NAME-peer-ca signs NAME-peer-tls (server side) and NAME-peer-client-tls (client side)
//
// Client certificates have no DNS names. etcd would verify a peer's names by reverse DNS lookup,
// which would require knowing the Kubernetes cluster's domain. etcd:
// client/pkg/transport/listener_tls.go checkCertSAN.
import { fingerprint } from '../api/hash.ts';
import { ANNOTATION_APPLIED_HASH, clusterLabels } from '../api/labels.ts';
import type { ObjectMeta } from '../api/meta.ts';
import { clientServiceName, headlessServiceName, MEMBER_PLACEHOLDER } from '../api/names.ts';
import { copiedSecrets, tlsSecretNames } from '../api/tls.ts';
import type { CertificateCopy, CertificateTemplate } from '../model/secrets.ts';
import { type ClusterContext, ownerOf } from './context.ts';
import { AUTHORITY_LIFETIME_MS, CERTIFICATE_LIFETIME_MS } from './limits.ts';

/** CAs come first. Ports with external certificates have no templates. */
export function buildCertificates(context: ClusterContext): readonly CertificateTemplate[] {
  const { client, peer } = context.spec.tls;
  const secrets = tlsSecretNames(context.name);
  return [
    ...(client?.auto === true
      ? [
          authority(context, secrets.clientCa),
          signed(context, secrets.server, {
            authority: secrets.clientCa,
            commonName: `${context.name}-server`,
            names: [...new Set([...clientNames(context), ...(client.names ?? [])])],
            // etcd's JSON gateway calls its own member with this one.
            uses: ['serverAuth', 'clientAuth'],
          }),
          signed(context, secrets.client, {
            authority: secrets.clientCa,
            // With authentication enabled, the common name is the etcd user.
            commonName: 'root',
            names: [],
            uses: ['clientAuth'],
          }),
        ]
      : []),
    ...(peer?.auto === true
      ? [
          authority(context, secrets.peerCa),
          signed(context, secrets.peer, {
            authority: secrets.peerCa,
            commonName: `${context.name}-peer`,
            names: memberNames(context),
            uses: ['serverAuth', 'clientAuth'],
          }),
          signed(context, secrets.peerClient, {
            authority: secrets.peerCa,
            commonName: `${context.name}-peer`,
            names: [],
            uses: ['clientAuth'],
          }),
        ]
      : []),
  ];
}

/**
 * Members use copies of external certificates, so that certificates and trusted CAs change in steps
 * even if the source changes all at once.
 */
export function buildCopies(context: ClusterContext): readonly CertificateCopy[] {
  return copiedSecrets(context.name, context.spec).map(({ source, name }) => ({
    source,
    metadata: metadataOf(context, name, fingerprint(source)),
  }));
}

/** The name that every member certificate must cover, since members call each other by it. */
export function memberWildcard({ name, namespace }: ClusterContext): string {
  return `*.${headlessServiceName(name)}.${namespace}.svc`;
}

export function memberNames(context: ClusterContext): readonly string[] {
  const wildcard = memberWildcard(context);
  return [wildcard, `${wildcard}.${context.clusterDomain}`];
}

export function clientNames(context: ClusterContext): readonly string[] {
  const { name, namespace, clusterDomain, spec } = context;
  const services = [clientServiceName(name), ...(spec.service.aliases ?? [])];
  const host = spec.memberServices?.advertisedHost;
  // A wildcard can replace only the first DNS label.
  const outside = host?.replace(/^[^.]*\{member\}[^.]*/, '*');
  return [
    ...memberNames(context),
    ...services.flatMap((service) => [
      service,
      `${service}.${namespace}`,
      `${service}.${namespace}.svc`,
      `${service}.${namespace}.svc.${clusterDomain}`,
    ]),
    'localhost',
    '127.0.0.1',
    ...(outside === undefined || outside.includes(MEMBER_PLACEHOLDER) ? [] : [outside]),
  ];
}

function authority(context: ClusterContext, secret: string): CertificateTemplate {
  return finish(context, secret, {
    commonName: secret,
    names: [],
    uses: ['sign'],
    lifetimeMs: AUTHORITY_LIFETIME_MS,
  });
}

function signed(
  context: ClusterContext,
  secret: string,
  given: Omit<CertificateTemplate, 'metadata' | 'lifetimeMs'>,
): CertificateTemplate {
  return finish(context, secret, { ...given, lifetimeMs: CERTIFICATE_LIFETIME_MS });
}

/** Adds a hash of the template, so that the certificate is reissued when its names change. */
function finish(
  context: ClusterContext,
  secret: string,
  certificate: Omit<CertificateTemplate, 'metadata'>,
): CertificateTemplate {
  return { ...certificate, metadata: metadataOf(context, secret, fingerprint(certificate)) };
}

function metadataOf(context: ClusterContext, name: string, hash: string): ObjectMeta {
  return {
    name,
    namespace: context.namespace,
    labels: clusterLabels(context.name, 'tls'),
    annotations: { [ANNOTATION_APPLIED_HASH]: hash },
    ownerReferences: ownerOf(context),
  };
}
