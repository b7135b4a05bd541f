// Follows docs/kubeadm.md: Kubernetes keeps its own objects in etcd-ts. One watch stays open
// as long as the API server runs, and has to see each object once.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { SERVER_VERSION } from '../../lib/base/version.ts';
import { printLine } from '../../lib/process/output.ts';
import { block } from '../docs/blocks.ts';
import { invariant, NotConverged } from '../support/failure.ts';
import type { Tally } from '../support/tally.ts';
import { seconds, until } from '../support/until.ts';
import { check } from './check.ts';
import { FOLDER, NAME, NODE_IMAGE, Script, sh, shIn, withContainers } from './shell.ts';

export const CLUSTER = `${NAME}-kubeadm`;
export const NODE = `${CLUSTER}-control-plane`;
export const KUBECTL = `kubectl --context kind-${CLUSTER}`;
const WATCH = `${KUBECTL} get secrets --watch -o name`;
/** From the first to the last of the eight failed probes after which the kubelet restarts it. */
const API_SERVER_LIVENESS_MS = 70_000;
const PASSED_PROBES =
  /^prober_probe_total\{container="kube-apiserver",.*"Liveness",result="successful"\} (\d+)$/m;
const SECRETS = '/api/v1/namespaces/default/secrets';

export const printed = (words: string): string => block('docs/kubeadm.md', words).text;

export async function runNewCluster(tally: Tally): Promise<void> {
  const create = printed('kind create').replace('on-etcd-ts', `${CLUSTER} --image ${NODE_IMAGE}`);
  await withCluster(tally, create, async (objects) => {
    await check(tally, 'a new cluster runs on etcd-ts', async () => {
      assert.equal((await versions()).etcdserver, SERVER_VERSION);
      await objects.addAndVerify('first');
    });
    await check(tally, 'objects and the watch survive kill -9 of the member', async () => {
      await shIn(NODE, `kill -9 $(ss -Hltnp 'sport = 2381' | grep -oP 'pid=\\K\\d+')`);
      await until('the member', versions, 120_000);
      await objects.addAndVerify('second');
    });
  });
}

export async function runSwap(tally: Tally): Promise<void> {
  const create = `kind create cluster --name ${CLUSTER} --image ${NODE_IMAGE} --wait 5m`;
  await withCluster(tally, create, async (objects) => {
    const go = await versions();
    const minor = go.etcdcluster.replace(/\.0$/, '');
    // The kubelet chooses at random between a new manifest and another wait of 34 s.
    const follow = (words: string) => shIn(NODE, printed(words).replaceAll('3.5', minor), 10);
    await objects.addAndVerify('1-before');
    await sh(`docker cp dist/etcd-ts.tar ${NODE}:/etc/kubernetes/
      docker cp manifests/kubeadm/patches ${NODE}:/etc/kubernetes/`);
    await follow('images import');
    const isSwapped = await check(tally, `etcd-ts replaces etcd ${go.etcdserver}`, async () => {
      await objects.acrossOutage(() => follow('kubectl patch'));
      await objects.addAndVerify('2-swapped');
      const { etcdserver, etcdcluster } = await versions();
      assert.deepEqual([etcdserver, etcdcluster], [SERVER_VERSION, go.etcdcluster]);
    });
    if (!isSwapped) return;
    await check(tally, 'the takeover logs no warning', async () => {
      const log = await shIn(NODE, 'cat /var/log/pods/kube-system_etcd-*/etcd/*.log');
      const [takeover] = /taking over the bbolt.*took over the bbolt/s.exec(log) ?? [];
      assert.doesNotMatch(takeover, /"level":"(?:warn|error)"/);
    });
    await check(tally, 'the way back keeps objects and the watch', async () => {
      await objects.acrossOutage(() => follow('swap-back'));
      await objects.addAndVerify('3-back');
      assert.deepEqual(await versions(), go);
    });
  });
}

export async function withCluster(
  tally: Tally,
  create: string,
  body: (objects: WatchedObjects) => Promise<void>,
): Promise<void> {
  await sh(printed('docker save'), { minutes: 40 });
  await withContainers(CLUSTER, async () => {
    let isRight = false;
    try {
      if (!(await check(tally, 'kubeadm init', () => sh(create, { minutes: 10 })))) return;
      const objects = new WatchedObjects();
      await body(objects).finally(() => objects.close());
      isRight = tally.failed === 0;
    } finally {
      if (!isRight) await keepLogs();
    }
  });
}

/** The kubelet's, and those of all Pods. They go into the checkout, which outlives the lab. */
async function keepLogs(): Promise<void> {
  const folder = `.cache/kind-logs/${new Date().toISOString().replaceAll(':', '')}`;
  await sh(`kind export logs ${folder} --name ${CLUSTER}`).then(
    () => printLine(`the logs of the nodes are in ${folder}`),
    (error) => printLine(`not all logs of the nodes are in ${folder}: ${error.message}`),
  );
}

async function versions(): Promise<{ etcdserver: string; etcdcluster: string }> {
  const ask = `cd /etc/kubernetes/pki/etcd
    curl -fsS --cacert ca.crt --cert peer.crt --key peer.key https://127.0.0.1:2379/version`;
  return JSON.parse(await shIn(NODE, ask));
}

/** The kubelet adds up failed liveness probes until one passes, also those of two outages. */
async function nextPassedProbe(): Promise<void> {
  const passedCount = async (): Promise<number> => {
    const metrics = await sh(`${KUBECTL} get --raw /api/v1/nodes/${NODE}/proxy/metrics/probes`);
    return Number(PASSED_PROBES.exec(metrics)?.[1] ?? 0);
  };
  const before = await until("the kubelet's metrics", passedCount);
  await until('a liveness probe of the API server', async () => (await passedCount()) > before);
}

/** Secrets near the size limit of Kubernetes. */
class WatchedObjects {
  #watch = new Script(WATCH);
  readonly #written = new Map<string, string>();

  async addAndVerify(name: string): Promise<void> {
    const data = createHash('shake256', { outputLength: 900_000 }).update(name).digest('base64');
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, data: { data } };
    writeFileSync(`${FOLDER}/secret.json`, JSON.stringify(secret));
    await until('the API server', () => sh(`${KUBECTL} get --raw ${SECRETS}?limit=1`));
    this.#written.set(
      name,
      await sh(`${KUBECTL} create --raw ${SECRETS} -f ${FOLDER}/secret.json`),
    );
    for (const [each, written] of this.#written) {
      // Without a resource version, the API server reads a single object from etcd.
      const stored = await sh(`${KUBECTL} get --raw ${SECRETS}/${each}`);
      invariant(stored === written, `the Secret ${each} has changed`);
    }
    const expected = [...this.#written.keys()].map((each) => `secret/${each}\n`).join('');
    const watch = this.#watch;
    await until('the watch', () => {
      if (watch.output === expected || !watch.isRunning) return true;
      throw new NotConverged(
        `it is open, but silent or wrong after ${JSON.stringify(watch.output)}`,
      );
    });
    if (watch.output === expected) return;
    // An API server that is younger than the watch was restarted by the kubelet.
    const age = await shIn(NODE, 'ps -o etimes= -C kube-apiserver').catch(() => '?');
    throw new Error(
      `the watch has ended: kubectl exited with ${await watch.ended} after ${JSON.stringify(watch.output)}. ` +
        `It began ${seconds(performance.now() - watch.startedMs)} ago, and the API server ${age} s ago`,
    );
  }

  /** The watch must outlast it, unless it is so long that the kubelet restarts the API server. */
  async acrossOutage(outage: () => Promise<unknown>): Promise<void> {
    const pid = (): Promise<string> => shIn(NODE, 'pgrep -x kube-apiserver');
    await nextPassedProbe();
    const [before, sinceMs] = [await pid(), performance.now()];
    await outage();
    if ((await pid()) === before) return;
    const tookMs = performance.now() - sinceMs;
    const restart = `the API server was restarted in an outage of ${seconds(tookMs)}`;
    assert.ok(tookMs >= API_SERVER_LIVENESS_MS, restart);
    printLine(`      ${restart}`);
    this.watchAgain();
  }

  /** The API server ends its watches when etcd has no leader. A new one lists by name first. */
  watchAgain(): void {
    this.close();
    this.#watch = new Script(WATCH);
  }

  close(): void {
    this.#watch.signal('SIGKILL');
  }
}
