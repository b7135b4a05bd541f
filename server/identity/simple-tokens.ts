// Simple tokens consist of random letters and a log index. Every member learns them by applying the
// log and keeps them in memory while they are in use. etcd: server/auth/simple_token.go.

import { randomInt } from 'node:crypto';
import { must } from '../../lib/base/assert.ts';
import type { Clock } from '../../lib/base/clock.ts';
import type { Identity, Login } from '../auth/types.ts';
import { SIMPLE_TOKEN_LETTERS, SIMPLE_TOKENS_MAX, TOKEN_TTL_SECONDS_DEFAULT } from './limits.ts';
import type { IssuedLogin, Tokens } from './tokens.ts';

interface Holder {
  identity: Identity;
  usedMs: number;
  /** When it was last inserted. The table is in this order. */
  placedMs: number;
}

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';

export class SimpleTokens implements Tokens {
  readonly #clock: Clock;
  readonly #ttlMs: number;
  readonly #holders: Map<string, Holder> = new Map();
  readonly #tokensOf: Map<string, Set<string>> = new Map();
  #isEnabled = false;

  constructor(ttlSeconds: number, clock: Clock) {
    this.#clock = clock;
    this.#ttlMs = (ttlSeconds > 0 ? ttlSeconds : TOKEN_TTL_SECONDS_DEFAULT) * 1000;
  }

  get count(): number {
    return this.#holders.size;
  }

  /** Each use resets the token's TTL on this member. */
  holderOf(token: string, revision: number): Identity | undefined {
    const holder = this.#holders.get(token);
    if (holder === undefined) return undefined;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - holder.usedMs > this.#ttlMs) {
      this.#delete(token, holder);
      return undefined;
    }
    holder.usedMs = nowMs;
    // A simple token has the user's current permissions, not those at login.
    if (holder.identity.revision !== revision) {
      holder.identity = { name: holder.identity.name, revision };
    }
    return holder.identity;
  }

  awaitedIndexOf(token: string): number {
    if (this.#holders.has(token)) return 0;
    const dot = token.indexOf('.');
    const digits = token.slice(dot + 1);
    // A token holds the index before its login's entry. etcd waits only for that index, so it can
    // refuse a valid token.
    return dot < 0 || !/^\d{1,20}$/.test(digits) ? 0 : Number(digits) + 1;
  }

  newSecret(): string {
    let secret = '';
    while (secret.length < SIMPLE_TOKEN_LETTERS) secret += LETTERS[randomInt(LETTERS.length)];
    return secret;
  }

  issue({ assigned }: IssuedLogin, done: (result: string | Error) => void): void {
    done(assigned);
  }

  assign({ name, simpleToken, index, revision }: Login): string {
    const token = `${simpleToken}.${index}`;
    if (!this.#isEnabled) return token;
    const nowMs = this.#clock.monotonicMs();
    this.#holders.set(token, { identity: { name, revision }, usedMs: nowMs, placedMs: nowMs });
    const tokens = this.#tokensOf.get(name);
    if (tokens === undefined) this.#tokensOf.set(name, new Set([token]));
    else tokens.add(token);
    if (this.#holders.size > SIMPLE_TOKENS_MAX) this.#evict();
    return token;
  }

  dropUser(name: string): void {
    for (const token of this.#tokensOf.get(name) ?? []) this.#holders.delete(token);
    this.#tokensOf.delete(name);
  }

  enable(): void {
    this.#isEnabled = true;
  }

  disable(): void {
    this.#isEnabled = false;
    this.#holders.clear();
    this.#tokensOf.clear();
  }

  /**
   * Deletes expired tokens. Scans only the oldest entries, and moves recently used ones to the end.
   */
  sweep(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const [token, holder] of this.#holders) {
      if (nowMs - holder.placedMs <= this.#ttlMs) return;
      if (nowMs - holder.usedMs > this.#ttlMs) {
        this.#delete(token, holder);
        continue;
      }
      holder.placedMs = nowMs;
      this.#holders.delete(token);
      this.#holders.set(token, holder);
    }
  }

  /** The user with the most tokens loses its oldest, as if that had expired. */
  #evict(): void {
    const [token = ''] = [...this.#tokensOf.values()].reduce((a, b) => (b.size > a.size ? b : a));
    this.#delete(token, must(this.#holders.get(token), 'a token has a holder'));
  }

  #delete(token: string, { identity }: Holder): void {
    this.#holders.delete(token);
    const tokens = this.#tokensOf.get(identity.name);
    tokens?.delete(token);
    if (tokens?.size === 0) this.#tokensOf.delete(identity.name);
  }
}
