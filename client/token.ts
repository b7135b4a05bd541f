// Fetches a user's token when it is first needed, and again after the server refuses it.

import { isEtcdError } from '../lib/base/errors.ts';
import {
  type AuthenticateRequest,
  decodeAuthenticateResponse,
  encodeAuthenticateRequest,
} from '../lib/proto/gen/rpc.ts';
import { type CallOptions, type Method, reading } from './method.ts';

/**
 * A user with a password, a token issued elsewhere (a JWT), or a token source, which several
 * clients can share.
 */
export type Credentials =
  | { readonly user: string; readonly password: string }
  | { readonly token: string }
  | { readonly source: TokenSource };

export interface TokenSource {
  /** The token to send, or undefined while the server has authentication switched off. */
  token(options?: CallOptions): Promise<string | undefined>;
  /**
   * Discards the refused token, unless another call already has. Returns false if no other token
   * can be fetched.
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

/** Runs one login at a time, and keeps its token until that is refused. */
export class SharedToken implements TokenSource {
  readonly #logIn: (options: CallOptions) => Promise<string | undefined>;
  #current: Promise<string | undefined> | undefined;
  /** The resolved value of `#current`. */
  #fetched: string | undefined;
  #isFetching = false;

  constructor(logIn: (options: CallOptions) => Promise<string | undefined>) {
    this.#logIn = logIn;
  }

  get isAnonymous(): boolean {
    return this.#fetched === undefined;
  }

  token(options: CallOptions = {}): Promise<string | undefined> {
    this.#current ??= this.#fetch(options);
    return this.#current;
  }

  forget(refused: string | undefined = this.#fetched): boolean {
    // Concurrent calls fail together, and only one of them should fetch a new token.
    if (!this.#isFetching && refused === this.#fetched) this.#current = undefined;
    return true;
  }

  async #fetch(options: CallOptions): Promise<string | undefined> {
    this.#fetched = undefined;
    this.#isFetching = true;
    try {
      this.#fetched = await this.#logIn(options);
      return this.#fetched;
    } catch (error) {
      this.#current = undefined;
      throw error;
    } finally {
      this.#isFetching = false;
    }
  }
}

export class PasswordTokens extends SharedToken {
  constructor(request: AuthenticateRequest, authenticate: Authenticator) {
    super(async (options) => {
      try {
        return (await authenticate(AUTHENTICATE, request, options)).token;
      } catch (error) {
        // A client with credentials also works before authentication is enabled.
        if (isEtcdError(error) && error.code === 'authNotEnabled') return undefined;
        throw error;
      }
    });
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
