// Enforces a file of revocation lists: on new connections, and on the open ones when the file
// changes. It is read apart from the certificates, so that a broken renewal delays no revocation.
// etcd checks only at the handshake.

import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';
import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { chainOf } from '../../lib/process/certificate-checks.ts';
import { stampOf } from '../../lib/process/file-stamp.ts';
import { ownerAdvice } from '../../lib/process/files.ts';
import { clearTimeout, setTimeout } from '../../lib/process/real-timers.ts';
import { untilSharedTickMs } from '../../lib/process/scheduler.ts';
import { readPemFile } from '../../lib/process/text-file.ts';
import { type CertificateId, idOf, isRevoked, parseLists, type RevokedSerials } from './crl.ts';
import { TLS_FILES_CHECK_MS } from './limits.ts';
import { ListenError } from './listen-error.ts';
import { printAddress } from './listen-url.ts';

/** How long a revoked certificate keeps its open connections. Each check is one `stat`. */
const REVOCATION_CHECK_MS = 1_000;

type Chain = readonly CertificateId[];

export class Revocations {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #open: Map<TLSSocket, Chain> = new Map();
  #stamp: string;
  #checkedMs: number;
  #revoked: RevokedSerials;
  /** The last one that was logged. */
  #failure = '';
  /** Runs while connections are open. */
  #timer: NodeJS.Timeout | undefined = undefined;

  /** Throws if the file cannot be used. */
  constructor(path: string, clock: Clock, logger: Logger) {
    this.#path = path;
    this.#clock = clock;
    this.#logger = logger;
    this.#checkedMs = clock.monotonicMs();
    this.#stamp = stampOf(path);
    this.#revoked = readLists(path);
  }

  /** Why the certificate is refused; undefined if neither it nor an issuer is revoked. */
  problemOf(leaf: DetailedPeerCertificate): string | undefined {
    this.#refresh();
    return this.#problemOf(idsOf(leaf), 'new');
  }

  /** Destroys the socket as soon as the certificate or an issuer is revoked. */
  watch(socket: TLSSocket, leaf: DetailedPeerCertificate): void {
    if (socket.destroyed) return;
    this.#open.set(socket, idsOf(leaf));
    socket.once('close', () => {
      this.#open.delete(socket);
      if (this.#open.size > 0) return;
      clearTimeout(this.#timer);
      this.#timer = undefined;
    });
    if (this.#timer === undefined) this.#planRefresh();
  }

  #planRefresh(): void {
    this.#timer = setTimeout(() => {
      this.#planRefresh();
      this.#refresh();
    }, REVOCATION_CHECK_MS + untilSharedTickMs()).unref();
  }

  #refresh(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#checkedMs < TLS_FILES_CHECK_MS) return;
    this.#checkedMs = nowMs;
    try {
      const stamp = stampOf(this.#path);
      if (stamp === this.#stamp) return;
      this.#revoked = readLists(this.#path);
      this.#stamp = stamp;
      this.#failure = '';
    } catch (cause) {
      const error = messageOf(cause) + ownerAdvice(cause, 'the TLS files');
      if (error !== this.#failure)
        this.#logger.warn('failed to reload the revocation list, keeping that in use', { error });
      this.#failure = error;
      return;
    }
    this.#closeRevoked();
  }

  #closeRevoked(): void {
    for (const [socket, chain] of this.#open) {
      const error = this.#problemOf(chain, 'open');
      if (error === undefined || socket.destroyed) continue;
      const address = printAddress(socket.remoteAddress, socket.remotePort);
      this.#logger.warn('closed the connection of a revoked certificate', {
        'remote-addr': address,
        error,
      });
      socket.destroy();
    }
  }

  /** A leaf may have its own CA's serial. Revoking it must not close all open connections. */
  #problemOf(chain: Chain, connection: 'new' | 'open'): string | undefined {
    const found = chain.find((id, place) =>
      isRevoked(this.#revoked, id, place === 0 || connection === 'new'),
    );
    return found && `transport: certificate serial ${found.serial.toLowerCase()} revoked`;
  }
}

/** Throws if the file cannot be used. */
export function readLists(path: string): RevokedSerials {
  const file = readPemFile(path);
  try {
    return parseLists(file);
  } catch (cause) {
    throw new ListenError(`${path}: ${messageOf(cause)}`, { cause });
  }
}

function idsOf(leaf: DetailedPeerCertificate): Chain {
  return chainOf(leaf).map(idOf);
}
