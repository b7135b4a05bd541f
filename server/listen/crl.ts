// Parses certificate revocation lists (RFC 5280 section 5.1). Like etcd
// (client/pkg/transport/listener_tls.go checkCRL), it ignores signatures and dates. The CRL option
// of node:tls refuses some lists that etcd accepts.

import type { PeerCertificate } from 'node:tls';
import { messageOf } from '../../lib/base/message-of.ts';
import { type Element, maybeElementAt } from '../../lib/process/der.ts';
import { type PemBlock, pemBlocks } from '../../lib/process/pem-blocks.ts';
import { derOf } from '../../lib/process/pem-bundle.ts';
import { ListenError } from './listen-error.ts';

const TAG_INTEGER = 0x02;
const TAG_UTC_TIME = 0x17;
const TAG_GENERALIZED_TIME = 0x18;
const TAG_SEQUENCE = 0x30;
const SPACE = 0x20;

/** The serials of all lists of a file, by the name of their issuer in DER. */
export type RevokedSerials = ReadonlyMap<string, ReadonlySet<string>>;

export interface CertificateId {
  readonly issuer: string;
  /** Upper-case hex without leading zeros. */
  readonly serial: string;
}

/** Reads every list of a file in PEM or DER. Throws ListenError. */
export function parseLists(file: Uint8Array): RevokedSerials {
  const revoked = new Map<string, Set<string>>();
  for (const der of dersOf(Buffer.from(file))) {
    let at = 0;
    do {
      const list = elementAt(der, at, der.length);
      if (list.tag !== TAG_SEQUENCE) throw malformed();
      addList(der, list, revoked);
      at = list.end;
      // An editor or a shell may have added a line feed.
      while (at < der.length && (der[at] as number) <= SPACE) at++;
    } while (at < der.length);
  }
  return revoked;
}

/**
 * Two CAs may use the same serial, so a CA's own lists decide. etcd: without one, a serial is
 * revoked whoever lists it. `anyList` asks for that.
 */
export function isRevoked(
  revoked: RevokedSerials,
  { issuer, serial }: CertificateId,
  anyList: boolean,
): boolean {
  return (
    revoked.get(issuer)?.has(serial) ??
    (anyList && revoked.values().some((list) => list.has(serial)))
  );
}

export function idOf({ raw, serialNumber }: PeerCertificate): CertificateId {
  const serial = normalizeSerial(serialNumber);
  try {
    return { issuer: headOf(raw, elementAt(raw, 0, raw.length)).issuer, serial };
  } catch {
    // OpenSSL also accepts BER. All lists apply then.
    return { issuer: 'unknown', serial };
  }
}

function addList(der: Buffer, list: Element, all: Map<string, Set<string>>): void {
  const { issuer, at: afterIssuer, end } = headOf(der, list);
  const serials = all.getOrInsert(issuer, new Set());
  const revoked = findRevoked(der, afterIssuer, end);
  if (revoked === undefined) return;
  let at = revoked.start;
  while (at < revoked.end) {
    const entry = elementAt(der, at, revoked.end);
    const serial = elementAt(der, entry.start, entry.end);
    if (serial.tag !== TAG_INTEGER) throw malformed();
    serials.add(normalizeSerial(der.toString('hex', serial.start, serial.end)));
    at = entry.end;
  }
}

/** One spelling for serials from a list and from node:crypto. */
export function normalizeSerial(hex: string): string {
  const bare = hex.toUpperCase().replace(/^0+/, '');
  return bare === '' ? '0' : bare;
}

/**
 * The issuer, and the range of the fields after it. In a list as in a certificate, it is the second
 * sequence of the signed part.
 */
function headOf(
  der: Buffer,
  whole: Element,
): { readonly issuer: string; readonly at: number; readonly end: number } {
  const { start, end } = elementAt(der, whole.start, whole.end);
  for (let at = start, sequences = 0; ;) {
    const field = elementAt(der, at, end);
    at = field.end;
    if (field.tag === TAG_SEQUENCE && ++sequences === 2)
      return { issuer: der.toString('latin1', field.start, at), at, end };
  }
}

// thisUpdate nextUpdate? revokedCertificates? extensions?
function findRevoked(der: Uint8Array, start: number, end: number): Element | undefined {
  for (let at = start; at < end;) {
    const field = elementAt(der, at, end);
    if (!isTime(field.tag)) return field.tag === TAG_SEQUENCE ? field : undefined;
    at = field.end;
  }
  return undefined;
}

function isTime(tag: number): boolean {
  return tag === TAG_UTC_TIME || tag === TAG_GENERALIZED_TIME;
}

function elementAt(der: Uint8Array, at: number, end: number): Element {
  const element = maybeElementAt(der, at, end);
  if (element === undefined) throw malformed();
  return element;
}

/** The file may also be the CA file, and so have certificates. */
function dersOf(file: Buffer): readonly Buffer[] {
  const blocks = blocksOf(file);
  if (blocks.length === 0) return [file];
  const lists = blocks.filter(({ label }) => label === 'X509 CRL');
  if (lists.length === 0) throw malformed();
  const other = blocks.find(
    ({ label }) => !/^X509 CRL$|(?:CERTIFICATE|KEY|PARAMETERS)$/.test(label),
  );
  if (other !== undefined) throw malformed(`a block is ${other.label}, not X509 CRL`);
  return lists.map(({ text }) => derOf(text));
}

function blocksOf(file: Buffer): readonly PemBlock[] {
  try {
    return pemBlocks(file.toString());
  } catch (cause) {
    throw malformed(messageOf(cause));
  }
}

function malformed(reason?: string): ListenError {
  return new ListenError(`malformed certificate revocation list${reason ? `: ${reason}` : ''}`);
}
