// Generates a key and its certificate (RFC 5280): a self-signed CA, or a certificate signed by one.
import {
  createHash,
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import type * as Schema from '@peculiar/asn1-schema';
import type * as X509 from '@peculiar/asn1-x509';
import type { CertificateTemplate } from '../model/secrets.ts';

/** Keeps a new certificate valid on nodes whose clocks are behind. */
const BACKDATED_MS = 300_000;
/** RFC 5280 allows 20. Serial numbers are random, so that they are unique within a CA. */
const SERIAL_BYTES = 16;

/** PEM texts. */
export interface KeyPair {
  readonly certificate: string;
  readonly key: string;
}

const ECDSA_WITH_SHA256 = '1.2.840.10045.4.3.2';
const RSA_WITH_SHA256 = '1.2.840.113549.1.1.11';
const COMMON_NAME = '2.5.4.3';
const ORGANIZATION = '2.5.4.10';

type Library = typeof Schema & typeof X509;

/** Without `authority`, the certificate is self-signed. */
export async function issueCertificate(
  template: CertificateTemplate,
  authority: KeyPair | undefined,
  nowMs: number,
): Promise<KeyPair> {
  const library = {
    ...(await import('@peculiar/asn1-schema')),
    ...(await import('@peculiar/asn1-x509')),
  };
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const signer = authority === undefined ? undefined : new X509Certificate(authority.certificate);
  const signingKey = authority === undefined ? privateKey : createPrivateKey(authority.key);
  const body = toBeSigned(library, template, { publicKey, signer, nowMs });
  const certificate = new library.Certificate({
    tbsCertificate: body,
    signatureAlgorithm: body.signature,
    signatureValue: bytesOf(sign('sha256', encode(library, body), signingKey)),
  });
  return {
    certificate: new X509Certificate(encode(library, certificate)).toString(),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

interface Signing {
  readonly publicKey: KeyObject;
  readonly signer: X509Certificate | undefined;
  readonly nowMs: number;
}

function toBeSigned(
  library: Library,
  template: CertificateTemplate,
  { publicKey, signer, nowMs }: Signing,
): X509.TBSCertificate {
  const { AlgorithmIdentifier, AsnConvert, Certificate, SubjectPublicKeyInfo, Validity } = library;
  const subject = nameOf(library, template.commonName);
  const parent = signer && AsnConvert.parse(signer.raw, Certificate).tbsCertificate;
  const endMs = Math.min(
    nowMs + template.lifetimeMs,
    signer === undefined ? Infinity : Date.parse(signer.validTo),
  );
  return new library.TBSCertificate({
    version: library.Version.v3,
    serialNumber: serialNumber(),
    signature: new AlgorithmIdentifier(
      signer?.publicKey.asymmetricKeyType === 'rsa'
        ? { algorithm: RSA_WITH_SHA256, parameters: null }
        : { algorithm: ECDSA_WITH_SHA256 },
    ),
    issuer: parent?.subject ?? subject,
    validity: new Validity({
      notBefore: new Date(nowMs - BACKDATED_MS),
      notAfter: new Date(endMs),
    }),
    subject,
    subjectPublicKeyInfo: AsnConvert.parse(spki(publicKey), SubjectPublicKeyInfo),
    extensions: extensionsOf(library, template, {
      own: keyId(publicKey),
      signers: parent === undefined ? keyId(publicKey) : keyIdIn(library, parent),
    }),
  });
}

interface KeyIds {
  readonly own: Uint8Array;
  readonly signers: Uint8Array | undefined;
}

function extensionsOf(
  library: Library,
  { uses, names }: CertificateTemplate,
  { own, signers }: KeyIds,
): X509.Extensions {
  const { AuthorityKeyIdentifier, ExtendedKeyUsage, KeyUsage, KeyUsageFlags } = library;
  const extension = (extnID: string, value: object, critical = false): X509.Extension =>
    new library.Extension({
      extnID,
      critical,
      extnValue: new library.OctetString(encode(library, value)),
    });
  const isAuthority = uses.includes('sign');
  const usage = isAuthority
    ? KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign
    : KeyUsageFlags.digitalSignature;
  const purposes = [
    ...(uses.includes('serverAuth') ? [library.id_kp_serverAuth] : []),
    ...(uses.includes('clientAuth') ? [library.id_kp_clientAuth] : []),
  ];
  const keyIdentifier = signers && new library.KeyIdentifier(signers);
  return new library.Extensions([
    extension(
      library.id_ce_basicConstraints,
      new library.BasicConstraints({ cA: isAuthority }),
      true,
    ),
    extension(library.id_ce_keyUsage, new KeyUsage(usage), true),
    ...(purposes.length === 0
      ? []
      : [extension(library.id_ce_extKeyUsage, new ExtendedKeyUsage(purposes))]),
    ...(names.length === 0
      ? []
      : [extension(library.id_ce_subjectAltName, alternativeNames(library, names))]),
    extension(library.id_ce_subjectKeyIdentifier, new library.SubjectKeyIdentifier(own)),
    ...(keyIdentifier === undefined
      ? []
      : [
          extension(
            library.id_ce_authorityKeyIdentifier,
            new AuthorityKeyIdentifier({ keyIdentifier }),
          ),
        ]),
  ]);
}

function alternativeNames(library: Library, names: readonly string[]): object {
  const { GeneralName, SubjectAlternativeName } = library;
  return new SubjectAlternativeName(
    names.map((name) =>
      isIP(name) === 0 ? new GeneralName({ dNSName: name }) : new GeneralName({ iPAddress: name }),
    ),
  );
}

/** A subject must not be empty, so one without a common name has an organization. */
function nameOf(library: Library, commonName: string): X509.Name {
  const value = new library.AttributeValue({ utf8String: commonName || 'etcd-ts' });
  const type = commonName === '' ? ORGANIZATION : COMMON_NAME;
  const attribute = new library.AttributeTypeAndValue({ type, value });
  return new library.Name([new library.RelativeDistinguishedName([attribute])]);
}

function encode({ AsnConvert }: Library, value: object): Buffer {
  return Buffer.from(AsnConvert.serialize(value));
}

function spki(key: KeyObject): Buffer {
  return key.export({ type: 'spki', format: 'der' });
}

/** The key identifier, which links a certificate to its CA. */
function keyId(key: KeyObject): Uint8Array {
  return createHash('sha256').update(spki(key)).digest().subarray(0, 20);
}

/** A CA's own key identifier, which each tool derives in its own way. */
function keyIdIn(library: Library, { extensions }: X509.TBSCertificate): Uint8Array | undefined {
  const found = extensions?.find(({ extnID }) => extnID === library.id_ce_subjectKeyIdentifier);
  if (found === undefined) return undefined;
  return new Uint8Array(
    library.AsnConvert.parse(found.extnValue, library.SubjectKeyIdentifier).buffer,
  );
}

/** Positive, and without a leading zero byte. */
function serialNumber(): ArrayBuffer {
  const bytes = randomBytes(SERIAL_BYTES);
  bytes[0] = ((bytes[0] ?? 0) & 0x3f) | 0x40;
  return bytesOf(bytes);
}

/** Copies the bytes, because a Node Buffer may be a view of a larger one. */
function bytesOf(buffer: Buffer): ArrayBuffer {
  return new Uint8Array(buffer).buffer;
}
