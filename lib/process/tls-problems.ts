// Explains why certificate files cannot be used. OpenSSL accepts a CA file without any certificate
// and then refuses every connection, and its errors about keys name neither a file nor the cause.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { messageOf } from '../base/message-of.ts';
import { isCaOnlyForOpenSsl } from './certificate-checks.ts';
import { checkOnePrivateKey, type PemBlock, pemBlocks } from './pem-blocks.ts';
import { splitBundle } from './pem-bundle.ts';

export interface PemFile {
  readonly path: string;
  readonly bytes: Buffer;
}

type Part = 'ca' | 'cert' | 'key';

const DER_SEQUENCE = 0x30;
/** The identifier of that extension, 2.5.29.35, in DER. */
const AUTHORITY_KEY_ID = Buffer.from('0603551d23', 'hex');

/** A CA's key is often kept in the file of its certificate. */
const LABELS_OF_CA_FILES = /(?:^(?:TRUSTED |X509 )?CERTIFICATE|PRIVATE KEY|PARAMETERS)$/;

/**
 * Throws for a CA file that has no certificate, or a block that would not count. Revocation lists
 * count if `listPath` is the same file.
 */
export function checkAuthorities(file: PemFile, listPath: string = ''): void {
  certificatesIn(file);
  for (const [index, { label }] of blocksIn(file).entries()) {
    const isList = label === 'X509 CRL';
    if (LABELS_OF_CA_FILES.test(label) || (isList && file.path === listPath)) continue;
    const problem = isList
      ? 'a revocation list, which has no effect in a CA file: move it to a file of its own'
      : `${label}, not CERTIFICATE: convert or remove it`;
    throw new Error(`${file.path}: PEM block number ${index + 1} is ${problem}`);
  }
}

/** Throws for a block that would not count. What is no PEM at all is left to node:tls. */
export function checkCallerBlocks(
  pems: { readonly [part in Part]?: string | Uint8Array | undefined },
  nameOf: (part: Part) => string,
): void {
  for (const part of ['ca', 'cert', 'key'] as const) {
    const file = { path: nameOf(part), bytes: Buffer.from(pems[part] ?? '') };
    if (blocksIn(file).length === 0) continue;
    if (part === 'ca') checkAuthorities(file);
    else if (part === 'cert') chainIn(file);
    else checkKeyFile(file);
  }
}

/** Names the certificates of a CA file that are left out. */
export function ignoredAuthorities(file: PemFile): readonly string[] {
  return certificatesIn(file).flatMap(({ raw }, index) =>
    isCaOnlyForOpenSsl(raw)
      ? `${file.path}: certificate number ${index + 1} is not trusted, because it may sign certificates and has no basic constraints: reissue it with CA:TRUE, or with CA:FALSE if it is a leaf`
      : [],
  );
}

/** Throws unless the first certificate of `chain` belongs to `key`. */
export function checkKeyPair(chain: PemFile, key: PemFile): void {
  const certificates = chainIn(chain);
  checkKeyFile(key);
  if (/^-----BEGIN ENCRYPTED|^Proc-Type: 4,ENCRYPTED/m.test(key.bytes.toString())) {
    throw new Error(
      `${key.path}: the private key is encrypted; decrypt it with openssl pkey -in FILE -out NEW`,
    );
  }
  const privateKey = parse(key, 'tls: failed to parse private key', () =>
    createPrivateKey(key.bytes),
  );
  const place = certificates.findIndex((each) => each.checkPrivateKey(privateKey));
  if (place === 0) return;
  if (place < 0) {
    throw new Error(`${key.path}: tls: private key does not match public key of ${chain.path}`);
  }
  throw new Error(
    `${chain.path}: the chain is in the wrong order: the certificate of ${key.path} is number ` +
      `${place + 1} and must come first, followed by its issuers`,
  );
}

/** Throws for a certificate that would not be sent, or a renewal behind the old one. */
function chainIn(file: PemFile): readonly X509Certificate[] {
  const chain = certificatesIn(file);
  blocksIn(file);
  // Unlike a CA file, a chain goes to OpenSSL as it is.
  if (/[^\n\ufeff]-----BEGIN CERTIFICATE-----/.test(file.bytes.toString())) {
    throw new Error(`${file.path}: a certificate does not begin its line`);
  }
  const renewal = chain.findIndex((each) => isRenewalOf(chain[0] as X509Certificate, each));
  if (renewal < 0) return chain;
  throw new Error(
    `${file.path}: certificate number ${renewal + 1} renews the first, and would not be used: remove the old one`,
  );
}

function isRenewalOf(leaf: X509Certificate, other: X509Certificate): boolean {
  return (
    !other.ca &&
    other.subject === leaf.subject &&
    other.validToDate > leaf.validToDate &&
    !leaf.verify(other.publicKey)
  );
}

function checkKeyFile(file: PemFile): void {
  named(file, () => checkOnePrivateKey(pemBlocks(file.bytes.toString())));
}

function blocksIn(file: PemFile): readonly PemBlock[] {
  return named(file, () => pemBlocks(file.bytes.toString()));
}

function named<T>({ path }: PemFile, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new Error(`${path}: ${messageOf(cause)}`, { cause });
  }
}

/** Throws unless there is at least one. */
function certificatesIn(file: PemFile): readonly X509Certificate[] {
  const text = file.bytes.toString();
  const blocks = splitBundle(text);
  if (blocks.length === 0) {
    const cause = 'tls: failed to find any PEM data in certificate input';
    throw new Error(`${file.path}: ${cause}${hintFor(file.bytes, text)}`);
  }
  return blocks.map((block, index) =>
    parse(file, `certificate number ${index + 1} is damaged`, () => new X509Certificate(block)),
  );
}

function hintFor(bytes: Buffer, text: string): string {
  if (text.trim() === '') return ' (the file is empty)';
  if (text.includes('PRIVATE KEY-----')) return ' (the file has a private key, no certificate)';
  if (text.includes('-----BEGIN CERTIFICATE-----')) return ' (the certificate is cut off)';
  if (text.startsWith('LS0tLS1CRUdJT')) return ' (the file is in base64: decode it)';
  if (bytes[0] === DER_SEQUENCE) return ' (convert DER with openssl x509 -inform der)';
  return '';
}

function parse<T>({ path }: PemFile, problem: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new Error(`${path}: ${problem}`, { cause });
  }
}

/**
 * OpenSSL takes a certificate whose subject is its issuer's for self-signed, unless a key
 * identifier says otherwise; Go checks the signature. Verifying such a chain apart from OpenSSL
 * would mean a second, weaker verifier, so it is reported instead.
 */
export function sameSubjectProblem(chain: PemFile): string | undefined {
  const [leaf] = certificatesIn(chain);
  if (leaf === undefined || leaf.subject !== leaf.issuer) return undefined;
  if (leaf.verify(leaf.publicKey) || leaf.raw.includes(AUTHORITY_KEY_ID)) return undefined;
  return (
    `${chain.path} has the same subject as its CA and no authority key identifier, so members and ` +
    'clients of etcd-ts refuse it: reissue it with another subject (CN), or with that extension'
  );
}

/** Other programs than Go's accept a host that is only the common name. */
export function commonNameProblem(chain: PemFile, host: string): string | undefined {
  const [leaf] = certificatesIn(chain);
  if (host === '' || !leaf?.checkHost(host) || leaf.subjectAltName?.includes('DNS:'))
    return undefined;
  return `${chain.path} has ${host} only as its common name, so etcd-ts refuses it, as Go does: reissue it with a subjectAltName`;
}
