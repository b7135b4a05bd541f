// Where Kubernetes' programs are: in KUBEBUILDER_ASSETS (envtest's convention), if it has all
// that are needed, else where fetch-kubernetes.sh brings them.
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ROOT } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';

const FETCH_TIMEOUT_MS = 30 * 60_000;

/** The floor of the charts and the manual. */
export const OLDEST_KUBERNETES = '1.29.4';
/** The minor version that brought ValidatingAdmissionPolicy. */
export const ADMISSION_SINCE = 30;

const PROGRAMS = [
  ...['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'],
  ...['kubelet', 'kube-proxy', 'kubectl'],
];

/** The folder of the programs, fetched if need be. */
export async function kubernetesAssets(version?: string): Promise<string> {
  const given = resolve(process.env['KUBEBUILDER_ASSETS'] ?? '.');
  if (version === undefined && PROGRAMS.every((program) => existsSync(join(given, program))))
    return given;
  const script = join(ROOT, 'test/kubernetes/fetch-kubernetes.sh');
  return (
    await mustRun(script, version === undefined ? [] : [version], { timeoutMs: FETCH_TIMEOUT_MS })
  ).trim();
}

/** 34 of "v1.34.3". */
export function minorOf(version: string): number {
  return Number(version.split('.')[1] ?? 0);
}
