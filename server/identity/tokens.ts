// The interface shared by all token providers.

import type { Identity, TokenKeeper } from '../auth/types.ts';

export interface Tokens extends TokenKeeper {
  /**
   * Returns the token's identity, or undefined if it is unknown, forged or expired. `revision` is
   * the current auth revision, for tokens that carry none.
   */
  holderOf(token: string, revision: number): Identity | undefined;
  /** Keeps a simple token from expiring while the stream is open. A revocation still ends it. */
  keepAlive?(token: string, stream: OpenStream): void;
  /** Ends a simple token: here at once, and on other members when they next ask for tokens. */
  end?(token: string): void;
  /** True while the member may still learn tokens from its peers, whatever their index. */
  readonly isCatchingUp?: boolean;
  /** The log index that must be applied before the token can be validated, or 0. */
  awaitedIndexOf(token: string): number;
  /** The random part of a new token, which all members learn; empty when tokens are signed. */
  newSecret(): string;
  /** Produces the token for a login. `assigned` is the result of `assign` during apply. */
  issue(login: IssuedLogin, done: (result: string | Error) => void): void;
}

export interface OpenStream {
  readonly finished: boolean;
}

export interface IssuedLogin {
  readonly name: string;
  readonly revision: number;
  readonly assigned: string;
}
