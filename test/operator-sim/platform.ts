// One history of a healthy cluster on a platform: users roll and scale it, while administrators set
// quotas and drain nodes, and disks fill. It ends with a node that is lost, or with a deletion.
import { Prng } from '../../lib/base/prng.ts';
import type { EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import { usageOf, WEBHOOKS } from './admission.ts';
import { Violation } from './etcd-model.ts';
import { CASCADES, type Cascade, deleteCluster } from './garbage-collector.ts';
import { settle } from './history.ts';
import { PlatformWorld, selects } from './platform-world.ts';
import { AUTH_SPEC } from './users.ts';

export const MINUTE_MS = 60_000;
const CHANGES_PER_HISTORY = 10;
/** With the longest pause, less than the wait for a cordoned node that cannot be seen. */
const MAINTENANCE_MS_MAX = 15 * MINUTE_MS;
const PAUSES_MS = [3_000, 20_000, 2 * MINUTE_MS, 10 * MINUTE_MS];
const TLS = { client: { auto: true }, peer: { auto: true } };

const CHANGES: readonly ((world: PlatformWorld) => string)[] = [
  restart,
  resize,
  resize,
  scale,
  setQuota,
  setQuota,
  maintainNode,
  maintainNode,
  changeDisk,
];

export function runPlatformHistory(seed: number): PlatformWorld {
  const prng = new Prng(seed);
  const replicas = pick(prng, [3, 3, 5]);
  const spec = {
    replicas,
    ...withMemory('512Mi'),
    storage: { retention: { whenDeleted: pick(prng, ['Delete', 'Retain']) } },
    ...(prng.chance(0.3) && { tls: TLS, ...AUTH_SPEC }),
  };
  const world = platformOf(spec, replicas + pick(prng, [0, 0, 1, 2]), prng);
  world.hasLocalDisks = prng.chance(0.7);
  world.mayReadNodes = prng.chance(0.7);
  world.policies.webhook = pick(prng, WEBHOOKS);
  if (prng.chance(0.5)) world.policies.limitRange = { default: '640Mi', max: '1Gi' };
  try {
    settle(world, []);
    world.deathChance = pick(prng, [0, 0.02]);
    runChanges(world);
    world.deathChance = 0;
    calm(world);
    if (prng.chance(0.3)) loseNode(world);
    else deleteAndApply(world, pick(prng, CASCADES));
    return world;
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    throw new Violation(`seed ${seed}: ${error.message}\n${world.trace.slice(-40).join('\n')}`);
  }
}

/** With local volumes. */
export function platformOf(
  spec: EtcdClusterSpec,
  nodes: number,
  prng: Prng = new Prng(1),
): PlatformWorld {
  const world = new PlatformWorld(spec, prng);
  world.hasLocalDisks = true;
  world.startChance = 0.9;
  for (const name of [...world.nodes.keys()].slice(nodes)) world.nodes.delete(name);
  return world;
}

export function withMemory(memory: string | undefined): Partial<EtcdClusterSpec> {
  return { resources: { requests: { cpu: '100m' }, ...(memory && { limits: { memory } }) } };
}

export function edit(world: PlatformWorld, change: Partial<EtcdClusterSpec>): string {
  world.api.editSpec((spec) => ({ ...spec, ...change }));
  return JSON.stringify(change);
}

function runChanges(world: PlatformWorld): void {
  let wholeAtMs = world.nowMs;
  for (let count = 0; count < CHANGES_PER_HISTORY; count++) {
    if (world.cordoned.size === 0) wholeAtMs = world.nowMs;
    const isOverdue = world.nowMs - wholeAtMs > MAINTENANCE_MS_MAX;
    world.rules.noteChange((isOverdue ? endMaintenance : pick(world.prng, CHANGES))(world));
    world.run(pick(world.prng, PAUSES_MS));
  }
}

function calm(world: PlatformWorld): void {
  world.endMaintenance();
  world.short.clear();
  world.policies.quotas = {};
  edit(world, withMemory('768Mi'));
  world.rules.noteChange('calm');
  world.run(2 * MINUTE_MS);
  settle(world, world.trace);
}

export function restart(world: PlatformWorld): string {
  return edit(world, { pod: { annotations: { restartedAt: String(world.nowMs) } } });
}

function resize(world: PlatformWorld): string {
  const byDefault = world.policies.limitRange ? [undefined] : [];
  return edit(world, withMemory(pick(world.prng, ['512Mi', '600Mi', '1Gi', '2Gi', ...byDefault])));
}

function scale(world: PlatformWorld): string {
  return edit(world, { replicas: world.api.cluster.spec.replicas === 3 ? 5 : 3 });
}

/** No room for another Pod, and little or none for larger ones. One quota may hide another. */
function setQuota({ api, prng, policies }: PlatformWorld): string {
  const { 'limits.memory': bytes, ...counts } = usageOf([...api.pods.values()]);
  const memory = { 'limits.memory': bytes + pick(prng, [0, 300, 1024]) * 2 ** 20 };
  policies.quotas = pick(prng, [
    { all: { ...counts, ...memory } },
    { memory },
    { counts, memory },
    {},
  ]);
  return `quotas: ${JSON.stringify(policies.quotas)}`;
}

function maintainNode(world: PlatformWorld): string {
  const { cordoned, prng, api } = world;
  const [current] = cordoned;
  if (current === undefined) {
    const node = pick(prng, [...world.nodes.keys()]);
    // A cordon under a running Pod shows only on the Node.
    if (world.mayReadNodes && prng.chance(0.3)) cordoned.add(node);
    else world.drain(node);
    return `${node} is ${world.draining.has(node) ? 'drained' : 'cordoned'}`;
  }
  const isEmpty = [...api.pods.values()].every(
    ({ metadata }) => world.podNodes.get(metadata.uid) !== current,
  );
  if (!isEmpty || prng.chance(0.5)) return endMaintenance(world);
  world.nodes.set(current, { isAlive: false, lostAtMs: world.nowMs });
  return `${current} reboots`;
}

function endMaintenance(world: PlatformWorld): string {
  world.endMaintenance();
  return 'the maintenance is over';
}

function changeDisk({ etcd, prng, short }: PlatformWorld): string {
  const { name } = pick(prng, etcd.voters());
  if (short.delete(name)) return `${name} has space again`;
  short.add(name);
  return `${name} is short of space`;
}

/** A node that never returns costs its member, whether or not it was drained first. */
function loseNode(world: PlatformWorld): void {
  const { etcd, prng, rules } = world;
  const nodes = etcd.voters().map(({ name }) => world.nodeOf(name));
  const node = nodes.find((each) => nodes.indexOf(each) === nodes.lastIndexOf(each));
  if (node === undefined) return;
  rules.goneNodes.add(node);
  if (prng.chance(0.5)) world.drain(node);
  world.run(MINUTE_MS);
  world.nodes.set(node, { isAlive: false, lostAtMs: world.nowMs });
  rules.noteChange(`${node} is gone`);
  world.run(36 * MINUTE_MS);
  if (etcd.healthyVoters().length < nodes.length)
    throw new Violation(`the member of ${node} is not replaced`);
}

/** Checks what a deletion leaves, and that the cluster returns from it with its members. */
export function deleteAndApply(world: PlatformWorld, cascade: Cascade): void {
  const { api, etcd } = world;
  const { spec } = api.cluster;
  const isOrphan = cascade === 'orphan';
  const isKept = isOrphan || spec.storage?.retention?.whenDeleted !== 'Delete';
  const state = (): string =>
    JSON.stringify([
      etcd.list.map(({ id }) => id),
      [...api.claims.values(), ...(isOrphan ? api.pods.values() : [])].map(
        ({ metadata }) => metadata.uid,
      ),
      isOrphan && [...api.secrets.values()].map(({ owner: _, ...secret }) => secret),
    ]);
  const before = state();
  world.rules.noteChange(`deleted with --cascade=${cascade}`);
  deleteCluster(world, cascade);
  world.run(5 * MINUTE_MS);
  const finalizers = [...api.members.values()].flatMap(({ metadata }) => metadata.finalizers);
  const left = finalizers.length + (isOrphan ? 0 : api.pods.size) + (isKept ? 0 : api.claims.size);
  if (api.cluster !== undefined || left > 0) throw new Violation('the deletion does not end');
  if (!isKept) return;
  if (state() !== before) throw new Violation('the deletion took objects that it should leave');
  api.createCluster(spec, world.nowMs);
  world.outcomes = new Map();
  for (let round = 0; isOrphan && round < 20; round++) {
    world.run(1_000);
    for (const [name, service] of api.services) {
      if ([...api.pods.values()].every((pod) => selects(service.spec.selector, pod))) continue;
      throw new Violation(`${name} loses endpoints during the adoption`);
    }
  }
  settle(world, world.trace);
  if (state() !== before) throw new Violation('the cluster is not picked up as it was');
}

function pick<T>(prng: Prng, items: readonly T[]): T {
  return items[prng.below(items.length)];
}
