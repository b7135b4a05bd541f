// Checks that a verified certificate is not revoked and has an allowed name. Applies to both
// inbound and outbound connections. etcd: client/pkg/transport/listener.go.

import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { checkServerIdentity, type DetailedPeerCertificate, type PeerCertificate } from 'node:tls';
import { normalizeSerial } from './crl.ts';
import { CHAIN_LENGTH_MAX } from './limits.ts';

/** Empty or absent lists allow any name. */
export interface AllowedNames {
  readonly allowedCommonNames?: readonly string[];
  readonly allowedHostnames?: readonly string[];
}

/** etcd: the same text for servers. */
const NOT_ALLOWED = 'client certificate authentication failed';

/** Why the certificate is refused; undefined when it is fine. */
export function certificateProblem(
  certificate: DetailedPeerCertificate,
  names: AllowedNames,
  revoked: ReadonlySet<string>,
): string | undefined {
  const serial = findRevokedSerial(certificate, revoked);
  if (serial !== undefined) {
    return `transport: certificate serial ${serial.toLowerCase()} revoked`;
  }
  const { allowedCommonNames = [], allowedHostnames = [] } = names;
  const commonName = commonNameOf(certificate);
  if (allowedCommonNames.length > 0 && !allowedCommonNames.includes(commonName)) return NOT_ALLOWED;
  if (allowedHostnames.length === 0) return undefined;
  return allowedHostnames.some((name) => fitsHost(name, certificate)) ? undefined : NOT_ALLOWED;
}

/** The node:tls check for outbound connections: the usual host check, then these rules. */
export function serverCheck(
  names: AllowedNames,
  revoked: ReadonlySet<string>,
): (host: string, certificate: PeerCertificate) => Error | undefined {
  return (host, certificate) => {
    const mismatch = checkServerIdentity(host, certificate);
    if (mismatch !== undefined) return mismatch;
    // node:tls hands over the whole chain; its types know only the first link.
    const problem = certificateProblem(certificate as DetailedPeerCertificate, names, revoked);
    return problem === undefined ? undefined : new Error(problem);
  };
}

/** As in Go, only alternative names count, and a wildcard matches exactly one label. */
export function fitsHost(host: string, { raw }: PeerCertificate): boolean {
  const certificate = new X509Certificate(raw);
  const address = host.replace(/^\[(.*)\]$/, '$1');
  if (isIP(address) !== 0) return certificate.checkIP(address) !== undefined;
  const name = host.replace(/\.$/, '');
  if (name === '') return false;
  return certificate.checkHost(name, { subject: 'never', partialWildcards: false }) !== undefined;
}

/** The last one where a subject has several, as Go reads it; '' without any. */
export function commonNameOf({ subject }: PeerCertificate): string {
  // Despite the types, multiple names come as an array, and the subject may be missing.
  const names = (subject as { CN?: string | readonly string[] } | undefined)?.CN ?? '';
  return typeof names === 'string' ? names : (names.at(-1) ?? '');
}

function findRevokedSerial(
  leaf: DetailedPeerCertificate,
  revoked: ReadonlySet<string>,
): string | undefined {
  if (revoked.size === 0) return undefined;
  let certificate: DetailedPeerCertificate | undefined = leaf;
  for (let i = 0; i < CHAIN_LENGTH_MAX && certificate !== undefined; i++) {
    const serial = normalizeSerial(certificate.serialNumber);
    if (revoked.has(serial)) return serial;
    // A root is its own issuer.
    const issuer: DetailedPeerCertificate | undefined = certificate.issuerCertificate;
    certificate = issuer === certificate ? undefined : issuer;
  }
  return undefined;
}
