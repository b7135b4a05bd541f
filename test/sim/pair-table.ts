// The ways in which a member can be unwell, and the ordinary operations that may happen beside it.

import { isEtcdError } from '../../lib/base/errors.ts';
import { Prng } from '../../lib/base/prng.ts';
import type { Scene } from './pair-scene.ts';

export const STATES: Record<string, (scene: Scene) => unknown> = {
  slow: ({ unwell }) => {
    unwell.extraSyncUs = 300_000;
  },
  'short of space': ({ unwell }) => unwell.volume.fill(0.9),
  'stepped back': ({ unwell }) => unwell.volume.fill(0.4),
  'stepped back with a large backlog': async (scene) => {
    scene.unwell.volume.fill(0.3);
    await scene.run(4);
    await scene.putReserves(0.4, (i) => `backlog/${i}`);
  },
  // Without room for a copy, the damage stays.
  damaged: ({ unwell, world }) => {
    unwell.isFull = true;
    unwell.store.flipBit(new Prng(world.scenario.seed));
    unwell.store.damage = { ...unwell.store.damage, isCold: true };
  },
  'cut off': ({ unwell, world }) => {
    for (const { id } of world.machines) {
      world.network.block(id, unwell.id, true);
      world.network.block(unwell.id, id, true);
    }
  },
  'behind with its archive': ({ unwell }) => unwell.process.parts.storage.wal.keepFrom(() => 0),
};

/** Resolves with whether the cluster has made the change. */
async function change(scene: Scene, ask): Promise<boolean> {
  const { process } = scene.witness;
  let isDone = false;
  process.run(() => ask(process.parts.changes, (result) => (isDone = !isEtcdError(result))));
  await scene.run(5);
  return isDone;
}

async function stop(scene: Scene): Promise<boolean> {
  const { process } = scene.other;
  process.run(() => process.stop());
  await scene.run(8);
  return !process.isAlive;
}

async function transfer(scene: Scene, { id }): Promise<void> {
  const { leader } = scene.world;
  leader.run(() => leader.parts.raft.transferLeadership(id));
  await scene.run(3);
}

const add = (isLearner: boolean) => (scene: Scene) =>
  change(scene, (changes, done) => changes.add(['http://never-starts:2380'], isLearner, done));

/** Each resolves with whether it has succeeded. */
export const OPERATIONS: Record<string, (scene: Scene) => Promise<boolean>> = {
  'a stop': stop,
  'a restart': (scene) => stop(scene).finally(() => scene.other.boot()),
  'adding a voter': add(false),
  'adding a learner': add(true),
  'a promotion': (scene) =>
    change(scene, (changes, done) => changes.promote(scene.learner.id, '', done)),
  'its removal': (scene) => change(scene, (changes, done) => changes.remove(scene.unwell.id, done)),
  'the removal of another': (scene) =>
    change(scene, (changes, done) => changes.remove(scene.other.id, done)),
  'a transfer': (scene) =>
    transfer(scene, scene.witness).then(() => scene.world.leader?.machine === scene.witness),
  'a transfer to it': (scene) => transfer(scene, scene.unwell).then(() => true),
  'a compaction': (scene) => scene.compact(),
  'a backup during a compaction': async (scene) => {
    const { store, volume } = scene.witness;
    await scene.putReserves(0.08, () => 'history');
    volume.fill(1.2);
    await scene.run(2);
    store.backup = { heldBytes: 0 };
    volume.fill(1.05);
    await scene.compact();
    const isWhole = store.backup !== undefined;
    store.backup = undefined;
    volume.ballastBytes = 0;
    return isWhole;
  },
  'a defragmentation': async (scene) => {
    await scene.compact();
    for (const { process } of scene.world.machines)
      process?.run(() => void process.parts.backend.garbage.remove());
    await scene.run(3);
    return scene.witness.store.garbageBytes === 0;
  },
};
