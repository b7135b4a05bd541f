// Applies one example on the nodes and waits until it is Ready or Complete. What the example refers
// to is created first: Secrets, a StorageClass, the cluster to back up, the backup to restore.
//
// The API server validates the example as written. Then only what stands for the world outside is
// replaced: the object store and its keys, the file or time to restore, the image of etcd (there is
// no registry), and a request for more processors than the nodes share.
import { isJson, type Json, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { until } from '../../support/until.ts';
import type { Kube } from '../kube.ts';
import { DEBIAN_ETCD } from '../nodes/images.ts';
import type { Example } from './examples.ts';
import { S3_ENDPOINT, SHIPPED_LABELS } from './object-store.ts';
import { API_VERSION, nameOf, ours, STEP_MS, type Workspace } from './workspace.ts';

const KEY = 'greeting';
const VALUE = 'from before the restore';
const SOURCE = 'source';
/** The condition to wait for, where it is not Ready. */
const GOALS: Readonly<Record<string, string>> = {
  EtcdBackup: 'Complete',
  EtcdBackupSchedule: 'Scheduled',
};

export async function applyExample(space: Workspace, { objects }: Example): Promise<string> {
  await space.apply(objects, '--dry-run=server');
  const adapted: Json[] = [];
  for (const object of objects) adapted.push(await prepare(space, object, objects));
  await space.apply(adapted);
  for (const object of adapted) await awaitObject(space, object);
  return '';
}

async function prepare(space: Workspace, object: Json, all: readonly Json[]): Promise<Json> {
  const { kind, stringData } = object;
  if (kind === 'Secret' && isJson(stringData) && 'AWS_ACCESS_KEY_ID' in stringData) {
    return { ...object, stringData: space.rig.store.keys };
  }
  if (object['apiVersion'] !== API_VERSION) return object;
  const own = new Set(all.map((each) => `${each['kind']} ${nameOf(each)}`));
  const spec = await provide({ space, own, kind: String(kind) }, recordAt(object, 'spec'));
  if (kind !== 'EtcdCluster') return { ...object, spec };
  return {
    ...object,
    spec: await provideData(space, fitted(spec, space.rig.isOurs)),
  };
}

interface Context {
  readonly space: Workspace;
  /** "Kind name" of the objects of the example itself. */
  readonly own: ReadonlySet<string>;
  readonly kind: string;
}

/** Creates what the fields name, at any depth. */
async function provide(context: Context, fields: Json): Promise<Json> {
  const result: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(fields)) {
    if (typeof value === 'string') await provideNamed(context, key, value);
    if (key === 'rootSecretRef' && isJson(value)) {
      await context.space.secret(String(value['name']), { password: 'change-me' });
    }
    if (!isJson(value)) result[key] = value;
    else if (key === 'azure') result[key] = await context.space.azure('example');
    else if (key === 's3') result[key] = await bucketOf(context.space, value);
    else result[key] = await provide(context, value);
  }
  return result;
}

async function bucketOf(space: Workspace, s3: Json): Promise<Json> {
  if (s3['endpoint'] === S3_ENDPOINT && s3['caSecretRef'] === undefined) {
    throw new Error(`no public CA signs for ${S3_ENDPOINT}: the example needs caSecretRef`);
  }
  return await space.s3(s3);
}

async function copyDefaultClass(kube: Kube, name: string): Promise<void> {
  const path = '/apis/storage.k8s.io/v1/storageclasses';
  const isDefault = (each: Json) =>
    recordAt(recordAt(each, 'metadata'), 'annotations')[
      'storageclass.kubernetes.io/is-default-class'
    ] === 'true';
  const found = (await kube.list(path)).find(isDefault);
  if (found === undefined) throw new Error('the cluster has no default StorageClass');
  await kube.createOnce(path, { ...found, metadata: { name, labels: SHIPPED_LABELS } });
}

async function provideNamed(
  { space, own, kind }: Context,
  key: string,
  name: string,
): Promise<void> {
  const { kube } = space.rig;
  if (key === 'storageClassName') await copyDefaultClass(kube, name);
  if (key === 'serviceAccountName') {
    await kube.createOnce(`${space.core}/serviceaccounts`, { metadata: { name } });
  }
  if (key === 'claimName' && !own.has(`PersistentVolumeClaim ${name}`)) {
    await kube.createOnce(`${space.core}/persistentvolumeclaims`, {
      metadata: { name },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    });
  }
  if (key !== 'clusterName' || own.has(`EtcdCluster ${name}`)) return;
  if (kind !== 'EtcdUser') return await startWithKey(space, name, {});
  // As the samples of users describe them: APISIX has a password, the others certificates.
  await space.secret('etcd-root', { password: 'change-me' });
  const spec = own.has('EtcdUser apisix')
    ? { auth: { enabled: true, rootSecretRef: { name: 'etcd-root' } } }
    : { auth: { enabled: true }, tls: { client: { auto: true } } };
  await space.apply([ours('EtcdCluster', name, { replicas: 1, ...spec })]);
}

function fitted(spec: Json, lacksRegistry: boolean): Json {
  const resources = recordAt(spec, 'resources');
  const requests = recordAt(resources, 'requests');
  const isEtcd = textAt(recordAt(spec, 'image'), 'repository')?.endsWith('/etcd') === true;
  const { version, repository } = DEBIAN_ETCD;
  return {
    ...spec,
    ...(isEtcd && lacksRegistry ? { version, image: { repository } } : {}),
    ...('cpu' in requests
      ? { resources: { ...resources, requests: { ...requests, cpu: '100m' } } }
      : {}),
  };
}

/** Leaves the backup or the archive that `spec.bootstrap` starts from. */
async function provideData(space: Workspace, spec: Json): Promise<Json> {
  const { bootstrap, ...rest } = spec;
  if (!isJson(bootstrap)) return spec;
  const restore = recordAt(bootstrap, 'restore');
  const { s3 = await space.s3({ bucket: 'etcd-backups' }), backupName = 'saved' } = restore;
  const from = (found: Json): Json => ({
    ...rest,
    bootstrap: { restore: { ...restore, ...found } },
  });
  if ('toTime' in restore) {
    await startWithKey(space, SOURCE, { archive: { s3, interval: '1s' } });
    await space.condition('EtcdCluster', SOURCE, 'Archived');
    const toTime = new Date().toISOString();
    await awaitArchived(space, SOURCE, toTime);
    return from({ toTime });
  }
  await startWithKey(space, SOURCE, {});
  const { file } = await space.backUp(String(backupName), { clusterName: SOURCE, bucket: { s3 } });
  return 'file' in restore ? from({ file }) : spec;
}

/** Until the leader's metrics say that the archive is complete up to that time. */
export async function awaitArchived(
  space: Workspace,
  cluster: string,
  time: string,
): Promise<void> {
  const { leader } = await space.ready(cluster);
  const pod = await space.rig.kube.get(`${space.core}/pods/${leader}`);
  const url = `http://${textAt(recordAt(pod, 'status'), 'podIP')}:2381/metrics`;
  const isThere = async (): Promise<boolean> => {
    const askedMs = Date.now();
    const [, lag] = /^etcd_archive_lag_seconds (\S+)/m.exec(await (await fetch(url)).text()) ?? [];
    return askedMs - Number(lag) * 1000 > Date.parse(time) + 1000;
  };
  await until(`the archive reaches ${time}`, isThere, STEP_MS);
}

async function startWithKey(space: Workspace, name: string, spec: Json): Promise<void> {
  await space.apply([ours('EtcdCluster', name, { replicas: 1, ...spec })]);
  const { leader } = await space.ready(name);
  await space.kubectl('exec', String(leader), '--', 'etcdctl', ...PATIENT, 'put', KEY, VALUE);
}

const PATIENT = ['--dial-timeout=60s', '--command-timeout=60s'];

async function awaitObject(space: Workspace, object: Json): Promise<void> {
  if (object['apiVersion'] !== API_VERSION) return;
  const [kind, name, spec] = [String(object['kind']), nameOf(object), recordAt(object, 'spec')];
  const status = await space.condition(kind, name, GOALS[kind] ?? 'Ready');
  // What the schedule would do at its next hour.
  if (kind === 'EtcdBackupSchedule') await space.backUp('now', recordAt(spec, 'backup'));
  if ('archive' in spec) await space.condition(kind, name, 'Archived');
  if (!('bootstrap' in spec)) return;
  const get = ['etcdctl', ...PATIENT, 'get', KEY, '--print-value-only'];
  const found = (await space.kubectl('exec', String(status['leader']), '--', ...get)).trim();
  if (found !== VALUE) throw new Error(`the restored cluster has "${found}" in ${KEY}`);
}
