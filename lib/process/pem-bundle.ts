// Reads the certificates of a PEM file.
import { X509Certificate } from 'node:crypto';

/** The other two labels are OpenSSL's. */
const CERTIFICATE = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]*-----END [A-Z0-9 ]+-----/g;

/** The text of each certificate, in order. */
export function splitBundle(pem: string): readonly string[] {
  return pem.match(CERTIFICATE) ?? [];
}

/** The content of one PEM block. */
export function derOf(block: string): Buffer {
  return Buffer.from(block.split('-----')[2] ?? '', 'base64');
}

/** Parses the first `countMax` certificates, and skips the damaged ones. */
export function readBundle(pem: string, countMax: number = Infinity): readonly X509Certificate[] {
  return splitBundle(pem)
    .slice(0, countMax)
    .flatMap((text) => {
      try {
        return [new X509Certificate(text)];
      } catch {
        return [];
      }
    });
}

/** As `openssl x509 -fingerprint -sha256` has it, but in lower case and without colons. */
export function fingerprintOf(certificate: { readonly fingerprint256: string }): string {
  return certificate.fingerprint256.replaceAll(':', '').toLowerCase();
}
