// Owns the token of a user: fetched with name and password when first needed, and again after the
// server refused it.

import { isEtcdError } from '../lib/base/errors.ts';
import {
  type AuthenticateRequest,
  decodeAuthenticateResponse,
  encodeAuthenticateRequest,
} from '../lib/proto/gen/rpc.ts';
import { type CallOptions, type Method, reading } from './method.ts';

/**
 * Who calls: a user with a password, the bearer of a token made elsewhere (a JWT), or whoever the
 * tokens of `source` are of, which several clients may share.
 */
export type Credentials =
  | { readonly user: string; readonly password: string }
  | { readonly token: string }
  | { readonly source: TokenSource };

export interface TokenSource {
  /** The token to send, or undefined while the server has authentication switched off. */
  token(options?: CallOptions): Promise<string | undefined>;
  /**
   * Drops the token that was refused, unless another call has done so; false when there is no other
   * one to fetch.
   */
  forget(refused?: string): boolean;
}

const AUTHENTICATE = reading(
  '/etcdserverpb.Auth/Authenticate',
  encodeAuthenticateRequest,
  decodeAuthenticateResponse,
);

/** Makes the one call that needs no token. */
export type Authenticator = (
  method: Method<AuthenticateRequest, { readonly token: string }>,
  request: AuthenticateRequest,
  options: CallOptions,
) => Promise<{ readonly token: string }>;

export class PasswordTokens implements TokenSource {
  readonly #request: AuthenticateRequest;
  readonly #authenticate: Authenticator;
  #current: Promise<string | undefined> | undefined;
  /** What `#current` came to. */
  #fetched: string | undefined;

  constructor(request: AuthenticateRequest, authenticate: Authenticator) {
    this.#request = request;
    this.#authenticate = authenticate;
    this.#current = undefined;
    this.#fetched = undefined;
  }

  token(options: CallOptions = {}): Promise<string | undefined> {
    this.#current ??= this.#fetch(options);
    return this.#current;
  }

  forget(refused: string | undefined = this.#fetched): boolean {
    // Calls that were under way together fail together: one of them fetches a token for all.
    if (refused === this.#fetched) this.#current = undefined;
    return true;
  }

  async #fetch(options: CallOptions): Promise<string | undefined> {
    this.#fetched = undefined;
    try {
      const { token } = await this.#authenticate(AUTHENTICATE, this.#request, options);
      this.#fetched = token;
      return token;
    } catch (error) {
      // A client that is ready for authentication works before it is switched on.
      if (isEtcdError(error) && error.code === 'authNotEnabled') return undefined;
      this.#current = undefined;
      throw error;
    }
  }
}

export class FixedToken implements TokenSource {
  readonly #token: string;

  constructor(token: string) {
    this.#token = token;
  }

  token(): Promise<string | undefined> {
    return Promise.resolve(this.#token);
  }

  forget(): boolean {
    return false;
  }
}
