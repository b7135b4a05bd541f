// Finds out which clients may share a watch. A member ends a watch when the user of its token loses
// access, so all clients of a shared watch must have that user, and the same password.

import type { Caller } from '../../../client/caller.ts';
import { reading } from '../../../client/method.ts';
import { decodeAccountResponse, encodeAccountRequest } from '../../../lib/proto/gen/tenants.ts';

const ACCOUNT = reading('/etcdtspb.Tenants/Account', encodeAccountRequest, decodeAccountResponse);

export class Accounts {
  readonly #caller: Caller;
  /** By token. The streams of a crowd with one token share a call. */
  readonly #asked: Map<string, Promise<string>> = new Map();

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /**
   * An ID that is equal for tokens whose access ends together. It is empty if the member does not
   * confirm the token or, like Go etcd, lacks the call.
   */
  of(token: string): Promise<string> {
    return this.#asked.getOrInsertComputed(token, () => this.#ask(token));
  }

  async #ask(token: string): Promise<string> {
    const response = await this.#caller.unary(ACCOUNT, {}, { token }).catch(() => undefined);
    this.#asked.delete(token);
    return response?.id ?? '';
  }
}
