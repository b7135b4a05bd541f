// Creates a self-signed certificate for --auto-tls and --peer-auto-tls, with a P-521 key. Its
// library takes 10 MB, so import this file only when needed. etcd:
// client/pkg/transport/listener.go SelfCert.

import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';

export interface SelfSigned {
  readonly certPem: string;
  readonly keyPem: string;
}

export interface SelfSignedOptions {
  /** Names and addresses the certificate is for. */
  readonly hosts: readonly string[];
  readonly notBefore: Date;
  readonly notAfter: Date;
}

const ECDSA_WITH_SHA512 = '1.2.840.10045.4.3.4';
const ORGANIZATION = '2.5.4.10';
const SERIAL_BYTES = 16;

export function createSelfSigned({ hosts, notBefore, notAfter }: SelfSignedOptions): SelfSigned {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-521' });
  const value = new x509.AttributeValue({ utf8String: 'etcd' });
  const organization = new x509.AttributeTypeAndValue({ type: ORGANIZATION, value });
  const name = new x509.Name([new x509.RelativeDistinguishedName([organization])]);
  const spki = publicKey.export({ type: 'spki', format: 'der' });
  const body = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: serialNumber(),
    signature: new x509.AlgorithmIdentifier({ algorithm: ECDSA_WITH_SHA512 }),
    issuer: name,
    validity: new x509.Validity({ notBefore, notAfter }),
    subject: name,
    subjectPublicKeyInfo: AsnConvert.parse(spki, x509.SubjectPublicKeyInfo),
    extensions: extensionsFor(hosts),
  });
  const certificate = new x509.Certificate({
    tbsCertificate: body,
    signatureAlgorithm: body.signature,
    signatureValue: new Uint8Array(sign('sha512', derOf(body), privateKey)).buffer,
  });
  return {
    certPem: new X509Certificate(derOf(certificate)).toString(),
    keyPem: privateKey.export({ type: 'sec1', format: 'pem' }).toString(),
  };
}

function extensionsFor(hosts: readonly string[]): x509.Extensions {
  const extension = (extnID: string, critical: boolean, value: object): x509.Extension =>
    new x509.Extension({ extnID, critical, extnValue: new OctetString(derOf(value)) });
  const usage = x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyEncipherment;
  const purposes = [x509.id_kp_serverAuth, x509.id_kp_clientAuth];
  const names = hosts.map(
    (host) => new x509.GeneralName(isIP(host) === 0 ? { dNSName: host } : { iPAddress: host }),
  );
  return new x509.Extensions([
    extension(x509.id_ce_keyUsage, true, new x509.KeyUsage(usage)),
    extension(x509.id_ce_extKeyUsage, false, new x509.ExtendedKeyUsage(purposes)),
    extension(x509.id_ce_basicConstraints, true, new x509.BasicConstraints()),
    extension(x509.id_ce_subjectAltName, false, new x509.SubjectAlternativeName(names)),
  ]);
}

/** Positive, and without a leading zero byte. */
function serialNumber(): ArrayBuffer {
  const bytes = new Uint8Array(randomBytes(SERIAL_BYTES));
  bytes[0] = ((bytes[0] ?? 0) & 0x3f) | 0x40;
  return bytes.buffer;
}

function derOf(value: object): Buffer {
  return Buffer.from(AsnConvert.serialize(value));
}
