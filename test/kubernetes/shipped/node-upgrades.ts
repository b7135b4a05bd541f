// Upgrades all nodes under a cluster with local volumes, by both procedures of the manual. Nobody
// helps the operator, and every acknowledged write has to be on every voter afterwards.
import { deepStrictEqual, match } from 'node:assert';
import { setTimeout as pause } from 'node:timers/promises';
import { block } from '../../docs/blocks.ts';
import { until } from '../../support/until.ts';
import { PLAIN_TEXT } from './features.ts';
import { checkKeys, Traffic } from './traffic.ts';
import { nameOf, ours, STEP_MS, type Workspace } from './workspace.ts';

const PAGE = 'docs/operator/node-maintenance.md';
const ZONE = 'topology.kubernetes.io/zone';
/** The least that the API allows. */
const UNHEALTHY_AFTER_SECONDS = 60;

export async function runNodeUpgrades(space: Workspace): Promise<string> {
  const replacement = { unhealthyAfter: `${UNHEALTHY_AFTER_SECONDS}s` };
  await space.create(ours('EtcdCluster', 'main', { replicas: 3, replacement, tls: PLAIN_TEXT }));
  await space.ready('main');
  // A drain refuses the Pods without a controller that other procedures have left.
  for (const { metadata } of await space.rig.kube.list('/api/v1/pods')) {
    if (metadata.ownerReferences?.some(({ controller }) => controller)) continue;
    await space.rig.kube.delete(`/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`);
  }
  const access = { space, cluster: 'main' };
  const traffic = await Traffic.start(access);
  try {
    for (const upgrade of [upgradeInPlace, moveToNewPool]) {
      await upgrade(space);
      await oneVoterOnEachNode(space);
      await traffic.check();
      await checkKeys(access, new Map(traffic.acknowledged));
    }
    return `${traffic.acknowledged.size} writes`;
  } finally {
    await traffic.stop();
  }
}

async function upgradeInPlace(space: Workspace): Promise<void> {
  const { nodes } = space.rig;
  const members = (await space.voters('main')).map(nameOf);
  const [drain, reopen] = block(PAGE, 'uncordon').text.split(/^# .*$/m);
  for (const machine of nodes.machines) {
    const { name } = machine.plan;
    await space.shell(`NODE=${name}\n${drain}`);
    match(await space.reason('main', 'MemberStranded', 'NoFreeNode'), /kubectl delete etcdmember/);
    await machine.stop();
    await nodes.nodeReady(name, false);
    // One maintenance outlasts the time after which a failed member is replaced.
    if (machine === nodes.machines[0]) await pause(1_000 * UNHEALTHY_AFTER_SECONDS);
    machine.start();
    await space.shell(`NODE=${name}\n${reopen}`);
  }
  deepStrictEqual((await space.voters('main')).map(nameOf), members);
}

async function moveToNewPool(space: Workspace): Promise<void> {
  const { nodes, kube } = space.rig;
  const old = nodeNames(space);
  for (const name of old) {
    const { labels } = (await kube.get(`/api/v1/nodes/${name}`)).metadata;
    await space.kubectl('label', 'node', await nodes.add(), `${ZONE}=${labels[ZONE]}`);
    await space.kubectl('label', 'node', name, 'pool=old');
  }
  await space.shell(block(PAGE, 'pool=old').text);
  for (const name of old) {
    await nodes.machine(name).stop();
    nodes.discard(name);
    await space.kubectl('delete', 'node', name);
  }
}

async function oneVoterOnEachNode(space: Workspace): Promise<void> {
  const isSpread = async (): Promise<boolean> => {
    await space.ready('main');
    const used = (await space.voters('main')).map(({ spec }) => spec.nodeName);
    deepStrictEqual(used.sort(), nodeNames(space).sort());
    return true;
  };
  await until('each node has one voter', isSpread, STEP_MS);
}

function nodeNames({ rig }: Workspace): string[] {
  return rig.nodes.machines.map(({ plan }) => plan.name);
}
