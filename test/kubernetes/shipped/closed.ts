// The README's cluster is closed on both ports, and a cluster of release 0.7.0 stays open through
// an upgrade. Neither changes when its spec or status is lost, or Helm upgrades it.
import { deepStrictEqual, match, ok, rejects, strictEqual } from 'node:assert';
import { RELEASE } from '../../../lib/base/release.ts';
import { listAt, recordAt } from '../../../operator/kube/decode.ts';
import { builtRelease } from '../../support/releases.ts';
import { seconds, until } from '../../support/until.ts';
import { releaseImage } from '../nodes/images.ts';
import { shellBlocks } from './examples.ts';
import { Features } from './features.ts';
import { checkKeys, connect, endpointsOf, Traffic } from './traffic.ts';
import { STEP_MS, type Workspace } from './workspace.ts';

const SAMPLE = 'manifests/samples/three-members.yaml';

export async function runClosed(space: Workspace): Promise<string> {
  const sinceMs = performance.now();
  await space.shell(`kubectl apply -f ${SAMPLE}
kubectl wait --for=condition=Ready --timeout=5m etcdcluster/main`);
  const took = seconds(performance.now() - sinceMs);
  const { leader } = await space.ready('main');
  await space.kubectl('exec', String(leader), '--', 'etcdctl', 'put', 'greeting', 'hello');
  match(await space.kubectl('exec', String(leader), '--', 'etcdctl', 'auth', 'status'), /true/);
  const pods = await podsOf(space);
  for (const lose of [() => {}, replace, loseStatus]) {
    await lose(space);
    await settled(space, ['client', 'peer']);
    await checkClosed(space);
    match(await space.etcdctl('main', 'get', 'greeting'), /hello/);
  }
  strictEqual(await podsOf(space), pods);

  // Helm 4 applies on the server, which refuses to change the fields of another writer.
  const helm = (flags: string) =>
    space.shell(`helm upgrade --install one charts/etcd-ts-cluster --set replicas=1 ${flags}`);
  await helm('');
  await space.ready('one');
  await helm('--set auth.enabled=false');
  await space.ready('one');
  await helm('--set tls.client.clientCertAuth=false,tls.client.reloadWithin=1s');
  match(await space.reason('one', 'Secured', 'PortOpen'), /"clientCertAuth":true/);
  await helm('');
  await space.reason('one', 'Secured', 'CertificatesValid');
  await space.ready('one');
  match(await space.shell('helm test one'), /Phase: +Succeeded/);
  return `Ready in ${took}`;
}

export async function runStaysOpen(space: Workspace): Promise<string> {
  const [, older = ''] = shellBlocks('upgrading.md', 'Rolling back');
  const [upgrade = ''] = shellBlocks('upgrading.md', 'Upgrading the operator');
  const release = await builtRelease('0.7.0');
  const helm = 'helm upgrade --install main charts/etcd-ts-cluster';
  await space.rig.loadImage(await releaseImage('0.7.0'));
  const access = { space, cluster: 'main' };
  let traffic: Traffic | undefined;
  try {
    await space.shell(`${older}\n${helm}`, release);
    await space.ready('main');
    traffic = await Traffic.start(access);
    await space.shell(upgrade);
    const isUpgraded = async (): Promise<boolean> =>
      listAt(await space.ready('main'), 'members').every(({ image }) =>
        String(image).endsWith(`:v${RELEASE}`),
      );
    await until('the members run this release', isUpgraded, 2 * STEP_MS);
    const check = async (): Promise<void> => {
      await settled(space, undefined);
      await traffic.check();
      await checkKeys(access, new Map(traffic.acknowledged));
    };
    await check();
    const pods = await podsOf(space);
    match(await space.shell(`${helm}\nhelm test main`), /Phase: +Succeeded/);
    // Today's sample has other resources, which would roll the members.
    const replaceAsBefore = () => space.shell(`kubectl replace --filename ${SAMPLE}`, release);
    for (const lose of [() => {}, loseStatus, replaceAsBefore]) {
      await lose(space);
      await check();
    }
    strictEqual(await podsOf(space), pods);
    await traffic.stop();

    const message = await space.reason('main', 'Secured', 'PortOpen');
    await space.shell(message.slice(message.indexOf('kubectl')));
    const tls = { client: { reloadWithin: '1s' }, peer: {} };
    await space.rig.kube.patch(space.path('EtcdCluster', 'main'), { spec: { tls } });
    await space.condition('EtcdCluster', 'main', 'Secured');
    await space.ready('main');
    await checkClosed(space);
    const features = await Features.prepare(space, { auth: 'none', tls: 'auto' });
    await checkKeys(await features.accessTo('main'), traffic.acknowledged);
    return `${traffic.acknowledged.size} writes kept`;
  } finally {
    await traffic?.stop();
    await space.rig.kubectl.installOperator();
  }
}

async function replace(space: Workspace): Promise<void> {
  await space.kubectl('replace', '--filename', SAMPLE);
}

async function loseStatus(space: Workspace): Promise<void> {
  const patch = '--patch=[{"op":"remove","path":"/status"}]';
  await space.kubectl('patch', 'etcdcluster/main', '--subresource=status', '--type=json', patch);
}

/** Until the cluster is Ready with TLS on these ports, of which its spec says nothing. */
async function settled(space: Workspace, encrypted: readonly string[] | undefined): Promise<void> {
  const isThere = async (): Promise<boolean> => {
    const status = await space.ready('main');
    const cluster = await space.rig.kube.get(space.path('EtcdCluster', 'main'));
    deepStrictEqual(recordAt(cluster, 'spec', 'tls'), {});
    deepStrictEqual(status['encrypted'], encrypted);
    strictEqual(listAt(status, 'members').length, 3);
    return status['opened'] === undefined;
  };
  await until('the cluster is at rest', isThere, 2 * STEP_MS);
}

async function checkClosed(space: Workspace): Promise<void> {
  const features = await Features.prepare(space, { auth: 'none', tls: 'auto' });
  const { tls } = await features.accessTo('main');
  for (const each of [undefined, { ca: tls.ca, serverName: tls.serverName }]) {
    const access = { space, cluster: 'main', tls: each };
    const client = connect(access, await endpointsOf(access));
    await rejects(client.kv.get('greeting', { timeoutMs: 2_000 }).finally(() => client.close()));
  }
  await checkPeersClosed(space);
}

async function checkPeersClosed(space: Workspace): Promise<void> {
  const voters = await space.voters('main');
  ok(voters.length > 0);
  for (const pod of voters) {
    const address = recordAt(pod, 'status')['podIP'];
    // The metrics answer, so the refusals are not the network's.
    await space.shell(`curl -fsS -m 20 http://${address}:2381/livez`);
    for (const scheme of ['http', 'https'])
      await rejects(space.shell(`curl -fsSk -m 20 ${scheme}://${address}:2380/members`));
  }
}

function podsOf(space: Workspace): Promise<string> {
  const selector = '--selector=etcd-ts.io/cluster=main';
  return space.kubectl('get', 'pods', selector, '--output=jsonpath={.items[*].metadata.uid}');
}
