// The checks that Go's crypto/x509 makes and OpenSSL or node:tls do not. They follow OpenSSL's own
// verification, and only refuse.
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { DetailedPeerCertificate, PeerCertificate } from 'node:tls';
import { childrenOf, type Element } from './der.ts';
import { CHAIN_LENGTH_MAX } from './limits.ts';
import { derOf, fingerprintOf, readBundle, splitBundle } from './pem-bundle.ts';

export type Role = 'server' | 'client';

export const ANY_PURPOSE = '2.5.29.37.0';
const PURPOSES = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' } as const;
const CURVES: readonly string[] = ['P-224', 'P-256', 'P-384', 'P-521'];
/** In DER: ECDSA and RSA with SHA-224, and the prefix of the signatures with SHA-3. */
const UNKNOWN_SIGNATURES = ['2a8648ce3d040301', '2a864886f70d01010e', '6086480165030403'];
/** rsaEncryption in DER. A key that is only for RSA-PSS has another identifier. */
const RSA_KEY = '06092a864886f70d010101';
/** The version, the serial number and the signature algorithm end within these bytes. */
const HEAD_BYTES = 56;
/** RSA-PSS in DER, and where its parameters end at the latest. */
const PSS = '2a864886f70d01010a';
const PSS_HEAD_BYTES = 112;
/** The parameters that Go knows: SHA-256, -384 or -512, twice, and a salt as long as the hash. */
const PSS_PARAMETERS = ['1', '2', '3'].map(
  (hash, index) => new RegExp(`650304020${hash}.+650304020${hash}(?:0500)?a2030201${index + 2}0`),
);
/** In DER: the basic constraints, a key usage with keyCertSign, and an nsCertType for a CA. */
const BASIC_CONSTRAINTS = '0603551d13';
const SIGNS_CERTIFICATES = /0603551d0f(?:0101..)?040.030.0..[4-7c-f]/;
const NETSCAPE_CA = /06096086480186f8420101(?:0101..)?040403020..[^08]/;
/** In DER: the name constraints, and the tags of their value, their exclusions and a host name. */
const NAME_CONSTRAINTS = '0603551d1e';
const PATH_TO_EXCLUDED_HOSTS = [0x04, 0x30, 0xa1, 0x30, 0x82];

/** The leaf and its issuers. */
export function chainOf(leaf: DetailedPeerCertificate): readonly DetailedPeerCertificate[] {
  const chain: DetailedPeerCertificate[] = [];
  let next: DetailedPeerCertificate | undefined = leaf;
  while (next !== undefined && chain.length < CHAIN_LENGTH_MAX) {
    // A self-signed certificate is its own issuer, sometimes in a new object.
    const { fingerprint256 } = next;
    if (chain.some((each) => each.fingerprint256 === fingerprint256)) break;
    chain.push(next);
    next = next.issuerCertificate;
  }
  return chain;
}

/** Without basic constraints, a certificate of version 3 can be a root for OpenSSL, not for Go. */
export function isCaOnlyForOpenSsl(der: Buffer): boolean {
  // The serial number is in the head, and may be any bytes.
  if (der.includes(BASIC_CONSTRAINTS, HEAD_BYTES, 'hex')) return false;
  const hex = der.toString('hex');
  return SIGNS_CERTIFICATES.test(hex) || NETSCAPE_CA.test(hex);
}

/**
 * Why Go would refuse a chain that OpenSSL has verified against the CA file `ca`. Node shows the
 * issuers that were sent, of which OpenSSL may have used a reissue.
 */
export function chainProblem(
  leaf: DetailedPeerCertificate,
  role: Role,
  ca: string | Uint8Array,
): string | undefined {
  const chain = chainOf(leaf);
  for (const [depth, certificate] of chain.entries()) {
    const problem = ownProblem(certificate, role);
    const signature = depth < chain.length - 1 ? signatureProblem(certificate) : undefined;
    if (problem === undefined && signature === undefined) continue;
    // Go looks no further than the first trusted certificate, and not at its signature.
    const trusted = readBundle(Buffer.from(ca).toString()).map(fingerprintOf);
    const end = chain.findIndex((each) => trusted.includes(fingerprintOf(each)));
    if (end < 0 || depth < end) return problem ?? signature;
    if (depth === end && problem !== undefined) return problem;
    break;
  }
  return wildcardProblem(chain, ca);
}

/** OpenSSL takes the `*` of a name for a label of its own, which no exclusion matches. */
function wildcardProblem(
  chain: readonly PeerCertificate[],
  ca: string | Uint8Array,
): string | undefined {
  const names = alternativeNames(chain[0]?.subjectaltname, 'DNS').map((name) => name.toLowerCase());
  if (!names.some((name) => name.startsWith('*.'))) return undefined;
  const isCovered = (host: string): boolean => names.includes(host.replace(/^[^.]+\./, '*.'));
  // A sender may show a reissue of the trusted CA that lacks its constraints.
  const trusted = splitBundle(Buffer.from(ca).toString()).map(derOf);
  for (const der of [...chain.slice(1).map(({ raw }) => raw), ...trusted]) {
    const host = excludedHosts(der).find(isCovered);
    if (host === undefined) continue;
    const { publicKey } = new X509Certificate(der);
    if (chain.some(({ raw }) => new X509Certificate(raw).verify(publicKey)))
      return `a wildcard of the certificate covers ${host}, which its CA excludes`;
  }
  return undefined;
}

function excludedHosts(der: Buffer): readonly string[] {
  const start = der.indexOf(NAME_CONSTRAINTS, HEAD_BYTES, 'hex');
  // The elements after the extension are searched too, but none of them has the first tag.
  let found: readonly Element[] = start < 0 ? [] : [{ tag: 0, start, end: der.length }];
  for (const wanted of PATH_TO_EXCLUDED_HOSTS)
    found = found.flatMap((outer) =>
      [...childrenOf(der, outer)].filter(({ tag }) => tag === wanted),
    );
  return found.map(({ start, end }) => der.toString('latin1', start, end).toLowerCase());
}

function ownProblem(certificate: PeerCertificate, role: Role): string | undefined {
  const { ext_key_usage: purposes = [ANY_PURPOSE] } = certificate;
  if (!purposes.includes(PURPOSES[role]) && !purposes.includes(ANY_PURPOSE)) {
    return 'certificate specifies an incompatible key usage';
  }
  if (hasKnownKey(certificate)) return undefined;
  return 'a key in the chain is not RSA, Ed25519 or on a NIST curve';
}

function signatureProblem({ raw }: PeerCertificate): string | undefined {
  if (hasInHead(raw, PSS)) {
    const head = raw.toString('hex', 0, PSS_HEAD_BYTES);
    if (PSS_PARAMETERS.some((known) => known.test(head))) return undefined;
    return 'an RSA-PSS signature in the chain needs SHA-256, SHA-384 or SHA-512, and a salt of that length';
  }
  if (!UNKNOWN_SIGNATURES.some((id) => hasInHead(raw, id))) return undefined;
  return 'a signature in the chain does not use SHA-256, SHA-384 or SHA-512';
}

function hasInHead(raw: Buffer, hex: string): boolean {
  return raw.subarray(0, HEAD_BYTES).includes(hex, 0, 'hex');
}

function hasKnownKey({ asn1Curve, nistCurve = '', raw }: PeerCertificate): boolean {
  if (asn1Curve !== undefined) return CURVES.includes(nistCurve);
  return (
    raw.includes(RSA_KEY, 0, 'hex') ||
    new X509Certificate(raw).publicKey.asymmetricKeyType === 'ed25519'
  );
}

/** The alternative names of one kind. Node escapes a comma inside a name. */
export function alternativeNames(all: string | undefined, kind: 'DNS' | 'IP Address'): string[] {
  const parts = (all ?? '').split(', ').filter((part) => part.startsWith(`${kind}:`));
  return parts.map((part) => part.slice(kind.length + 1));
}

/** As in Go, only alternative names count, and a wildcard matches exactly one label. */
export function fitsHost(host: string, { raw, subjectaltname }: PeerCertificate): boolean {
  const address = host.replace(/^\[(.*)\]$/, '$1').replace(/%.*/, '');
  if (isIP(address) !== 0) return new X509Certificate(raw).checkIP(address) !== undefined;
  const name = host.replace(/\.$/, '').toLowerCase();
  const patterns = [host.toLowerCase(), name, name.replace(/^[^.]+\./, '*.')];
  const names = alternativeNames(subjectaltname, 'DNS');
  return name !== '' && names.some((each) => patterns.includes(each.toLowerCase()));
}

/** Why the certificate is not that of `host`. */
export function hostProblem(host: string, certificate: PeerCertificate): string | undefined {
  if (fitsHost(host, certificate)) return undefined;
  const kind = isIP(host) === 0 ? 'DNS' : 'IP Address';
  const names = alternativeNames(certificate.subjectaltname, kind);
  if (names.length > 0) return `certificate is valid for ${names.join(', ')}, not ${host}`;
  return kind === 'DNS'
    ? `certificate is not valid for any names, but wanted to match ${host} (a common name does not count: reissue it with a subjectAltName)`
    : `cannot validate certificate for ${host} because it doesn't contain any IP SANs`;
}
