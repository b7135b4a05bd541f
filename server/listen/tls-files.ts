// Loads and reloads a listener's certificate files, so that rotation needs no restart. etcd reads
// them on every handshake; this checks modification times first. If a reload fails, as with a
// half-written pair, the previous files stay in use.

import { constants } from 'node:crypto';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { stampOf } from '../../lib/process/file-stamp.ts';
import { ownerAdvice } from '../../lib/process/files.ts';
import { readPemFile } from '../../lib/process/text-file.ts';
import { trusting } from '../../lib/process/tls-options.ts';
import { checkAuthorities, checkKeyPair } from '../../lib/process/tls-problems.ts';
import { TLS_FILES_CHECK_MS } from './limits.ts';
import { ListenError } from './listen-error.ts';
import { Revocations } from './revocations.ts';
import { contextRules } from './tls-config.ts';
import type { TlsMetrics } from './tls-metrics.ts';
import type { TlsOptions } from './types.ts';

type Context = Omit<SecureContextOptions, 'ca'> & { readonly ca?: Buffer };

export class TlsFiles {
  /** Notified of loaded certificates, if metrics are enabled. */
  readonly metrics: TlsMetrics | undefined;
  /** Undefined without a revocation list. */
  readonly revocations: Revocations | undefined;
  readonly #options: TlsOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #paths: readonly string[];
  #stamp: string;
  #checkedMs: number;
  #context: Context;

  /** Throws ListenError when the files do not make a usable pair. */
  constructor(options: TlsOptions, clock: Clock, logger: Logger, metrics?: TlsMetrics) {
    this.#options = options;
    this.#clock = clock;
    this.#logger = logger;
    this.metrics = metrics;
    const { certFile, keyFile, trustedCaFile = '', crlFile = '' } = options;
    this.#paths = [certFile, keyFile, trustedCaFile].filter((path) => path !== '');
    this.#checkedMs = clock.monotonicMs();
    try {
      this.#stamp = stampOf(...this.#paths);
      this.#context = this.#readContext();
      this.revocations = crlFile === '' ? undefined : new Revocations(crlFile, clock, logger);
    } catch (cause) {
      if (cause instanceof ListenError) throw cause;
      const reason = messageOf(cause) + ownerAdvice(cause, 'the TLS files');
      throw new ListenError(`cannot load TLS files: ${reason}`, { cause });
    }
  }

  /** The context for new handshakes. */
  get context(): SecureContextOptions {
    return this.#context;
  }

  /** The trusted certificates, in PEM. */
  get authorities(): Buffer | string {
    return this.#context.ca ?? '';
  }

  /** Called before each handshake and each metrics scrape. */
  refresh(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#checkedMs < TLS_FILES_CHECK_MS) return;
    this.#checkedMs = nowMs;
    try {
      const stamp = stampOf(...this.#paths);
      if (stamp === this.#stamp) return;
      this.#context = this.#readContext();
      this.#stamp = stamp;
    } catch (error) {
      const reason = messageOf(error) + ownerAdvice(error, 'the TLS files');
      this.#logger.warn('failed to reload TLS files, keeping those in use', { error: reason });
    }
  }

  #readContext(): Context {
    const { certFile, keyFile, trustedCaFile = '', crlFile = '', clientCertAuth } = this.#options;
    const cert = readPemFile(certFile);
    const ca = trustedCaFile === '' ? undefined : readPemFile(trustedCaFile);
    const key = readPemFile(keyFile);
    checkKeyPair({ path: certFile, bytes: cert }, { path: keyFile, bytes: key });
    if (ca !== undefined) checkAuthorities({ path: trustedCaFile, bytes: ca }, crlFile);
    // etcd trusts the system's CAs then, which lets in every customer of a public CA.
    const trusted = ca ?? (clientCertAuth ? '' : undefined);
    const context: Context = {
      ...contextRules(this.#options),
      cert,
      key,
      // A resumed session has lost the intermediate CAs, which a list may revoke.
      ...(crlFile !== '' && { secureOptions: constants.SSL_OP_NO_TICKET }),
      ...(trusted === undefined ? {} : trusting(trusted)),
    };
    // Throws when the parts do not fit each other.
    createSecureContext(context);
    this.metrics?.load('server', cert);
    this.metrics?.load('authority', ca);
    return context;
  }
}
