// Maps each --auth-token sign-method to node:crypto parameters. The names are from RFC 7518, as in
// etcd.

import { constants, type KeyObject, type SignKeyObjectInput } from 'node:crypto';

type SignatureOptions = Omit<SignKeyObjectInput, 'key'>;

export interface JwtAlgorithm {
  readonly name: string;
  readonly family: 'hmac' | 'rsa' | 'ec' | 'ed25519';
  /** Undefined if the signature scheme has a built-in hash. */
  readonly hash: string | undefined;
  readonly sign: SignatureOptions;
  readonly verify: SignatureOptions;
  /** The required curve, for elliptic-curve keys. */
  readonly curve?: string;
}

/** Undefined for a name that etcd does not know either. */
export function jwtAlgorithm(name: string): JwtAlgorithm | undefined {
  if (name === 'EdDSA') {
    return { name, family: 'ed25519', hash: undefined, sign: {}, verify: {} };
  }
  const [, kind = '', bits = ''] = /^(HS|RS|PS|ES)(256|384|512)$/.exec(name) ?? [];
  const hash = `sha${bits}`;
  switch (kind) {
    case 'HS':
      return { name, family: 'hmac', hash, sign: {}, verify: {} };
    case 'RS': {
      const options = { padding: constants.RSA_PKCS1_PADDING };
      return { name, family: 'rsa', hash, sign: options, verify: options };
    }
    case 'PS': {
      const padding = constants.RSA_PKCS1_PSS_PADDING;
      // As golang-jwt does: signs with a salt as long as the hash, takes one of any length.
      const sign = { padding, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };
      const verify = { padding, saltLength: constants.RSA_PSS_SALTLEN_AUTO };
      return { name, family: 'rsa', hash, sign, verify };
    }
    case 'ES': {
      const options = { dsaEncoding: 'ieee-p1363' } as const;
      return {
        name,
        family: 'ec',
        hash,
        sign: options,
        verify: options,
        curve: CURVES[bits] ?? '',
      };
    }
    default:
      return undefined;
  }
}

const CURVES: Readonly<Record<string, string>> = {
  '256': 'prime256v1',
  '384': 'secp384r1',
  '512': 'secp521r1',
};

/** Whether signatures of this algorithm can be made or checked with the key. */
export function fitsAlgorithm(key: KeyObject, { family, curve }: JwtAlgorithm): boolean {
  if (family === 'hmac') return key.type === 'secret';
  if (key.asymmetricKeyType !== family) return false;
  return curve === undefined || key.asymmetricKeyDetails?.namedCurve === curve;
}
