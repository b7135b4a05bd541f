// The newcomer's path: kind:up, kind:test, Helm and kind:down. These steps share one cluster.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync } from 'node:fs';
import { printLine } from '../../lib/process/output.ts';
import { block, inline, read } from '../docs/blocks.ts';
import type { Tally } from '../support/tally.ts';
import { until } from '../support/until.ts';
import { check } from './check.ts';
import { FOLDER, NAME, Script, sh, shIn } from './shell.ts';

const PAGE = 'docs/operator/install.md';

export async function runUp(tally: Tally): Promise<void> {
  if (!(await check(tally, 'kind:up', () => sh('npm run kind:up', { minutes: 40 })))) return;
  await check(tally, "no node can change the machine's kernel settings", async () => {
    for (const node of (await sh(`kind get nodes --name ${NAME}`)).split('\n')) {
      await shIn(node, read('test/kubernetes/nodes/shared-sysctls.sh'));
    }
  });
}

export async function runTour(tally: Tally): Promise<void> {
  await check(tally, 'kind:test gives its tour without npm ci', async () => {
    const tour = `copy=$(mktemp -d ${FOLDER}/checkout.XXXXXX)
      cp -r package.json scripts manifests $copy
      cd $copy && npm run --silent kind:test`;
    assert.match(await sh(tour, { minutes: 15, isShown: true }), /\d+ writes, none lost/);
    assert.deepEqual(await testNamespaces(), []);
  });
}

export async function runInterrupt(tally: Tally): Promise<void> {
  for (const command of ['kind:test', 'kind:test -- S4']) {
    await check(tally, `Ctrl-C in ${command} leaves no cluster or kubeconfig`, async () => {
      const folder = mkdtempSync(`${FOLDER}/interrupted.`);
      const script = new Script(`TMPDIR=${folder} npm run ${command}`);
      const clusters = () => sh('sleep 1; kubectl get etcdclusters -A -o name | grep .');
      await until('a cluster', clusters, 300_000).finally(() => script.signal('SIGINT'));
      assert.notEqual(await script.ended, 0);
      assert.deepEqual(await testNamespaces(), [], script.output);
      assert.doesNotMatch(
        readdirSync(folder, { recursive: true }).join('\n'),
        /^tmp\.|kubeconfig/m,
      );
    });
  }
}

export async function runScenarios(tally: Tally, ids: readonly string[]): Promise<void> {
  const command = ['kind:test -- scenarios', ...ids].join(' ');
  await check(tally, command, async () => {
    const output = await sh(`npm run --silent ${command}`, { minutes: 60, isShown: true });
    // The output is shown indented, where CI's summary would miss these lines.
    for (const line of output.match(/^flaky: .*/gm) ?? []) printLine(line);
    assert.deepEqual(await testNamespaces(), []);
  });
}

export async function runHelm(tally: Tally): Promise<void> {
  await check(tally, 'kind load image-archive', async () => {
    const load = inline(PAGE, 'kind load')
      .text.replace('--name etcd-ts', `--name ${NAME}`)
      .replace(/\S+\.tar/, `${FOLDER}/image.tar`);
    const image = /image: (\S+)/.exec(read('manifests/operator.yaml'))?.[1];
    await sh(`docker save -o ${FOLDER}/image.tar ${image}\n${load}`);
  });
  await check(tally, "both charts install once kind:up's operator is removed", async () => {
    await sh(`kind export kubeconfig --name ${NAME}`);
    await sh(block(PAGE, 'kubectl delete etcdclusters').text);
    await sh(block(PAGE, 'helm install').text);
    await sh('kubectl wait --for=condition=Ready --timeout=4m etcdcluster/main');
    await sh('helm test main');
  });
}

export async function runDown(tally: Tally): Promise<void> {
  await check(tally, 'kind:down', async () => {
    await sh('npm run kind:down');
    assert.equal(await sh(`docker ps -aq -f label=io.x-k8s.kind.cluster=${NAME}`), '');
  });
}

async function testNamespaces(): Promise<readonly string[]> {
  return (await sh('kubectl get namespaces -o name')).match(/etcd-ts-(?:tour|test).*/g) ?? [];
}
