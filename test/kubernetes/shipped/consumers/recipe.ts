// Follows the page of a program that needs an etcd, with the page's own files. Only the namespaces
// are replaced. Commands of Helm are left out, since the charts and images are not ours to fetch.

import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load, loadAll } from 'js-yaml';
import { issueCertificate } from '../../../../operator/certificates/issue.ts';
import { type Json, recordAt } from '../../../../operator/kube/decode.ts';
import { block, commandsOf, read } from '../../../docs/blocks.ts';
import { ROOT } from '../../../support/paths.ts';
import { until } from '../../../support/until.ts';
import { DEBIAN_ETCD } from '../../nodes/images.ts';
import { STEP_MS, type Workspace } from '../workspace.ts';

const DAY_MS = 86_400_000;
const NAMESPACES = /\b(?:kamaji-system|clusters-example|clusters)\b/g;

export class Recipe {
  readonly space: Workspace;
  readonly #name: string;
  readonly #folder: string;
  #pods = 0;

  /** `options` replaces the values of those options that the sample has. */
  constructor(space: Workspace, name: string, options: Readonly<Record<string, string>> = {}) {
    this.space = space;
    this.#name = name;
    this.#folder = mkdtempSync(join(space.rig.folder, `${name}-`));
    const files = `manifests/consumers/${name}`;
    mkdirSync(join(this.#folder, files), { recursive: true });
    for (const file of readdirSync(join(ROOT, files))) {
      const text = this.#file(file).replace(/^( +(\w+): ).*/gm, (line, start, key) =>
        key in options ? `${start}${options[key]}` : line,
      );
      writeFileSync(join(this.#folder, files, file), text);
    }
  }

  get objects(): readonly Json[] {
    return loadAll(this.#file('etcd.yaml'));
  }

  get values(): Json {
    return load(this.#file('values.yaml'));
  }

  /** The YAML block of the page that has these words. */
  shown(words: string): Json {
    return load(this.#here(block(`docs/operator/${this.#name}.md`, words).text));
  }

  /** Runs the commands of the page that have these words; by default all. */
  async follow(words: string = ''): Promise<void> {
    const commands = commandsOf(block(`docs/operator/${this.#name}.md`, 'kubectl apply'));
    const chosen = commands.filter((each) => each.includes(words) && !each.startsWith('helm '));
    await this.space.shell(this.#here(chosen.join('\n')), this.#folder);
  }

  /** Runs a Pod until it succeeds, and resolves with its output. The default is Go's etcdctl. */
  async run(container: Json, volumes: readonly Json[] = []): Promise<string> {
    const { rig, core } = this.space;
    this.#pods += 1;
    const name = `client-${this.#pods}`;
    const image = `${DEBIAN_ETCD.repository}:v${DEBIAN_ETCD.version}`;
    const containers = [{ name: 'client', image, ...container }];
    const spec = { restartPolicy: 'OnFailure', containers, volumes };
    await rig.kube.create(`${core}/pods`, { metadata: { name }, spec });
    const hasSucceeded = async (): Promise<boolean> => {
      const { status } = await rig.kube.get(`${core}/pods/${name}`);
      if (status.phase === 'Succeeded') return true;
      throw new Error(await this.space.kubectl('logs', name, '--tail=3'));
    };
    await until(`the Pod ${name} succeeds`, hasSucceeded, STEP_MS / 2);
    return await this.space.kubectl('logs', name);
  }

  #file(name: string): string {
    return this.#here(read(`manifests/consumers/${this.#name}/${name}`));
  }

  #here(text: string): string {
    return text.replace(NAMESPACES, this.space.namespace);
  }
}

export async function readSecret(space: Workspace, name: string): Promise<Record<string, string>> {
  const data = recordAt(await space.rig.kube.get(`${space.core}/secrets/${name}`), 'data');
  return Object.fromEntries(Object.entries(data).map(([key, text]) => [key, atob(String(text))]));
}

/**
 * Replaces a Secret's certificate, under each of its keys, with one that is due for renewal.
 * Resolves with that certificate.
 */
export async function ageCertificate(
  space: Workspace,
  { secret, cluster }: { readonly secret: string; readonly cluster: string },
  subject: { readonly commonName: string; readonly names: readonly string[] },
): Promise<string> {
  const ca = await readSecret(space, `${cluster}-client-ca`);
  const old = await issueCertificate(
    { ...subject, metadata: {}, uses: ['serverAuth', 'clientAuth'], lifetimeMs: 90 * DAY_MS },
    { certificate: ca['tls.crt'], key: ca['tls.key'] },
    Date.now() - 61 * DAY_MS,
  );
  const data = await readSecret(space, secret);
  const aged = { [data['tls.crt']]: old.certificate, [data['tls.key']]: old.key };
  const entries = Object.entries(data).map(([key, text]) => [key, aged[text] ?? text]);
  await space.rig.kube.patch(`${space.core}/secrets/${secret}`, {
    stringData: Object.fromEntries(entries),
  });
  return old.certificate;
}

/** Rotates the CA. `inOverlap` gets all the time that it needs, as the samples' reloadWithin gives. */
export async function rotate(
  space: Workspace,
  cluster: string,
  inOverlap: () => Promise<unknown>,
): Promise<void> {
  const path = space.path('EtcdCluster', cluster);
  await space.kubectl('annotate', 'etcdcluster', cluster, 'etcd-ts.io/rotate-ca=now');
  await space.reason(cluster, 'RotatingAuthorities', 'Overlap');
  await inOverlap();
  await space.reason(cluster, 'RotatingAuthorities', 'Overlap');
  await space.rig.kube.patch(path, { spec: { tls: { client: { reloadWithin: '10s' } } } });
  const isDone = async (): Promise<boolean> => {
    const { conditions } = await space.ready(cluster);
    const rotating = conditions.find(({ type }) => type === 'RotatingAuthorities');
    if (rotating === undefined) return true;
    throw new Error(`${rotating.reason}: ${rotating.message}`);
  };
  await until('the rotation ends', isDone, STEP_MS);
}

export function countCertificates(bundle: string): number {
  return bundle.split('BEGIN CERTIFICATE').length - 1;
}
