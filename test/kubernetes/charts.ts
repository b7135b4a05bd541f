// Goal: what the charts render, and what manifests/ has, is what Kubernetes takes. Method: `kubectl
// apply --server-side --dry-run=server` of all of it against the real API server, which validates
// and admits as for good. Kinds of the Prometheus operator are left out: nobody serves them here. A
// failure means an installation that is refused.
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { dump, loadAll } from 'js-yaml';
import { isJson, type Json, textAt } from '../../operator/kube/decode.ts';
import { loadChart, renderObjects, type Values } from '../../scripts/charts/chart.ts';
import { helm } from '../../scripts/charts/helm.ts';
import { exampleCluster, UNKNOWN_FIELDS } from '../support/cluster-examples.ts';
import { ROOT } from '../support/paths.ts';
import type { Tally } from '../support/tally.ts';
import { ADMISSION_SINCE, minorOf } from './assets.ts';
import { runReleases } from './helm.ts';
import { runSwitches } from './helm-switches.ts';

const NAMESPACE = 'default';
const VARIANTS: Readonly<Record<string, readonly Values[]>> = {
  'etcd-ts-operator': [
    {},
    { replicaCount: 2, podDisruptionBudget: { enabled: true }, watchNamespace: NAMESPACE },
    { crds: { enabled: false }, leaderElection: { enabled: false }, metrics: { service: false } },
    { metrics: { dashboards: { enabled: true }, serviceMonitor: { enabled: true } } },
    { deletionProtection: { enabled: true } },
  ],
  'etcd-ts-cluster': [
    {},
    { replicas: 5, version: '3.7.0', storage: { size: '1Gi' }, options: { snapshotCount: 1000 } },
    { metrics: { dashboards: { enabled: true } } },
  ],
};

export interface ChartsStage {
  readonly tally: Tally;
  /** Where kubectl is. */
  readonly assets: string;
  readonly kubeconfig: string;
  /** Of Kubernetes. */
  readonly version: string;
  readonly folder: string;
}

export async function runCharts(stage: ChartsStage): Promise<void> {
  const { tally } = stage;
  for (const [name, variants] of Object.entries(VARIANTS)) {
    await tally.run(`the API server takes what the chart ${name} renders`, async () => {
      let count = 0;
      for (const values of variants) count += await applyDry(stage, renderChart(name, values));
      return `${count} objects`;
    });
  }
  await tally.run('the API server takes manifests/', async () => {
    const folders = ['manifests/crds', 'manifests', 'manifests/samples'];
    const files = folders.flatMap((folder) =>
      readdirSync(join(ROOT, folder))
        .filter((file) => file.endsWith('.yaml'))
        .map((file) => join(ROOT, folder, file)),
    );
    let count = 0;
    for (const file of files)
      count += await applyDry(stage, documentsOf(readFileSync(file, 'utf8')));
    return `${count} objects`;
  });
  await tally.run('kubectl apply refuses fields that are misspelled', async () => {
    for (const [path, spec] of UNKNOWN_FIELDS) {
      const isRefused = await applyDry(stage, [exampleCluster(spec)]).then(
        () => false,
        // In the words of its own validation, of server-side apply, or of newer API servers.
        (error: unknown) => /unknown field|field not declared/.test(String(error)),
      );
      if (!isRefused) throw new Error(`${path} was taken`);
    }
    return `${UNKNOWN_FIELDS.length} of them`;
  });
  const program = process.env['HELM'] ?? join(stage.assets, 'helm');
  if (!existsSync(program)) return;
  await runReleases({ ...stage, helm: program });
  await runSwitches({ ...stage, helm: program });
}

function renderChart(name: string, values: Values): readonly unknown[] {
  const chart = loadChart(join(ROOT, 'charts', name));
  helm(['lint', chart.folder], values);
  return renderObjects(chart, { name: 'test', namespace: NAMESPACE }, values);
}

function documentsOf(text: string): readonly unknown[] {
  return loadAll(text).filter(isJson);
}

async function applyDry(stage: ChartsStage, objects: readonly unknown[]): Promise<number> {
  const wanted = objects.filter(isJson).filter((object) => isServed(stage, object));
  await runKubectl(stage, ['apply', '--server-side', '--force-conflicts'], wanted);
  return wanted.length;
}

async function runKubectl(
  { assets, kubeconfig, folder }: ChartsStage,
  words: readonly string[],
  objects: readonly unknown[],
): Promise<void> {
  if (objects.length === 0) return;
  const file = join(folder, 'dry-run.yaml');
  writeFileSync(file, objects.map((object) => dump(object, { noRefs: true })).join('---\n'));
  await promisify(execFile)(join(assets, 'kubectl'), [
    ...words,
    '--dry-run=server',
    `--kubeconfig=${kubeconfig}`,
    `--filename=${file}`,
  ]);
}

/** Not the Prometheus operator's, and no admission policy where the API server is too old. */
function isServed({ version }: ChartsStage, object: Json): boolean {
  const group = textAt(object, 'apiVersion') ?? '';
  if (group.includes('coreos.com')) return false;
  if (textAt(object, 'kind')?.startsWith('ValidatingAdmissionPolicy') === true) {
    return minorOf(version) >= ADMISSION_SINCE;
  }
  return true;
}
