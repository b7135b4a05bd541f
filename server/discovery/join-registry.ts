// Discovers peers through a running etcd cluster. A new member registers there, waits indefinitely
// for the expected number of members, and forms a cluster with the first to register. etcd:
// server/etcdserver/api/v3discovery JoinCluster.

import { EtcdClient } from '../../client/client.ts';
import { readTlsFiles, type TlsOptions } from '../../client/tls.ts';
import type { Credentials } from '../../client/token.ts';
import type { LogFields, Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { sleep } from '../../lib/process/real-timers.ts';
import type { KeyValue } from '../../lib/proto/gen/kv.ts';
import type { DiscoveryConfig } from '../config/config.ts';
import { DiscoveryError } from './discovery-error.ts';
import {
  parseClusterSize,
  RegisteredMembers,
  type RegistryKeys,
  registryKeys,
} from './registry.ts';

/** The retry delay is 2^count seconds, up to this exponent. etcd: v3discovery. */
const RETRY_POWER_MAX = 8;

/** Servers cut off clients that ping more often. etcd: grpc-go raises shorter times to this one. */
const PING_MS_MIN = 10_000;

/**
 * Registers `own` ("name=url,name=url") and resolves to the whole cluster in the same form. Throws
 * DiscoveryError when it cannot be part of it.
 */
export async function joinRegistry(
  config: DiscoveryConfig,
  memberId: bigint,
  own: string,
  logger: Logger,
): Promise<string> {
  const client = openClient(config);
  try {
    const keys = registryKeys(config.token, memberId);
    return await new RegistryVisit(client, keys, config, logger).join(own);
  } finally {
    client.close();
  }
}

interface RegistryState {
  readonly size: number;
  readonly members: RegisteredMembers;
  readonly revision: number;
}

class RegistryVisit {
  readonly #client: EtcdClient;
  readonly #keys: RegistryKeys;
  readonly #logger: Logger;
  readonly #fields: LogFields;
  #failures = 0;

  constructor(client: EtcdClient, keys: RegistryKeys, config: DiscoveryConfig, logger: Logger) {
    this.#client = client;
    this.#keys = keys;
    this.#logger = logger;
    this.#fields = {
      'discovery-token': config.token,
      'discovery-endpoints': config.endpoints.join(','),
    };
  }

  async join(own: string): Promise<string> {
    await this.#insist('cluster status check', () => this.#read());
    await this.#insist('register member itself', () => this.#client.kv.put(this.#keys.own, own));
    this.#log('register member itself successfully', { memberKey: this.#keys.own });
    for (;;) {
      const state = await this.#insist('cluster status check', () => this.#read());
      try {
        await this.#waitForOthers(state);
      } catch (error) {
        // Read the registry again, because the watched revision may have been compacted.
        await this.#pause('wait for peers', error);
      }
      if (state.members.count >= state.size) return this.#finish(state);
    }
  }

  /** Throws DiscoveryError when this member has no place in the cluster. */
  async #read(): Promise<RegistryState> {
    const { kv } = this.#client;
    const sizes = await kv.get(this.#keys.size);
    const sizeText = sizes.kvs[0]?.value;
    if (sizeText === undefined) throw new DiscoveryError('discovery: size key not found');
    const size = parseClusterSize(new TextDecoder().decode(sizeText));
    if (size === undefined) throw new DiscoveryError('discovery: size key is bad');
    const { kvs, header } = await kv.get(this.#keys.members, { prefix: true });
    const members = new RegisteredMembers();
    for (const pair of kvs) this.#add(members, pair);
    if (members.isFullFor(this.#keys.own, size)) {
      throw new DiscoveryError('discovery: cluster is full');
    }
    return { size, members, revision: header?.revision ?? 0 };
  }

  async #waitForOthers({ size, members, revision }: RegistryState): Promise<void> {
    if (members.count >= size) return;
    const counts = { clusterSize: size, 'found-peers': members.count };
    this.#log('waiting for peers from discovery service', counts);
    const startRevision = revision + 1;
    const options = { prefix: true, startRevision } as const;
    for await (const { events } of this.#client.watches.open(this.#keys.members, options)) {
      for (const { kv } of events) if (kv !== undefined) this.#add(members, kv);
      if (members.count >= size) return;
    }
  }

  #add(members: RegisteredMembers, { key, value, createRevision }: KeyValue): void {
    const decoder = new TextDecoder();
    const memberKey = decoder.decode(key).trim();
    const memberInfo = decoder.decode(value);
    const problem = members.add(memberKey, memberInfo, createRevision);
    const fields = { ...this.#fields, memberKey, memberInfo };
    if (problem !== undefined) this.#logger.warn(problem, fields);
    else this.#logger.info('found peer from discovery service', fields);
  }

  #finish({ size, members }: RegistryState): string {
    const cluster = members.initialCluster(size);
    if (members.isFullFor(this.#keys.own, size)) {
      throw new DiscoveryError('discovery: cluster is full');
    }
    this.#log('discovery joined cluster successfully', { cluster });
    return cluster;
  }

  /** Retries forever, because new members may start before the discovery cluster. */
  async #insist<Result>(step: string, attempt: () => Promise<Result>): Promise<Result> {
    for (;;) {
      try {
        const result = await attempt();
        this.#failures = 0;
        return result;
      } catch (error) {
        if (error instanceof DiscoveryError) throw error;
        await this.#pause(step, error);
      }
    }
  }

  async #pause(step: string, error: unknown): Promise<void> {
    this.#failures++;
    const backoffMs = 1000 * 2 ** Math.min(this.#failures, RETRY_POWER_MAX);
    this.#logger.warn('retry connecting to discovery service', {
      ...this.#fields,
      reason: step,
      backoff: `${backoffMs / 1000}s`,
      error: messageOf(error),
    });
    await sleep(backoffMs);
  }

  #log(message: string, fields: LogFields): void {
    this.#logger.info(message, { ...this.#fields, ...fields });
  }
}

function openClient(config: DiscoveryConfig): EtcdClient {
  const tls = tlsOf(config);
  const credentials = credentialsOf(config);
  try {
    return new EtcdClient({
      endpoints: config.endpoints,
      dialTimeoutMs: config.dialTimeoutMs,
      requestTimeoutMs: config.dialTimeoutMs + config.requestTimeoutMs,
      keepAliveTimeMs: Math.max(config.keepaliveTimeMs, PING_MS_MIN),
      keepAliveTimeoutMs: config.keepaliveTimeoutMs,
      ...(tls === undefined ? {} : { tls }),
      ...(credentials === undefined ? {} : { credentials }),
    });
  } catch (cause) {
    throw new DiscoveryError(messageOf(cause), { cause });
  }
}

/** etcd: client/v3/config.go newTLSConfig. */
function tlsOf(config: DiscoveryConfig): TlsOptions | undefined {
  const { certFile: cert, keyFile: key, caFile: ca, insecureSkipTlsVerify: skipVerify } = config;
  if ((cert === '') !== (key === '')) {
    throw new DiscoveryError(
      `KeyFile and CertFile must both be present[key: ${key}, cert: ${cert}]`,
    );
  }
  if (cert === '' && ca === '' && !skipVerify && config.insecureTransport) return undefined;
  try {
    const files = { ...(cert === '' ? {} : { cert, key }), ...(ca === '' ? {} : { ca }) };
    return { ...readTlsFiles(files), ...(skipVerify ? { skipVerify } : {}) };
  } catch (cause) {
    throw new DiscoveryError(messageOf(cause), { cause });
  }
}

function credentialsOf({ user, password }: DiscoveryConfig): Credentials | undefined {
  if (user === '') return undefined;
  if (password !== '') return { user, password };
  const colon = user.indexOf(':');
  return colon < 0 ? undefined : { user: user.slice(0, colon), password: user.slice(colon + 1) };
}
