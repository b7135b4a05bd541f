// Goal: the commands in docs/operator do what the pages say. Method: all indented kubectl
// commands of the pages, in the order of reading, with the real kubectl against the real API
// server, an operator and members on loopback. Commands in fences are left out: they need nodes,
// an image or Helm. The last page deletes the cluster and restores it: a key has to come back. A
// failure means that a reader is told to type what does not work.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { type Json, listAt, recordAt, textAt } from '../../operator/kube/decode.ts';
import { ROOT } from '../support/paths.ts';
import type { Tally } from '../support/tally.ts';
import type { ControlPlane } from './control-plane.ts';
import type { Kube } from './kube.ts';
import { LoopbackKubelet } from './loopback-kubelet.ts';
import { OperatorProcess } from './operator-process.ts';
import { until } from './until.ts';

export const PAGES = [
  'first-cluster',
  'changing',
  'members',
  'kubectl',
  'users',
  'failures',
  'troubleshooting',
  'backup',
] as const;
/** What a reader puts in the place of "main-xxxxx". */
const A_MEMBER = "$(kubectl get etcdmembers -o jsonpath='{.items[0].metadata.name}')";
const CLUSTERS = '/apis/etcd-ts.io/v1alpha1/namespaces/default/etcdclusters';
const PODS = '/api/v1/pods?labelSelector=etcd-ts.io%2Fcluster';
const CLAIMS = '/api/v1/namespaces/default/persistentvolumeclaims';
const KEY = 'greeting';
/** Fewer would mean that they are not found. */
const COMMANDS_MIN = 20;

export interface DocsStage {
  readonly tally: Tally;
  readonly kube: Kube;
  readonly plane: ControlPlane;
  readonly folder: string;
  /** Where kubectl is. */
  readonly assets: string;
}

export async function runDocs(stage: DocsStage): Promise<void> {
  await LoopbackKubelet.serve(stage.kube, stage.folder, (kubelet) => typeAll(stage, kubelet));
}

async function typeAll(stage: DocsStage, kubelet: LoopbackKubelet): Promise<void> {
  const { tally, kube, plane, folder } = stage;
  const address = kubelet.newAddress();
  const operator = new OperatorProcess({
    kubeconfig: plane.operatorKubeconfig,
    hostsFile: kubelet.hostsFile,
    folder,
    name: 'operator-docs',
    probes: `${address}:8081`,
    metrics: `${address}:8080`,
  });
  await operator.ready();
  let count = 0;
  for (const page of PAGES) {
    if (page === 'backup') await callMember(kube, kubelet, ['put', KEY, 'hello']);
    for (const command of commandsOf(page)) {
      count += 1;
      await tally.run(`${page}: ${command}`, () => type(stage, command, kubelet.hostsFile));
    }
  }
  if (count < COMMANDS_MIN) throw new Error(`only ${count} commands were found`);
  await tally.run('backup: the cluster has its keys again', async () => {
    const found = await callMember(kube, kubelet, ['get', KEY, '--print-value-only']);
    if (found.trim() !== 'hello') throw new Error(`it has ${JSON.stringify(found)}`);
    return '';
  });
  await deleteCluster(kube);
  await operator.process.stop();
}

/** With etcdctl, at a member that is ready: the last command may have replaced one. */
async function callMember(
  kube: Kube,
  kubelet: LoopbackKubelet,
  args: readonly string[],
): Promise<string> {
  const url = await until('a member is ready', async () => {
    const ready = (await kube.list(PODS)).find(isReady);
    return kubelet.urlOf(textAt(recordAt(ready, 'metadata'), 'name') ?? '');
  });
  const command = [`--endpoints=${url}`, ...args];
  return (await promisify(execFile)(join(ROOT, 'bin/etcdctl'), command)).stdout;
}

function isReady(pod: Json): boolean {
  const conditions = listAt(recordAt(pod, 'status'), 'conditions');
  const isStaying = textAt(recordAt(pod, 'metadata'), 'deletionTimestamp') === undefined;
  return isStaying && conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}

/** With its volumes: a new one would find those of several. */
async function deleteCluster(kube: Kube): Promise<void> {
  await kube.delete(`${CLUSTERS}/main`);
  await until('the cluster is gone', async () => {
    return (await kube.list(PODS)).length + (await kube.list(CLUSTERS)).length === 0 || undefined;
  });
  await kube.delete(CLAIMS);
  await until('its volumes are gone', async () => {
    return (await kube.list(CLAIMS)).length === 0 || undefined;
  });
}

function commandsOf(page: string): readonly string[] {
  const text = readFileSync(join(ROOT, 'docs/operator', `${page}.md`), 'utf8');
  return [...text.matchAll(/^ {4}(kubectl .*)$/gm)].map(([, command = '']) => command);
}

/**
 * As in a shell at the root of the repository. Something has to be said: silence is what a wrong
 * selector answers with.
 */
async function type(
  { plane, assets }: DocsStage,
  command: string,
  hostsFile: string,
): Promise<string> {
  const line = command.replace('main-xxxxx', A_MEMBER);
  const { stdout, stderr } = await promisify(execFile)('sh', ['-c', line], {
    cwd: ROOT,
    env: {
      ...process.env,
      KUBECONFIG: plane.kubeconfig,
      PATH: [assets, join(ROOT, 'bin'), process.env['PATH']].join(delimiter),
      // The plugin finds members as it does in a Pod: there is no kubelet to forward their ports.
      KUBERNETES_SERVICE_HOST: 'loopback',
      MEMBER_HOSTS: hostsFile,
      NODE_OPTIONS: `--import=${join(ROOT, 'test/kubernetes/member-hosts.mjs')}`,
    },
  });
  if (`${stdout}${stderr}`.trim() === '') throw new Error('nothing was said');
  return '';
}
