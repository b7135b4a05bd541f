// Issues and validates JWTs. A token's claims are trusted if its signature and times are valid. The
// only state is a cache of verified tokens. etcd: server/auth/jwt.go.

import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { Identity } from '../auth/types.ts';
import { readJwt, signJwt } from './jwt.ts';
import { JwtKeys } from './jwt-keys.ts';
import type { JwtOptions } from './jwt-options.ts';
import { JWTS_KNOWN_MAX } from './limits.ts';
import type { IssuedLogin, Tokens } from './tokens.ts';

interface KnownJwt {
  readonly identity: Identity;
  readonly expiresMs: number;
}

export class JwtTokens implements Tokens {
  readonly #options: JwtOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #keys: JwtKeys;
  readonly #known: Map<string, KnownJwt> = new Map();

  /** Throws TokenOptionsError. */
  constructor(options: JwtOptions, clock: Clock, logger: Logger) {
    this.#options = options;
    this.#clock = clock;
    this.#logger = logger;
    this.#keys = new JwtKeys(options, clock, logger);
  }

  /** Uses the revision in the token, so any change to users or roles makes it outdated. */
  holderOf(token: string, _revision: number): Identity | undefined {
    if (this.#keys.refresh()) this.#known.clear();
    const nowMs = this.#clock.wallMs();
    const known = this.#known.get(token);
    if (known !== undefined) {
      if (nowMs < known.expiresMs) return known.identity;
      this.#known.delete(token);
    }
    const claims = readJwt(token, this.#options.algorithm, this.#keys.verifying, nowMs);
    if (typeof claims === 'string') {
      this.#logger.warn('failed to parse a JWT token', { error: claims });
      return undefined;
    }
    const { username: name, revision, expiresMs } = claims;
    const identity = { name, revision };
    this.#remember(token, { identity, expiresMs });
    return identity;
  }

  awaitedIndexOf(): number {
    return 0;
  }

  newSecret(): string {
    return '';
  }

  /**
   * etcd signs during apply on every member. Here only the member that received the login signs,
   * afterwards.
   */
  issue({ name, revision }: IssuedLogin, done: (result: string | Error) => void): void {
    this.#keys.refresh();
    const { signing } = this.#keys;
    if (signing === undefined) {
      done(new Error('auth: token signing attempted with verify-only key'));
      return;
    }
    const expiresMs = this.#clock.wallMs() + this.#options.ttlMs;
    const claims = { username: name, revision, expiresMs };
    signJwt(claims, this.#options.algorithm, signing, done);
  }

  assign(): string {
    return '';
  }

  dropUser(): void {
    // Nothing to delete: the new auth revision outdates the user's tokens.
  }

  enable(): void {
    // Signed tokens need no table.
  }

  disable(): void {
    this.#known.clear();
  }

  #remember(token: string, known: KnownJwt): void {
    if (this.#known.size >= JWTS_KNOWN_MAX) {
      const [oldest] = this.#known.keys();
      if (oldest !== undefined) this.#known.delete(oldest);
    }
    this.#known.set(token, known);
  }
}
