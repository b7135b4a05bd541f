// Explains why certificate files cannot be used. OpenSSL accepts a CA file without any certificate
// and then refuses every connection, and its errors about keys name neither a file nor the cause.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { isCaOnlyForOpenSsl } from './certificate-checks.ts';
import { splitBundle } from './pem-bundle.ts';

export interface PemFile {
  readonly path: string;
  readonly bytes: Buffer;
}

const DER_SEQUENCE = 0x30;
/** The identifier of that extension, 2.5.29.35, in DER. */
const AUTHORITY_KEY_ID = Buffer.from('0603551d23', 'hex');

/** Throws for a CA file that has no certificate, or a damaged one. */
export function checkAuthorities(file: PemFile): void {
  certificatesIn(file);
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
  const certificates = certificatesIn(chain);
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
