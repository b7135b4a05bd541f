// The scenarios of volumes that are to be others: smaller, or of another class (S24a), and of
// deletions by mistake, refused and not (S24b); and the list of all about space.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { isJson, type Json, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { KubeError } from '../../../operator/kube/kube-error.ts';
import { ROOT } from '../../support/paths.ts';
import { until } from '../../support/until.ts';
import { ADMISSION_SINCE, minorOf } from '../assets.ts';
import type { Scenario } from '../scenario.ts';
import type { Stage } from '../stage.ts';
import { grown } from './growth.ts';

const ADMISSION = '/apis/admissionregistration.k8s.io/v1';
const CLASSES = '/apis/storage.k8s.io/v1/storageclasses';
const IS_DEFAULT = 'storageclass.kubernetes.io/is-default-class';

const moved: Scenario = {
  id: 'S24a',
  title: 'volumes are to be smaller and of another class: members are replaced one at a time',
  isAlone: true,
  needs: ['operator'],
  isWatched: true,
  play: (stage) => withOtherClass(stage, (storageClassName) => moveTo(stage, storageClassName)),
};

async function moveTo(stage: Stage, storageClassName: string): Promise<string> {
  await stage.settle(3, { storage: { size: '2Gi' } });
  const before = stage.voters();
  await stage.patch({ storage: { size: '1Gi', storageClassName } });
  await stage.within(30_000, 'it has begun', () => stage.condition('Ready')?.status === 'False');
  const took = await stage.ready(3, 300_000);
  await stage.leftNothing(3);
  if (stage.voters().some((name) => before.includes(name))) throw new Error('one has stayed');
  const claims = await stage.world.kube.list(`${stage.core}/persistentvolumeclaims`);
  for (const claim of claims) {
    const spec = recordAt(claim, 'spec');
    const size = textAt(recordAt(spec, 'resources', 'requests'), 'storage');
    if (size === '1Gi' && textAt(spec, 'storageClassName') === storageClassName) continue;
    throw new Error(`a volume is ${size} of ${textAt(spec, 'storageClassName')}`);
  }
  return `three members on other volumes after ${took.toFixed(1)} s`;
}

/** A copy of the default class. The loopback world has no default, and binds "local". */
async function withOtherClass(
  { world: { kube }, namespace: name }: Stage,
  use: (name: string) => Promise<string>,
): Promise<string> {
  const usual = (await kube.list(CLASSES)).find(
    (each) => textAt(recordAt(each, 'metadata', 'annotations'), IS_DEFAULT) === 'true',
  );
  if (usual === undefined) return await use('local');
  await kube.createOnce(CLASSES, { ...usual, metadata: { name } });
  try {
    return await use(name);
  } finally {
    await kube.delete(`${CLASSES}/${name}`);
  }
}

const deletedByMistake: Scenario = {
  id: 'S24b',
  title: 'members and volumes cannot be deleted by mistake; a volume that is loses no data',
  needs: ['operator'],
  isWatched: true,
  play: async (stage) => {
    const { kube, version } = stage.world;
    const operator = await stage.settle(1);
    const [name = ''] = stage.voters();
    const claim = `${stage.core}/persistentvolumeclaims/data-${name}`;
    if (minorOf(version) >= ADMISSION_SINCE) {
      const remove = await protect(stage);
      try {
        await until('its volume is protected', () => isRefused(stage, `${claim}?dryRun=All`));
        const group = `/apis/etcd-ts.io/v1alpha1/namespaces/${stage.namespace}`;
        if (!(await isRefused(stage, `${group}/etcdmembers/${name}`))) {
          throw new Error('the member is not protected');
        }
        // The operator may.
        await stage.scale(2);
        await stage.ready(2);
        await stage.scale(1);
        await stage.ready(1);
        await stage.leftNothing(1);
      } finally {
        await remove();
      }
      await until('it is no longer', async () => !(await isRefused(stage, `${claim}?dryRun=All`)));
    }
    const [last = ''] = stage.voters();
    const lost = `${stage.core}/persistentvolumeclaims/data-${last}`;
    // Kubernetes' own controller does this, where it runs: the volume stays until its Pod has
    // ended.
    await kube.patch(lost, { metadata: { finalizers: ['kubernetes.io/pvc-protection'] } });
    stage.take(last);
    await kube.delete(lost);
    const took = await stage.within(120_000, 'another member has its place', () => {
      return !stage.voters().includes(last) && stage.pod(last) === undefined;
    });
    await kube.patch(lost, { metadata: { finalizers: [] } }).catch(() => {});
    stage.giveBack(last);
    await stage.ready(1);
    if (!operator.isRunning) throw new Error('the operator has ended');
    return `replaced after ${took.toFixed(1)} s`;
  },
};

/** The policy of manifests/, for this namespace alone. Resolves with what removes it. */
async function protect({ world: { kube }, namespace }: Stage): Promise<() => Promise<void>> {
  const text = readFileSync(join(ROOT, 'manifests/deletion-protection.yaml'), 'utf8');
  const paths: string[] = [];
  for (const document of loadAll(text).filter(isJson)) {
    const isBinding = textAt(document, 'kind') === 'ValidatingAdmissionPolicyBinding';
    const collection = `${ADMISSION}/validatingadmissionpolic${isBinding ? 'ybindings' : 'ies'}`;
    const labels = { 'kubernetes.io/metadata.name': namespace };
    const here = { matchResources: { namespaceSelector: { matchLabels: labels } } };
    const spec: Json = isBinding
      ? { ...recordAt(document, 'spec'), policyName: namespace, ...here }
      : recordAt(document, 'spec');
    await kube.create(collection, { ...document, metadata: { name: namespace }, spec });
    paths.push(`${collection}/${namespace}`);
  }
  return async () => {
    for (const path of paths.reverse()) await kube.delete(path);
  };
}

async function isRefused({ world }: Stage, path: string): Promise<boolean> {
  try {
    await world.kube.delete(path);
    return false;
  } catch (error) {
    if (error instanceof KubeError && error.message.includes('allow-deletion')) return true;
    throw error;
  }
}

export const VOLUME_SCENARIOS: readonly Scenario[] = [moved, deletedByMistake, grown];
