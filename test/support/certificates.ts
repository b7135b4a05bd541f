// Makes certificates with any extension, key and signature, including those that no tool would
// issue.
import { constants, createHash, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { isIP } from 'node:net';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as X509 from '@peculiar/asn1-x509';

const DAY_MS = 86_400_000;
const PURPOSES = {
  server: X509.id_kp_serverAuth,
  client: X509.id_kp_clientAuth,
  email: X509.id_kp_emailProtection,
  any: '2.5.29.37.0',
  gated: '2.16.840.1.113730.4.1',
};
const KEYS = {
  'P-224': () => generateKeyPairSync('ec', { namedCurve: 'P-224' }),
  'P-256': () => generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  'P-521': () => generateKeyPairSync('ec', { namedCurve: 'P-521' }),
  secp256k1: () => generateKeyPairSync('ec', { namedCurve: 'secp256k1' }),
  rsa1024: () => generateKeyPairSync('rsa', { modulusLength: 1024 }),
  rsa2048: () => generateKeyPairSync('rsa', { modulusLength: 2048 }),
  'rsa-pss': () => generateKeyPairSync('rsa-pss', { modulusLength: 2048 }),
  ed25519: () => generateKeyPairSync('ed25519'),
  ed448: () => generateKeyPairSync('ed448'),
};
const SIGNATURES: Readonly<Record<string, string>> = {
  'ec sha1': '1.2.840.10045.4.1',
  'ec sha224': '1.2.840.10045.4.3.1',
  'ec sha256': '1.2.840.10045.4.3.2',
  'rsa sha256': '1.2.840.113549.1.1.11',
  'ed25519 sha256': '1.3.101.112',
  'ed448 sha256': '1.3.101.113',
};
/** The parameters in DER, up to the length of the salt. */
const PSS_WITH_SHA256 =
  '3034a00f300d06096086480165030402010500a11c301a06092a864886f70d010108300d06096086480165030402010500a2030201';

/** A field that is undefined leaves its extension out. */
export interface Shape {
  readonly name?: string;
  readonly isCa?: boolean | undefined;
  readonly pathLength?: number;
  readonly names?: readonly string[] | undefined;
  readonly permitted?: readonly string[];
  readonly excluded?: readonly string[];
  readonly purposes?: readonly (keyof typeof PURPOSES)[] | undefined;
  readonly usages?: readonly X509.KeyUsageType[] | undefined;
  /** More extensions, each with its identifier, its value in hex, and whether it is critical. */
  readonly more?: readonly (readonly [string, string, boolean?])[];
  readonly hasKeyIds?: boolean;
  /** Without any extension. */
  readonly isVersion1?: boolean;
  readonly key?: keyof typeof KEYS;
  readonly hash?: 'sha1' | 'sha224';
  /** Signs with RSA-PSS and a salt of so many bytes, less than 128. */
  readonly salt?: number;
  /** Takes the name and the keys of this certificate. */
  readonly reissues?: Made;
  /** The first and the last day, counted from today. */
  readonly days?: readonly [number, number];
  /** In hex. */
  readonly serial?: string;
}

export interface Made {
  readonly name: string;
  readonly cert: string;
  readonly key: string;
  readonly keys: { readonly privateKey: KeyObject; readonly publicKey: KeyObject };
}

let count = 0;

/** Self-signed without `signer`. */
export function makeCa(signer?: Made, shape: Shape = {}): Made {
  return make({ isCa: true, usages: ['keyCertSign'], ...shape }, signer);
}

/** For both ends of a connection on loopback. Self-signed without `signer`. */
export function makeLeaf(signer?: Made, shape: Shape = {}): Made {
  const names = ['127.0.0.1', 'member.etcd.test'];
  return make({ isCa: false, names, purposes: ['server', 'client'], ...shape }, signer);
}

function make(shape: Shape, signer: Made | undefined): Made {
  const { reissues, salt, hash = 'sha256', days = [-1, 30] } = shape;
  const { name = `certificate ${++count}` } = reissues ?? shape;
  const keys = reissues?.keys ?? KEYS[shape.key ?? 'P-256']();
  const { privateKey, publicKey } = signer?.keys ?? keys;
  const type = privateKey.asymmetricKeyType ?? '';
  const signature = new X509.AlgorithmIdentifier({
    algorithm: SIGNATURES[`${type} ${hash}`] ?? '',
    ...(type === 'rsa' && { parameters: null }),
    ...(salt !== undefined && {
      algorithm: '1.2.840.113549.1.1.10',
      parameters: bytesOf(Buffer.concat([Buffer.from(PSS_WITH_SHA256, 'hex'), Buffer.of(salt)])),
    }),
  });
  const dayOf = (day: number): Date => new Date(Date.now() + day * DAY_MS);
  const body = new X509.TBSCertificate({
    serialNumber: bytesOf(Buffer.from(shape.serial ?? (0x1000 + count).toString(16), 'hex')),
    signature,
    issuer: nameOf(signer?.name ?? name),
    subject: nameOf(name),
    validity: new X509.Validity({ notBefore: dayOf(days[0]), notAfter: dayOf(days[1]) }),
    subjectPublicKeyInfo: AsnConvert.parse(spki(keys.publicKey), X509.SubjectPublicKeyInfo),
    ...(!shape.isVersion1 && {
      version: X509.Version.v3,
      extensions: extensionsOf(shape, keys.publicKey, publicKey),
    }),
  });
  const pss = salt !== undefined && { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: salt };
  const signed = sign(type.startsWith('ed') ? null : hash, encode(body), {
    key: privateKey,
    ...pss,
  });
  const whole = new X509.Certificate({
    tbsCertificate: body,
    signatureAlgorithm: signature,
    signatureValue: bytesOf(signed),
  });
  const lines = encode(whole)
    .toString('base64')
    .replace(/.{1,64}/g, '$&\n');
  const cert = `-----BEGIN CERTIFICATE-----\n${lines}-----END CERTIFICATE-----\n`;
  return {
    name,
    cert,
    keys,
    key: String(keys.privateKey.export({ type: 'pkcs8', format: 'pem' })),
  };
}

function extensionsOf(shape: Shape, own: KeyObject, signers: KeyObject): X509.Extensions {
  const { isCa, pathLength, names, permitted, excluded, purposes, usages, more = [] } = shape;
  const all = new X509.Extensions();
  const add = (extnID: string, value: Buffer, critical = false): void =>
    void all.push(new X509.Extension({ extnID, critical, extnValue: new OctetString(value) }));
  if (isCa !== undefined) {
    const limit = pathLength === undefined ? {} : { pathLenConstraint: pathLength };
    add(X509.id_ce_basicConstraints, encode(new X509.BasicConstraints({ cA: isCa, ...limit })));
  }
  if (names)
    add(X509.id_ce_subjectAltName, encode(new X509.SubjectAlternativeName(names.map(hostOf))));
  if (permitted || excluded) {
    const treesOf = (hosts: readonly string[]): X509.GeneralSubtrees =>
      new X509.GeneralSubtrees(
        hosts.map((each) => new X509.GeneralSubtree({ base: hostOf(each) })),
      );
    const constraints = new X509.NameConstraints({
      ...(permitted && { permittedSubtrees: treesOf(permitted) }),
      ...(excluded && { excludedSubtrees: treesOf(excluded) }),
    });
    add(X509.id_ce_nameConstraints, encode(constraints), true);
  }
  if (purposes) {
    const identifiers = purposes.map((each) => PURPOSES[each]);
    add(X509.id_ce_extKeyUsage, encode(new X509.ExtendedKeyUsage(identifiers)));
  }
  if (usages) {
    const bits = usages.reduce((sum, each) => sum | X509.KeyUsageFlags[each], 0);
    add(X509.id_ce_keyUsage, encode(new X509.KeyUsage(bits)), true);
  }
  if (shape.hasKeyIds !== false) {
    const keyIdentifier = new X509.KeyIdentifier(keyId(signers));
    add(X509.id_ce_subjectKeyIdentifier, encode(new X509.SubjectKeyIdentifier(keyId(own))));
    add(
      X509.id_ce_authorityKeyIdentifier,
      encode(new X509.AuthorityKeyIdentifier({ keyIdentifier })),
    );
  }
  for (const [id, hex, critical] of more) add(id, Buffer.from(hex, 'hex'), critical);
  return all;
}

function hostOf(host: string): X509.GeneralName {
  return new X509.GeneralName(isIP(host) === 0 ? { dNSName: host } : { iPAddress: host });
}

function nameOf(name: string): X509.Name {
  const value = new X509.AttributeValue({ utf8String: name });
  const attribute = new X509.AttributeTypeAndValue({ type: '2.5.4.3', value });
  return new X509.Name([new X509.RelativeDistinguishedName([attribute])]);
}

const encode = (value: object): Buffer => Buffer.from(AsnConvert.serialize(value));
const spki = (key: KeyObject): Buffer => key.export({ type: 'spki', format: 'der' });
const keyId = (key: KeyObject): Buffer => createHash('sha1').update(spki(key)).digest();
const bytesOf = (buffer: Buffer): ArrayBuffer => new Uint8Array(buffer).buffer;

/** A revocation list of `signer` in DER, with serials in hex. */
export function makeList(signer: Made, serials: readonly string[]): Buffer {
  const signature = new X509.AlgorithmIdentifier({ algorithm: SIGNATURES['ec sha256'] ?? '' });
  const revocationDate = new X509.Time(new Date());
  const revokedCertificates = serials.map((serial) => {
    const userCertificate = bytesOf(Buffer.from(serial, 'hex'));
    return new X509.RevokedCertificate({ userCertificate, revocationDate });
  });
  const tbsCertList = new X509.TBSCertList({
    version: X509.Version.v2,
    signature,
    issuer: nameOf(signer.name),
    thisUpdate: revocationDate,
    ...(serials.length > 0 && { revokedCertificates }),
  });
  const signed = bytesOf(sign('sha256', encode(tbsCertList), signer.keys.privateKey));
  return encode(
    new X509.CertificateList({ tbsCertList, signatureAlgorithm: signature, signature: signed }),
  );
}

export function pemOf(label: string, der: Buffer): string {
  const lines = der.toString('base64').replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`;
}
