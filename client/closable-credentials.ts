// Prevents new connections after a client is closed. grpc-js keeps dialing a member that was down
// when its channel was closed, and then holds that connection for the life of the process. Every
// new connection goes through the credentials, so they can refuse it.

import type { Socket } from 'node:net';
import { ChannelCredentials, type experimental } from '@grpc/grpc-js';

type CreateArguments = Parameters<ChannelCredentials['_createSecureConnector']>;

export class ClosableCredentials extends ChannelCredentials {
  readonly #inner: ChannelCredentials;
  readonly #reload: () => ChannelCredentials;
  /** Sockets since the channel was last connected. */
  readonly #attempts: Set<Socket> = new Set();
  #isClosed = false;

  /** Uses the credentials that `reload` returns for each connection, until `close`. */
  constructor(inner: ChannelCredentials, reload: () => ChannelCredentials) {
    super();
    this.#inner = inner;
    this.#reload = reload;
  }

  /** The transport closes a working connection itself, when its calls have ended. */
  noteConnected(): void {
    this.#attempts.clear();
  }

  /** Also aborts handshakes in progress, for which grpc-js has no timeout. */
  close(): void {
    this.#isClosed = true;
    for (const socket of this.#attempts) socket.destroy();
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
    if (this.#isClosed) throw new Error('the channel is closed');
    this.#attempts.add(socket);
    socket.once('close', () => this.#attempts.delete(socket));
    const connector = this.#reload()._createSecureConnector(...args);
    return await connector.connect(socket).finally(() => connector.destroy());
  }
}
