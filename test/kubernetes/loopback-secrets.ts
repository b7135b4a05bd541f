// The Secrets in a Pod's volumes: files in a directory for each, written again when the Secret
// has changed, as kubelet does it (in seconds here, not in a minute).
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Json, listAt, recordAt, textAt } from '../../operator/kube/decode.ts';
import type { Kube } from './kube.ts';

const REFRESH_MS = 2_000;

/** Where members have them in their containers. */
const MOUNTS = /\/etc\/etcd-(?:tls|archive)\//;

export class LoopbackSecrets {
  readonly #kube: Kube;
  /** When the directories of a Pod were last looked after, by where they are. */
  readonly #writtenAtMs: Map<string, number>;

  constructor(kube: Kube) {
    this.#kube = kube;
    this.#writtenAtMs = new Map();
  }

  /** False while a Secret is missing: kubelet does not start a container before. */
  async mount(pod: Json, folder: string): Promise<boolean> {
    const lastMs = this.#writtenAtMs.get(folder);
    if (lastMs !== undefined && performance.now() - lastMs < REFRESH_MS) return true;
    const namespace = textAt(recordAt(pod, 'metadata'), 'namespace') ?? 'default';
    for (const volume of listAt(recordAt(pod, 'spec'), 'volumes')) {
      const secret = textAt(recordAt(volume, 'secret'), 'secretName');
      if (secret === undefined) continue;
      const path = `/api/v1/namespaces/${namespace}/secrets/${secret}`;
      const found = await this.#kube.get(path).catch(() => undefined);
      if (found === undefined && recordAt(volume, 'secret')['optional'] === true) continue;
      // What a container has, it keeps.
      if (found === undefined) return lastMs !== undefined;
      writeSecret(join(folder, textAt(volume, 'name') ?? ''), recordAt(found, 'data'));
    }
    this.#writtenAtMs.set(folder, performance.now());
    return true;
  }
}

export function localPath(arg: string, folder: string): string {
  return arg.replace(MOUNTS, `${folder}/`);
}

export function writeSecret(folder: string, data: Json): void {
  mkdirSync(folder, { recursive: true });
  for (const [name, value] of Object.entries(data)) {
    const file = join(folder, name);
    writeFileSync(`${file}.new`, Buffer.from(String(value), 'base64'));
    renameSync(`${file}.new`, file);
  }
}
