// Limits client connections, reserving file descriptors for the store, the peers and, with
// authentication, other addresses. Root may share an address with a tenant, so a few connections
// beyond a share get time to log in as root.

import type { Socket } from 'node:net';
import { FairShare } from '../../../lib/base/fair-share.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import { printAddress } from '../../listen/listen-url.ts';
import { SHARED_FRACTION } from '../components/limits.ts';

/** Connections beyond the shares, as a part of the open-file limit: 16 of 1,024. */
const ROOT_CONNECTIONS_FRACTION = 1 / 64;

/** Time on such a connection for a handshake, a login and root's first call. */
const ROOT_LOGIN_MS = 5000;

export interface ConnectionShareDeps {
  readonly auth: { readonly isEnabled: boolean };
  readonly scheduler: Scheduler;
  readonly logger: Logger;
  readonly filesMax: number;
}

export class ConnectionShare {
  readonly #deps: ConnectionShareDeps;
  readonly #share: FairShare;
  /** Connections beyond a share. */
  readonly #reserve: Set<Socket> = new Set();
  /** Reserve connections without a call by root yet, oldest first, with their remote addresses. */
  readonly #unproven: Map<Socket, string> = new Map();

  constructor(deps: ConnectionShareDeps) {
    this.#deps = deps;
    this.#share = new FairShare(SHARED_FRACTION * deps.filesMax);
  }

  readonly accept = (socket: Socket): void => {
    const { isEnabled } = this.#deps.auth;
    const owner = isEnabled ? socket.remoteAddress : undefined;
    if (this.#share.take(owner)) socket.once('close', () => this.#share.release(owner));
    else if (isEnabled) this.#awaitRoot(socket);
    else this.#refuse(socket);
  };

  readonly onRootCall = (remoteAddress: string): void => {
    if (this.#unproven.size === 0) return;
    for (const [socket, address] of this.#unproven) {
      if (address === remoteAddress) this.#unproven.delete(socket);
    }
  };

  #awaitRoot(socket: Socket): void {
    const { scheduler, filesMax } = this.#deps;
    this.#reserve.add(socket);
    this.#unproven.set(socket, printAddress(socket.remoteAddress, socket.remotePort));
    const cancel = scheduler.after(ROOT_LOGIN_MS, () => {
      if (this.#unproven.has(socket)) this.#refuse(socket);
    });
    socket.once('close', () => {
      cancel();
      this.#forget(socket);
    });
    const [oldest = socket] = this.#unproven.keys();
    if (this.#reserve.size > ROOT_CONNECTIONS_FRACTION * filesMax) this.#refuse(oldest);
  }

  #forget(socket: Socket): void {
    this.#reserve.delete(socket);
    this.#unproven.delete(socket);
  }

  #refuse(socket: Socket): void {
    this.#deps.logger.warn('refused a connection: too many are open for the limit of open files', {
      'remote-addr': socket.remoteAddress,
    });
    this.#forget(socket);
    socket.destroy();
  }
}
