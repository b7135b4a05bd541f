// Loads and reloads a listener's certificate files, so that rotation needs no restart. etcd reads
// them on every handshake; this checks modification times first. If a reload fails, as with a
// half-written pair, the previous files stay in use.

import { statSync } from 'node:fs';
import { createSecureContext, type SecureContextOptions } from 'node:tls';
import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { ownerAdvice } from '../../lib/process/files.ts';
import { readPemFile } from '../../lib/process/text-file.ts';
import { trusting } from '../../lib/process/tls-options.ts';
import { checkAuthorities, checkKeyPair } from '../../lib/process/tls-problems.ts';
import { parseRevokedSerials } from './crl.ts';
import { TLS_FILES_CHECK_MS } from './limits.ts';
import { ListenError } from './listen-error.ts';
import { contextRules } from './tls-config.ts';
import type { TlsMetrics } from './tls-metrics.ts';
import type { TlsOptions } from './types.ts';

type Context = Omit<SecureContextOptions, 'ca'> & { readonly ca?: Buffer };

const NOTHING_REVOKED: ReadonlySet<string> = new Set();

export class TlsFiles {
  /** Notified of loaded certificates, if metrics are enabled. */
  readonly metrics: TlsMetrics | undefined;
  readonly #options: TlsOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #paths: readonly string[];
  #stamp: string;
  #checkedMs: number;
  #context: Context;
  #revoked: ReadonlySet<string>;

  /** Throws ListenError when the files do not make a usable pair. */
  constructor(options: TlsOptions, clock: Clock, logger: Logger, metrics?: TlsMetrics) {
    this.#options = options;
    this.#clock = clock;
    this.#logger = logger;
    this.metrics = metrics;
    this.#paths = [
      options.certFile,
      options.keyFile,
      options.trustedCaFile,
      options.crlFile,
    ].filter((path) => path !== undefined && path !== '') as string[];
    this.#checkedMs = clock.monotonicMs();
    try {
      this.#stamp = this.#readStamp();
      this.#context = this.#readContext();
      this.#revoked = this.#readRevoked();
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

  /** Serials of revoked certificates, upper-case hex without leading zeros. */
  get revoked(): ReadonlySet<string> {
    return this.#revoked;
  }

  /** Called before each handshake and each metrics scrape. */
  refresh(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#checkedMs < TLS_FILES_CHECK_MS) return;
    this.#checkedMs = nowMs;
    try {
      const stamp = this.#readStamp();
      if (stamp === this.#stamp) return;
      const context = this.#readContext();
      this.#revoked = this.#readRevoked();
      this.#context = context;
      this.#stamp = stamp;
    } catch (error) {
      const reason = messageOf(error) + ownerAdvice(error, 'the TLS files');
      this.#logger.warn('failed to reload TLS files, keeping those in use', { error: reason });
    }
  }

  #readStamp(): string {
    let stamp = '';
    for (const path of this.#paths) {
      const stat = statSync(path, { bigint: true });
      stamp += `${stat.ino}:${stat.mtimeNs}:${stat.size};`;
    }
    return stamp;
  }

  #readContext(): Context {
    const { certFile, keyFile, trustedCaFile = '', clientCertAuth } = this.#options;
    const cert = readPemFile(certFile);
    const ca = trustedCaFile === '' ? undefined : readPemFile(trustedCaFile);
    const key = readPemFile(keyFile);
    checkKeyPair({ path: certFile, bytes: cert }, { path: keyFile, bytes: key });
    if (ca !== undefined) checkAuthorities({ path: trustedCaFile, bytes: ca });
    // etcd trusts the system's CAs then, which lets in every customer of a public CA.
    const trusted = ca ?? (clientCertAuth ? '' : undefined);
    const context: Context = {
      ...contextRules(this.#options),
      cert,
      key,
      ...(trusted === undefined ? {} : trusting(trusted)),
    };
    // Throws when the parts do not fit each other.
    createSecureContext(context);
    this.metrics?.load('server', cert);
    this.metrics?.load('authority', ca);
    return context;
  }

  #readRevoked(): ReadonlySet<string> {
    const path = this.#options.crlFile;
    if (path === undefined || path === '') return NOTHING_REVOKED;
    return parseRevokedSerials(readPemFile(path));
  }
}
