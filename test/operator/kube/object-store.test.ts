// Goal: the operator's picture of its objects is right, whatever happens to its connection, and its
// own writes are refused when they are about something newer. Method: real HTTP to a small API
// server that fails as told; waiting is for events, not for time. A failure means an operator that
// looks at a world that stands still, or undoes what others did.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import type { EtcdCluster } from '../../../operator/api/etcd-cluster.ts';
import type { ObjectMeta } from '../../../operator/api/meta.ts';
import type { KubePort } from '../../../operator/controller/ports.ts';
import { CertManager } from '../../../operator/kube/cert-manager.ts';
import { ClusterObjects } from '../../../operator/kube/cluster-objects.ts';
import { EventRecorder } from '../../../operator/kube/event-recorder.ts';
import { KubeApi } from '../../../operator/kube/kube-api.ts';
import { LoginSecrets } from '../../../operator/kube/login-secrets.ts';
import { ObjectStore } from '../../../operator/kube/object-store.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import { TlsSecrets } from '../../../operator/kube/tls-secrets.ts';
import { type EventText, type KubeAction, normal } from '../../../operator/model/action.ts';
import { clusterContext } from '../../../operator/specs/context.ts';
import { buildPod } from '../../../operator/specs/pod.ts';
import { FakeApiServer } from './fake-api-server.ts';
import { plainConnection } from './plain-connection.ts';

const CLUSTERS = '/apis/etcd-ts.io/v1alpha1/namespaces/db/etcdclusters';
const MEMBERS = '/apis/etcd-ts.io/v1alpha1/namespaces/db/etcdmembers';
const PODS = '/api/v1/namespaces/db/pods';
const EVENTS = '/api/v1/namespaces/db/events';
const SERVICES = '/api/v1/namespaces/db/services';
const LABELS = { 'etcd-ts.io/cluster': 'main' };
const OWNER = {
  apiVersion: 'etcd-ts.io/v1alpha1',
  kind: 'EtcdCluster',
  name: 'main',
  controller: true,
  blockOwnerDeletion: true,
};

let server: FakeApiServer;
let api: KubeApi;
let store: ObjectStore;
let objects: ClusterObjects;
let events: EventRecorder;
let stop: AbortController;
let close: () => void;
let changes: string[];

beforeEach(async () => {
  server = new FakeApiServer();
  const connection = plainConnection(await server.start());
  close = connection.close;
  api = new KubeApi(new Rest(connection));
  changes = [];
  const log = (): void => {};
  store = new ObjectStore({
    api,
    namespace: 'db',
    log,
    onChange: (namespace, name) => changes.push(`${namespace}/${name}`),
  });
  stop = new AbortController();
  events = new EventRecorder(api, { log, instance: 'test', signal: stop.signal });
  objects = new ClusterObjects({
    store,
    events,
    secrets: new TlsSecrets(api),
    logins: new LoginSecrets(api),
    certManager: new CertManager(api),
    clusterDomain: 'cluster.local',
    agentImage: 'agent',
  });
});

afterEach(async () => {
  stop.abort();
  close();
  await server.stop();
});

function putCluster(spec: Record<string, unknown> = {}): void {
  server.put(CLUSTERS, { kind: 'EtcdCluster', metadata: { name: 'main' }, spec });
}

function putPod(name: string): void {
  const { uid } = server.objects.get(`${CLUSTERS}/main`)?.metadata ?? {};
  const ownerReferences = [{ kind: 'EtcdCluster', name: 'main', uid, controller: true }];
  server.put(PODS, { metadata: { name, labels: LABELS, ownerReferences }, spec: {} });
}

function seen(): EtcdCluster {
  const found = objects.observe({ namespace: 'db', name: 'main' });
  if (found === undefined) throw new Error('the cluster is not seen');
  return found.cluster;
}

function podNames(): readonly string[] {
  const found = objects.observe({ namespace: 'db', name: 'main' });
  return (found?.pods ?? []).map(({ metadata }) => metadata.name).sort();
}

/** Metadata of something that the operator creates for the cluster. */
function ownMeta(name: string): ObjectMeta {
  const { uid = '' } = server.objects.get(`${CLUSTERS}/main`)?.metadata ?? {};
  return { name, namespace: 'db', labels: LABELS, ownerReferences: [{ ...OWNER, uid }] };
}

function createPod(name: string): KubeAction & { readonly kind: 'createPod' } {
  const cluster = { ...seen(), metadata: { ...seen().metadata, namespace: 'db' } };
  const context = clusterContext(cluster, resolveSpec({}), '3.7.1', 'cluster.local');
  const place = { cluster: 'main', namespace: 'db', member: name };
  const pod = buildPod(context, { place, role: 'voter', initialCluster: {} });
  return action('createPod', { pod: { ...pod, metadata: ownMeta(name) } });
}

function action<K extends KubeAction['kind'], T>(
  kind: K,
  rest: T,
): T & { readonly kind: K; readonly event: EventText } {
  return { kind, event: normal('PodCreated', 'done'), ...rest };
}

async function startWithCluster(): Promise<void> {
  putCluster();
  await store.start(stop.signal);
  // Watches begin after the lists.
  await expect.poll(() => server.watcherCount).toBe(6);
}

describe('what is seen', () => {
  it('has the shape the controller asks for', () => {
    const port: KubePort = objects;
    expect(port).toBe(objects);
  });

  it("includes a hibernating member's Pod and a recreated member's volume without labels", async () => {
    await startWithCluster();
    const { ownerReferences } = ownMeta('main-a');
    server.put(PODS, { metadata: { name: 'main-a', ownerReferences }, spec: {} });
    const claims = PODS.replace('pods', 'persistentvolumeclaims');
    server.put(claims, { metadata: { name: 'data-main-a' }, spec: {} });
    const status = { phase: 'Dormant', memberID: 'a' };
    const members = [{ metadata: ownMeta('main-a'), spec: { adopted: true }, status }];
    const cached = { ...objects.observe({ namespace: 'db', name: 'main' }), members };
    const found = await objects.complete(cached, stop.signal);
    expect([found.pods.length, found.claims.length]).toEqual([1, 1]);
    const conditions = [{ type: 'Ready', status: 'True', reason: 'ScaledToZero' }];
    const asleep = { ...cached, cluster: { ...cached.cluster, status: { conditions } } };
    expect((await objects.complete(asleep, stop.signal)).pods).toEqual([]);
  });

  it('is what is there, and follows it', async () => {
    putCluster({ replicas: 3 });
    putPod('main-a');
    await store.start(stop.signal);
    expect(store.isSynced).toBe(true);
    expect(store.hasPolicyApi).toBe(true);
    expect(seen().spec).toEqual({ replicas: 3 });
    expect(podNames()).toEqual(['main-a']);
    await expect.poll(() => server.watcherCount).toBe(6);
    putPod('main-b');
    await expect.poll(() => podNames()).toEqual(['main-a', 'main-b']);
    server.remove(`${PODS}/main-a`);
    await expect.poll(() => podNames()).toEqual(['main-b']);
    expect(new Set(changes)).toEqual(new Set(['db/main']));
  });

  it('leaves out Pods of an earlier cluster of the same name', async () => {
    putCluster();
    const ownerReferences = [{ kind: 'EtcdCluster', name: 'main', uid: 'old', controller: true }];
    server.put(PODS, { metadata: { name: 'main-old', labels: LABELS, ownerReferences }, spec: {} });
    await store.start(stop.signal);
    expect(podNames()).toEqual([]);
  });

  it('leaves out members of an earlier cluster of the same name, and lets go those that wait', async () => {
    const putMember = (name: string, uid: string, metadata: Record<string, unknown>): void => {
      const ownerReferences = [{ ...OWNER, uid }];
      const finalizers = ['example.com/other', 'etcd-ts.io/member'];
      server.put(MEMBERS, {
        metadata: { name, ownerReferences, finalizers, ...metadata },
        spec: { clusterName: 'main' },
      });
    };
    const finalizersOf = (name: string): unknown =>
      server.objects.get(`${MEMBERS}/${name}`)?.metadata['finalizers'];
    await startWithCluster();
    const isLeaving = { deletionTimestamp: '2026-01-01T00:00:00Z' };
    const { uid = '' } = seen().metadata;
    putMember('main-old', 'old', isLeaving);
    putMember('main-kept', 'old', {});
    putMember('main-new', uid, isLeaving);
    await expect.poll(() => store.caches.EtcdMember.size).toBe(3);
    const { members } = objects.observe({ namespace: 'db', name: 'main' }) ?? {};
    expect(members?.map(({ metadata }) => metadata.name)).toEqual(['main-new']);
    await expect.poll(() => finalizersOf('main-old')).toEqual(['example.com/other']);
    expect(finalizersOf('main-kept')).toHaveLength(2);
    expect(finalizersOf('main-new')).toHaveLength(2);
  });

  it('touches no member by a cluster that is known to be another one by now', async () => {
    await startWithCluster();
    const metadata = {
      name: 'main-a',
      ownerReferences: [{ ...OWNER, uid: 'new' }],
      finalizers: ['etcd-ts.io/member'],
      deletionTimestamp: '2026-01-01T00:00:00Z',
    };
    server.put(MEMBERS, { metadata, spec: { clusterName: 'main' } });
    await expect.poll(() => store.caches.EtcdMember.size).toBe(1);
    server.inSilence(() => {
      server.put(CLUSTERS, {
        kind: 'EtcdCluster',
        metadata: { name: 'main', uid: 'new' },
        spec: {},
      });
    });
    const before = server.requests.length;
    expect(objects.observe({ namespace: 'db', name: 'main' })?.members).toEqual([]);
    await expect.poll(() => server.requests.length).toBeGreaterThan(before);
    // What would follow comes right after that answer, and so before this one.
    await api.getPath('/apis', stop.signal);
    expect(server.requests.slice(before)).toEqual([`GET ${CLUSTERS}/main`, 'GET /apis']);
  });

  it('goes on after watches were ended or cut, without listing again', async () => {
    await startWithCluster();
    server.cutWatches('end');
    await expect.poll(() => server.watcherCount).toBe(6);
    server.cutWatches('destroy');
    await expect.poll(() => server.watcherCount).toBe(6);
    putPod('main-a');
    await expect.poll(() => podNames()).toEqual(['main-a']);
    const lists = server.requests.filter((request) => request === `GET ${PODS}`);
    expect(lists).toHaveLength(1);
  });

  it('is listed anew when the watch is too old, and loses what went meanwhile', async () => {
    putCluster();
    putPod('main-a');
    await store.start(stop.signal);
    await expect.poll(() => server.watcherCount).toBe(6);
    server.inSilence(() => {
      server.remove(`${PODS}/main-a`);
      putPod('main-b');
    });
    server.oldestVersion = server.version;
    server.cutWatches('end');
    await expect.poll(() => podNames()).toEqual(['main-b']);
  });

  it('has an object again whose label was removed and put back', async () => {
    await startWithCluster();
    putPod('main-a');
    await expect.poll(() => podNames()).toEqual(['main-a']);
    const pod = server.objects.get(`${PODS}/main-a`);
    if (pod === undefined) throw new Error('the Pod is not there');
    server.put(PODS, { ...pod, metadata: { ...pod.metadata, labels: {} } });
    await expect.poll(() => podNames()).toEqual([]);
    putPod('main-a');
    await expect.poll(() => podNames()).toEqual(['main-a']);
  });

  it('has the Service again whose label our own apply has put back', async () => {
    await startWithCluster();
    const { uid = '' } = server.objects.get(`${CLUSTERS}/main`)?.metadata ?? {};
    const metadata = {
      name: 'main-client',
      namespace: 'db',
      labels: LABELS,
      ownerReferences: [{ ...OWNER, uid }],
    };
    const stored = server.put(SERVICES, { kind: 'Service', metadata, spec: {} });
    const spec = { type: 'ClusterIP', ports: [], selector: {} };
    const service = { apiVersion: 'v1', kind: 'Service', metadata, spec } as const;
    const client = () => objects.observe({ namespace: 'db', name: 'main' })?.clientService;
    await expect.poll(() => client()).toBeDefined();
    server.put(SERVICES, { ...stored, metadata: { ...stored.metadata, labels: {} } });
    await expect.poll(() => client()).toBeUndefined();
    server.inSilence(() => {});
    await objects.perform(seen(), { kind: 'applyService', service }, stop.signal);
    expect(client()).toBeDefined();
  });

  it('comes in the end although the API server refuses at first', async () => {
    putCluster();
    server.refusals.push(500, 503, 429);
    await store.start(stop.signal);
    expect(seen().metadata.name).toBe('main');
  });
});

describe('writes', () => {
  it('are seen before the watch tells', async () => {
    await startWithCluster();
    server.inSilence(() => {});
    const cluster = seen();
    await objects.perform(cluster, { kind: 'addFinalizer' }, stop.signal);
    expect(seen().metadata.finalizers).toEqual(['etcd-ts.io/cluster']);
    expect(seen().metadata.resourceVersion).not.toBe(cluster.metadata.resourceVersion);
  });

  it('end with their signal', async () => {
    await startWithCluster();
    const stopped = AbortSignal.abort();
    await expect(objects.perform(seen(), { kind: 'addFinalizer' }, stopped)).rejects.toThrow(
      'abort',
    );
    expect(server.objects.get(`${CLUSTERS}/main`)?.metadata).not.toHaveProperty('finalizers');
  });

  it('of a status are refused over what is newer, in silence', async () => {
    await startWithCluster();
    const old = seen();
    server.inSilence(() => putCluster({ replicas: 5 }));
    await objects.writeStatus(old, { replicas: 1 }, stop.signal);
    expect(server.objects.get(`${CLUSTERS}/main`)).not.toHaveProperty('status');
  });

  it('of a member are refused when it is not the version that was seen', async () => {
    await startWithCluster();
    server.put(MEMBERS, { metadata: { name: 'main-a' }, spec: { clusterName: 'main' } });
    await expect.poll(() => store.caches.EtcdMember.size).toBe(1);
    const { uid = '', resourceVersion = '' } =
      store.caches.EtcdMember.get('db', 'main-a')?.metadata ?? {};
    const change = {
      kind: 'patchMember',
      name: 'main-a',
      uid,
      status: { phase: 'Voter' },
    } as const;
    await objects.perform(seen(), { ...change, resourceVersion }, stop.signal);
    expect(server.objects.get(`${MEMBERS}/main-a`)?.['status']).toEqual({ phase: 'Voter' });
    await expect(
      objects.perform(seen(), { ...change, resourceVersion }, stop.signal),
    ).rejects.toMatchObject({
      status: 409,
    });
  });

  it('of a member stay in the cache if an older CRD drops a field', async () => {
    await startWithCluster();
    const member = {
      kind: 'EtcdMember',
      metadata: { name: 'main-a' },
      spec: { clusterName: 'main' },
    };
    const stored = server.put(MEMBERS, { ...member, status: { phase: 'Voter' } });
    await expect.poll(() => store.caches.EtcdMember.size).toBe(1);
    server.put = () => stored;
    const status = { phase: 'Voter', nodeName: 'a' };
    await objects.perform(seen(), { ...stored.metadata, kind: 'patchMember', status }, stop.signal);
    expect(store.caches.EtcdMember.get('db', 'main-a').status).toEqual(status);
  });

  it('delete the object that was meant, or nothing', async () => {
    await startWithCluster();
    putPod('main-a');
    const { uid = '' } = server.objects.get(`${PODS}/main-a`)?.metadata ?? {};
    const other = { kind: 'deletePod', name: 'main-a', uid: 'other' } as const;
    await expect(objects.perform(seen(), other, stop.signal)).rejects.toMatchObject({
      status: 409,
    });
    await objects.perform(seen(), { ...other, uid }, stop.signal);
    await objects.perform(seen(), { ...other, uid }, stop.signal);
    expect(server.objects.has(`${PODS}/main-a`)).toBe(false);
  });

  it('leave an object of somebody else alone, whoever it belongs to', async () => {
    await startWithCluster();
    const theirs = { selector: { app: 'web' }, ports: [{ port: 80 }] };
    const ownerReferences = [{ kind: 'Deployment', name: 'web', uid: 'u', controller: true }];
    const spec = { type: 'ClusterIP', ports: [], selector: { a: 'b' } };
    for (const marks of [{}, { ownerReferences }, { ownerReferences, labels: LABELS }]) {
      const stored = server.put(SERVICES, {
        kind: 'Service',
        metadata: { name: 'main-client', ...marks },
        spec: theirs,
      });
      const metadata = { ...ownMeta('main-client'), namespace: 'db' };
      const service = { apiVersion: 'v1', kind: 'Service', metadata, spec } as const;
      const applying = objects.perform(seen(), action('applyService', { service }), stop.signal);
      await expect(applying).rejects.toMatchObject({
        isForeign: true,
        isConflict: false,
        isFinal: true,
        message: expect.stringContaining('Service main-client'),
      });
      expect(server.objects.get(`${SERVICES}/main-client`)).toBe(stored);
    }
  });

  it('leave a Pod of somebody else alone that has the name of a member', async () => {
    await startWithCluster();
    const stored = server.put(PODS, { kind: 'Pod', metadata: { name: 'main-a' }, spec: {} });
    const creating = objects.perform(seen(), createPod('main-a'), stop.signal);
    await expect(creating).rejects.toMatchObject({ isForeign: true });
    expect(server.objects.get(`${PODS}/main-a`)).toBe(stored);
  });

  it('give labels and owner back to an object of ours that has lost them', async () => {
    await startWithCluster();
    expect(await objects.perform(seen(), createPod('main-a'), stop.signal)).toBeUndefined();
    const pod = server.objects.get(`${PODS}/main-a`);
    if (pod === undefined) throw new Error('the Pod is not there');
    const { ownerReferences: _, ...bare } = pod.metadata;
    server.put(PODS, { ...pod, metadata: { ...bare, labels: { mine: 'yes' } } });
    await expect.poll(() => podNames()).toEqual([]);
    const told = await objects.perform(seen(), createPod('main-a'), stop.signal);
    expect(told).toContain('labels');
    expect(podNames()).toEqual(['main-a']);
    expect(server.objects.get(`${PODS}/main-a`)?.metadata).toMatchObject({
      uid: pod.metadata.uid,
      labels: { mine: 'yes', ...LABELS },
    });
    // One that is as it should be was only not known yet.
    const again = objects.perform(seen(), createPod('main-a'), stop.signal);
    await expect(again).rejects.toMatchObject({ isConflict: true });
  });

  it('ask about a Pod without creating it', async () => {
    await startWithCluster();
    const { pod } = createPod('main-a');
    await objects.perform(seen(), action('checkPod', { pod }), stop.signal);
    expect(server.requests.at(-1)).toContain('POST');
    expect(server.objects.has(`${PODS}/main-a`)).toBe(false);
    server.refusals.push(422);
    const asking = objects.perform(seen(), action('checkPod', { pod }), stop.signal);
    await expect(asking).rejects.toMatchObject({ isFinal: true });
  });

  it('do not bring back what is gone', async () => {
    await startWithCluster();
    putPod('main-a');
    await expect.poll(() => podNames()).toEqual(['main-a']);
    const pod = store.caches.Pod.get('db', 'main-a');
    server.remove(`${PODS}/main-a`);
    await expect.poll(() => podNames()).toEqual([]);
    if (pod !== undefined) store.caches.Pod.put(pod);
    expect(podNames()).toEqual([]);
  });
});

describe('events', () => {
  it('are written once and counted after', async () => {
    await startWithCluster();
    const note = { type: 'Normal', reason: 'PodCreated', message: 'started main-a' } as const;
    for (let count = 0; count < 3; count += 1) objects.recordEvent(seen(), note);
    objects.recordEvent(seen(), { ...note, message: 'started main-b' });
    await events.flush();
    const written = [...server.objects].filter(([key]) => key.startsWith(EVENTS));
    expect(written.map(([, event]) => [event['message'], event['count']])).toEqual([
      ['started main-a', 3],
      ['started main-b', 1],
    ]);
  });

  it('that cannot be written hold up nothing', async () => {
    await startWithCluster();
    server.refusals.push(403);
    const note = { type: 'Warning', reason: 'QuorumLost', message: 'two are gone' } as const;
    objects.recordEvent(seen(), note);
    objects.recordEvent(seen(), { ...note, reason: 'MemberUnhealthy' });
    await events.flush();
    const written = [...server.objects.keys()].filter((key) => key.startsWith(EVENTS));
    expect(written).toHaveLength(1);
  });
});
