// Owns which traffic of a cluster is encrypted, and the names of the Secrets that hold its
// certificates. Once there is a member status.encrypted says what is spoken; a specification that
// says otherwise is followed in steps (reconcile/tls/encryption.ts).
import type { EtcdCluster, EtcdClusterSpec, EtcdClusterStatus } from './etcd-cluster.ts';

/** What can be encrypted: the client port, and the port on which members talk to each other. */
export const SURFACES = ['client', 'peer'] as const;
export type Surface = (typeof SURFACES)[number];

/** The steps of replacing an authority; see reconcile/tls/ca-rotation.ts. */
export const ROTATION_PHASES = ['Overlap', 'Reissue', 'Retire'] as const;
export type RotationPhase = (typeof ROTATION_PHASES)[number];

/** Value of ANNOTATION_ROTATE_CA that goes back to trusting both, the old and the new. */
export const ROTATION_ABORTED = 'abort';

/** Secrets that the operator makes, each with one key and its certificate. */
export function tlsSecretNames(cluster: string): Readonly<Record<TlsSecret, string>> {
  return {
    clientCa: `${cluster}-client-ca`,
    server: `${cluster}-server-tls`,
    client: `${cluster}-client-tls`,
    peerCa: `${cluster}-peer-ca`,
    peer: `${cluster}-peer-tls`,
    peerClient: `${cluster}-peer-client-tls`,
  };
}

export type TlsSecret = 'clientCa' | 'server' | 'client' | 'peerCa' | 'peer' | 'peerClient';

export function wantedEncryption({ tls }: EtcdClusterSpec): readonly Surface[] {
  return SURFACES.filter((surface) => {
    const given = tls?.[surface];
    return given !== undefined && given.enabled !== false;
  });
}

/** What members speak, whatever the specification says now. */
export function encryptionOf({ spec, status }: EtcdCluster): readonly Surface[] {
  return hasStarted(status) ? (status?.encrypted ?? []) : wantedEncryption(spec);
}

/** Ports that take both, TLS and plain text, while one takes the place of the other. */
export function openedPorts({ status }: EtcdCluster): readonly Surface[] {
  return status?.opened?.ports ?? [];
}

/** Members speak something else than they should, or are on their way. */
export function isChangingEncryption(cluster: EtcdCluster): boolean {
  const [is, wanted] = [encryptionOf(cluster), wantedEncryption(cluster.spec)];
  return openedPorts(cluster).length > 0 || is.join(' ') !== wanted.join(' ');
}

/** There is a member that was started with one or the other. */
export function hasStarted(status: EtcdClusterStatus | undefined): boolean {
  return status?.clusterID !== undefined || (status?.members?.length ?? 0) > 0;
}

/** Certificates of cert-manager, and the Secrets that it writes them into: the names are one. */
export function issuedNames(
  cluster: string,
): Readonly<Record<'server' | 'client' | 'peer', string>> {
  return {
    server: `${cluster}-server-issued`,
    client: `${cluster}-client-issued`,
    peer: `${cluster}-peer-issued`,
  };
}

/** A certificate that is not of the operator's making, and the Secret that it is copied into. */
export interface CopiedSecret {
  readonly surface: Surface;
  readonly source: string;
  readonly name: string;
}

export function copiedSecrets(
  cluster: string,
  { tls }: Pick<EtcdClusterSpec, 'tls'>,
): readonly CopiedSecret[] {
  const names = tlsSecretNames(cluster);
  const issued = issuedNames(cluster);
  const copies: CopiedSecret[] = [];
  for (const surface of SURFACES) {
    const name = surface === 'client' ? names.server : names.peer;
    const { secretRef, certManager } = tls?.[surface] ?? {};
    if (secretRef !== undefined) copies.push({ surface, source: secretRef.name, name });
    if (certManager === undefined) continue;
    const source = surface === 'client' ? issued.server : issued.peer;
    copies.push({ surface, source, name });
    if (surface === 'client') copies.push({ surface, source: issued.client, name: names.client });
  }
  return copies;
}

/** Names of the Certificates that cert-manager is asked for. */
export function requestsOf({ metadata, spec: { tls } }: EtcdCluster): readonly string[] {
  const { server, client, peer } = issuedNames(metadata.name);
  return [
    ...(tls?.client?.certManager === undefined ? [] : [server, client]),
    ...(tls?.peer?.certManager === undefined ? [] : [peer]),
  ];
}

/**
 * All Secrets that the cluster's certificates are in, those of its user included: first where they
 * come from, then what members have.
 */
export function secretsOf({ metadata: { name }, spec }: EtcdCluster): readonly string[] {
  const names = tlsSecretNames(name);
  const { client, peer } = spec.tls ?? {};
  const copies = copiedSecrets(name, spec);
  const all = [
    ...copies.map(({ source }) => source),
    ...(client?.auto === true ? [names.clientCa, names.server, names.client] : []),
    ...(peer?.auto === true ? [names.peerCa, names.peer, names.peerClient] : []),
    ...copies.map((copy) => copy.name),
  ];
  // One Secret may serve both ports.
  return [...new Set(all)];
}

/** The Secret with which the operator calls members; undefined while they speak plain text. */
export function callerSecretOf(cluster: EtcdCluster): string | undefined {
  if (!encryptionOf(cluster).includes('client')) return undefined;
  const names = tlsSecretNames(cluster.metadata.name);
  // A member's own certificate is good for calls, too: Go's etcd needs that for its JSON gateway.
  return cluster.spec.tls?.client?.secretRef === undefined ? names.client : names.server;
}
