// Goal: only a cluster without data or a source of its own adopts kept volumes, and no volume can
// be pruned. Method: simulated clusters, shown the volumes of others. A failure means the data of
// two clusters under one name, or volumes that Argo CD deletes.
import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import { LABEL_CLUSTER_UID, LABEL_RELEASED } from '../../../operator/api/labels.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { PLAIN_TEXT } from '../../operator-sim/closed.ts';
import { reconcile, settle } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';

const SYNC_OPTIONS = 'argocd.argoproj.io/sync-options';

function settled() {
  const world = new World({ replicas: 1 }, new Prng(1));
  settle(world, []);
  return world;
}

/** A cluster that has just got its finalizer. */
function fresh(spec = {}) {
  const world = new World({ replicas: 1, ...PLAIN_TEXT, ...spec }, new Prng(1));
  reconcile(world, [], { interference: { failureChance: 0 }, ageRounds: 0 });
  return world;
}

const [TEMPLATE] = settled().observe(0).claims;

function keptBy(uid: string, creationTimestamp = '2026-01-01T00:00:00Z', more = {}) {
  const member = `main-${uid}`;
  const labels = {
    ...TEMPLATE.metadata.labels,
    'etcd-ts.io/member': member,
    [LABEL_CLUSTER_UID]: uid,
    ...more,
  };
  const annotations = { 'etcd-ts.io/peer-scheme': 'http' };
  return {
    ...TEMPLATE,
    metadata: { name: `data-${member}`, uid, labels, annotations, creationTimestamp },
  };
}

function planned(world: World, claims, status = world.api.cluster.status) {
  const seen = world.observe(0);
  const cluster = { ...seen.cluster, status };
  const result = plan({ ...seen, cluster, claims: [...seen.claims, ...claims] }, world.nowMs);
  const adopted = result.actions.filter(({ event }) => event?.reason === 'VolumeAdopted');
  return { ...result, adopted: adopted.map(({ name }) => name) };
}

it.each([
  [{}, ['data-main-older']],
  [{ bootstrap: { restore: { volume: { claimName: 'backups' }, file: 'a.db' } } }, []],
  [{ bootstrap: { takeover: { endpoints: ['http://source:2379'] } } }, []],
  [{ storage: { medium: 'Memory' } }, []],
])('a new cluster of %j adopts %j', (spec, names) => {
  expect(planned(fresh(spec), [keptBy('older')]).adopted).toEqual(names);
});

it('a cluster that runs beside kept volumes does not adopt them when its status is lost', () => {
  const world = settled();
  expect(planned(world, [keptBy('older')], {}).adopted).toEqual([]);
  world.api.members.clear();
  world.api.pods.clear();
  expect(planned(world, [keptBy('older')], {}).adopted).toEqual([]);
});

it('waits between two sets, and lists the older first', () => {
  const claims = [keptBy('newer', '2026-02-01T00:00:00Z'), keptBy('older')];
  const { status, actions, adopted } = planned(fresh(), claims);
  expect([adopted, actions.filter(({ kind }) => kind === 'createMember')]).toEqual([[], []]);
  expect(findCondition(status.conditions, 'Progressing')).toMatchObject({
    reason: 'VolumesAmbiguous',
    message: expect.stringMatching(/cluster-uid=older.*cluster-uid=newer/),
  });
});

it('keeps Argo CD from pruning new, kept and released volumes', () => {
  expect(TEMPLATE.metadata.annotations[SYNC_OPTIONS]).toContain('Prune=false');
  const claims = [keptBy('older'), keptBy('stale', undefined, { [LABEL_RELEASED]: 'true' })];
  const marks = planned(settled(), claims).actions.filter(({ kind }) => kind === 'labelClaim');
  expect(marks.map(({ labels, annotations }) => [labels, annotations[SYNC_OPTIONS]])).toEqual([
    [{}, 'Prune=false,Delete=false'],
    [{}, 'Prune=false,Delete=false'],
  ]);
});
