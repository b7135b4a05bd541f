// Checks the operator, and the model of test/operator-sim, against real quotas, the real garbage
// collector and Helm. A difference from the model means that its histories prove nothing.
import { deepStrictEqual, match, ok, strictEqual } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fitsInstead } from '../../../operator/reconcile/view/pod-quota.ts';
import { admitted, amountText, mutated, usageOf } from '../../operator-sim/admission.ts';
import { CASCADES, type Cascade, deleteCluster } from '../../operator-sim/garbage-collector.ts';
import { settle } from '../../operator-sim/history.ts';
import { MINUTE_MS, platformOf, withMemory } from '../../operator-sim/platform.ts';
import { delay, until } from '../../support/until.ts';
import { COMBINATIONS } from './combinations.ts';
import { Features } from './features.ts';
import { checkKeys, Traffic } from './traffic.ts';
import { ours, STEP_MS, Workspace } from './workspace.ts';

const LIMIT_RANGE = { default: '640Mi', max: '1Gi' };
const KINDS = 'pods,pvc,etcdmembers,services,pdb';

/** The model and the API server refuse the same Pods in the same words. */
export async function runAdmission(space: Workspace): Promise<string> {
  const { kube } = space.rig;
  const limit = {
    type: 'Container',
    default: { memory: LIMIT_RANGE.default },
    max: { memory: LIMIT_RANGE.max },
  };
  await kube.create(`${space.core}/limitranges`, {
    metadata: { name: 'memory' },
    spec: { limits: [limit] },
  });
  const refusalOf = (pod): Promise<string | undefined> =>
    kube.create(`${space.core}/pods?dryRun=All`, pod).then(
      () => undefined,
      ({ words }) => words,
    );
  await until('the LimitRange applies', () => refusalOf(podOf('new', '2Gi')));
  for (const webhook of ['none', 'sidecar', 'native-sidecar'] as const) {
    const old = await kube.create(`${space.core}/pods`, mutated(webhook, podOf('old', '640Mi')));
    const hard = usageOf([old]);
    const texts = Object.entries(hard).map(([key, amount]) => [key, amountText(key, amount)]);
    await setQuota(space, 'all', Object.fromEntries(texts));
    const compare = async (counted): Promise<(string | undefined)[]> => {
      const refusals = [];
      for (const memory of ['512Mi', undefined, '1Gi', '2Gi']) {
        const policies = { quotas: { all: hard }, limitRange: LIMIT_RANGE, webhook };
        const model = admitted(policies, podOf('new', memory), counted);
        refusals.push(await refusalOf(mutated(webhook, podOf('new', memory))));
        strictEqual(refusals.at(-1), typeof model === 'string' ? model : undefined);
      }
      return refusals;
    };
    const beside = await until('the quota counts the Pod', () => compare([old]));
    await kube.delete(`${space.core}/pods/old`);
    const instead = await until('the quota has subtracted the Pod', () => compare([]));
    deepStrictEqual(
      beside.map((refusal) => fitsInstead(refusal, old)),
      instead.map((refusal) => refusal === undefined),
    );
    await kube.delete(`${space.core}/resourcequotas/all`);
    await until('the quota is gone', async () => !(await refusalOf(podOf('new', '1Gi'))));
  }
  return '';
}

/** A Pod that is never scheduled. */
function podOf(name: string, memory: string | undefined) {
  const containers = [{ name: 'etcd', image: 'none', ...withMemory(memory) }];
  return { metadata: { name }, spec: { schedulerName: 'none', containers } };
}

async function setQuota({ rig, core }: Workspace, name: string, hard: object): Promise<void> {
  await rig.kube.create(`${core}/resourcequotas`, { metadata: { name }, spec: { hard } });
  const used = async () => (await rig.kube.get(`${core}/resourcequotas/${name}`)).status.used;
  await until('the quota has counted', used);
}

/** The namespace admits little but the members' own resources, and has room for one more Pod. */
export async function runStrictNamespace(space: Workspace): Promise<string> {
  const { kube, folder } = space.rig;
  const [min, max] = [
    { cpu: '200m', memory: '300Mi' },
    { cpu: '400m', memory: '400Mi' },
  ];
  const limits = ['Container', 'Pod'].map((type) => ({
    type,
    min,
    max,
    maxLimitRequestRatio: { cpu: '2' },
  }));
  await kube.create(`${space.core}/limitranges`, {
    metadata: { name: 'narrow' },
    spec: { limits },
  });
  await setQuota(space, 'all', { pods: '2', 'requests.cpu': '400m', 'limits.memory': '800Mi' });
  await space.kubectl(
    'label',
    `namespace/${space.namespace}`,
    'pod-security.kubernetes.io/enforce=restricted',
  );
  const values = join(folder, `${space.namespace}-values.json`);
  const resources = { requests: min, limits: max };
  writeFileSync(values, JSON.stringify({ replicas: 1, resources, tests: { resources } }));
  await space.shell(`helm install main charts/etcd-ts-cluster -f ${values}`);
  await space.ready('main');
  match(await space.shell('helm test main'), /Phase: +Succeeded/);
  const bucket = { s3: await space.s3({ bucket: 'etcd-backups' }) };
  await space.backUp('strict', { clusterName: 'main', bucket });
  await space.shell('kubectl etcd-ts restore main strict --yes');
  // Without the minimum, the default test Pod passes the maximum, the ratio and a tighter quota.
  await kube.patch(`${space.core}/limitranges/narrow`, {
    spec: { limits: limits.map((limit) => ({ ...limit, min: {} })) },
  });
  await setQuota(space, 'tight', { 'requests.cpu': '300m', 'limits.memory': '528Mi' });
  writeFileSync(values, JSON.stringify({ replicas: 1, resources }));
  await space.shell(`helm upgrade main charts/etcd-ts-cluster -f ${values}`);
  await space.ready('main');
  match(await space.shell('helm test main'), /Phase: +Succeeded/);
  return '';
}

/** Only two of three larger Pods fit. */
export async function runSmallQuota(space: Workspace): Promise<string> {
  const { kube } = space.rig;
  await setQuota(space, 'all', { pods: '3', 'limits.memory': '2560Mi' });
  await space.create(ours('EtcdCluster', 'main', { replicas: 3, ...withMemory('512Mi') }));
  await space.ready('main');
  const volumes = await uidsOf(space, 'pvc');
  const limits = async (): Promise<string> => {
    const running = (await space.voters('main')).filter(({ status }) => status.phase === 'Running');
    return String(running.map(({ spec }) => spec.containers[0].resources.limits.memory).sort());
  };
  await kube.patch(space.path('EtcdCluster', 'main'), { spec: withMemory('1Gi') });
  await until('two Pods are larger', async () => (await limits()) === '1Gi,1Gi,512Mi', STEP_MS);
  match(await space.reason('main', 'Progressing', 'PodRefused'), /exceeded quota: all/);
  await space.kubectl('delete', 'pods', '--selector=etcd-ts.io/cluster=main');
  await until('all run again', async () => (await limits()) === '1Gi,1Gi,512Mi', STEP_MS);
  await kube.patch(`${space.core}/resourcequotas/all`, {
    spec: { hard: { 'limits.memory': '3Gi' } },
  });
  await space.ready('main');
  deepStrictEqual([await limits(), await uidsOf(space, 'pvc')], ['1Gi,1Gi,1Gi', volumes]);
  return '';
}

/** Each kind of deletion leaves the same objects as in the model. */
export async function runDeletions(space: Workspace): Promise<string> {
  const features = await Features.prepare(space, { auth: 'password', tls: 'auto' });
  for (const cascade of CASCADES) {
    const retention = { whenDeleted: 'Delete' };
    const plain = { replicas: cascade === 'orphan' ? 3 : 1, storage: { size: '1Gi', retention } };
    const cluster = ours('EtcdCluster', 'main', { ...(await features.specOf('main')), ...plain });
    const expected = leftInModel(plain, cascade);
    const remove = async (): Promise<void> => {
      await space.kubectl('delete', 'etcdcluster/main', `--cascade=${cascade}`);
      await until(`--cascade=${cascade} leaves the objects of the model`, async () => {
        await delay(1_000);
        const { items } = JSON.parse(await space.kubectl('get', KINDS, '--output=json'));
        deepStrictEqual(summaryOf(items), expected);
        return true;
      });
    };
    await space.create(cluster);
    await space.ready('main');
    if (cascade === 'orphan') await checkPickUp(features, cluster, remove);
    else await remove();
  }
  return '';
}

async function checkPickUp(features: Features, cluster, remove: () => Promise<void>) {
  const access = await features.accessTo('main');
  const { space } = access;
  const state = async () => [
    await uidsOf(space, 'pods,pvc,services,pdb,secrets'),
    await space.kubectl('get', 'secrets', '--output=jsonpath={.items[*].data}'),
  ];
  const before = await state();
  const traffic = await Traffic.start(access);
  try {
    await remove();
    await traffic.check();
    await space.create(cluster);
    await space.ready('main');
    await traffic.check();
    await checkKeys(access, new Map(traffic.acknowledged));
    deepStrictEqual(await state(), before);
  } finally {
    await traffic.stop();
  }
}

function leftInModel(spec, cascade: Cascade): readonly string[] {
  const world = platformOf(spec, 3);
  settle(world, []);
  deleteCluster(world, cascade);
  world.run(5 * MINUTE_MS);
  const { pods, claims, members, services, budget } = world.api;
  const objects = [pods, claims, members, services].flatMap((each) => [...each.values()]);
  return summaryOf(objects.concat(budget ?? []));
}

function summaryOf(objects): readonly string[] {
  return objects
    .map(({ kind, metadata: { ownerReferences = [], finalizers = [], deletionTimestamp } }) => {
      const own = finalizers.filter((name) => name.startsWith('etcd-ts.io/'));
      return JSON.stringify({ kind, owners: ownerReferences.length, own, deletionTimestamp });
    })
    .sort();
}

/** Installs the chart with each combination, and runs the commands of its notes. */
export async function runChartNotes({ rig }: Workspace): Promise<string> {
  for (const combination of COMBINATIONS) {
    await Workspace.with(rig, async (space) => {
      const features = await Features.prepare(space, combination);
      const values = join(rig.folder, `${space.namespace}-values.json`);
      writeFileSync(values, JSON.stringify(await features.specOf('main')));
      const notes = await space.shell(`helm install main charts/etcd-ts-cluster -f ${values}`);
      ok(notes.includes(`${combination.tls === 'none' ? 'http' : 'https'}://main-client.`), notes);
      const commands = notes.match(/^ +(?:kubectl|helm) .*/gm);
      match(await space.shell(commands.join('\n')), /Phase: +Succeeded/);
      return '';
    });
  }
  return `${COMBINATIONS.length} combinations`;
}

function uidsOf(space: Workspace, kinds: string): Promise<string> {
  return space.kubectl('get', kinds, '--output=jsonpath={.items[*].metadata.uid}');
}
