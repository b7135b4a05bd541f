// Starts a member from another program. etcd: server/embed/etcd.go StartEtcd.
import { type Logger, SILENT_LOGGER } from '../../lib/base/logger.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import { ConfigError } from '../config/config-error.ts';
import { withSelfSigned } from '../host/auto-tls.ts';
import { checkListeners } from '../member/sockets/check-listeners.ts';
import { withStoreAddon } from '../storage/store-addon.ts';
import { EmbeddedMember, type EmbeddedOptions } from './embedded-member.ts';
import { configOf, type ServerFlags } from './flag-config.ts';
import { MemoryDisk } from './memory-disk.ts';

/** Options of {@link startServer}. */
export interface ServerOptions {
  /** etcd's flags, with etcd's defaults. `ETCD_*` environment variables are not read. */
  readonly flags?: ServerFlags;
  /** `memory` needs no RocksDB and loses all data when the member stops (default: `disk`). */
  readonly storage?: 'disk' | 'memory';
  /** Receives log lines of all levels (default: nothing is logged). */
  readonly logger?: Logger;
  /** Cancels a start that waits for a quorum. It has no effect on a member that has started. */
  readonly signal?: AbortSignal;
}

/** A running member, as {@link startServer} returns it. `await using` stops it. */
export interface EtcdServer extends AsyncDisposable {
  /** The URLs on which it serves clients; port 0 is replaced with the port in use. */
  readonly clientUrls: readonly string[];
  /** The URLs on which it serves its peers. */
  readonly peerUrls: readonly string[];
  /**
   * Resolves when the member has released its ports and storage: with `undefined` if it was stopped
   * or removed from its cluster, with the error if it failed. Never rejects.
   */
  readonly closed: Promise<Error | undefined>;
  /**
   * Transfers leadership, gives calls up to 5 seconds to finish, and stops. Safe to call twice.
   * @example
   * ```ts
   * process.once('SIGTERM', server.stop);
   * ```
   */
  stop(): Promise<void>;
}

/**
 * Starts an etcd member in this process and resolves when it serves clients, which takes a quorum.
 * It installs no signal handlers and never exits the process.
 *
 * @throws ConfigError for an unknown flag or an invalid value.
 * @throws Error if an address is in use, the data directory is locked or damaged, or RocksDB is not
 * installed; the signal's reason if the start is canceled.
 * @example
 * ```ts
 * const server = await startServer({ flags: { 'data-dir': 'app.etcd' } });
 * process.once('SIGTERM', server.stop);
 * ```
 */
export async function startServer(options: ServerOptions = {}): Promise<EtcdServer> {
  const { flags = {}, storage = 'disk', logger = SILENT_LOGGER, signal } = options;
  const given = configOf(flags, storage, logger);
  const disk = await diskOf(storage);
  await checkListeners(given);
  if (storage === 'disk')
    await (await import('../member/check-start.ts')).checkStart(given, logger);
  const config = await withSelfSigned(given, logger);
  signal?.throwIfAborted();
  const member = new EmbeddedMember({ config, logger, disk, expiryClock: SYSTEM_CLOCK });
  const stop = (): Promise<void> => member.stop();
  const cancel = (): void => void stop();
  signal?.addEventListener('abort', cancel);
  try {
    await member.whenReady();
    signal?.throwIfAborted();
  } catch (error) {
    await member.closed;
    signal?.throwIfAborted();
    throw error;
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
  const { clientUrls, peerUrls } = member.server;
  return { clientUrls, peerUrls, closed: member.closed, stop, [Symbol.asyncDispose]: stop };
}

async function diskOf(storage: string): Promise<EmbeddedOptions['disk']> {
  if (storage === 'memory') return new MemoryDisk();
  if (storage !== 'disk') throw new ConfigError(`storage is "disk" or "memory", not "${storage}"`);
  const { openStorage } = await withStoreAddon(() => import('../member/boot/open-storage.ts'));
  const { openDataDirectory } = await import('../member/disk/data-directory.ts');
  return { open: openStorage, openDirectory: openDataDirectory };
}
