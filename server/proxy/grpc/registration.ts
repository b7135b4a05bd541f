// Implements --resolver-prefix: registers this proxy in the cluster while it runs, and tracks all
// proxies under the same prefix. Entries use the format of client/v3/naming/endpoints. etcd:
// server/proxy/grpcproxy/register.go, cluster.go.
import { hostname } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import type { EtcdClient } from '../../../client/client.ts';
import { Session } from '../../../client/session.ts';
import { utf8Text } from '../../../lib/base/bytes.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { EventType, type KeyValue } from '../../../lib/proto/gen/kv.ts';

/** etcd: grpcproxy retries registration and discovery once a second. */
const REGISTER_RETRY_MS = 1_000;

export interface RegistrationOptions {
  readonly client: EtcdClient;
  /** Includes the namespace, if any. */
  readonly prefix: string;
  readonly address: string;
  readonly ttlSeconds: number;
  readonly logger: Logger;
}

export interface ProxyEntry {
  readonly name: string;
  readonly address: string;
}

export class Registration {
  readonly #options: RegistrationOptions;
  readonly #entries: Map<string, ProxyEntry> = new Map();
  readonly #abort: AbortController = new AbortController();
  #session: Session | undefined = undefined;

  constructor(options: RegistrationOptions) {
    this.#options = options;
  }

  /** All proxies that are registered now, as far as is known. */
  get entries(): readonly ProxyEntry[] {
    return [...this.#entries.values()];
  }

  start(): void {
    const [{ signal }, { logger }] = [this.#abort, this.#options];
    void keepTrying(signal, logger, 'failed to create a session', () => this.#register());
    void keepTrying(signal, logger, 'failed to establish endpoint watch', () => this.#follow());
  }

  /** Deletes the entry, so that clients stop discovering this proxy. */
  async stop(): Promise<void> {
    this.#abort.abort();
    await this.#session?.close();
  }

  /** Resolves when the entry is lost. */
  async #register(): Promise<void> {
    const { client, prefix, address, ttlSeconds, logger } = this.#options;
    const { signal } = this.#abort;
    const session = await Session.open(client, { ttlSeconds, signal });
    this.#session = session;
    try {
      const value = printEntry({ name: hostname(), address });
      await client.kv.put(`${prefix}/${address}`, value, { lease: session.leaseId, signal });
    } catch (error) {
      session.orphan();
      throw error;
    }
    logger.info('registered session with lease', { addr: address, 'lease-ttl': ttlSeconds });
    await session.done;
    if (signal.aborted) return;
    logger.warn('session expired; possible network partition or server restart');
    logger.warn('creating a new session to rejoin');
  }

  /** Resolves when the watch ends. */
  async #follow(): Promise<void> {
    const { client, prefix } = this.#options;
    const { signal } = this.#abort;
    const { kvs, header } = await client.kv.get(prefix, { prefix: true, signal });
    this.#entries.clear();
    for (const pair of kvs) this.#add(pair);
    const startRevision = (header?.revision ?? 0) + 1;
    for await (const { events } of client.watches.open(prefix, {
      prefix: true,
      startRevision,
      signal,
    })) {
      for (const { kv, type } of events) {
        if (kv === undefined) continue;
        if (type === EventType.delete) this.#entries.delete(utf8Text(kv.key));
        else this.#add(kv);
      }
    }
  }

  #add({ key, value }: KeyValue): void {
    const entry = maybeEntry(utf8Text(value));
    if (entry !== undefined) this.#entries.set(utf8Text(key), entry);
  }
}

/** Runs a task again whenever it ends, until an abort. Its failures are logged as `problem`. */
export async function keepTrying(
  signal: AbortSignal,
  logger: Logger,
  problem: string,
  task: () => Promise<void>,
): Promise<void> {
  while (!signal.aborted) {
    await task().catch((error: unknown) => {
      if (!signal.aborted) logger.warn(problem, { error: messageOf(error) });
    });
    await wait(REGISTER_RETRY_MS, undefined, { signal }).catch(() => undefined);
  }
}

function printEntry({ name, address }: ProxyEntry): string {
  return JSON.stringify({ Op: 0, Addr: address, Metadata: JSON.stringify({ name }) });
}

/** Returns undefined for an invalid entry, since any client can write under the prefix. */
function maybeEntry(text: string): ProxyEntry | undefined {
  const entry = fieldsOf(text);
  const { name } = fieldsOf(entry['Metadata']);
  const address = entry['Addr'];
  if (typeof address !== 'string') return undefined;
  return { name: typeof name === 'string' ? name : '', address };
}

function fieldsOf(text: unknown): Readonly<Record<string, unknown>> {
  if (typeof text !== 'string') return {};
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}
