// Parses and validates the options of --auth-token jwt,... Two are extensions: `jwks` names a key
// set file (RFC 7517), and the `pub-key` file may hold several keys. etcd: server/auth/options.go.

import { parseDurationNs } from '../../lib/base/duration.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { type JwtAlgorithm, jwtAlgorithm } from './jwt-algorithm.ts';
import { JWT_TTL_MS_DEFAULT } from './limits.ts';
import { TokenOptionsError } from './token-options-error.ts';

export interface JwtOptions {
  readonly algorithm: JwtAlgorithm;
  readonly ttlMs: number;
  /** Paths; empty when not given. */
  readonly publicKeyFile: string;
  readonly privateKeyFile: string;
  readonly keySetFile: string;
}

const KNOWN = ['sign-method', 'pub-key', 'priv-key', 'ttl', 'jwks'];

/** Throws TokenOptionsError. */
export function readJwtOptions(
  options: Readonly<Record<string, string>>,
  logger: Logger,
): JwtOptions {
  const unknown = Object.keys(options).filter((name) => !KNOWN.includes(name));
  const algorithm = jwtAlgorithm(options['sign-method'] ?? '');
  if (algorithm === undefined) {
    throw invalidOptions(logger, 'auth: invalid auth signature method');
  }
  const read: JwtOptions = {
    algorithm,
    ttlMs: ttlOf(options['ttl'] ?? '', logger),
    publicKeyFile: options['pub-key'] ?? '',
    privateKeyFile: options['priv-key'] ?? '',
    keySetFile: options['jwks'] ?? '',
  };
  if (unknown.length > 0) logger.warn('unknown JWT options', { keys: unknown });
  return read;
}

/** etcd: the reason is logged, and the error is always the same. */
export function invalidOptions(logger: Logger, reason: string): TokenOptionsError {
  logger.error('problem loading JWT options', { error: reason });
  return new TokenOptionsError('auth: invalid auth options');
}

function ttlOf(text: string, logger: Logger): number {
  if (text === '') return JWT_TTL_MS_DEFAULT;
  try {
    return parseDurationNs(text) / 1e6;
  } catch (error) {
    throw invalidOptions(logger, messageOf(error));
  }
}
