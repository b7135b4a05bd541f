// Goal: `roll-back` succeeds only when every member runs the old release. Method: the program
// against a server that speaks the Kubernetes API. A failure means a script that goes on to the old
// operator, which deletes the volumes that it cannot read.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { RELEASE } from '../../../lib/base/release.ts';
import { DEFAULTS } from '../../../operator/api/defaults.ts';
import { PREVIOUS_RELEASE } from '../../../operator/kubectl/added-fields.ts';
import { PluginRig } from './plugin-rig.ts';

const rig = new PluginRig();
beforeAll(() => rig.start());
afterAll(() => rig.stop());

const conditions = [{ type: 'Ready', status: 'True' }];
const STATUS = { operatorVersion: RELEASE, observedGeneration: 99, conditions };

const TO = `--to=${PREVIOUS_RELEASE}`;

it.each([
  ['', {}, STATUS, `needs ${PREVIOUS_RELEASE}`],
  ['--to=3.7.1', {}, STATUS, `needs ${PREVIOUS_RELEASE}`],
  ['--to=0.7.0', {}, STATUS, 'restore a backup'],
  ['--to=0.1.0', {}, STATUS, 'restore a backup'],
  [TO, { replicas: 0 }, STATUS, 'hibernated'],
  [TO, {}, { operatorVersion: '0.2.0' }, "the operator's is 0.2.0"],
])('%s with %j changes nothing', async (flag, spec, status, why) => {
  rig.put(status, spec);
  const before = structuredClone(rig.cluster);
  const { code, errors } = await rig.run(`roll-back main ${flag}`.trim());
  expect([code === 0, errors, rig.cluster]).toEqual([false, expect.stringContaining(why), before]);
});

it.each([
  [PREVIOUS_RELEASE, 0],
  ['99.0.0', 1],
])('with a last member of %s it exits with %i', async (last, code) => {
  const members = [PREVIOUS_RELEASE, last].map((it) => ({
    image: `${DEFAULTS.repository}:v${it}`,
  }));
  rig.put({ ...STATUS, members });
  const result = await rig.run(`roll-back main --to=v${PREVIOUS_RELEASE} --try-image=false`);
  expect([result.code, rig.cluster.spec.image.tag]).toEqual([code, `v${PREVIOUS_RELEASE}`]);
});

it.each([
  [{}, { username: 'shop~2' }],
  [{ image: { repository: 'mirror/other' } }, { username: 'shop~2' }],
  [{}, {}],
])('with %j, a user of %j with the name of a deleted one refuses it', async (spec, status) => {
  rig.put(STATUS, spec);
  const metadata = { name: 'main-client-ca', annotations: { 'etcd-ts.io/usernames': 'shop~2' } };
  rig.api.put('/api/v1/namespaces/db/secrets', { kind: 'Secret', metadata });
  rig.api.put('/apis/etcd-ts.io/v1alpha1/namespaces/db/etcdusers', {
    kind: 'EtcdUser',
    metadata: { name: 'shop' },
    spec: { clusterName: 'main' },
    status,
  });
  const { code, errors } = await rig.run(`roll-back main ${TO} --try-image=false`);
  expect([code, errors]).toEqual([1, expect.stringContaining('remove the EtcdUser shop')]);
});

it('names the harmless fields that are dropped', async () => {
  rig.put(STATUS, { service: { trafficDistribution: 'PreferClose' } });
  rig.api.objects.delete('/apis/etcd-ts.io/v1alpha1/namespaces/db/etcdusers/shop');
  const { code, lines } = await rig.run(`roll-back main ${TO} --try-image=false --wait=false`);
  expect([code, lines.filter((line) => line.includes('will drop'))]).toEqual([
    0,
    [expect.stringContaining('spec.service.trafficDistribution of the EtcdCluster main')],
  ]);
});

const HOURLY = { autoCompactionMode: 'periodic', autoCompactionRetention: '1h' };
const OWN = { autoCompactionMode: 'revision', autoCompactionRetention: '1000' };

it.each([
  ['writes the default compaction', {}, HOURLY, HOURLY],
  ['writes it for another image too', { image: { repository: 'mirror/other' } }, HOURLY, HOURLY],
  ['keeps a compaction of the spec', { options: OWN }, HOURLY, OWN],
  ['gives none to a cluster that had none', {}, {}, undefined],
])('%s', async (_, spec, options, expected) => {
  rig.put({ ...STATUS, lastValidSpec: { replicas: 3, options } }, spec);
  const { code } = await rig.run(`roll-back main ${TO} --try-image=false --wait=false`);
  expect([code, rig.cluster.spec.options]).toEqual([0, expected]);
});
