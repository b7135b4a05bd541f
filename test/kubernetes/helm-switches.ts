// Goal: every value of both charts can be changed and changed back. Method: Helm upgrades and rolls
// back releases on the real API server, as part of `charts`. Helm 4 applies on the server, which
// keeps the defaults that it has filled in. A failure means a release that must be reinstalled.
import { deepStrictEqual } from 'node:assert';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { isJson, type Json } from '../../operator/kube/decode.ts';
import { ADMISSION_SINCE, minorOf } from './assets.ts';
import { chartOf, type HelmStage, run } from './helm.ts';

const NAMESPACE = '--namespace=helm-switches';
const MONITORS = ['ServiceMonitor', 'PodMonitor', 'PrometheusRule'];

/** Beside all values that are true or false, these turn a part of a template on. */
const OTHERS: Readonly<Record<string, readonly string[]>> = {
  'etcd-ts-operator': [
    'watchNamespace=helm-switches',
    'nameOverride=other',
    'fullnameOverride=switched-etcd-ts-operator,nameOverride=other',
    'replicaCount=2,priorityClassName=high,nodeSelector.a=b,podLabels.a=b,podAnnotations.a=b',
    'extraArgs={--workers=2},extraEnv[0].name=A,extraEnv[0].value=b,imagePullSecrets[0].name=a',
  ],
  'etcd-ts-cluster': [
    'tls.client.secretRef.name=a,tls.peer.certManager.issuerRef.name=a',
    'tls.client.enabled=false,auth.enabled=true,auth.rootSecretRef.name=a',
    'image.tag=a,storage.retention.whenDeleted=Delete,options.logLevel=debug,version=3.7.0',
    'service.type=NodePort,memberServices.type=NodePort,disruption.singleMember=Protected',
    'resources.limits.memory=1Gi,pod.labels.a=b,backupPods.resources.limits.memory=1Gi',
    'audit.enabled=true,archive.s3.bucket=abc,bootstrap.restore.backupName=a',
    'replacement.maxPerHour=1,leadership.preferredZones={a},maintenance.noSpaceRemedy=true',
    'labels.a=b,annotations.a=b,replicas=5',
  ],
};

export async function runSwitches(stage: HelmStage & { readonly version: string }): Promise<void> {
  const { assets, kubeconfig, folder, tally } = stage;
  const place = [NAMESPACE, `--kubeconfig=${kubeconfig}`];
  const helm = (...words: readonly string[]) => run(stage.helm, [...words, ...place]);
  const kubectl = (...words: readonly string[]) =>
    run(join(assets, 'kubectl'), [...words, ...place]);
  const monitors = join(folder, 'monitors.json');
  writeFileSync(monitors, MONITORS.map((kind) => JSON.stringify(definitionOf(kind))).join('\n'));
  await kubectl('create', `--filename=${monitors}`);
  const hasPolicies = minorOf(stage.version) >= ADMISSION_SINCE;
  for (const [name, others] of Object.entries(OTHERS)) {
    await tally.run(`each switch of ${name} is turned by an upgrade and a rollback`, async () => {
      // Helm takes over no definitions that are there already.
      const isOperator = name === 'etcd-ts-operator';
      const release = [
        'switched',
        chartOf(name),
        ...(isOperator ? ['--set=crds.enabled=false'] : []),
      ];
      const flags = switchesOf(load(readFileSync(join(chartOf(name), 'values.yaml'), 'utf8')))
        .filter((each) => !each.startsWith('crds.'))
        .filter((each) => hasPolicies || !each.startsWith('deletionProtection.'));
      const kind = isOperator ? 'deployments' : 'etcdclusters';
      const spec = async () =>
        JSON.parse(await kubectl('get', kind, '-o=jsonpath={.items[*].spec}'));
      await helm('upgrade', '--install', '--create-namespace', ...release);
      const first = await spec();
      for (const values of [...flags, ...others]) {
        await helm('upgrade', ...release, `--set=${values}`);
        await helm('rollback', 'switched');
        deepStrictEqual(await spec(), first, values);
      }
      // The other way round: on by a rollback, and off by an upgrade.
      await helm('upgrade', ...release, ...[...flags, ...others].map((each) => `--set=${each}`));
      for (let count = 0; count < 2; count++) await helm('rollback', 'switched');
      await helm('upgrade', ...release, '--reset-values');
      deepStrictEqual(await spec(), first);
      await helm('uninstall', 'switched');
      return `${flags.length + others.length} switches`;
    });
  }
  await kubectl('delete', `--filename=${monitors}`);
}

/** The opposite of each value that is true or false, as for --set. */
function switchesOf(value: unknown, path: readonly string[] = []): readonly string[] {
  if (typeof value === 'boolean') return [`${path.join('.')}=${!value}`];
  if (!isJson(value) || /securityContext$/i.test(path.join())) return [];
  return Object.entries(value).flatMap(([key, inner]) => switchesOf(inner, [...path, key]));
}

/** Stands in for a definition of the Prometheus operator. */
function definitionOf(kind: string): Json {
  const [group, plural] = ['monitoring.coreos.com', `${kind.toLowerCase()}s`];
  const openAPIV3Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { kind, plural }, versions },
  };
}
