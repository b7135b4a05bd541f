// A program that uses a cluster during its life cycle: it writes ten keys a second and watches
// them, through whichever Pods are voters. It records the revision of every acknowledged key.
import { setTimeout as pause } from 'node:timers/promises';
import { EtcdClient } from '../../../client/client.ts';
import type { TlsOptions } from '../../../client/tls.ts';
import type { Credentials } from '../../../client/token.ts';
import type { Watcher } from '../../../client/watch.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { recordAt, textAt } from '../../../operator/kube/decode.ts';
import { InvariantViolation, NotConverged } from '../../support/failure.ts';
import { until } from '../../support/until.ts';
import type { Workspace } from './workspace.ts';

const PREFIX = 'written/';
const WRITE_MS = 100;
const WRITE_TIMEOUT_MS = 5_000;
const FOLLOW_MS = 1_000;

/** How a program reaches a cluster. */
export interface Access {
  readonly space: Workspace;
  readonly cluster: string;
  readonly tls?: TlsOptions;
  readonly credentials?: Credentials;
}

/** Revisions by key. */
export type Keys = ReadonlyMap<string, number>;

let written = 0;

export class Traffic {
  readonly acknowledged: Map<string, number> = new Map();
  readonly client: EtcdClient;
  readonly #access: Access;
  readonly #watch: Watcher;
  readonly #watched = new Map<string, number>();
  readonly #loops: readonly Promise<void>[];
  #watchFailure: unknown;
  #writeFailure: unknown;
  #isStopped = false;

  private constructor(access: Access, client: EtcdClient, revision: number) {
    this.#access = access;
    this.client = client;
    this.#watch = client.watches.open(PREFIX, { prefix: true, startRevision: revision + 1 });
    this.#loops = [this.#write(), this.#follow(), this.#observe()];
  }

  static async start(access: Access): Promise<Traffic> {
    const client = connect(access, await endpointsOf(access));
    const { header } = await until('the cluster answers', () => client.kv.get(PREFIX));
    return new Traffic(access, client, header?.revision ?? 0);
  }

  /** Waits for a further write, and until the watch has reported all that were acknowledged. */
  async check(): Promise<void> {
    const before = this.acknowledged.size;
    await until('another write is acknowledged', () => {
      if (this.acknowledged.size > before) return true;
      throw this.#writeFailure;
    });
    const wanted = [...this.acknowledged];
    await until('the watch has reported every write', () => {
      if (this.#watchFailure !== undefined) throw this.#watchFailure;
      const missing = wanted.filter(([key, revision]) => this.#watched.get(key) !== revision);
      if (missing.length === 0) return true;
      throw new NotConverged(`${missing.length} are missing, first ${missing[0]}`);
    });
  }

  async stop(): Promise<void> {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.client.close();
    await Promise.all(this.#loops);
  }

  async #write(): Promise<void> {
    while (!this.#isStopped) {
      written += 1;
      const key = `${PREFIX}${written}`;
      try {
        const signal = AbortSignal.timeout(WRITE_TIMEOUT_MS);
        const { header } = await this.client.kv.put(key, key, { signal });
        this.acknowledged.set(key, header?.revision ?? 0);
      } catch (error) {
        this.#writeFailure = error;
      }
      await pause(WRITE_MS);
    }
  }

  async #follow(): Promise<void> {
    let known = '';
    while (!this.#isStopped) {
      const endpoints = await endpointsOf(this.#access).catch(() => []);
      if (!this.#isStopped && endpoints.length > 0 && `${endpoints}` !== known) {
        this.client.setEndpoints(endpoints);
        known = `${endpoints}`;
      }
      await pause(FOLLOW_MS);
    }
  }

  async #observe(): Promise<void> {
    let last = 0;
    try {
      for await (const { events } of this.#watch) {
        for (const { kv } of events) {
          const revision = kv?.modRevision ?? 0;
          if (revision <= last)
            throw new InvariantViolation(`revision ${revision} came after ${last}`);
          last = revision;
          this.#watched.set(Buffer.from(kv?.key ?? []).toString(), revision);
        }
      }
    } catch (error) {
      this.#watchFailure = new Error(`the watch ended: ${messageOf(error)}`);
    }
  }
}

/** Each voter has all of `present` at their revisions, and none of `absent`. */
export async function checkKeys(
  access: Access,
  present: Keys,
  absent: Keys = new Map(),
): Promise<void> {
  const endpoints = await endpointsOf(access);
  if (endpoints.length === 0 || present.size === 0) throw new Error('there is nothing to check');
  for (const endpoint of endpoints) {
    const client = connect(access, [endpoint]);
    try {
      const { kvs } = await until(`${endpoint} answers`, () =>
        client.kv.get(PREFIX, { prefix: true }),
      );
      const found = new Map(
        kvs
          .filter(({ key, value }) => Buffer.compare(key, value) === 0)
          .map(({ key, modRevision }) => [Buffer.from(key).toString(), modRevision]),
      );
      const lost = [...present].filter(([key, revision]) => found.get(key) !== revision);
      if (lost.length > 0)
        throw new NotConverged(`${endpoint} lacks ${lost.length} keys: ${lost[0]}`);
      const late = [...absent].filter(([key]) => found.has(key));
      if (late.length > 0)
        throw new NotConverged(`${endpoint} has ${late.length} later keys: ${late[0]}`);
    } finally {
      client.close();
    }
  }
}

export function connect({ tls, credentials }: Access, endpoints: readonly string[]): EtcdClient {
  return new EtcdClient({
    endpoints,
    ...(tls === undefined ? {} : { tls }),
    ...(credentials === undefined ? {} : { credentials }),
  });
}

export async function endpointsOf({ space, cluster, tls }: Access): Promise<readonly string[]> {
  return (await space.voters(cluster)).flatMap((pod) => {
    const address = textAt(recordAt(pod, 'status'), 'podIP');
    return address === undefined ? [] : `${tls === undefined ? 'http' : 'https'}://${address}:2379`;
  });
}
