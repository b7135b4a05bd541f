// Reads Secrets by name and caches them briefly, without an informer. The caller supplies the
// decoder.

import { messageOf } from '../../lib/base/message-of.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import type { Material } from '../certificates/inspect.ts';
import { type Json, listAt, recordAt, textAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { unlessMissing } from './kube-error.ts';
import { keyOf } from './object-cache.ts';
import type { Place } from './resource.ts';

/**
 * How long a Secret is cached. The kubelet takes as long to deliver a new one to members. A missing
 * Secret is looked up in every round.
 */
const SECRET_AGE_MS = 60_000;
/** Six Secrets for each of hundreds of clusters. Beyond it, unused entries are evicted. */
export const SECRETS_KNOWN_MAX = 4_096;
/** A Secret in use is read again sooner: every minute for a cluster, every five for a user. */
export const SECRET_UNUSED_MS = 600_000;

/** `before` is the previously cached content. */
export type SecretDecoder<Content> = (raw: unknown, before: Content | undefined) => Content;

export type SecretLook<Content> =
  | { readonly kind: 'present'; readonly content: Content }
  | { readonly kind: 'missing' }
  | { readonly kind: 'unknown'; readonly message: string };

export interface SecretName {
  readonly namespace: string;
  readonly name: string;
}

export class SecretReader<Content> {
  readonly #api: KubeApi;
  /** By namespace and name, in the order in which they were read. */
  readonly #known: Map<string, { readonly readAtMs: number; readonly content: Content }> =
    new Map();

  constructor(api: KubeApi) {
    this.#api = api;
  }

  /** The cached content. `secret` is "namespace/name". */
  known(secret: string): Content | undefined {
    return this.#known.get(secret)?.content;
  }

  forget(secret: string): void {
    this.#known.delete(secret);
  }

  /** Never throws: errors yield `unknown`. */
  async look(
    place: SecretName,
    decode: SecretDecoder<Content>,
    signal: AbortSignal,
    ageMs: number = SECRET_AGE_MS,
  ): Promise<SecretLook<Content>> {
    const known = this.#known.get(keyOf(place.namespace, place.name));
    if (known !== undefined && Math.abs(Date.now() - known.readAtMs) < ageMs) {
      return { kind: 'present', content: known.content };
    }
    try {
      const content = await this.read(place, decode, signal);
      return content === undefined ? { kind: 'missing' } : { kind: 'present', content };
    } catch (error) {
      if (known === undefined) return { kind: 'unknown', message: messageOf(error) };
      // Fall back to the cached content.
      return { kind: 'present', content: known.content };
    }
  }

  /** Reads the live Secret; undefined if it does not exist. */
  async read(
    place: SecretName,
    decode: SecretDecoder<Content>,
    signal: AbortSignal,
  ): Promise<Content | undefined> {
    const { namespace, name } = place;
    const raw = await this.#api.get({ ...secretsIn(namespace), name }, signal).catch(unlessMissing);
    if (raw !== undefined) return this.remember(place, decode, raw);
    this.#known.delete(keyOf(namespace, name));
    return undefined;
  }

  /** Caches a Secret that the API server returned, also after a write. */
  remember({ namespace, name }: SecretName, decode: SecretDecoder<Content>, raw: unknown): Content {
    const key = keyOf(namespace, name);
    const content = decode(raw, this.known(key));
    this.#known.delete(key);
    this.#known.set(key, { readAtMs: Date.now(), content });
    if (this.#known.size > SECRETS_KNOWN_MAX) this.#evictUnused();
    return content;
  }

  /** A Secret in use must stay, since calls to members take their certificates from here. */
  #evictUnused(): void {
    const [oldest] = this.#known;
    if (oldest === undefined) return;
    const [key, { readAtMs }] = oldest;
    if (Math.abs(Date.now() - readAtMs) >= SECRET_UNUSED_MS) this.#known.delete(key);
  }
}

/**
 * How old a cached Secret may be for this cluster. One that starts must not wait for those of an
 * earlier cluster of its name, which the garbage collector has deleted since they were read.
 */
export function ageFor(
  { metadata, status }: EtcdCluster,
  known: { readonly ownerUid: string | undefined } | undefined,
): number {
  const isOfAnother = (known?.ownerUid ?? metadata.uid) !== metadata.uid;
  return isOfAnother && status?.clusterID === undefined ? 0 : SECRET_AGE_MS;
}

export function secretsIn(namespace: string): Place {
  return { apiVersion: 'v1', plural: 'secrets', namespace };
}

/** Decodes a value of a Secret's data. */
export function secretText(data: Json, name: string): string | undefined {
  const found = textAt(data, name);
  return found === undefined ? undefined : Buffer.from(found, 'base64').toString();
}

/** Decodes the three files of a certificate Secret. */
export function materialIn(data: Json): Material {
  const [certificate, key, authorities] = ['tls.crt', 'tls.key', 'ca.crt'].map((name) =>
    secretText(data, name),
  );
  return { certificate, key, authorities };
}

export function ownerUidOf(raw: unknown): string | undefined {
  const owners = listAt(recordAt(raw, 'metadata'), 'ownerReferences');
  return textAt(owners.find(({ controller }) => controller === true) ?? {}, 'uid');
}

/** Encodes a value for a Secret's data. */
export function secretValue(text: string): string {
  return Buffer.from(text).toString('base64');
}
