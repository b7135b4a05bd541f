// Goal: a release can be installed, upgraded and uninstalled. Method: Helm (HELM names it, else it
// is beside kubectl) works on the real API server, as part of `charts`. A failure may mean that
// uninstalling deletes the definitions.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../support/paths.ts';
import type { Tally } from '../support/tally.ts';

const NAMESPACE = '--namespace=helm-releases';
const RELEASE = 'tried';
const DEPLOYMENT = 'tried-etcd-ts-operator';
const OUTPUT_BYTES_MAX = 64_000_000;

export interface HelmStage {
  readonly tally: Tally;
  readonly helm: string;
  /** Where kubectl is. */
  readonly assets: string;
  readonly kubeconfig: string;
  readonly folder: string;
}

export async function runReleases(stage: HelmStage): Promise<void> {
  const helm = async (...words: readonly string[]): Promise<string> =>
    await run(stage.helm, [...words, `--kubeconfig=${stage.kubeconfig}`]);
  const kubectl = async (...words: readonly string[]): Promise<string> =>
    await run(join(stage.assets, 'kubectl'), [...words, `--kubeconfig=${stage.kubeconfig}`]);
  const place = [NAMESPACE, '--create-namespace'];
  // Definitions that are there already are nobody's release, and Helm takes over none of those.
  const operatorOf = [chartOf('etcd-ts-operator'), ...place, '--set=crds.enabled=false'];
  await stage.tally.run('helm install, upgrade and uninstall', async () => {
    const notes = await helm('install', RELEASE, ...operatorOf);
    if (!notes.includes(`rollout status deployment/${DEPLOYMENT}`)) throw new Error(notes);
    await helm('upgrade', RELEASE, ...operatorOf, '--set=replicaCount=2');
    const path = '-o=jsonpath={.spec.replicas}';
    const replicas = await kubectl('get', 'deployment', DEPLOYMENT, NAMESPACE, path);
    if (replicas !== '2') throw new Error(`${replicas} replicas after the upgrade`);
    await helm('install', 'main', chartOf('etcd-ts-cluster'), ...place);
    const upgraded = async (wanted: string, ...words: readonly string[]): Promise<void> => {
      await helm('upgrade', 'main', chartOf('etcd-ts-cluster'), ...place, ...words);
      const found = await kubectl('get', 'etcdcluster', 'main', NAMESPACE, path);
      if (found !== wanted) throw new Error(`${found} members after upgrading with ${words}`);
    };
    await upgraded('1', '--set=replicas=1');
    await kubectl('scale', 'etcdcluster/main', '--replicas=5', NAMESPACE);
    await upgraded('5', '--set=replicas=1', '--set=options.snapshotCount=5000');
    const isServerSide = (await helm('version', '--short')).startsWith('v4');
    await upgraded('3', '--set=replicas=3', ...(isServerSide ? ['--force-conflicts'] : []));
    await helm('uninstall', 'main', NAMESPACE);
    await helm('uninstall', RELEASE, NAMESPACE);
    await kubectl('get', 'crd', 'etcdclusters.etcd-ts.io');
    return 'the definitions stay';
  });
}

export function chartOf(name: string): string {
  return join(ROOT, 'charts', name);
}

export async function run(program: string, words: readonly string[]): Promise<string> {
  const { stdout } = await promisify(execFile)(program, [...words], {
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  return stdout;
}
