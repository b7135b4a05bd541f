// Runs the examples and life cycles of ../shipped on the cluster of KUBECONFIG, with the operator
// that is installed there. Pods and this machine must reach each other, as they do with kind.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { openConnection } from '../../../operator/kube/connection.ts';
import { type Json, listAt, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import type { Tally } from '../../support/tally.ts';
import { kubernetesAssets } from '../assets.ts';
import { Kube } from '../kube.ts';
import { loadIntoKind } from '../nodes/images.ts';
import { Kubectl } from '../nodes/kubectl.ts';
import { SHIPPED_LABELS } from '../shipped/object-store.ts';
import { runShipped } from '../shipped/run-shipped.ts';

export async function runShippedThere(tally: Tally, folder: string, words: readonly string[]) {
  const kubeconfig = process.env['KUBECONFIG'] ?? '';
  const kube = new Kube(new Rest(openConnection()));
  const assets = await kubernetesAssets();
  const kubectl = new Kubectl(assets, kubeconfig);
  await kubectl.run('get', 'crd', 'etcdclusters.etcd-ts.io');
  const nodes = await kube.list('/api/v1/nodes');
  const addresses = { hostAddress: await addressForPods(nodes), nodeAddress: addressOf(nodes[0]) };
  const kind = /^kind-(\S+)/.exec(await kubectl.run('config', 'current-context'))?.[1];
  const images = kind && { loadImage: (archive: string) => loadIntoKind(kind, archive) };
  const selector = `--selector=${Object.keys(SHIPPED_LABELS)}`;
  const cleanUp = () =>
    kubectl.run('delete', 'namespaces,storageclasses', selector, '--timeout=10m');
  // An interrupted run leaves its namespaces.
  await cleanUp();
  try {
    const place = { kube, kubectl, kubeconfig, assets, folder, isOurs: false };
    await runShipped(tally, { ...place, ...addresses, ...images }, words);
  } finally {
    await cleanUp();
  }
}

/** Refuses a cluster whose Pods have another route than its nodes: packets would go astray. */
async function addressForPods(nodes: readonly Json[]): Promise<string> {
  let own = '';
  for (const node of nodes) {
    const address = addressOf(node);
    const range = textAt(recordAt(node, 'spec'), 'podCIDR');
    own = await sourceAddress(address);
    if (range === undefined) continue;
    const toPods = await sourceAddress(range.replace(/\d+\/\d+$/, '2')).catch(() => undefined);
    if (toPods !== own)
      throw new Error(`no route to the Pods: ip route add ${range} via ${address}`);
  }
  return own;
}

function addressOf(node: Json): string {
  const addresses = listAt(recordAt(node, 'status'), 'addresses');
  return String(addresses.find(({ type }) => type === 'InternalIP')?.['address']);
}

/** Connecting a UDP socket looks up the route, and sends nothing. */
async function sourceAddress(destination: string): Promise<string> {
  const socket = createSocket('udp4');
  try {
    socket.connect(9, destination);
    await once(socket, 'connect');
    return socket.address().address;
  } finally {
    socket.close();
  }
}
