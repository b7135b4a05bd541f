// The scenarios in which something else is going on while the operator has to promote, replace or
// recreate (S40): users with certificates, a stale status, an invalid spec, objects restored
// by a backup tool, a slow admission webhook.
import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import { text } from 'node:stream/consumers';
import { issueCertificate } from '../../../operator/certificates/issue.ts';
import { type Json, listAt, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { until } from '../../support/until.ts';
import { refuses } from '../rules.ts';
import type { Scenario } from '../scenario.ts';
import { CLUSTER, ORPHAN_GONE_MS, type Stage, UNHEALTHY_AFTER_MS } from '../stage.ts';
import { callWith } from './tls.ts';

const TLS = { client: { auto: true }, peer: { auto: true } };
const WEBHOOK_MS = 8_000;

async function settleWithTls(stage: Stage, replicas: number, spec: Json): Promise<void> {
  await stage.create({ replicas, tls: TLS, ...spec });
  await callWith(stage, 'main-client-tls');
  await stage.ready(replicas, 180_000);
  stage.writer.start();
  await stage.within(30_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
}

const promoted: Scenario = {
  id: 'S40a',
  title: 'learners are promoted with client certificates and users, whoever leads',
  needs: ['operator'],
  play: async (stage) => {
    await stage.startOperator();
    await settleWithTls(stage, 2, { auth: { enabled: true } });
    const times: string[] = [];
    for (const replicas of [3, 4]) {
      // The first member is asked first, and has led so far.
      const transferee = stage.list().find(({ name }) => name === stage.follower());
      await stage.client(stage.leader()).maintenance.moveLeader(BigInt(`0x${transferee?.id}`));
      await stage.within(20_000, 'another one leads', () => stage.leader() === transferee?.name);
      await stage.scale(replicas);
      times.push(`${replicas} after ${(await stage.ready(replicas)).toFixed(1)} s`);
    }
    const refused = (await stage.events()).find(({ message }) => message.includes('not leader'));
    if (refused !== undefined) throw new Error(refused.message);
    return times.join(', ');
  },
};

const onceOutOfMemory: Scenario = {
  id: 'S40b',
  title: 'a member that was once killed for its memory is replaced when its node dies',
  needs: ['operator', 'lose-node'],
  play: async (stage) => {
    await stage.settle(3, { storage: { size: '1Gi', storageClassName: 'local' } });
    const { kube } = stage.world;
    const name = stage.follower();
    const node = await stage.world.nodeOf(stage.member(name));
    stage.take(name);
    await stage.world.loseNode(node);
    // What its kubelet would have reported last, and no kubelet corrects now.
    const path = `${stage.core}/pods/${name}`;
    const lastState = { terminated: { reason: 'OOMKilled', exitCode: 137 } };
    const containerStatuses = listAt(recordAt(await kube.get(path), 'status'), 'containerStatuses');
    await kube.patch(`${path}/status`, {
      status: { containerStatuses: containerStatuses.map((each) => ({ ...each, lastState })) },
    });
    const took = await stage.within(UNHEALTHY_AFTER_MS + 120_000, `${name} is replaced`, () => {
      if (stage.list().some((entry) => entry.name === name)) throw new Error(`${name} is listed`);
      return stage.isReady(3);
    });
    stage.giveBack(name);
    await stage.world.removeNode(node);
    await stage.leftNothing(3, ORPHAN_GONE_MS);
    return `replaced after ${took.toFixed(1)} s`;
  },
};

const invalid: Scenario = {
  id: 'S40c',
  title: 'an invalid key is refused; under an invalid spec a new operator still recreates Pods',
  needs: ['operator', 'own-operators'],
  play: async (stage) => {
    const operator = await stage.settle(3);
    const badKey = { service: { annotations: { 'bad key!': 'x' } } };
    if (!(await refuses(() => stage.patch(badKey)))) throw new Error('the key was accepted');
    // No expression can refuse a quantity.
    await stage.patch({ resources: { limits: { memory: '512m' } } });
    await stage.says('Progressing', { status: 'False', reason: 'InvalidSpec' });
    await stage.told();
    await operator.kill();
    await stage.startOperator();
    const name = stage.follower();
    const others = stage.voters().filter((each) => each !== name);
    const [uid, lives] = [stage.pod(name)?.uid, others.map((each) => stage.life(each)).join()];
    stage.take(name);
    await stage.deletePod(name);
    const isBack = (): boolean => stage.pod(name)?.uid !== uid && stage.isUp(name);
    const took = await stage.within(60_000, `${name} is back`, isBack);
    stage.giveBack(name);
    await stage.patch({ resources: null });
    await stage.ready(3);
    if (others.map((each) => stage.life(each)).join() !== lives) throw new Error('it was rolled');
    return `back after ${took.toFixed(1)} s`;
  },
};

const restored: Scenario = {
  id: 'S40d',
  title: 'objects that return without UID, status and owner are adopted, and no Pod is replaced',
  needs: ['operator', 'own-operators'],
  play: async (stage) => {
    const operator = await stage.startOperator();
    await settleWithTls(stage, 3, { auth: { enabled: true } });
    const [names, ids] = [stage.voters(), stage.ids().join()];
    await stage.told();
    await operator.kill();
    stage.take(...names);
    await restoreObjects(stage);
    await stage.within(120_000, 'the Pods run', () => names.every((name) => stage.isUp(name)));
    stage.giveBack(...names);
    const uids = names.map((name) => stage.pod(name)?.uid).join();
    await stage.startOperator();
    const took = await stage.ready(3, 120_000);
    if (stage.ids().join() !== ids) throw new Error('the members are others');
    if (stage.observer.now.pods.length !== 3) throw new Error('more Pods');
    if (names.map((name) => stage.pod(name)?.uid).join() !== uids) throw new Error('it was rolled');
    if ((await selected(stage, 'main-client')).join() !== names.join()) {
      throw new Error('the client Service does not select the members');
    }
    return `adopted in ${took.toFixed(1)} s`;
  },
};

/** Volumes stay as they are, with the UID of the old EtcdCluster in their label. */
async function restoreObjects(stage: Stage): Promise<void> {
  const { kube } = stage.world;
  const own = `/apis/etcd-ts.io/v1alpha1/namespaces/${stage.namespace}`;
  const budgets = `/apis/policy/v1/namespaces/${stage.namespace}/poddisruptionbudgets`;
  const core = ['secrets', 'pods', 'services'].map((plural) => `${stage.core}/${plural}`);
  const saved: (readonly [string, Json])[] = [];
  for (const collection of [...core, `${own}/etcdclusters`, `${own}/etcdmembers`, budgets]) {
    const filter = collection.endsWith('etcdclusters') ? '' : '?labelSelector=etcd-ts.io%2Fcluster';
    for (const object of await kube.list(`${collection}${filter}`))
      saved.push([collection, object]);
  }
  for (const [collection, object] of saved) {
    const path = `${collection}/${nameOf(object)}`;
    // The garbage collector may be ahead.
    await kube.patch(path, { metadata: { finalizers: null } }).catch(() => {});
    await kube.delete(path).catch(() => {});
  }
  await stage.within(90_000, 'nothing is left', () => {
    const { pods, members, status } = stage.observer.now;
    return pods.length + members.length === 0 && status === undefined;
  });
  stage.oracle.forgetCluster();
  for (const [collection, object] of saved) {
    await kube.create(`${collection}?fieldManager=velero-server`, asRestored(object));
  }
}

function asRestored({ status: _, spec, ...object }: Json): Json {
  const { name, labels, annotations, finalizers } = recordAt(object, 'metadata');
  const metadata = { name, labels, annotations, finalizers };
  if (spec === undefined) return { ...object, metadata };
  const { nodeName: __, clusterIP, clusterIPs: ___, ...rest } = recordAt(spec);
  return { ...object, metadata, spec: clusterIP === 'None' ? { ...rest, clusterIP } : rest };
}

const late: Scenario = {
  id: 'S40e',
  title: 'a Pod of an earlier cluster beside one that runs: no Service selects it, and it is told',
  needs: ['operator'],
  // The Pod is the scenario's own.
  without: ['events'],
  play: async (stage) => {
    await stage.settle(1);
    const { kube } = stage.world;
    const [member = ''] = stage.voters();
    const copy = asRestored(await kube.get(`${stage.core}/pods/${member}`));
    const name = `${CLUSTER}-early`;
    const marks = { 'etcd-ts.io/member': name, 'etcd-ts.io/cluster-uid': undefined };
    await kube.create(`${stage.core}/pods`, {
      ...copy,
      metadata: { name, labels: { ...recordAt(copy, 'metadata', 'labels'), ...marks } },
      spec: { ...recordAt(copy, 'spec'), nodeSelector: { nowhere: 'true' } },
    });
    await stage.says('Ready', { status: 'False', reason: 'EarlierClusterFound' });
    for (const service of ['main-client', 'main-peers']) {
      const names = await selected(stage, service);
      if (names.join() !== member) throw new Error(`${service} selects ${names}`);
    }
    await stage.deletePod(name);
    await stage.ready(1);
    return '';
  },
};

/** Names of the Pods that a Service selects, in order. */
async function selected({ world: { kube }, core }: Stage, service: string): Promise<string[]> {
  const selector = recordAt(await kube.get(`${core}/services/${service}`), 'spec', 'selector');
  const query = Object.entries(selector).map(([key, value]) => `${key}=${value}`);
  const pods = await kube.list(`${core}/pods?labelSelector=${encodeURIComponent(query.join())}`);
  return pods.map(nameOf).sort();
}

function nameOf(object: Json): string {
  return textAt(recordAt(object, 'metadata'), 'name') ?? '';
}

const slowWebhook: Scenario = {
  id: 'S40f',
  title: 'a cluster starts behind an admission webhook that takes 8 s for each Pod',
  // Only an API server of the suite's own reaches this machine's loopback.
  needs: ['operator', 'api-server'],
  play: async (stage) => {
    const { kube } = stage.world;
    const { server, clientConfig } = await startWebhook();
    const path = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
    const webhook = {
      name: 'slow.etcd-ts.test',
      clientConfig,
      rules: [
        { operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['pods'] },
      ],
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': stage.namespace } },
      objectSelector: { matchLabels: { 'etcd-ts.io/cluster': CLUSTER } },
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
    };
    await kube.create(path, { metadata: { name: stage.namespace }, webhooks: [webhook] });
    try {
      let reviews = 0;
      server.on('request', () => reviews++);
      await stage.settle(1);
      await until('the webhook was asked', () => reviews > 0);
      return `${reviews} reviews`;
    } finally {
      await kube.delete(`${path}/${stage.namespace}`);
      server.closeAllConnections();
      server.close();
    }
  },
};

async function startWebhook(): Promise<{ readonly server: Server; readonly clientConfig: Json }> {
  const template = { metadata: { name: 'webhook' }, commonName: 'webhook', lifetimeMs: 3_600_000 };
  const signing = { ...template, commonName: 'authority', names: [], uses: ['sign'] } as const;
  const authority = await issueCertificate(signing, undefined, Date.now());
  const serving = { ...template, names: ['127.0.0.1'], uses: ['serverAuth'] } as const;
  const { certificate, key } = await issueCertificate(serving, authority, Date.now());
  const server = createServer({ cert: certificate, key }, async (request, response) => {
    const review = recordAt(JSON.parse(await text(request)));
    const { apiVersion, kind } = review;
    const verdict = { uid: recordAt(review, 'request')['uid'], allowed: true };
    response.setHeader('content-type', 'application/json');
    const body = JSON.stringify({ apiVersion, kind, response: verdict });
    setTimeout(() => response.end(body), WEBHOOK_MS);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `https://127.0.0.1:${recordAt(server.address())['port']}`;
  return { server, clientConfig: { url, caBundle: btoa(authority.certificate) } };
}

export const HEALING_SCENARIOS: readonly Scenario[] = [
  promoted,
  onceOutOfMemory,
  invalid,
  restored,
  late,
  slowWebhook,
];
