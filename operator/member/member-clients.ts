// Keeps one client per member across rounds, since a new connection costs more than a request.
// A client lives for as long as its member does, so their number needs no limit of its own.
import { EtcdClient } from '../../client/client.ts';
import type { TlsOptions } from '../../client/tls.ts';
import type { TokenSource } from '../../client/token.ts';
import type { MemberEndpoint } from '../model/observed.ts';
import type { ClusterUsers } from './cluster-users.ts';
import { DIAL_TIMEOUT_MS } from './limits.ts';

/** Looks up TLS material by Secret name. Returns a new object when the Secret has changed. */
export type MaterialSource = (secret: string) => TlsOptions | undefined;

interface Kept {
  readonly client: EtcdClient;
  readonly tls: TlsOptions | undefined;
  readonly tokens: TokenSource | undefined;
}

export class MemberClients {
  /** By the cluster's "namespace/name", and then by URL. */
  readonly #clusters: Map<string, Map<string, Kept>> = new Map();
  readonly #materialOf: MaterialSource;
  readonly #users: ClusterUsers;

  constructor(materialOf: MaterialSource, users: ClusterUsers) {
    this.#materialOf = materialOf;
    this.#users = users;
  }

  get(endpoint: MemberEndpoint): EtcdClient {
    const { url, secret, login } = endpoint;
    const tls = secret === undefined ? undefined : this.#materialOf(secret);
    const forLogin =
      login?.source === undefined ? tls : this.#materialOf(login.source.secret ?? '');
    const tokens = login === undefined ? undefined : this.#users.tokensOf(login, forLogin);
    const clients = this.#clusters.get(clusterOf(endpoint)) ?? new Map<string, Kept>();
    const known = clients.get(url);
    if (known !== undefined && known.tls === tls && known.tokens === tokens) return known.client;
    // The certificate was renewed, or the token source has changed.
    known?.client.close();
    // A member stops accepting the other scheme only once it is unused.
    const other = url.startsWith('https:') ? `http${url.slice(5)}` : `https${url.slice(4)}`;
    clients.get(other)?.client.close();
    clients.delete(other);
    const client = new EtcdClient({
      endpoints: [url],
      dialTimeoutMs: DIAL_TIMEOUT_MS,
      ...(tls === undefined ? {} : { tls }),
      ...(tokens === undefined ? {} : { credentials: { source: tokens } }),
    });
    this.#clusters.set(clusterOf(endpoint), clients.set(url, { client, tls, tokens }));
    return client;
  }

  /**
   * Closes the client of an unresponsive member, so that the next one resolves its name
   * again. A recreated Pod has a new address, which the transport would notice only after half a
   * minute.
   */
  forget(endpoint: MemberEndpoint, client: EtcdClient): void {
    client.close();
    const clients = this.#clusters.get(clusterOf(endpoint));
    if (clients?.get(endpoint.url)?.client === client) clients.delete(endpoint.url);
  }

  /** Closes the cluster's other clients. Those of removed members would keep dialing. */
  keepOnly(cluster: string, urls: readonly string[]): void {
    const clients = this.#clusters.get(cluster) ?? new Map<string, Kept>();
    for (const [url, { client }] of clients) {
      if (urls.includes(url)) continue;
      client.close();
      clients.delete(url);
    }
    if (clients.size === 0) this.#clusters.delete(cluster);
  }

  close(): void {
    for (const cluster of this.#clusters.keys()) this.keepOnly(cluster, []);
  }
}

/** The source of a takeover belongs to the cluster that takes it over. */
function clusterOf({ login }: MemberEndpoint): string {
  return login?.cluster.split('/', 2).join('/') ?? '';
}
