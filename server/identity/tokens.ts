// The interface shared by all token providers.

import type { Identity, TokenKeeper } from '../auth/types.ts';

export interface Tokens extends TokenKeeper {
  /**
   * Returns the token's identity, or undefined if it is unknown, forged or expired. `revision` is
   * the current auth revision, for tokens that carry none.
   */
  holderOf(token: string, revision: number): Identity | undefined;
  /** The log index that must be applied before the token can be validated, or 0. */
  awaitedIndexOf(token: string): number;
  /** The random part of a new token, which all members learn; empty when tokens are signed. */
  newSecret(): string;
  /** Produces the token for a login. `assigned` is the result of `assign` during apply. */
  issue(login: IssuedLogin, done: (result: string | Error) => void): void;
}

export interface IssuedLogin {
  readonly name: string;
  readonly revision: number;
  readonly assigned: string;
}
