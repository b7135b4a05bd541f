// Types the blocks of operator-steps.ts against a real API server and operator, with members as
// processes on loopback.
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { printLine } from '../../lib/process/output.ts';
import { openConnection } from '../../operator/kube/connection.ts';
import { Rest } from '../../operator/kube/rest.ts';
import { kubernetesAssets } from '../kubernetes/assets.ts';
import { startControlPlane } from '../kubernetes/control-plane.ts';
import { Kube } from '../kubernetes/kube.ts';
import { LoopbackKubelet } from '../kubernetes/loopback-kubelet.ts';
import { OperatorProcess } from '../kubernetes/operator-process.ts';
import { stopRunning } from '../kubernetes/processes.ts';
import { ROOT } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';
import { until } from '../support/until.ts';
import { placeOf } from './blocks.ts';
import { OPERATOR_STEPS, SHELL_FUNCTIONS } from './operator-steps.ts';

const STEP_MS = 200_000;

export async function runOperatorSteps(steps: Tally): Promise<void> {
  const assets = await kubernetesAssets();
  const folder = mkdtempSync(join(tmpdir(), 'etcd-manual-'));
  symlinkSync(join(ROOT, 'manifests'), join(folder, 'manifests'));
  try {
    const plane = await startControlPlane(assets, folder);
    const kube = new Kube(new Rest(openConnection(plane.kubeconfig)));
    await LoopbackKubelet.serve(kube, folder, async (kubelet) => {
      const { hostsFile } = kubelet;
      const env = {
        HOME: folder,
        KUBECONFIG: plane.kubeconfig,
        PATH: [assets, join(ROOT, 'bin'), process.env['PATH']].join(delimiter),
        // The plugin finds members as it does in a Pod: no kubelet forwards their ports.
        KUBERNETES_SERVICE_HOST: 'loopback',
        MEMBER_HOSTS: hostsFile,
        NODE_OPTIONS: `--import=${join(ROOT, 'test/kubernetes/member-hosts.mjs')}`,
      };
      const sh = (text: string, output = ''): Promise<string> =>
        mustRun('bash', ['-ec', SHELL_FUNCTIONS + text], {
          cwd: folder,
          env: { ...env, OUTPUT: output },
          timeoutMs: STEP_MS,
        });
      // Nothing runs the Deployment here, so a process stands in for it.
      await sh('kubectl apply --server-side -f manifests/crds -f manifests/operator.yaml');
      const address = kubelet.newAddress();
      const ports = { probes: `${address}:8081`, metrics: `${address}:8080` };
      await new OperatorProcess({
        kubeconfig: plane.operatorKubeconfig,
        hostsFile,
        folder,
        name: 'operator',
        ...ports,
      }).ready();
      for (const { block, outcome, before } of OPERATOR_STEPS) {
        const passed = await steps.run(placeOf(block), async () => {
          const typed = block.text.replaceAll('main-xxxxx', '$(cat member)');
          const output = await sh(`{ :\n${before}\n} >&2\n${typed}`);
          await until(outcome, () => sh(outcome, output), STEP_MS);
          return '';
        });
        if (!passed) break;
      }
    });
  } finally {
    await stopRunning();
  }
  if (steps.failed === 0) rmSync(folder, { recursive: true });
  else printLine(`logs are in ${folder}`);
}
