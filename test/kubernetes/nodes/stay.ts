// Nodes for people: they are put up, the operator is not, and everything stays until Ctrl-C.
import { once } from 'node:events';
import { printLine } from '../../../lib/process/output.ts';
import { kubernetesAssets } from '../assets.ts';
import { INSTALLATION } from './kubectl.ts';
import { NodesCluster } from './nodes-cluster.ts';

export async function stay(folder: string, count: number): Promise<void> {
  const assets = await kubernetesAssets();
  const cluster = await NodesCluster.start(assets, folder, count);
  printLine(`
export PATH=${assets}:$PATH KUBECONFIG=${cluster.plane.kubeconfig}
kubectl ${INSTALLATION}
kubectl apply -f manifests/samples/three-members.yaml

Ctrl-C takes it all down.`);
  // Signals end the process; see run.ts.
  await once(process, 'exit');
}
