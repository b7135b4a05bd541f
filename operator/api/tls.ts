// Determines which traffic of a cluster is encrypted, and names the Secrets with its certificates.
// Once a member exists, status.encrypted is the actual state, and a differing spec is applied in
// steps (reconcile/tls/encryption.ts).
import type { EtcdCluster, EtcdClusterSpec, EtcdClusterStatus } from './etcd-cluster.ts';
import { isOurRepository } from './versions.ts';

/** The ports that can be encrypted. */
export const SURFACES = ['client', 'peer'] as const;
export type Surface = (typeof SURFACES)[number];

/** The parts of a spec that `enabled: false` opens. */
export const CLOSED_PARTS = ['client', 'peer', 'auth'] as const;

type TlsSpec = NonNullable<EtcdClusterSpec['tls']>;

/** The steps of a CA rotation; see reconcile/tls/ca-rotation.ts. */
export const ROTATION_PHASES = ['Overlap', 'Reissue', 'Retire'] as const;
export type RotationPhase = (typeof ROTATION_PHASES)[number];

/** The value of ANNOTATION_ROTATE_CA that returns to trusting both the old and the new CA. */
export const ROTATION_ABORTED = 'abort';

/** Secrets that the operator creates, each with one key and its certificate. */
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

/** The ports on which members actually use TLS, regardless of the current spec. */
export function encryptionOf({ spec, status }: EtcdCluster): readonly Surface[] {
  return status?.encrypted ?? (hasStarted(status) ? [] : wantedEncryption(spec));
}

/** The sections of spec.tls that need certificates: a disabled one does only while it is in use. */
export function usedSections<Tls extends TlsSpec>(
  cluster: EtcdCluster,
  tls: Tls | undefined,
): Pick<Partial<Tls>, Surface> {
  const used = [wantedEncryption(cluster.spec), encryptionOf(cluster), openedPorts(cluster)].flat();
  return {
    ...(used.includes('client') && tls?.client && { client: tls.client }),
    ...(used.includes('peer') && tls?.peer && { peer: tls.peer }),
  };
}

/** Ports that accept both TLS and plain text during a switch. */
export function openedPorts({ status }: EtcdCluster): readonly Surface[] {
  return status?.opened?.ports ?? [];
}

/** True if the actual encryption differs from the spec, or a switch is in progress. */
export function isChangingEncryption(cluster: EtcdCluster): boolean {
  const [is, wanted] = [encryptionOf(cluster), wantedEncryption(cluster.spec)];
  return openedPorts(cluster).length > 0 || is.join(' ') !== wanted.join(' ');
}

/** True once a member has been created, which fixes the initial encryption. */
export function hasStarted(status: EtcdClusterStatus | undefined): boolean {
  return status?.clusterID !== undefined || (status?.members?.length ?? 0) > 0;
}

/** Names of cert-manager Certificates. Their Secrets have the same names. */
export function issuedNames(
  cluster: string,
): Readonly<Record<'server' | 'client' | 'peer', string>> {
  return {
    server: `${cluster}-server-issued`,
    client: `${cluster}-client-issued`,
    peer: `${cluster}-peer-issued`,
  };
}

/** A certificate that the operator did not issue, and the Secret that it is copied into. */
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

/** Names of the Certificates to request from cert-manager. */
export function requestsOf(cluster: EtcdCluster): readonly string[] {
  const tls = usedSections(cluster, cluster.spec.tls);
  const { server, client, peer } = issuedNames(cluster.metadata.name);
  return [
    ...(tls.client?.certManager === undefined ? [] : [server, client]),
    ...(tls.peer?.certManager === undefined ? [] : [peer]),
  ];
}

/**
 * All Secrets with the cluster's certificates, including user-supplied ones. Sources come before
 * the Secrets that members mount.
 */
export function secretsOf(cluster: EtcdCluster): readonly string[] {
  const names = tlsSecretNames(cluster.metadata.name);
  const tls = usedSections(cluster, cluster.spec.tls);
  const { client, peer } = tls;
  const copies = copiedSecrets(cluster.metadata.name, { tls });
  const all = [
    ...copies.map(({ source }) => source),
    ...(client?.auto === true ? [names.clientCa, names.server, names.client] : []),
    ...(peer?.auto === true ? [names.peerCa, names.peer, names.peerClient] : []),
    ...copies.map((copy) => copy.name),
  ];
  // One Secret may serve both ports.
  return [...new Set(all)];
}

/** The revocation lists that an image of Go etcd would have to read. */
export function listsForGoEtcd({
  spec: { image, tls },
}: EtcdCluster): readonly { readonly name: string; readonly key: string }[] {
  if (image?.repository === undefined || isOurRepository(image.repository)) return [];
  return SURFACES.flatMap((port) => tls?.[port]?.crlSecretRef ?? []);
}

/** The Secret with the operator's client certificate; undefined while members use plain text. */
export function callerSecretOf(cluster: EtcdCluster): string | undefined {
  if (!encryptionOf(cluster).includes('client')) return undefined;
  const names = tlsSecretNames(cluster.metadata.name);
  // A server certificate also works for clients, since Go etcd needs that for its JSON gateway.
  return cluster.spec.tls?.client?.secretRef === undefined ? names.client : names.server;
}
