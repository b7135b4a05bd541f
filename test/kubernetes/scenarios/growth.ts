// The scenario of a database that is given more space before it is full (S15b). The scenario
// itself is the driver of the volumes: it has a storage class whose volumes may grow, and reports
// that they have.
import { type Json, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { until } from '../../support/until.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';

const CLASSES = '/apis/storage.k8s.io/v1/storageclasses';
const VALUE = new Uint8Array(256 * 1024);

async function write(stage: Stage, from: number, to: number): Promise<void> {
  for (let count = from; count < to; count++) {
    await stage.client(stage.leader()).kv.put(`/filler/${count}`, VALUE);
  }
}

/** Once all claims ask for this size, volumes have it. */
async function provide(stage: Stage, size: string): Promise<void> {
  const path = `${stage.core}/persistentvolumeclaims`;
  const claims = await until(`claims ask for ${size}`, async () => {
    const found = await stage.world.kube.list(path);
    const isAsked = (claim: Json): boolean =>
      textAt(recordAt(claim, 'spec', 'resources', 'requests'), 'storage') === size;
    return found.every(isAsked) ? found : undefined;
  });
  for (const claim of claims) {
    const status = { capacity: { storage: size } };
    const name = textAt(recordAt(claim, 'metadata'), 'name');
    await stage.world.kube.patch(`${path}/${name}/status`, { status });
  }
}

function specOf(stage: Stage): Json {
  const { storage, options } = stage.cluster().spec;
  return { storage, options };
}

export const grown: Scenario = {
  id: 'S15b',
  title: 'the database is given more space before it is full: volumes first, then the quota',
  needs: ['operator', 'any-class'],
  isWatched: true,
  play: async (stage) => {
    const { kube } = stage.world;
    const name = stage.namespace;
    await kube.create(CLASSES, {
      apiVersion: 'storage.k8s.io/v1',
      kind: 'StorageClass',
      metadata: { name },
      provisioner: 'etcd-ts.io/scenario',
      allowVolumeExpansion: true,
    });
    try {
      await stage.settle(3, {
        storage: { size: '32Mi', storageClassName: name, autoGrow: { limit: '64Mi' } },
        options: { quotaBackendBytes: '16Mi' },
      });
      await provide(stage, '32Mi');
      const [before, ids] = [JSON.stringify(specOf(stage)), stage.ids()];
      const lives = stage.voters().map((voter) => stage.life(voter));
      await write(stage, 0, 55);
      await provide(stage, '64Mi');
      const took = await stage.within(120_000, 'all members have started anew', () => {
        return stage
          .voters()
          .every((voter, i) => stage.isUp(voter) && stage.life(voter) !== lives[i]);
      });
      await stage.ready(3);
      // More than the quota there was.
      await write(stage, 55, 110);
      await stage.says('Degraded', { reason: 'GrowthLimitReached' });
      if (JSON.stringify(specOf(stage)) !== before)
        throw new Error('the specification was changed');
      if (stage.ids().join() !== ids.join()) throw new Error('a member was replaced');
      return `all members have twice the quota after ${took.toFixed(1)} s`;
    } finally {
      await kube.delete(`${CLASSES}/${name}`);
    }
  },
};
