// Doing to the nodes what people do: with kubectl.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from '../../support/paths.ts';
import { TIED } from '../../support/tied.ts';

const run = promisify(execFile);

/** What kubectl is told, to have definitions and operator. */
export const INSTALLATION = 'apply --server-side -f manifests/crds -f manifests/operator.yaml';

export class Kubectl {
  readonly #program: string;
  readonly #kubeconfig: string;

  constructor(assets: string, kubeconfig: string) {
    this.#program = join(assets, 'kubectl');
    this.#kubeconfig = kubeconfig;
  }

  /** What it printed. Throws with what it complained about. */
  async run(...args: readonly string[]): Promise<string> {
    const env = { ...process.env, KUBECONFIG: this.#kubeconfig };
    const [file = '', ...rest] = [...TIED, this.#program, ...args];
    const { stdout } = await run(file, rest, { cwd: ROOT, env });
    return stdout;
  }

  /** Definitions and operator as README.md says, with the Deployment available at the end. */
  async installOperator(): Promise<void> {
    await this.run(...INSTALLATION.split(' '));
    await this.run(
      ...['-n', 'etcd-ts-system', 'rollout', 'status', 'deployment/etcd-ts-operator'],
      '--timeout=120s',
    );
  }

  /** Takes the operator of all namespaces away, for operators of single ones. */
  async stopOperator(): Promise<void> {
    const where = ['-n', 'etcd-ts-system'];
    await this.run(...where, 'scale', 'deployment/etcd-ts-operator', '--replicas=0');
    const pods = ['pod', '-l', 'app.kubernetes.io/name=etcd-ts-operator'];
    await this.run(...where, 'wait', '--for=delete', ...pods, '--timeout=60s');
  }
}
