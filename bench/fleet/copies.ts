// Multiplies a cluster that an operator has founded. The copies go straight into the API server's
// store, which is much faster than founding them. They share its CAs, and have their own server
// certificates.

import { API_VERSION, type EtcdCluster } from '../../operator/api/etcd-cluster.ts';
import { grownSpec } from '../../operator/api/grown.ts';
import type { PodDisruptionBudget, Service } from '../../operator/api/kube-objects.ts';
import { ANNOTATION_APPLIED_HASH, LABEL_CLUSTER_UID } from '../../operator/api/labels.ts';
import { issueCertificate } from '../../operator/certificates/issue.ts';
import { type Json, recordAt, textAt } from '../../operator/kube/decode.ts';
import { secretValue } from '../../operator/kube/secret-reader.ts';
import { withAppliedHash } from '../../operator/specs/applied-hash.ts';
import { buildCertificates } from '../../operator/specs/certificates.ts';
import { buildClientService } from '../../operator/specs/client-service.ts';
import { type ClusterContext, clusterContext } from '../../operator/specs/context.ts';
import { buildHeadlessService } from '../../operator/specs/headless-service.ts';
import { buildBudget } from '../../operator/specs/pdb.ts';
import { configHash } from '../../operator/specs/pod.ts';
import { buildClaim } from '../../operator/specs/pvc.ts';
import type { Kube } from '../../test/kubernetes/kube.ts';
import { idOf } from './stand-in-members.ts';

/** API version, kind, and the folder in the store. */
const KINDS = [
  ['v1', 'Secret', 'secrets'],
  ['v1', 'Service', 'services/specs'],
  ['v1', 'PersistentVolumeClaim', 'persistentvolumeclaims'],
  ['v1', 'Pod', 'pods'],
  ['policy/v1', 'PodDisruptionBudget', 'poddisruptionbudgets'],
  [API_VERSION, 'EtcdMember', 'etcd-ts.io/etcdmembers'],
  [API_VERSION, 'EtcdCluster', 'etcd-ts.io/etcdclusters'],
] as const;

/** Objects by their keys in the store. */
export type Stored = ReadonlyMap<string, Json>;

/** Reads the objects of the cluster in the namespace of the same name. */
export async function readCluster(kube: Kube, name: string): Promise<Stored> {
  const stored = new Map<string, Json>();
  const keep = (key: string, object: Json): void => {
    const { resourceVersion: _, ...metadata } = recordAt(object, 'metadata');
    stored.set(`/registry/${key}`, { ...object, metadata });
  };
  keep(`namespaces/${name}`, await kube.get(`/api/v1/namespaces/${name}`));
  for (const [apiVersion, kind, folder] of KINDS) {
    const api = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
    for (const item of await kube.list(`${api}/namespaces/${name}/${kind.toLowerCase()}s`)) {
      keep(`${folder}/${name}/${nameOf(item)}`, { ...item, apiVersion, kind });
    }
  }
  return stored;
}

export async function copyCluster(
  stored: Stored,
  cluster: EtcdCluster,
  name: string,
): Promise<Stored> {
  const renamed = (text: string): string => text.replaceAll(cluster.metadata.name, name);
  const copy: EtcdCluster = JSON.parse(renamed(JSON.stringify(cluster)));
  const [before, after] = [derivedTexts(cluster), derivedTexts(copy)];
  const text = before.reduce(
    (rest, old, index) => rest.replaceAll(old, after[index] ?? old),
    renamed(JSON.stringify([...stored])),
  );
  const objects = new Map<string, Json>(JSON.parse(text));
  const keyOf = (secret = ''): string => `/registry/secrets/${name}/${secret}`;
  for (const template of buildCertificates(contextOf(copy)).filter(
    ({ names }) => names.length > 0,
  )) {
    const signer = recordAt(objects.get(keyOf(template.authority)), 'data');
    const pem = (key: string): string =>
      Buffer.from(textAt(signer, key) ?? '', 'base64').toString();
    const authority = { certificate: pem('tls.crt'), key: pem('tls.key') };
    const { certificate, key } = await issueCertificate(template, authority, Date.now());
    const secret = objects.get(keyOf(template.metadata.name));
    const pair = { 'tls.crt': secretValue(certificate), 'tls.key': secretValue(key) };
    const data = { ...recordAt(secret, 'data'), ...pair };
    objects.set(keyOf(template.metadata.name), { ...secret, data });
  }
  return objects;
}

/** The IDs and hashes that depend on a cluster's name. */
function derivedTexts(cluster: EtcdCluster): readonly string[] {
  const context = contextOf(cluster);
  const members = cluster.status?.members?.map(({ name }) => name) ?? [];
  const selecting = <T extends Service | PodDisruptionBudget>(built: T, selector: object): T =>
    withAppliedHash({ ...built, spec: { ...built.spec, selector } });
  const [services, budget] = [
    [buildHeadlessService(context), buildClientService(context)],
    buildBudget(context, members.length),
  ];
  const own = { [LABEL_CLUSTER_UID]: context.uid };
  const applied = [
    ...services.map((service) => selecting(service, { ...service.spec.selector, ...own })),
    selecting(budget, { matchLabels: { ...budget.spec.selector.matchLabels, ...own } }),
    ...members.map((member) => buildClaim(context, member)),
    ...buildCertificates(context),
  ];
  return [
    ...[context.name, ...members].map((name) => idOf(name).toString(16)),
    ...applied.flatMap(({ metadata }) => metadata.annotations?.[ANNOTATION_APPLIED_HASH] ?? []),
    configHash(context),
  ];
}

function contextOf(cluster: EtcdCluster): ClusterContext {
  const version = cluster.status?.targetVersion ?? '';
  const context = clusterContext(cluster, grownSpec(cluster), version, 'cluster.local');
  return { ...context, defaultQuotaMode: 'in-use' };
}

function nameOf(object: Json): string {
  return textAt(recordAt(object, 'metadata'), 'name') ?? '';
}
