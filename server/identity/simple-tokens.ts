// Simple tokens consist of random letters and a log index. Every member learns them by applying the
// log and keeps them while they are in use. They are known by their hashes, which is all that the
// journal and the other members get. etcd: server/auth/simple_token.go.

import { createHash, randomInt } from 'node:crypto';
import { must } from '../../lib/base/assert.ts';
import type { Clock } from '../../lib/base/clock.ts';
import { MEMORY_LIMIT_BYTES_MIN } from '../../lib/base/memory-budget.ts';
import type { Identity, Login } from '../auth/types.ts';
import {
  MEMORY_BYTES_PER_TOKEN,
  SIMPLE_TOKEN_LETTERS,
  SIMPLE_TOKENS_MAX,
  TOKEN_HASH_BYTES,
  TOKEN_TTL_SECONDS_DEFAULT,
  USE_LAG_MS_MAX,
  USE_LAG_TTL_FRACTION,
} from './limits.ts';
import type { TokenRecord } from './token-table.ts';
import type { IssuedLogin, OpenStream, Tokens } from './tokens.ts';

interface Holder {
  readonly hash: string;
  /** Undefined until a client shows it. */
  token: string | undefined;
  identity: Identity;
  /** Its login, or its last known use on any member. */
  usedMs: number;
  usedHereMs: number;
  /** The `usedMs` that the journal has. */
  savedMs: number;
  /** When it was last inserted. The table is in this order. */
  placedMs: number;
}

/** The user of a token that was ended. Its record spreads like any other, and overrules them. */
const NOBODY = '';

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';

export class SimpleTokens implements Tokens {
  readonly ttlMs: number;
  /** How late the journal and the other members may learn of a use. */
  readonly lagMs: number;
  /** Called when the journal has something to write. */
  onChanged: () => void = () => undefined;
  /** Called when a snapshot has skipped logins. */
  onGap: () => void = () => undefined;
  readonly #clock: Clock;
  readonly #countMax: number;
  /** By hash. */
  readonly #holders: Map<string, Holder> = new Map();
  /** By token, so that only the first call with a token pays for its hash. */
  readonly #shown: Map<string, Holder> = new Map();
  readonly #holdersOf: Map<string, Set<Holder>> = new Map();
  readonly #unsaved: Set<Holder> = new Set();
  /** By the hash of their token, which need not be known yet. */
  readonly #streams: Map<string, Set<OpenStream>> = new Map();
  /** While the member catches up: the logins from the log, whose age it cannot know, by index. */
  #undated: Map<Holder, number> | undefined = undefined;
  /**
   * Logins from the log that their issuer has not listed yet. One that was applied late may have
   * expired, so it is valid only on this member, as in etcd.
   */
  readonly #local: Set<Holder> = new Set();
  #isEnabled = false;

  constructor(ttlSeconds: number, clock: Clock, memoryBytes: number = Number.POSITIVE_INFINITY) {
    const fitting = Math.max(memoryBytes, MEMORY_LIMIT_BYTES_MIN) / MEMORY_BYTES_PER_TOKEN;
    this.#countMax = Math.min(SIMPLE_TOKENS_MAX, Math.floor(fitting));
    this.#clock = clock;
    this.ttlMs = (ttlSeconds > 0 ? ttlSeconds : TOKEN_TTL_SECONDS_DEFAULT) * 1000;
    this.lagMs = Math.min(USE_LAG_MS_MAX, USE_LAG_TTL_FRACTION * this.ttlMs);
  }

  get count(): number {
    return this.#holders.size;
  }

  get isCatchingUp(): boolean {
    return this.#undated !== undefined;
  }

  /** True if the valid tokens are all known, and none of them is local. */
  get isSettled(): boolean {
    return !this.isCatchingUp && this.#local.size === 0;
  }

  /** Each use resets the token's TTL. */
  holderOf(token: string, revision: number): Identity | undefined {
    const nowMs = this.#clock.monotonicMs();
    const holder = this.#find(token, nowMs);
    if (holder === undefined) return undefined;
    this.#use(holder, nowMs);
    // A simple token has the user's current permissions, not those at login.
    if (holder.identity.revision !== revision) {
      holder.identity = { name: holder.identity.name, revision };
    }
    return holder.identity;
  }

  /** etcd: the token expires, and a watch stream then refuses every new watch. */
  keepAlive(token: string, stream: OpenStream): void {
    const hash = this.#find(token, this.#clock.monotonicMs())?.hash ?? hashOf(token);
    this.#streams.set(hash, (this.#streams.get(hash) ?? new Set()).add(stream));
  }

  awaitedIndexOf(token: string): number {
    if (this.#find(token, this.#clock.monotonicMs()) !== undefined) return 0;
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
    const holder = this.#holders.get(hashOf(assigned));
    if (holder !== undefined) {
      this.#confirm(holder);
      this.#use(holder, this.#clock.monotonicMs());
    }
    done(assigned);
  }

  end(token: string): void {
    const hash = hashOf(token);
    if (this.#holders.has(hash))
      this.merge([{ hash, name: NOBODY, idleMs: 0, isLocal: false }], 0, true);
  }

  // ---- what the auth store reports

  assign({ name, simpleToken, index }: Login): string {
    const token = `${simpleToken}.${index}`;
    const hash = hashOf(token);
    // A login that is applied again, or late, does not make its token any younger.
    if (!this.#isEnabled || this.#holders.has(hash)) return token;
    const holder = this.#add(hash, name, this.#clock.monotonicMs());
    this.#local.add(holder);
    if (this.#undated === undefined) this.#noteUnsaved(holder);
    else this.#undated.set(holder, index + 1);
    if (this.#holders.size > this.#countMax) this.#evict();
    return token;
  }

  dropUser(name: string): void {
    for (const holder of this.#holdersOf.get(name) ?? []) this.#delete(holder);
  }

  enable(): void {
    this.#isEnabled = true;
  }

  disable(): void {
    this.#isEnabled = false;
    this.clear();
  }

  clear(): void {
    for (const holder of this.#holders.values()) this.#delete(holder);
  }

  onRevision(): void {
    this.onChanged();
  }

  onSnapshot(): void {
    this.onGap();
    this.onChanged();
  }

  // ---- the journal and the other members

  /** From now on, a login from the log is not valid until a record dates it. */
  beginCatchUp(): void {
    this.#undated ??= new Map();
  }

  /**
   * The live tokens up to `index` have been merged, so the other logins up to there have expired.
   */
  endCatchUp(index: number): void {
    for (const [holder, loginIndex] of this.#undated ?? []) {
      if (loginIndex <= index) this.#delete(holder);
      else this.#noteUnsaved(holder);
    }
    this.#undated = undefined;
  }

  /** The valid tokens; with `usedHereWithinMs`, only those that this member's clients have used. */
  records(usedHereWithinMs: number = Number.POSITIVE_INFINITY): TokenRecord[] {
    const nowMs = this.#clock.monotonicMs();
    const records: TokenRecord[] = [];
    for (const holder of this.#holders.values()) {
      if (nowMs - holder.usedHereMs > usedHereWithinMs || this.#undated?.has(holder)) continue;
      if (nowMs - holder.usedMs <= this.ttlMs) records.push(this.#recordOf(holder, nowMs));
    }
    return records;
  }

  /** The tokens that are new to the journal, or much younger than it says. */
  takeUnsaved(): TokenRecord[] {
    const nowMs = this.#clock.monotonicMs();
    const holders = [...this.#unsaved];
    this.#unsaved.clear();
    for (const holder of holders) holder.savedMs = holder.usedMs;
    return holders.map((holder) => this.#recordOf(holder, nowMs));
  }

  /**
   * Adds tokens that are known not to be revoked. The records were made `ageMs` ago. This member's
   * own are news to its peers if it stopped soon after a login.
   */
  merge(records: readonly TokenRecord[], ageMs: number, isOwn = false): void {
    if (!this.#isEnabled) return;
    const madeMs = this.#clock.monotonicMs() - ageMs;
    const byUse = records.toSorted((a, b) => b.idleMs - a.idleMs);
    // The journal still has the tokens that were evicted, so the same rule must evict them again.
    for (const { hash, name, idleMs, isLocal } of isOwn ? byUse : byUse.slice(-this.#countMax)) {
      const usedMs = madeMs - idleMs;
      const earlier = this.#holders.get(hash);
      if (name === NOBODY && earlier && earlier.identity.name !== NOBODY) this.#delete(earlier);
      const known = this.#holders.get(hash);
      if (!isOwn && known === undefined && this.#holders.size >= this.#countMax) continue;
      const holder = known ?? this.#add(hash, name, usedMs);
      if (isLocal && known === undefined) this.#local.add(holder);
      const isDated = !isLocal && this.#confirm(holder);
      holder.usedMs = Math.max(usedMs, isDated ? holder.usedHereMs : holder.usedMs);
      if (isOwn && !this.#local.has(holder)) holder.usedHereMs = this.#clock.monotonicMs();
      if (holder.usedMs - holder.savedMs > this.lagMs) this.#noteUnsaved(holder);
      if (this.#holders.size > this.#countMax) this.#evict();
    }
  }

  // ---- expiry

  /**
   * Counts open streams as uses, and deletes expired tokens. Scans only the oldest entries, and
   * moves recently used ones to the end.
   */
  sweep(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const hash of this.#streams.keys()) {
      const holder = this.#hasOpenStream(hash) ? this.#holders.get(hash) : undefined;
      if (holder !== undefined && !this.#undated?.has(holder)) this.#use(holder, nowMs);
    }
    for (const [hash, holder] of this.#holders) {
      if (nowMs - holder.placedMs <= this.ttlMs) return;
      if (nowMs - holder.usedMs > this.ttlMs) {
        this.#delete(holder);
        continue;
      }
      holder.placedMs = nowMs;
      this.#holders.delete(hash);
      this.#holders.set(hash, holder);
    }
  }

  /** Also forgets the streams that have ended. */
  #hasOpenStream(hash: string): boolean {
    const streams = this.#streams.get(hash);
    if (streams === undefined) return false;
    for (const stream of streams) if (stream.finished) streams.delete(stream);
    if (streams.size === 0) this.#streams.delete(hash);
    return streams.size > 0;
  }

  #find(token: string, nowMs: number): Holder | undefined {
    const holder = this.#shown.get(token) ?? this.#holders.get(hashOf(token));
    if (holder === undefined || this.#undated?.has(holder)) return undefined;
    if (holder.identity.name === NOBODY) return undefined;
    if (nowMs - holder.usedMs > this.ttlMs && !this.#hasOpenStream(holder.hash)) {
      this.#delete(holder);
      return undefined;
    }
    if (holder.token === undefined) {
      holder.token = token;
      this.#shown.set(token, holder);
    }
    return holder;
  }

  #use(holder: Holder, nowMs: number): void {
    holder.usedMs = nowMs;
    holder.usedHereMs = nowMs;
    if (nowMs - holder.savedMs > this.lagMs) this.#noteUnsaved(holder);
  }

  /** Returns true if the token was local. */
  #confirm(holder: Holder): boolean {
    this.#undated?.delete(holder);
    if (!this.#local.delete(holder)) return false;
    this.#noteUnsaved(holder);
    return true;
  }

  #recordOf(holder: Holder, nowMs: number): TokenRecord {
    const { hash, identity, usedMs } = holder;
    const isLocal = this.#local.has(holder);
    return { hash, name: identity.name, idleMs: Math.ceil(nowMs - usedMs), isLocal };
  }

  #noteUnsaved(holder: Holder): void {
    // Keeps a user's tokens in the order of use. A watch of clientv3 would not log in again.
    const holders = this.#holdersOf.get(holder.identity.name);
    if (holders?.delete(holder)) holders.add(holder);
    this.#unsaved.add(holder);
    this.onChanged();
  }

  #add(hash: string, name: string, usedMs: number): Holder {
    const holder: Holder = {
      hash,
      token: undefined,
      identity: { name, revision: 0 },
      usedMs,
      usedHereMs: Number.NEGATIVE_INFINITY,
      savedMs: Number.NEGATIVE_INFINITY,
      placedMs: this.#clock.monotonicMs(),
    };
    this.#holders.set(hash, holder);
    this.#holdersOf.set(name, (this.#holdersOf.get(name) ?? new Set()).add(holder));
    return holder;
  }

  /** The user with the most tokens loses the one that has been idle longest, as if it expired. */
  #evict(): void {
    const [idle] = [...this.#holdersOf.values()].reduce((a, b) => (b.size > a.size ? b : a));
    this.#delete(must(idle, 'a user has a token'));
  }

  #delete(holder: Holder): void {
    const { hash, token, identity } = holder;
    this.#holders.delete(hash);
    if (token !== undefined) this.#shown.delete(token);
    this.#unsaved.delete(holder);
    this.#undated?.delete(holder);
    this.#local.delete(holder);
    const holders = this.#holdersOf.get(identity.name);
    holders?.delete(holder);
    if (holders?.size === 0) this.#holdersOf.delete(identity.name);
  }
}

/** A token has 91 random bits, so a plain hash cannot be reversed. */
function hashOf(token: string): string {
  return createHash('sha256').update(token).digest().toString('base64url', 0, TOKEN_HASH_BYTES);
}
