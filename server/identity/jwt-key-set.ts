// Parses a JSON Web Key Set (RFC 7517). Keys for other uses or algorithms are skipped.

import { createPublicKey, createSecretKey, type webcrypto } from 'node:crypto';
import type { JwtKey } from './jwt.ts';
import { fitsAlgorithm, type JwtAlgorithm } from './jwt-algorithm.ts';
import { TokenOptionsError } from './token-options-error.ts';

type KeyEntry = webcrypto.JsonWebKey & { readonly kid?: unknown };

/** Throws TokenOptionsError if the text is not a key set. */
export function readKeySet(text: string, algorithm: JwtAlgorithm): readonly JwtKey[] {
  return keysIn(text).flatMap((entry) => {
    const key = keyOf(entry, algorithm);
    return key === undefined ? [] : [key];
  });
}

function keysIn(text: string): readonly KeyEntry[] {
  try {
    const { keys }: { keys?: unknown } = JSON.parse(text);
    // Each field is validated where it is used.
    if (Array.isArray(keys)) return keys as KeyEntry[];
  } catch {
    // Reported below, like any other invalid key set.
  }
  throw new TokenOptionsError('auth: the file of jwks is not a JSON Web Key Set');
}

function keyOf(entry: KeyEntry, algorithm: JwtAlgorithm): JwtKey | undefined {
  if (typeof entry !== 'object' || entry === null) return undefined;
  const { use, alg, kid, kty, k } = entry;
  if (use !== undefined && use !== 'sig') return undefined;
  if (alg !== undefined && alg !== algorithm.name) return undefined;
  try {
    const key =
      kty === 'oct'
        ? createSecretKey(Buffer.from(typeof k === 'string' ? k : '', 'base64url'))
        : createPublicKey({ key: entry, format: 'jwk' });
    // Anyone could sign with an empty secret.
    if (key.symmetricKeySize === 0 || !fitsAlgorithm(key, algorithm)) return undefined;
    return { key, keyId: typeof kid === 'string' ? kid : undefined };
  } catch {
    // Skip key types that this version of Node does not support.
    return undefined;
  }
}
