// Parses PEM data into the certificate facts that the planner needs, or the reason why a
// certificate is unusable. Users who supply a Secret see that reason in a condition.
import { createPrivateKey, type X509Certificate } from 'node:crypto';
import { messageOf } from '../../lib/base/message-of.ts';
import { fingerprintOf, readBundle } from '../../lib/process/pem-bundle.ts';
import { checkCallerBlocks } from '../../lib/process/tls-problems.ts';
import type { CertificateFacts, Lifetime } from '../model/secrets.ts';

/** CA bundles have a few certificates. A larger one is damaged or malicious. */
const BUNDLE_CERTIFICATES_MAX = 100;

/** The PEM data of a Secret. Missing entries are undefined. */
export interface Material {
  readonly certificate: string | undefined;
  readonly key: string | undefined;
  /** Trusted CAs. */
  readonly authorities: string | undefined;
}

export interface Inspected {
  readonly certificate?: CertificateFacts;
  /** Why there is no certificate to use. */
  readonly problem?: string;
  readonly trusted: readonly string[];
}

export function inspect({ certificate, key, authorities }: Material): Inspected {
  const bundle = certificatesOf(authorities ?? '');
  const trusted = fingerprintsOf(authorities ?? '');
  const failed = (problem: string): Inspected => ({ problem, trusted });
  if (certificate === undefined) return failed('it has no tls.crt');
  if (key === undefined) return failed('it has no tls.key');
  if (authorities === undefined) return failed('it has no ca.crt');
  const [leaf, ...chain] = certificatesOf(certificate);
  if (leaf === undefined) return failed('tls.crt has no certificate that can be read');
  if (bundle.length === 0) return failed('ca.crt has no certificate that can be read');
  if (!fits(leaf, key)) return failed('tls.key is not the key of tls.crt');
  try {
    const names = { ca: 'ca.crt', cert: 'tls.crt', key: 'tls.key' };
    checkCallerBlocks({ ca: authorities, cert: certificate, key }, (part) => names[part]);
  } catch (error) {
    // Members would not start with these files.
    return failed(messageOf(error));
  }
  const [signer, ...renewed] = findSigners(leaf, chain, bundle);
  if (signer === undefined) return failed('tls.crt is not signed by ca.crt');
  const last = renewed.reduce((a, b) => (b.validToDate > a.validToDate ? b : a), signer);
  const authority = last.validToDate < leaf.validToDate && lifetimeOf(last);
  const cutShort = authority && { authority, notAfterMs: authority.notAfterMs };
  return { certificate: { ...factsOf(leaf, signer), ...cutShort }, trusted };
}

/** The fingerprints of a PEM bundle, in order. */
export function fingerprintsOf(pem: string): readonly string[] {
  return certificatesOf(pem).map(fingerprintOf);
}

/** The readable certificates of a Secret's bundle, in order. */
export function certificatesOf(pem: string): readonly X509Certificate[] {
  return readBundle(pem, BUNDLE_CERTIFICATES_MAX);
}

/** The CA of a PEM bundle that can sign with this key at this time. */
export function signerOf(authorities: string, key: string, nowMs: number): string | undefined {
  return certificatesOf(authorities)
    .filter(({ ca, validTo }) => ca && Date.parse(validTo) > nowMs)
    .filter(({ publicKey }) => ['rsa', 'ec'].includes(publicKey.asymmetricKeyType ?? ''))
    .find((authority) => fits(authority, key))
    ?.toString();
}

function fits(certificate: X509Certificate, key: string): boolean {
  try {
    return certificate.checkPrivateKey(createPrivateKey(key));
  } catch {
    // An invalid or encrypted key is unusable.
    return false;
  }
}

/** Follows the certificate's chain until it reaches trusted CAs. A renewed CA may keep its key. */
function findSigners(
  leaf: X509Certificate,
  chain: readonly X509Certificate[],
  authorities: readonly X509Certificate[],
): readonly X509Certificate[] {
  let last = leaf;
  for (const next of [...chain, undefined]) {
    const signers = authorities.filter((authority) => hasSigned(authority, last));
    if (signers.length > 0 || next === undefined || !hasSigned(next, last)) return signers;
    last = next;
  }
  return [];
}

function lifetimeOf({ validFrom, validTo }: X509Certificate): Lifetime {
  return { notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) };
}

function hasSigned(authority: X509Certificate, certificate: X509Certificate): boolean {
  return certificate.checkIssued(authority) && certificate.verify(authority.publicKey);
}

function factsOf(certificate: X509Certificate, signer: X509Certificate): CertificateFacts {
  // Node's type is wrong: an empty subject is undefined.
  const commonName = /^CN=(.*)$/m.exec(certificate.subject ?? '')?.[1];
  return {
    ...(commonName && { commonName }),
    fingerprint: fingerprintOf(certificate),
    signer: fingerprintOf(signer),
    ...lifetimeOf(certificate),
    names: namesOf(certificate),
  };
}

/** "DNS:a.example, IP Address:127.0.0.1" */
function namesOf({ subjectAltName = '' }: X509Certificate): readonly string[] {
  return subjectAltName
    .split(', ')
    .map((part) => part.replace(/^(DNS|IP Address):/, ''))
    .filter((name) => name !== '');
}

/**
 * The fingerprints of the CAs in `bundle` whose certificates those who trust `anchors` accept: they
 * have the key of an anchor, as a renewed CA does, or a chain in the bundle leads to one.
 */
export function acceptedBy(anchors: string, bundle: string): readonly string[] {
  const [roots, all] = [certificatesOf(anchors), certificatesOf(bundle)];
  const accepted = new Set<X509Certificate>();
  const accept = ({ publicKey }: X509Certificate): void => {
    for (const each of all) {
      if (accepted.has(each) || !(each.publicKey.equals(publicKey) || each.verify(publicKey)))
        continue;
      accepted.add(each);
      accept(each);
    }
  };
  for (const root of roots) accept(root);
  return [...accepted].map(fingerprintOf);
}
