// Owns that no connection is made for a client that is closed. The transport goes on connecting to
// a member that was away when its channel was closed, and keeps what it gets for as long as the
// process lives; every new connection passes the credentials, which can refuse it.

import type { Socket } from 'node:net';
import { ChannelCredentials, type experimental } from '@grpc/grpc-js';

type CreateArguments = Parameters<ChannelCredentials['_createSecureConnector']>;

export class ClosableCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  readonly #reload: () => ChannelCredentials;
  readonly #closed: AbortSignal;

  /** Those that `reload` returns for each connection, until `closed` is aborted. */
  constructor(inner: ChannelCredentials, reload: () => ChannelCredentials, closed: AbortSignal) {
    super();
    this.#inner = inner;
    this.#reload = reload;
    this.#closed = closed;
  }

  _isSecure(): boolean {
    return this.#inner._isSecure();
  }

  _equals(other: ChannelCredentials): boolean {
    return this === other;
  }

  _createSecureConnector(...args: CreateArguments): experimental.SecureConnector {
    const connector = this.#inner._createSecureConnector(...args);
    return {
      connect: (socket) => this.#connect(args, socket),
      waitForReady: () => connector.waitForReady(),
      getCallCredentials: () => connector.getCallCredentials(),
      destroy: () => connector.destroy(),
    };
  }

  async #connect(args: CreateArguments, socket: Socket): Promise<experimental.SecureConnectResult> {
    // The transport destroys the socket of a failed attempt.
    this.#closed.throwIfAborted();
    const connector = this.#reload()._createSecureConnector(...args);
    return await connector.connect(socket).finally(() => connector.destroy());
  }
}
