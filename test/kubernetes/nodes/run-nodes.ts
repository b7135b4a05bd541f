// The part of the suite that has nodes: the story of the operator as it is installed, the
// examples and life cycles of ../shipped, then scenarios.

import type { Tally } from '../../support/tally.ts';
import { seconds } from '../../support/until.ts';
import { kubernetesAssets } from '../assets.ts';
import { stopRunning } from '../processes.ts';
import { namesShipped, runShipped } from '../shipped/run-shipped.ts';
import { chooseScenarios, runScenarios, scenariosOfToday } from '../suite.ts';
import { loadIntoNodes } from './images.ts';
import { Kubectl } from './kubectl.ts';
import { NodesCluster } from './nodes-cluster.ts';
import { runStory } from './nodes-story.ts';
import { NodesWorld } from './nodes-world.ts';
import { HOST_ADDRESS, planNode } from './plan.ts';

/** Clusters side by side on the nodes, which have more to do than processes on loopback. */
const WIDTH = 3;

/**
 * Scenarios in which a kubelet or a volume does something that processes on loopback only play.
 * Lost nodes are in the story.
 */
const OF_NODES = ['S6a', 'S11', 'S13'];

export interface NodesOptions {
  readonly folder: string;
  readonly count: number;
  /** What was asked for: "scenarios" means all of them, which take half an hour. */
  readonly chosen: readonly string[];
  /** Scenarios among what was asked for; with these, only these. */
  readonly ids: readonly string[];
}

export async function runNodes(tally: Tally, options: NodesOptions): Promise<void> {
  const { folder, count, chosen, ids } = options;
  const assets = await kubernetesAssets();
  let started: NodesCluster | undefined;
  await tally.run(`${count} nodes are Ready, images included`, async () => {
    const sinceMs = performance.now();
    // Of an earlier try.
    await stopRunning();
    started = await NodesCluster.start(assets, folder, count);
    return seconds(performance.now() - sinceMs);
  });
  const cluster = started;
  // It says why; the other parts of the suite can do without.
  if (cluster === undefined) return;
  const kubectl = new Kubectl(assets, cluster.plane.kubeconfig);
  try {
    const shipped = chosen.filter(namesShipped);
    const isNamed = ids.length > 0 || shipped.length > 0;
    if (isNamed) await kubectl.installOperator();
    else await runStory(tally, cluster, kubectl);
    if (!isNamed || shipped.length > 0) {
      const { kube, plane } = cluster;
      const place = { kube, kubectl, kubeconfig: plane.kubeconfig, assets, folder, nodes: cluster };
      const addresses = { hostAddress: HOST_ADDRESS, nodeAddress: planNode(1).address };
      const rig = { ...place, ...addresses, loadImage: loadIntoNodes, isOurs: true };
      await runShipped(tally, rig, shipped);
    }
    if (isNamed && ids.length === 0) return;
    await kubectl.stopOperator();
    const world = await NodesWorld.start(cluster);
    const isWhole = chosen.includes('scenarios') || ids.length > 0;
    const scenarios = isWhole
      ? chooseScenarios(ids)
      : await scenariosOfToday(chooseScenarios(OF_NODES), 'scenarios on nodes', OF_NODES.length);
    await runScenarios(tally, world, scenarios, WIDTH);
    await world.stop();
  } finally {
    await cluster.stop();
  }
}
