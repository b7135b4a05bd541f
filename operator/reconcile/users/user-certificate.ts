// Decides when an EtcdUser's Secret gets other CAs or another certificate. It trusts what members
// trust, and changes its CA when the operator's own client certificate does, so it is right in
// every step of a CA rotation, whoever issues it.
import { usesCommonName } from '../../api/auth.ts';
import { DEFAULTS } from '../../api/defaults.ts';
import type { EtcdCluster } from '../../api/etcd-cluster.ts';
import { commonNameOf, userRequestName, userSecretName } from '../../api/etcd-user.ts';
import { ANNOTATION_APPLIED_HASH } from '../../api/labels.ts';
import { formatTime } from '../../api/time.ts';
import { encryptionOf, tlsSecretNames } from '../../api/tls.ts';
import { normal } from '../../model/action.ts';
import type { CertificateFacts, ObservedSecret } from '../../model/secrets.ts';
import type { KnownUser, SecretWrite, UserAct, UserSecrets } from '../../model/users.ts';
import { buildUserCertificate, buildUserRequest } from '../../specs/user-certificate.ts';
import { isDue, isPremature } from '../tls/certificates.ts';
import type { Leaf } from '../view/authorities.ts';

type Seen = KnownUser & UserSecrets;
type Change = Pick<SecretWrite, 'trust' | 'certificate'> & { readonly why?: readonly string[] };

const SHARED_CA =
  'the peer port trusts the CA of clients, so a certificate gives access to all keys. Replace spec.tls.peer with auto: true, or another CA';

export function changeOfTls(seen: Seen, cluster: EtcdCluster, nowMs: number): Change {
  const { user, secret, issuer } = seen;
  const server = leafIn(seen.server);
  if (server === undefined) return {};
  const trust = tlsSecretNames(cluster.metadata.name).server;
  const why = whyIssue(seen, server, nowMs);
  if (why !== undefined && issuer !== undefined && issuer.kind !== 'none') {
    const signed = issuer.kind === 'key' && { template: buildUserCertificate(user) };
    return { trust, certificate: { source: issuer.secret, ...signed }, why: [why] };
  }
  const trusted = secret.kind === 'present' ? secret.trusted : [];
  if (trusted.toSorted().join() === server.trusted.toSorted().join()) return {};
  return { trust, why: ['set ca.crt to the CAs of the members'] };
}

function whyIssue(seen: Seen, server: Leaf, nowMs: number): string | undefined {
  const { user, cluster, secret, issuer } = seen;
  if (issuer === undefined || issuer.kind === 'none') return undefined;
  const signer = issuer.kind === 'key' ? issuer.signer : issuer.certificate.signer;
  if (!server.trusted.includes(signer) || seen.peerSigners?.includes(signer)) return undefined;
  if (secret.kind !== 'present' || secret.certificate === undefined) return 'issued a certificate';
  const own = secret.certificate;
  if (issuer.kind === 'issued' && issuer.certificate.fingerprint === own.fingerprint) {
    return undefined;
  }
  if (isDue(secret, nowMs) || isPremature(secret, nowMs)) return 'renewed the certificate';
  // Members have loaded a new CA for certain only once the operator has left the old one.
  const { signer: current = own.signer } = leafIn(seen.caller)?.certificate ?? {};
  const isEarly = own.signer === current || cluster?.status?.caRotation?.phase === 'Overlap';
  const isKept = isEarly && server.trusted.includes(own.signer);
  if (own.signer !== signer && !isKept) return 'the new CA renewed the certificate';
  if (issuer.kind === 'issued') {
    return own.signer === signer ? `copied the certificate from ${issuer.secret}` : undefined;
  }
  const wanted = buildUserCertificate(user).metadata.annotations?.[ANNOTATION_APPLIED_HASH];
  return secret.template === wanted ? undefined : 'renewed the certificate, as the EtcdUser asks';
}

/** The action that asks cert-manager for the user's certificate, if needed. */
export function requestOf(seen: Seen, cluster: EtcdCluster): readonly UserAct[] {
  const { user, request } = seen;
  const issuerRef = cluster.spec.tls?.client?.certManager?.issuerRef;
  const signer = leafIn(seen.caller)?.certificate.signer;
  if (issuerRef === undefined || signer === undefined || isWithheld(seen)) return [];
  const certificate = buildUserRequest(user, issuerRef, signer);
  const { name, annotations } = certificate.metadata;
  const isOutdated =
    request?.kind === 'present' &&
    request.isOwn &&
    request.template !== annotations?.[ANNOTATION_APPLIED_HASH];
  if (request?.kind !== 'missing' && !isOutdated) return [];
  const event = normal('CertificateRequested', `${name}: requested from cert-manager`);
  return [{ kind: 'applyCertificate', certificate, event }];
}

/** Says what the Secret lacks for the members' TLS, and why the operator cannot add it. */
export function problemWithTls(seen: Seen, nowMs: number): string | undefined {
  const { user, cluster, secret } = seen;
  if (cluster === undefined || !encryptionOf(cluster).includes('client')) return undefined;
  const name = userSecretName(user);
  if (secret.kind !== 'present') {
    return `Secret ${name} needs a certificate; ${whyNotIssued(seen, cluster)}`;
  }
  if (secret.trusted.length === 0) {
    return `Secret ${name} has no ca.crt, since the members have no valid certificate`;
  }
  if (seen.peerSigners?.includes(secret.certificate?.signer ?? ''))
    return `Secret ${name}: ${SHARED_CA}`;
  if (!requiresCertificate(cluster)) return undefined;
  const commonName = usesCommonName(cluster) ? commonNameOf(user) : undefined;
  const { certificate, problem } = secret;
  const flaw = certificate === undefined ? problem : flawOf(certificate, commonName, nowMs);
  return flaw && `Secret ${name}: ${flaw}; ${whyNotIssued(seen, cluster)}`;
}

export function requiresCertificate(cluster: EtcdCluster): boolean {
  const isAsked = cluster.spec.tls?.client?.clientCertAuth ?? DEFAULTS.clientCertAuth;
  return isAsked && encryptionOf(cluster).includes('client');
}

function flawOf(
  { notAfterMs, commonName: found = '' }: CertificateFacts,
  commonName: string | undefined,
  nowMs: number,
): string | undefined {
  if (notAfterMs <= nowMs) return `tls.crt expired on ${formatTime(notAfterMs)}`;
  if (commonName === undefined || commonName === found) return undefined;
  return `tls.crt has the common name "${found}"`;
}

/** True if the user's next certificate would let its holder pass as a peer, and so do anything. */
export function isWithheld({ issuer, caller, peerSigners = [] }: Seen): boolean {
  // cert-manager issues the operator's certificate and the user's from the same CA.
  const signer = issuer?.kind === 'key' ? issuer.signer : leafIn(caller)?.certificate.signer;
  return peerSigners.includes(signer ?? '');
}

function whyNotIssued(seen: Seen, { spec }: EtcdCluster): string {
  const { user, issuer, request } = seen;
  if (isWithheld(seen)) return SHARED_CA;
  if (request?.kind === 'notInstalled') return 'cert-manager is not installed';
  const certificate = `Certificate ${userRequestName(user)}`;
  if (request?.kind === 'unknown') return `${certificate}: ${request.message}`;
  if (request?.kind === 'present' && request.problem !== '') {
    return `${certificate}: ${request.problem}`;
  }
  if (issuer?.kind !== 'none') return 'waiting for one from a CA that the members trust';
  const source = spec.tls?.client?.secretRef?.name;
  if (source === undefined) return issuer.problem;
  const commonName = commonNameOf(user);
  const subject = commonName === '' ? 'without a common name' : `for the common name ${commonName}`;
  return `${issuer.problem}. Either add the key of a CA in its ca.crt as ca.key, or add tls.crt and tls.key ${subject} to the Secret ${userSecretName(user)}`;
}

function leafIn(seen: ObservedSecret | undefined): Leaf | undefined {
  if (seen?.kind !== 'present' || !seen.isOwn || seen.certificate === undefined) return undefined;
  return { ...seen, certificate: seen.certificate };
}

/** True if the certificate is due, and its renewal is held back because members would refuse it. */
export function hasIssuerChanged({ secret, issuer, server }: Seen, nowMs: number): boolean {
  const trusted = leafIn(server)?.trusted;
  if (issuer?.kind !== 'issued' || trusted === undefined) return false;
  const isNeeded = secret.kind !== 'present' || isDue(secret, nowMs);
  return isNeeded && !trusted.includes(issuer.certificate.signer);
}
