// Signs and parses JWTs (RFC 7519). Only the configured algorithm is accepted, whatever the token's
// header says. etcd: server/auth/jwt.go with golang-jwt v5.

import { createHmac, type KeyObject, sign, timingSafeEqual, verify } from 'node:crypto';
import type { JwtAlgorithm } from './jwt-algorithm.ts';
import { JWT_LENGTH_MAX } from './limits.ts';

/** A key and its optional key ID. */
export interface JwtKey {
  readonly key: KeyObject;
  readonly keyId: string | undefined;
}

export interface JwtClaims {
  readonly username: string;
  /** The auth revision. */
  readonly revision: number;
  /** On the wall clock; Infinity for a token without an end. */
  readonly expiresMs: number;
}

type JsonObject = Readonly<Record<string, unknown>>;

/** Returns the claims, or a reason for rejection that never quotes the token. */
export function readJwt(
  token: string,
  algorithm: JwtAlgorithm,
  keys: readonly JwtKey[],
  nowMs: number,
): JwtClaims | string {
  if (token.length > JWT_LENGTH_MAX) return 'token is too long';
  const [head = '', body = '', signature = '', ...more] = token.split('.');
  if (more.length > 0 || !/^[\w-]+\.[\w-]+\.[\w-]+$/.test(token)) return 'token is malformed';
  const header = parseObject(head);
  if (header === undefined) return 'token is malformed';
  if (header['alg'] !== algorithm.name) return 'invalid signing method';
  // No critical extensions are supported.
  if (header['crit'] !== undefined) return 'token has critical extensions';
  const data = Buffer.from(`${head}.${body}`);
  const bytes = Buffer.from(signature, 'base64url');
  const candidates = keysNamed(keys, header['kid']);
  if (!candidates.some(({ key }) => isSignedBy(key, algorithm, data, bytes))) {
    return 'signature is invalid';
  }
  return readClaims(parseObject(body), nowMs);
}

/** Uses a callback because an RSA signature takes milliseconds and runs on another thread. */
export function signJwt(
  claims: JwtClaims,
  algorithm: JwtAlgorithm,
  { key, keyId }: JwtKey,
  done: (result: string | Error) => void,
): void {
  const header = {
    alg: algorithm.name,
    typ: 'JWT',
    ...(keyId === undefined ? {} : { kid: keyId }),
  };
  const { username, revision, expiresMs } = claims;
  // etcd rounds down, so that a token for a second may live for no time at all.
  const body = { username, revision, exp: Math.ceil(expiresMs / 1000) };
  const text = `${encode(header)}.${encode(body)}`;
  if (algorithm.family === 'hmac') {
    done(`${text}.${hmac(key, algorithm, text).toString('base64url')}`);
    return;
  }
  sign(algorithm.hash, Buffer.from(text), { key, ...algorithm.sign }, (error, signature) => {
    done(error ?? `${text}.${signature.toString('base64url')}`);
  });
}

function encode(value: object): string {
  return Buffer.from(JSON.stringify(value)).toString('base64url');
}

function parseObject(part: string): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(part, 'base64url').toString());
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return undefined;
    // The fields are validated individually.
    return value as JsonObject;
  } catch {
    // Invalid JSON means a malformed token.
    return undefined;
  }
}

/** A token that names its key is checked with keys of that name, or without one. */
function keysNamed(keys: readonly JwtKey[], name: unknown): readonly JwtKey[] {
  if (name === undefined) return keys;
  return keys.filter(({ keyId }) => keyId === undefined || keyId === name);
}

function isSignedBy(
  key: KeyObject,
  algorithm: JwtAlgorithm,
  data: Buffer,
  signature: Buffer,
): boolean {
  if (algorithm.family !== 'hmac') {
    return verify(algorithm.hash, data, { key, ...algorithm.verify }, signature);
  }
  const expected = hmac(key, algorithm, data);
  return expected.length === signature.length && timingSafeEqual(expected, signature);
}

function hmac(key: KeyObject, { hash = '' }: JwtAlgorithm, data: Buffer | string): Buffer {
  return createHmac(hash, key).update(data).digest();
}

function readClaims(claims: JsonObject | undefined, nowMs: number): JwtClaims | string {
  if (claims === undefined) return 'token is malformed';
  const { username, revision, exp, nbf } = claims;
  if (exp !== undefined && typeof exp !== 'number') return 'exp is invalid';
  if (nbf !== undefined && typeof nbf !== 'number') return 'nbf is invalid';
  const expiresMs = exp === undefined ? Number.POSITIVE_INFINITY : exp * 1000;
  if (nowMs >= expiresMs) return 'token is expired';
  if (nbf !== undefined && nowMs < nbf * 1000) return 'token is not valid yet';
  if (typeof username !== 'string') return 'username is missing';
  if (typeof revision !== 'number' || revision < 0) return 'revision is missing';
  // The log holds revisions as whole numbers.
  const whole = Math.min(Math.trunc(revision), Number.MAX_SAFE_INTEGER);
  return { username, revision: whole, expiresMs };
}
