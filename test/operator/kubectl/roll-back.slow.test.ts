// Goal: `roll-back` succeeds only when every member runs the old release. Method: the program
// against a server that speaks the Kubernetes API. A failure means a script that goes on to the old
// operator, which deletes the volumes that it cannot read.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { RELEASE } from '../../../lib/base/release.ts';
import { DEFAULTS } from '../../../operator/api/defaults.ts';
import { grownSpec } from '../../../operator/api/grown.ts';
import { defaultQuotaModeOf } from '../../../operator/specs/quota-mode.ts';
import { PluginRig } from './plugin-rig.ts';

const rig = new PluginRig();
beforeAll(() => rig.start());
afterAll(() => rig.stop());

const conditions = [{ type: 'Ready', status: 'True' }];
const STATUS = { operatorVersion: RELEASE, observedGeneration: 99, conditions };

it.each([
  ['--to=3.7.1', {}, STATUS, 'needs a release of etcd-ts'],
  ['--to=0.1.0', { replicas: 0 }, STATUS, 'hibernated'],
  ['--to=0.1.0', { archive: {} }, STATUS, 'spec.archive'],
  ['--to=0.2.0', { archive: { encryption: {} } }, STATUS, 'neither encryption'],
  ['--to=0.2.0', { archive: { compress: true } }, STATUS, 'does not support compression'],
  ['--to=0.3.0', { tls: { client: { crlSecretRef: {} } } }, STATUS, 'tls.client.crlSecretRef'],
  ['--to=0.3.0', { tls: { peer: { crlSecretRef: {} } } }, STATUS, 'accepts revoked certificates'],
  ['--to=0.3.0', { tls: { client: { ignoreCommonName: true } } }, STATUS, 'also if it is root'],
  ['--to=0.2.0', {}, { ...STATUS, archive: { keys: [] } }, 'its encrypted files'],
  ['--to=0.1.0', { audit: { enabled: true } }, STATUS, 'spec.audit'],
  ['--to=0.1.0', {}, { operatorVersion: '0.2.0' }, "the operator's is 0.2.0"],
])('%s with %j changes nothing', async (flag, spec, status, why) => {
  rig.put(status, spec);
  const before = structuredClone(rig.cluster);
  const { code, errors } = await rig.run(`roll-back main ${flag}`);
  expect([code === 0, errors, rig.cluster]).toEqual([false, expect.stringContaining(why), before]);
});

it.each([
  ['0.1.0', 0],
  [RELEASE, 1],
])('with a last member of %s it exits with %i', async (last, code) => {
  const members = ['0.1.0', last].map((each) => ({ image: `${DEFAULTS.repository}:v${each}` }));
  rig.put({ ...STATUS, members });
  expect(await rig.run('roll-back main --to=v0.1.0 --try-image=false')).toMatchObject({ code });
  expect(rig.cluster).toMatchObject({
    metadata: { annotations: { 'etcd-ts.io/swap-back': 'v0.1.0' } },
    spec: { image: { tag: 'v0.1.0' } },
  });
});

it('names the harmless fields that are dropped, and keeps the quota and its mode', async () => {
  const status = { ...STATUS, clusterID: '1', defaultQuota: '512Mi', defaultQuotaMode: 'in-use' };
  const tls = { client: { ignoreCommonName: false } };
  rig.put(status, { service: { aliases: ['etcd'] }, leadership: {}, tls });
  const { code, lines } = await rig.run('roll-back main --to=0.3.0 --try-image=false --wait=false');
  expect([code, lines.filter((line) => line.includes('will drop'))]).toEqual([
    0,
    ['the operator of v0.3.0 will drop spec.service.aliases of the EtcdCluster main'],
  ]);
  // As the earlier operator leaves it.
  const cluster = { ...rig.cluster, status: { clusterID: '1' } };
  expect(grownSpec(cluster).options.quotaBackendBytes).toBe('512Mi');
  expect(defaultQuotaModeOf(cluster, [])).toBe('in-use');
});

it('a rollback is refused while a schedule encrypts', async () => {
  rig.put(STATUS);
  const spec = { backup: { clusterName: 'main', encryption: {} } };
  rig.api.put('/apis/etcd-ts.io/v1alpha1/namespaces/db/etcdbackupschedules', {
    kind: 'EtcdBackupSchedule',
    metadata: { name: 'hourly' },
    spec,
  });
  expect((await rig.run('roll-back main --to=0.2.0 --try-image=false')).errors).toContain(
    'EtcdBackupSchedule hourly',
  );
});
