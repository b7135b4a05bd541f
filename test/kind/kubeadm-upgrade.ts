// Follows docs/kubeadm.md through a control plane's later life: a second node joins, etcd-ts and
// Kubernetes are upgraded, and etcd's certificates are renewed.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { ROOT } from '../support/paths.ts';
import type { Tally } from '../support/tally.ts';
import { until } from '../support/until.ts';
import { check } from './check.ts';
import { CLUSTER, KUBECTL, NODE, printed, withCluster } from './kubeadm.ts';
import { FOLDER, NODE_IMAGE, sh, shIn } from './shell.ts';

/** kind needs a load balancer for two control plane nodes, so kubeadm joins a former worker. */
const SECOND = `${CLUSTER}-worker`;
const NODES = [NODE, SECOND];
const IMAGE = 'ghcr.io/etcd-ts/etcd-ts:v3.7.1';
const NEXT_IMAGE = `${IMAGE}-ts.2`;
/** Its checks want a machine, not a container, and a registry. */
const FLAGS = '--patches /etc/kubernetes/patches --ignore-preflight-errors=all';
const WAIT_MS = 300_000;

export async function runJoinAndUpgrade(tally: Tally): Promise<void> {
  const config = readFileSync(`${ROOT}/manifests/kubeadm/kind-config.yaml`, 'utf8');
  writeFileSync(`${FOLDER}/two-nodes.yaml`, `${config}  - role: worker\n`);
  const create = `kind create cluster --name ${CLUSTER} --image ${NODE_IMAGE} --wait 5m \
    --config ${FOLDER}/two-nodes.yaml`;
  await withCluster(tally, create, async (objects) => {
    await objects.addAndVerify('step-0');
    const steps = [
      ['a second control plane node joins', join],
      ['etcd-ts is upgraded node by node', upgradeEtcd],
      ['kubeadm upgrade keeps etcd-ts, and its old certificates', upgradeKubernetes],
      ['renewed certificates are served without a restart', renewCertificates],
    ] as const;
    for (const [i, [name, step]] of steps.entries()) {
      const isOk = await check(tally, name, async () => {
        await step();
        // Two members have no quorum while one restarts.
        objects.watchAgain();
        await objects.addAndVerify(`step-${i + 1}`);
      });
      if (!isOk) return;
    }
  });
}

async function join(): Promise<void> {
  await sh(`${KUBECTL} delete node ${SECOND}`);
  await shIn(SECOND, 'kubeadm reset --force');
  for (const node of NODES) {
    await sh(`docker cp dist/etcd-ts.tar ${node}:/etc/kubernetes/
      docker cp manifests/kubeadm/patches ${node}:/etc/kubernetes/`);
  }
  await shIn(SECOND, printed('images import'));
  const command = await shIn(
    NODE,
    `key=$(kubeadm certs certificate-key)
    kubeadm init phase upload-certs --upload-certs --certificate-key "$key" >/dev/null 2>&1
    kubeadm token create --print-join-command --certificate-key "$key" 2>/dev/null`,
  );
  await shIn(SECOND, `${command} ${FLAGS}`);
  await whenServing(SECOND);
  const members = await shIn(
    SECOND,
    `cd /etc/kubernetes/pki/etcd
    curl -fsS --cacert ca.crt --cert peer.crt --key peer.key -d {} \
      https://127.0.0.1:2379/v3/cluster/member/list | jq -r '.members[] | select(.isLearner | not).name'`,
  );
  assert.deepEqual(members.split('\n').sort(), NODES);
}

async function upgradeEtcd(): Promise<void> {
  for (const node of NODES) {
    const before = await memberPid(node);
    await shIn(node, `ctr -n k8s.io images tag ${IMAGE} ${NEXT_IMAGE}\n${printed('set image')}`);
    await until('a new member process', async () => (await memberPid(node)) !== before, WAIT_MS);
    await whenServing(node);
  }
  const images = `${KUBECTL} -n kube-system get pods -l component=etcd \
    -o 'jsonpath={.items[*].spec.containers[0].image}'`;
  const expected = `${NEXT_IMAGE} ${NEXT_IMAGE}`;
  await until('the new image', async () => (await sh(images)) === expected, WAIT_MS);
}

/**
 * To the version that runs, which needs no further images. kubeadm renews the certificates of a
 * component only if its manifest changes, so patches stand in for a new version of two.
 */
async function upgradeKubernetes(): Promise<void> {
  for (const node of NODES) {
    const state = () => Promise.all([memberPid(node), servedSerial(node)]);
    const [before, serverSerial] = [await state(), await serialOf(node, 'apiserver.crt')];
    const command = node === NODE ? 'apply "$(kubeadm version -o short)" --yes --force' : 'node';
    const upgrade = `for target in kube-apiserver etcd+merge; do
        echo 'metadata: {annotations: {upgraded: "yes"}}' >/etc/kubernetes/patches/$target.yaml
      done
      kubeadm upgrade ${command} ${FLAGS}`;
    assert.match(await shIn(node, upgrade, 15), /Skipping etcd upgrade/);
    await whenServing(node);
    assert.notEqual(await serialOf(node, 'apiserver.crt'), serverSerial);
    assert.deepEqual(await state(), before);
  }
}

async function renewCertificates(): Promise<void> {
  for (const node of NODES) {
    const [pid, serial] = [await memberPid(node), await servedSerial(node)];
    await shIn(node, printed('certs renew'));
    const renewed = await serialOf(node, 'etcd/server.crt');
    assert.notEqual(renewed, serial);
    await until('the new certificate', async () => (await servedSerial(node)) === renewed);
    assert.equal(await memberPid(node), pid);
  }
}

function whenServing(node: string): Promise<string> {
  const ask = `curl -fsS http://127.0.0.1:2381/metrics | grep ^etcd_ts_build_info
    kubectl --kubeconfig /etc/kubernetes/admin.conf get --raw /readyz`;
  return until('etcd-ts and the API server', () => shIn(node, ask), WAIT_MS);
}

function memberPid(node: string): Promise<string> {
  return shIn(node, `ss -Hltnp 'sport = 2381' | grep -oP 'pid=\\K\\d+'`);
}

function serialOf(node: string, file: string): Promise<string> {
  return shIn(node, `openssl x509 -noout -serial -in /etc/kubernetes/pki/${file}`);
}

function servedSerial(node: string): Promise<string> {
  return shIn(
    node,
    `cd /etc/kubernetes/pki/etcd
    openssl s_client -connect 127.0.0.1:2379 -cert peer.crt -key peer.key </dev/null 2>/dev/null |
      openssl x509 -noout -serial`,
  );
}
