// The scenarios in which somebody asks the operator to mend what it does not touch by itself:
// a quorum that is lost for good (S9b), a database that is full of history (S15).

import { isEtcdError } from '../../../lib/base/errors.ts';
import { RESTORE_BUMP } from '../../../lib/base/limits.ts';
import { ANNOTATION_RECOVER_QUORUM } from '../../../operator/api/labels.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const FILLER_BYTES = 256 * 1024;
const FILLERS_MAX = 1_000;

async function isRefused(stage: Stage): Promise<void> {
  await stage.annotate({ [ANNOTATION_RECOVER_QUORUM]: 'auto' });
  await stage.event('RecoveryRefused');
  await stage.within(30_000, 'the request is answered', () => {
    return stage.cluster().metadata.annotations?.[ANNOTATION_RECOVER_QUORUM] === undefined;
  });
}

const quorumRecovered: Scenario = {
  id: 'S9b',
  title:
    'two of three volumes are lost: the third goes on alone when asked for, and others join it',
  needs: ['operator', 'blank-volume'],
  // The survivor's list loses two members at once.
  without: ['changes'],
  isWatched: true,
  raisesRevision: true,
  play: async (stage) => {
    await stage.settle(3);
    const [ids, survivor] = [stage.ids(), stage.leader()];
    await isRefused(stage);
    if (stage.ids().join() !== ids.join()) throw new Error('a refused request changed something');
    const others = stage.voters().filter((name) => name !== survivor);
    const volumes = stage.observer.now.claims.map(({ uid }) => uid);
    stage.take(...others);
    // While writes go on: what the leader has acknowledged it has.
    await Promise.all(others.map((name) => stage.world.blankVolume(stage.member(name))));
    await stage.says('Available', { status: 'False', reason: 'QuorumLost' });
    stage.take(survivor);
    await stage.annotate({ [ANNOTATION_RECOVER_QUORUM]: survivor });
    const serves = await stage.within(90_000, 'the survivor serves', () => {
      return stage.condition('Available')?.status === 'True' && stage.list().length < 3;
    });
    const whole = await stage.ready(3, 150_000);
    stage.giveBack(survivor, ...others);
    const now = new Set(stage.observer.now.claims.map(({ uid }) => uid));
    if (!volumes.every((uid) => now.has(uid))) throw new Error('a volume was deleted');
    const { kv } = stage.client(survivor);
    const { revision = 0 } = (await kv.get('any')).header ?? {};
    if (revision < 1000 * RESTORE_BUMP) throw new Error(`revision ${revision} is issued again`);
    const after = stage.ids();
    // A flag that stayed would throw the others out again.
    await stage.losePod(survivor);
    if (stage.ids().join() !== after.join()) throw new Error('it was forced again');
    return `serves after ${serves.toFixed(1)} s, three members ${whole.toFixed(1)} s later`;
  },
};

/** Few keys, written again and again, until there is no space for their history. */
async function fillUp(stage: Stage): Promise<number> {
  const value = new Uint8Array(FILLER_BYTES);
  for (let count = 0; count < FILLERS_MAX; count++) {
    try {
      await stage.client(stage.leader()).kv.put(`/filler/keys/${count % 10}`, value);
    } catch (error) {
      if (isEtcdError(error) && error.code === 'noSpace') return count;
      throw error;
    }
  }
  throw new Error('the quota is not used up');
}

const databaseFull: Scenario = {
  id: 'S15',
  title: 'the database is full of history: it is compacted and defragmented, and writes go on',
  needs: ['operator'],
  play: async (stage) => {
    await stage.settle(3, {
      options: { quotaBackendBytes: '16Mi', quotaMode: 'size' },
      maintenance: { noSpaceRemedy: true },
    });
    const [ids, voters] = [stage.ids(), stage.voters()];
    const lives = voters.map((name) => stage.life(name));
    const count = await fillUp(stage);
    const seen = stage.writer.ledger.count;
    const took = await stage.within(60_000, 'writes are acknowledged again', () => {
      return stage.writer.ledger.count > seen + 5;
    });
    const told = await stage.event('DatabaseFull');
    if (!told.message.includes('/filler/keys/')) throw new Error('no prefix is named');
    await stage.says('Degraded', { status: 'False' });
    const isSame = stage.ids().join() === ids.join();
    if (!isSame || voters.some((name, i) => stage.life(name) !== lives[i])) {
      throw new Error('a member was replaced or restarted');
    }
    return `${count} writes to fill it, writable again after ${took.toFixed(1)} s`;
  },
};

export const RECOVERY_SCENARIOS: readonly Scenario[] = [quorumRecovered, databaseFull];
