// Drafts the EtcdCluster that takes over a StatefulSet. Pure. The operator's check finds what a
// draft gets wrong.

import { badArgs } from '../../lib/command-line/exit-error.ts';
import { DEFAULTS } from '../api/defaults.ts';
import { API_VERSION } from '../api/etcd-cluster.ts';
import { PORTS } from '../api/names.ts';
import { parseAmount, parseQuantity } from '../api/quantity.ts';
import { isJson, type Json, listAt, recordAt, textAt } from '../kube/decode.ts';
import { JWT_FOLDER, optionsOf } from './draft-options.ts';
import { placementOf } from './draft-placement.ts';
import { policiesOf } from './draft-policies.ts';
import { domainOf, hasTls, tlsOf } from './draft-tls.ts';
import type { Drafting, DraftRequest } from './drafting.ts';
import type { SecretKey } from './source-settings.ts';

/** The lowest memory limit that members are tested with; docs/sizing.md. */
const DRAFT_MEMORY_MIN = '256Mi';

export interface Draft {
  readonly cluster: Json;
  /** NetworkPolicies to apply with it. */
  readonly policies: readonly Json[];
  /** What is left to the user. */
  readonly notes: readonly string[];
  /** Secrets that have to outlive the source: the origin of each key, by the new name. */
  readonly copies: ReadonlyMap<string, Readonly<Record<string, SecretKey>>>;
}

export function draftCluster(request: DraftRequest): Draft {
  const drafting: Drafting = { ...request, notes: [], copies: new Map(), lost: [] };
  const { name, namespace, settings, notes, copies } = drafting;
  if (settings.isOn('disaster-recovery')) {
    throw badArgs(
      'set disasterRecovery.enabled=false in the chart first: with it, a Pod that misses its siblings starts a second cluster from a snapshot',
    );
  }
  const isBitnami =
    settings.isOn('on-k8s') || String(settings.container['image']).includes('bitnami');
  if (isBitnami)
    notes.push(
      'Run no helm upgrade and no GitOps sync of the source until the takeover is done: an upgrade restarts its Pods, and from chart 11 on a job evicts the new members.',
    );
  const endpoints = endpointsOf(drafting);
  const services = servicesOf(drafting);
  const options = optionsOf(drafting, claimOf(drafting).size);
  const tls = tlsOf(drafting, services);
  const policies = policiesOf(drafting);
  const keys = copies.has(`${name}-jwt`) && {
    volumes: [{ name: 'jwt', secret: { secretName: `${name}-jwt` } }],
    volumeMounts: [{ name: 'jwt', mountPath: JWT_FOLDER, readOnly: true }],
  };
  const spec = {
    replicas: endpoints.length,
    bootstrap: {
      takeover: {
        stage: 'Check',
        endpoints,
        services,
        removeWhenStopped: isBitnami || undefined,
        notCarried: drafting.lost,
      },
    },
    auth: authOf(drafting),
    service: { aliases: services },
    tls,
    storage: storageOf(drafting),
    options,
    resources: resourcesOf(drafting),
    pod: { ...placementOf(drafting), ...keys },
  };
  return {
    cluster: pruned({
      apiVersion: API_VERSION,
      kind: 'EtcdCluster',
      metadata: { name, namespace },
      spec,
    }),
    policies,
    notes,
    copies,
  };
}

function pruned(object: Json): Json {
  const entries = Object.entries(object).map(
    ([key, value]) => [key, isJson(value) ? pruned(value) : value] as const,
  );
  return Object.fromEntries(
    entries.filter(([, value]) => !['{}', '[]', undefined].includes(JSON.stringify(value))),
  );
}

function endpointsOf(drafting: Drafting): readonly string[] {
  const { statefulSet, settings, namespace } = drafting;
  const { name } = recordAt(statefulSet, 'metadata');
  const { replicas = 1, serviceName } = recordAt(statefulSet, 'spec');
  const { start = 0 } = recordAt(statefulSet, 'spec', 'ordinals');
  if (replicas === 0 || !serviceName)
    throw badArgs(`the StatefulSet ${name} needs running Pods and a serviceName`);
  const [url = ''] = (
    settings.get('advertise-client-urls') ??
    settings.get('listen-client-urls') ??
    ''
  ).split(',');
  const port = /:(\d+)\/?$/.exec(url)?.[1] ?? PORTS.client;
  const scheme = hasTls(settings, 'client') ? 'https' : 'http';
  const rest = `${serviceName}.${namespace}.svc${domainOf(drafting) ?? ''}:${port}`;
  return Array.from(
    { length: Number(replicas) },
    (_, index) => `${scheme}://${name}-${Number(start) + index}.${rest}`,
  );
}

function servicesOf({ statefulSet, services, notes }: Drafting): readonly string[] {
  const labels = recordAt(statefulSet, 'spec', 'template', 'metadata', 'labels');
  const { serviceName } = recordAt(statefulSet, 'spec');
  notes.push(
    `Clients that use the Service ${serviceName} or the names of Pods have to move before the handover.`,
  );
  return services.flatMap((service) => {
    const name = textAt(recordAt(service, 'metadata'), 'name') ?? '';
    const selector = Object.entries(recordAt(service, 'spec', 'selector'));
    const selects = selector.length > 0 && selector.every(([key, value]) => labels[key] === value);
    const isForClients = listAt(recordAt(service, 'spec'), 'ports').some(
      (port) => !/metrics|peer/.test(String(port['name'])),
    );
    return selects && isForClients && name !== serviceName ? name : [];
  });
}

function authOf({ name, settings, rootSecret, copies }: Drafting): Json | undefined {
  if (rootSecret !== '') return { enabled: true, rootSecretRef: { name: rootSecret } };
  const password = settings.rootPassword;
  if (password === undefined) return undefined;
  copies.set(`${name}-root`, { password });
  return { enabled: true, rootSecretRef: { name: `${name}-root` } };
}

/** The claim template of the data directory, and its size. */
function claimOf({ statefulSet, settings }: Drafting): { claim: Json | undefined; size: string } {
  const claims = listAt(recordAt(statefulSet, 'spec'), 'volumeClaimTemplates');
  const volume = settings.mountAt(settings.get('data-dir') ?? '')?.['name'];
  const claim = claims.find((each) => recordAt(each, 'metadata')['name'] === volume) ?? claims[0];
  const size =
    textAt(recordAt(claim, 'spec', 'resources', 'requests'), 'storage') ?? DEFAULTS.storageSize;
  return { claim, size };
}

function storageOf(drafting: Drafting): Json {
  const { settings, notes } = drafting;
  const { claim, size } = claimOf(drafting);
  if (claim === undefined) {
    notes.push(
      'The source has no volume claim template, and each new member gets a claim. For data that is deleted with its Pod, set spec.storage.medium to EmptyDir.',
    );
  }
  const quota = settings.get('quota-backend-bytes');
  return {
    size: Number(quota) > (parseQuantity(size) ?? 0) ? quota : size,
    storageClassName: recordAt(claim, 'spec')['storageClassName'] || undefined,
  };
}

function resourcesOf({ settings, notes }: Drafting): Json {
  const resources = recordAt(settings.container, 'resources');
  const limits = recordAt(resources, 'limits');
  const memory = textAt(limits, 'memory');
  if (memory === undefined || parseAmount(memory) >= parseAmount(DRAFT_MEMORY_MIN))
    return resources;
  notes.push(`The memory limit was raised from ${memory}, which is too low for etcd-ts.`);
  return { ...resources, limits: { ...limits, memory: DRAFT_MEMORY_MIN } };
}
