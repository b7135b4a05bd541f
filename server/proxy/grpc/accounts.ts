// Finds out which clients may share a watch. A member ends a watch when the user of its token loses
// access, so all clients of a shared watch must have that user, and the same password.

import type { Caller } from '../../../client/caller.ts';
import { toCallFailure } from '../../../client/client-error.ts';
import { reading } from '../../../client/method.ts';
import { GrpcStatus } from '../../../lib/base/errors.ts';
import { decodeAccountResponse, encodeAccountRequest } from '../../../lib/proto/gen/tenants.ts';

const ACCOUNT = reading('/etcdtspb.Tenants/Account', encodeAccountRequest, decodeAccountResponse);

export class Accounts {
  readonly #caller: Caller;
  /** By token. The streams of a crowd with one token share a call. */
  readonly #asked: Map<string, Promise<string>> = new Map();

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /** A text that is equal for tokens whose access ends together. Never rejects. */
  of(token: string): Promise<string> {
    const asked =
      this.#asked.get(token) ?? this.#ask(token).finally(() => this.#asked.delete(token));
    this.#asked.set(token, asked);
    return asked;
  }

  async #ask(token: string): Promise<string> {
    try {
      return `account ${(await this.#caller.unary(ACCOUNT, {}, { token })).id}`;
    } catch (error) {
      // Go etcd ends no watch, so separate ones would protect nothing.
      return toCallFailure(error).status === GrpcStatus.unimplemented ? 'any' : `token ${token}`;
    }
  }
}
