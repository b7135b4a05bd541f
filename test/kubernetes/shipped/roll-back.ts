// The way back to the previous release and forward again, with the commands of the manual and that
// release's own image and manifests. A cluster of one, and one of three with TLS and a password,
// are written to throughout; they must keep every key, member and volume.
import { deepStrictEqual, match, ok, strictEqual } from 'node:assert';
import { randomBytes } from 'node:crypto';
import { RELEASE } from '../../../lib/base/release.ts';
import { listAt } from '../../../operator/kube/decode.ts';
import { PREVIOUS_RELEASE } from '../../../operator/kubectl/added-fields.ts';
import { builtRelease, type Release } from '../../support/releases.ts';
import { until } from '../../support/until.ts';
import { OWN_IMAGE, releaseImage } from '../nodes/images.ts';
import type { Combination } from './combinations.ts';
import { shellBlocks } from './examples.ts';
import { Features } from './features.ts';
import { type Access, checkKeys, Traffic } from './traffic.ts';
import { ours, STEP_MS, type Workspace } from './workspace.ts';

const PLAIN: Combination = { auth: 'none', tls: 'none', archive: false, quota: false };
const SECURED: Combination = { ...PLAIN, auth: 'password', tls: 'auto' };
const LARGE = randomBytes(1_000_000);

interface Used {
  readonly access: Access;
  readonly traffic: Traffic;
}

export async function runRollBack(space: Workspace, release: Release): Promise<string> {
  const [members = '', operator = '', forward = ''] = shellBlocks('upgrading.md', 'Rolling back');
  const [upgrade = ''] = shellBlocks('upgrading.md', 'Upgrading the operator');
  const used = await Promise.all([start(space, 'one', 1, PLAIN), start(space, 'main', 3, SECURED)]);
  try {
    const volumes = await uidsOf(space, 'pvc,etcdmembers');
    const check = async (isBack: boolean): Promise<void> => {
      for (const each of used) await checkCluster(each, release, isBack);
      strictEqual(await uidsOf(space, 'pvc,etcdmembers'), volumes);
    };
    await checkRefusals(space, release);
    await space.shell(members.replace(/--to=\S+/, `--to=${release}`));
    await check(true);
    await space.shell(operator, await builtRelease(release));
    await useImageOf(space, release);
    // The old operator has to build and start a Pod on each volume, whether or not it rolls.
    const spec = { options: { snapshotCount: 500 } };
    for (const { access } of used) {
      await space.rig.kube.patch(space.path('EtcdCluster', access.cluster), { spec });
    }
    await check(true);
    await useImageOf(space, 'this checkout');
    await space.shell(upgrade);
    for (const name of ['one', 'main']) await space.shell(forward.replaceAll('main', name));
    await check(false);
    return `${used.map(({ traffic }) => traffic.acknowledged.size).join(' and ')} writes kept`;
  } finally {
    await Promise.all(used.map(({ traffic }) => traffic.stop()));
    await useImageOf(space, 'this checkout');
    await space.rig.kubectl.installOperator();
  }
}

/** Until the version is raised, both images have one tag, so the manifests restart no operator. */
export async function useImageOf(space: Workspace, release: Release | 'this checkout') {
  if (RELEASE !== PREVIOUS_RELEASE) return;
  await space.rig.loadImage(release === 'this checkout' ? OWN_IMAGE : await releaseImage(release));
  const operator = ['-n', 'etcd-ts-system', 'deployment/etcd-ts-operator'];
  await space.rig.kubectl.run('rollout', 'restart', ...operator);
  await space.rig.kubectl.run('rollout', 'status', '--timeout=120s', ...operator);
}

async function start(
  space: Workspace,
  cluster: string,
  replicas: number,
  combination: Combination,
): Promise<Used> {
  const features = await Features.prepare(space, combination);
  const spec = { ...(await features.specOf(cluster)), replicas, image: { pullPolicy: 'Never' } };
  await space.create(ours('EtcdCluster', cluster, spec));
  await space.ready(cluster);
  const access = await features.accessTo(cluster);
  const traffic = await Traffic.start(access);
  await traffic.client.kv.put('large', LARGE);
  return { access, traffic };
}

/** What the old release could not start with stops no member. Leaves its image on the nodes. */
async function checkRefusals(space: Workspace, release: Release): Promise<void> {
  const pods = () => uidsOf(space, 'pods', '--selector=etcd-ts.io/role=voter');
  const before = await pods();
  const refuses = async (reason: RegExp, ...flags: readonly string[]): Promise<void> => {
    const { code, stderr } = await space.plugin('roll-back', 'one', `--to=${release}`, ...flags);
    match(stderr, reason);
    strictEqual(code, 1);
  };
  await space.rig.loadImage(await releaseImage(release));
  await refuses(/ErrImageNeverPull/, `--digest=sha256:${'0'.repeat(64)}`);
  strictEqual(await pods(), before);
}

async function checkCluster({ access, traffic }: Used, release: Release, isBack: boolean) {
  const { space, cluster } = access;
  await until(
    `the Pods of ${cluster} are ready`,
    async () => {
      const { length } = listAt(await space.ready(cluster), 'members');
      return (await space.voters(cluster)).length === length;
    },
    STEP_MS,
  );
  const images = await space.kubectl(
    ...['get', 'pods', `--selector=etcd-ts.io/cluster=${cluster}`],
    '--output=jsonpath={.items[*].spec.containers[0].image}',
  );
  ok(
    images.split(' ').every((image) => image.endsWith(`:v${isBack ? release : RELEASE}`)),
    images,
  );
  await traffic.check();
  await checkKeys(access, new Map(traffic.acknowledged));
  const { kvs } = await traffic.client.kv.get('large');
  deepStrictEqual(Buffer.from(kvs[0]?.value ?? []), LARGE);
}

async function uidsOf(space: Workspace, ...what: readonly string[]): Promise<string> {
  return await space.kubectl('get', ...what, '--output=jsonpath={.items[*].metadata.uid}');
}
