// Reads a client certificate after chain verification, and checks on the peer port that it matches
// the remote address.

import { lookup, reverse } from 'node:dns/promises';
import { isIP } from 'node:net';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import { alternativeNames, fitsHost } from '../../lib/process/certificate-checks.ts';
import { commonNameOf } from './certificate-rules.ts';

/** The names a certificate carries, as log lines print them. */
export interface CertificateNames {
  readonly ipAddresses: readonly string[];
  readonly dnsNames: readonly string[];
}

/** Of the verified certificates that were read. */
const COMMON_NAMES: WeakMap<object, string> = new WeakMap();

/** Undefined without a certificate. Call it once for a connection: Node decodes the whole chain. */
export function readCertificate(socket: TLSSocket): DetailedPeerCertificate | undefined {
  // Despite its types, node:tls returns an empty object without a certificate and null after close.
  const certificate: DetailedPeerCertificate | null = socket.getPeerCertificate(true);
  if (certificate?.raw === undefined) return undefined;
  if (socket.authorized) COMMON_NAMES.set(socket, commonNameOf(certificate));
  return certificate;
}

/** '' unless `readCertificate` has found a verified certificate on this socket. */
export function verifiedName(socket: object): string {
  return COMMON_NAMES.get(socket) ?? '';
}

/** etcd: client/pkg/transport/listener_tls.go checkCertSAN. */
export async function refuseSan(
  certificate: DetailedPeerCertificate | undefined,
  address: string | undefined,
): Promise<string | undefined> {
  if (certificate === undefined || address === undefined) return undefined;
  const host = address.startsWith('::ffff:') ? address.slice(7) : address;
  const names = namesOf(certificate);
  if (names.ipAddresses.length === 0 && names.dnsNames.length === 0) return undefined;
  if (names.ipAddresses.length > 0) {
    if (fitsHost(host, certificate)) return undefined;
    if (names.dnsNames.length === 0) {
      const valid = names.ipAddresses.join(', ');
      return `x509: certificate is valid for ${valid}, not ${host}`;
    }
  }
  if (await resolvesTo(host, names.dnsNames)) return undefined;
  const listed = names.dnsNames.map((name) => JSON.stringify(name)).join(' ');
  return `tls: ${JSON.stringify(host)} does not match any of DNSNames [${listed}]`;
}

/** Names for the log line; undefined without a certificate. */
export function certificateNames(socket: TLSSocket): CertificateNames | undefined {
  const certificate = readCertificate(socket);
  return certificate && namesOf(certificate);
}

function namesOf({ subjectaltname }: DetailedPeerCertificate): CertificateNames {
  return {
    ipAddresses: alternativeNames(subjectaltname, 'IP Address'),
    dnsNames: alternativeNames(subjectaltname, 'DNS'),
  };
}

async function resolvesTo(host: string, dnsNames: readonly string[]): Promise<boolean> {
  const wildcards = dnsNames.filter((name) => name.startsWith('*.')).map((name) => name.slice(1));
  const exact = dnsNames.filter((name) => !name.startsWith('*.'));
  for (const found of await settled(isIP(host) === 0 ? undefined : reverse(host))) {
    const name = found.endsWith('.') ? found.slice(0, -1) : found;
    if (exact.includes(name) || wildcards.some((suffix) => name.endsWith(suffix))) return true;
  }
  for (const name of exact) {
    const addresses = await settled(lookup(name, { all: true }));
    if (addresses.some((entry) => entry.address === host)) return true;
  }
  return false;
}

// Treats a failed lookup as no match. The rejection lists the names that were tried.
async function settled<T>(answer: Promise<T[]> | undefined): Promise<T[]> {
  if (answer === undefined) return [];
  const [result] = await Promise.allSettled([answer]);
  return result?.status === 'fulfilled' ? result.value : [];
}
