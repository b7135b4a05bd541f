// Runs a member inside another program, from start to stop. Where the etcd command would exit, it
// releases its ports, timers and storage and reports the reason.

import { EtcdError } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { asError } from '../../lib/base/message-of.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import type { ServerConfig } from '../config/config.ts';
import { type MemberHost, realHost } from '../member/parts/member-host.ts';
import type { MemberParts } from '../member/parts/member-parts.ts';
import type { MemberStorage } from '../member/parts/member-storage.ts';
import type { StorageOptions } from '../member/parts/storage-options.ts';
import { RunningServer } from '../member/serve.ts';
import { openSocketEdges } from '../member/socket-edges.ts';
import { ScopedScheduler } from './scoped-scheduler.ts';

export interface EmbeddedOptions
  extends Pick<MemberHost, 'expiryClock' | 'wrapService' | 'reaches'> {
  readonly config: ServerConfig;
  readonly logger: Logger;
  readonly disk: Pick<MemberHost, 'openDirectory'> & {
    open(options: StorageOptions, scheduler: Scheduler): Promise<MemberStorage>;
  };
}

export class EmbeddedMember {
  readonly server: RunningServer;
  readonly #closing: PromiseWithResolvers<Error | undefined> = Promise.withResolvers();
  /** Never rejects: resolves with the error that ended the member, if one did. */
  readonly closed: Promise<Error | undefined> = this.#closing.promise;
  readonly #scheduler: ScopedScheduler = new ScopedScheduler((error) => this.#fail(error));
  readonly #listening: PromiseWithResolvers<void> = Promise.withResolvers();
  readonly #started: Promise<void>;
  #parts: MemberParts | undefined = undefined;
  #failure: Error | undefined = undefined;
  #isOver = false;

  /** Starts the member in the background. */
  constructor({ config, logger, disk, ...host }: EmbeddedOptions) {
    const logging = { logger: () => logger };
    this.server = new RunningServer(config, logging, {
      ...host,
      ...realHost(),
      scheduler: this.#scheduler,
      openStorage: (options) => disk.open(options, this.#scheduler),
      openDirectory: disk.openDirectory,
      openEdges: openSocketEdges,
      onBuilt: (parts) => {
        this.#parts = parts;
      },
      onListening: this.#listening.resolve,
      onRemoved: () => this.#close(),
      onFatal: (error) => this.#fail(error),
    });
    this.#started = this.server.start().catch((error: unknown) => this.#abandon(error));
  }

  /** Undefined before they are built, and after the end. */
  get parts(): MemberParts | undefined {
    return this.#isOver ? undefined : this.#parts;
  }

  /** Resolves when its ports are open. Rejects if it ends first. */
  whenListening(): Promise<void> {
    return this.#unlessOver(this.#listening.promise);
  }

  /** Resolves when it serves clients, which requires a quorum. Rejects if it ends first. */
  whenReady(): Promise<void> {
    return this.#unlessOver(this.#started);
  }

  /**
   * Stops gracefully. A start in progress first opens its listeners, which would otherwise leak.
   */
  async stop(): Promise<void> {
    await Promise.race([this.#listening.promise, this.closed]);
    if (!this.#isOver) {
      this.server.stop().then(
        () => this.#close(),
        (error: unknown) => this.#fail(error),
      );
    }
    await this.closed;
  }

  /** Stops abruptly, like a killed process. */
  async kill(): Promise<void> {
    await Promise.race([this.#listening.promise, this.closed]);
    this.#halt();
    await this.closed;
  }

  async #unlessOver(step: Promise<void>): Promise<void> {
    await Promise.race([step, this.closed]);
    if (this.#isOver) throw (await this.closed) ?? new EtcdError('stopped');
  }

  #fail(error: unknown): void {
    this.#failure ??= asError(error);
    this.server.onCrash(error);
    this.#halt();
  }

  #halt(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#scheduler.close();
    // Storage that has failed fails again when it is closed.
    const close = (): void => this.#close();
    this.server.halt().then(close, close);
  }

  /** A start that fails has released everything. */
  #abandon(error: unknown): void {
    this.#failure ??= asError(error);
    this.#close();
  }

  #close(): void {
    this.#isOver = true;
    this.#scheduler.close();
    this.#closing.resolve(this.#failure);
  }
}
