// Repeats the work of the operator's process, against a real API server and real members.

import { KUBE_ACTION_DEADLINE_MS } from '../../operator/controller/limits.ts';
import { openConnection } from '../../operator/kube/connection.ts';
import { Rest } from '../../operator/kube/rest.ts';
import { kubernetesAssets } from '../kubernetes/assets.ts';
import { startControlPlane } from '../kubernetes/control-plane.ts';
import { installDefinitions, installRights, letOperate } from '../kubernetes/install.ts';
import { Kube } from '../kubernetes/kube.ts';
import { LoopbackKubelet } from '../kubernetes/loopback-kubelet.ts';
import { OperatorProcess } from '../kubernetes/operator-process.ts';
import { stopRunning } from '../kubernetes/processes.ts';
import { freePorts } from '../support/free-ports.ts';
import { inLanes } from '../support/suite.ts';
import type { Tally } from '../support/tally.ts';
import { delay, until } from '../support/until.ts';
import { expectLeak, expectLevel, type Repetition } from './repeat.ts';
import type { Setting } from './repeat-calls.ts';
import { measure, PROBE } from './resources.ts';

const NAMESPACE = 'age';
const API = `/apis/etcd-ts.io/v1alpha1/namespaces/${NAMESPACE}`;
const SPEC = { replicas: 1, storage: { size: '1Gi' } };

export async function repeatOnOperator(tally: Tally, { folder }: Setting): Promise<void> {
  const plane = await startControlPlane(await kubernetesAssets(), folder);
  const kube = new Kube(new Rest(openConnection(plane.kubeconfig)));
  await installDefinitions(kube);
  await installRights(kube);
  await letOperate(kube, NAMESPACE);
  const kubelet = new LoopbackKubelet(kube, folder);
  await kubelet.nodes.add(NAMESPACE, 1);
  kubelet.start();
  const [probes, metrics] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const operator = new OperatorProcess({
    ...{ name: 'operator', folder, probes, metrics, hostsFile: kubelet.hostsFile },
    kubeconfig: plane.operatorKubeconfig,
    // With so few operations, the optimizing compilers would add to the heap in every round.
    rig: {
      module: PROBE,
      environment: { AGE_PROBES: folder, AGE_V8_FLAGS: '--no-opt --no-maglev' },
    },
  });
  const program = {
    name: 'operator',
    pid: () => operator.process.pid,
    metricsUrl: `http://${metrics}/metrics`,
  };
  let serial = 0;
  const repeated = (
    count: number,
    step: (name: string) => Promise<unknown>,
    lanes = 1,
  ): Repetition => ({
    count,
    measure: (planted) => measure(folder, [program], planted),
    run: (length) =>
      inLanes(
        Array.from({ length }, () => `name-${serial++}`),
        lanes,
        step,
      ),
  });
  try {
    const tls = { client: { auto: true }, peer: { auto: true } };
    const main = await create(kube, 'EtcdCluster', 'main', {
      ...SPEC,
      tls,
      auth: { enabled: true },
    });
    const round = async (name: string): Promise<void> => {
      const rounds = () => operator.figure('controller_runtime_reconcile_total');
      const before = await rounds();
      await kube.patch(main, { metadata: { annotations: { name } } });
      await until('a round', async () => (await rounds()) > before);
    };
    const passing = (kind: string, spec: object) => async (name: string) =>
      remove(kube, await create(kube, kind, name, spec));
    const user = { clusterName: 'main', permissions: [{ prefix: '/a/' }], whenDeleted: 'Delete' };
    await tally.run('operator: rounds', () => expectLevel(repeated(20, round)));
    // The timer of an action's deadline outlives the action and these short rounds.
    const settle = () => delay(KUBE_ACTION_DEADLINE_MS);
    await tally.run('operator: users', () =>
      expectLevel({ ...repeated(1, passing('EtcdUser', user), 10), settle }),
    );
    await tally.run('operator: clusters', () =>
      expectLevel({ ...repeated(1, passing('EtcdCluster', SPEC), 5), settle }),
    );
    await tally.run('finds a leak in the operator', () =>
      expectLeak(repeated(5, round), 'operator heap'),
    );
  } finally {
    await kubelet.stop();
    await stopRunning();
  }
}

/** Returns the path of the object once it is ready. */
async function create(kube: Kube, kind: string, name: string, spec: object): Promise<string> {
  const collection = `${API}/${kind.toLowerCase()}s`;
  await kube.create(collection, {
    apiVersion: 'etcd-ts.io/v1alpha1',
    kind,
    metadata: { name },
    spec,
  });
  await until(`${kind} ${name} is ready`, async () => {
    const { conditions } = (await kube.get(`${collection}/${name}`)).status;
    return conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
  });
  return `${collection}/${name}`;
}

async function remove(kube: Kube, path: string): Promise<void> {
  await kube.delete(path);
  await until(`${path} is gone`, () =>
    kube.get(path).then(
      () => false,
      (error) => error.isNotFound,
    ),
  );
}
