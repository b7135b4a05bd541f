// A watch on the objects as a client of Kubernetes keeps one: it lists, follows, goes on where
// it was when the API server comes back, and lists again when that has been forgotten.

import { setTimeout as pause } from 'node:timers/promises';
import { isJson, type Json, listAt, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { KubeError } from '../../../operator/kube/kube-error.ts';
import { until } from '../../support/until.ts';
import type { Kube } from '../kube.ts';
import { nameOf, PATH, type Seen, seenOf } from './objects.ts';

/** Longer than a run takes. */
const WATCH_MS = 3_600_000;
const RETRY_MS = 100;
const EXPIRED = 410;

export class Follower {
  /** How often it had to list. */
  lists = 0;
  readonly #kube: Kube;
  readonly #stop: AbortController;
  /** By name. */
  readonly #objects: Map<string, Seen>;
  #version: string;

  private constructor(kube: Kube) {
    this.#kube = kube;
    this.#stop = new AbortController();
    this.#objects = new Map();
    this.#version = '';
  }

  /** Has listed once, and follows until `stop`. */
  static async start(kube: Kube): Promise<Follower> {
    const follower = new Follower(kube);
    await follower.#list();
    void follower.#follow();
    return follower;
  }

  stop(): void {
    this.#stop.abort();
  }

  /** The resource version up to which everything was seen. */
  get version(): string {
    return this.#version;
  }

  /** What it takes for all objects, in the order of their names. */
  get objects(): readonly Seen[] {
    return [...this.#objects.values()].sort();
  }

  async #follow(): Promise<void> {
    while (!this.#stop.signal.aborted) {
      try {
        await this.#watch();
      } catch (error) {
        if (this.#stop.signal.aborted) return;
        const isForgotten = error instanceof KubeError && error.isExpired;
        if (isForgotten) await until('the objects are listed', () => this.#list());
        else await pause(RETRY_MS);
      }
    }
  }

  async #list(): Promise<true> {
    const list = await this.#kube.get(PATH);
    this.lists += 1;
    this.#objects.clear();
    for (const object of listAt(list, 'items')) this.#objects.set(nameOf(object), seenOf(object));
    this.#version = versionOf(list);
    return true;
  }

  async #watch(): Promise<void> {
    const request = {
      method: 'GET',
      path: PATH,
      query: { watch: 1, resourceVersion: this.#version },
      timeoutMs: WATCH_MS,
    } as const;
    for await (const line of this.#kube.rest.lines(request, this.#stop.signal)) {
      const event: unknown = JSON.parse(line);
      if (!isJson(event)) throw new Error(`no event: ${line}`);
      this.#take(textAt(event, 'type') ?? '', recordAt(event, 'object'));
    }
  }

  #take(type: string, object: Json): void {
    if (type === 'ERROR') throw new KubeError('the watch ended', { status: EXPIRED });
    this.#version = versionOf(object);
    const name = nameOf(object);
    if (type === 'DELETED') this.#objects.delete(name);
    else this.#objects.set(name, seenOf(object));
  }
}

function versionOf(object: Json): string {
  return textAt(recordAt(object, 'metadata'), 'resourceVersion') ?? '';
}
