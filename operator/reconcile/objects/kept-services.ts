// Points the source's Services at our voters, and back after an abort. They keep their names and
// addresses, so clients only reconnect.

import { canonicalJson } from '../../api/hash.ts';
import type { Service, ServicePort } from '../../api/kube-objects.ts';
import {
  ANNOTATION_SWITCHED_AT,
  ANNOTATION_SWITCHED_FROM,
  clusterLabels,
  LABEL_CLUSTER_UID,
  voterSelector,
} from '../../api/labels.ts';
import type { StringMap } from '../../api/meta.ts';
import { takeoverSpecOf } from '../../api/takeover.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { tlsSecretNames } from '../../api/tls.ts';
import { type Action, normal } from '../../model/action.ts';
import type { ListedMember } from '../../model/observed.ts';
import { buildClientService } from '../../specs/client-service.ts';
import type { ClusterView } from '../view/view.ts';

/**
 * Time for kube-proxy on every node to follow a switched Service, before clients must reconnect.
 */
const SERVICE_SWITCH_MS = 5_000;
/** Makes `helm upgrade` leave a Service that the chart no longer has. */
const HELM_POLICY = 'helm.sh/resource-policy';

interface Former extends Pick<Service['spec'], 'selector' | 'ports'> {
  readonly policy?: string | undefined;
}

function servicesOf({ observed }: ClusterView): readonly Service[] {
  return observed.takeover?.services ?? [];
}

function missingNames(view: ClusterView): readonly string[] {
  const { services = [] } = takeoverSpecOf(view.cluster);
  return services.filter(
    (name) => !servicesOf(view).some(({ metadata }) => metadata.name === name),
  );
}

export function serviceProblems(
  view: ClusterView,
  source: readonly ListedMember[],
): readonly string[] {
  const { context, cluster, observed } = view;
  const hosts = [
    ...source.flatMap(({ peerUrls }) => peerUrls),
    ...takeoverSpecOf(cluster).endpoints,
  ];
  const labels = { ...context.spec.pod.labels, ...clusterLabels(context.name, 'member') };
  const secret = observed.secrets.get(tlsSecretNames(context.name).server);
  const valid = secret?.kind === 'present' ? secret.certificate?.names : undefined;
  const problems = servicesOf(view).flatMap((service) => {
    const { name } = service.metadata;
    const selector = Object.entries(service.spec.selector ?? {});
    const pod = service.spec.clusterIP === 'None' ? '([^.]+\\.)?' : '';
    const own = new RegExp(`//${pod}${name}(:|\\.${context.namespace}[.:])`);
    if (hosts.some((url) => own.test(url))) {
      return `the Service ${name} names the source's members, so it cannot be switched: give the clients a Service of their own, and list that`;
    }
    if (selector.length === 0 || clientPorts(view, service).length === 0) {
      return `the Service ${name} has no selector or no client port: take it out of takeover.services`;
    }
    if (selector.every(([key, value]) => labels[key] === value)) {
      return `the Service ${name} would select our learners: give the EtcdCluster another name, or other pod.labels`;
    }
    const covers = (each: string): boolean =>
      each.split('.')[0] === name || each.startsWith(`*.${context.namespace}.`);
    return valid?.some(covers) === false
      ? `the certificate of tls.client is not for ${name}.${context.namespace}.svc: add the names that clients use`
      : [];
  });
  return [
    ...missingNames(view).map((name) => `there is no Service ${name}: correct takeover.services`),
    ...problems,
  ];
}

function clientPorts(
  { cluster }: ClusterView,
  { spec: { ports = [] } }: Service,
): readonly ServicePort[] {
  const numbers = takeoverSpecOf(cluster).endpoints.map((url) =>
    Number(/:(\d+)\/?$/.exec(url)?.[1]),
  );
  return ports.filter(
    ({ name, port, targetPort }) =>
      numbers.includes(typeof targetPort === 'number' ? targetPort : port) ||
      `${name} ${targetPort}`.includes('client'),
  );
}

function selectorOf({ context }: ClusterView): StringMap {
  return { ...voterSelector(context.name), [LABEL_CLUSTER_UID]: context.uid };
}

export function switchServices(
  view: ClusterView,
  services: readonly Service[] = servicesOf(view),
): readonly Action[] {
  const wanted = selectorOf(view);
  return services.flatMap((service) => {
    const {
      metadata: { name, annotations = {} },
      spec: { selector = {}, ports = [] },
    } = service;
    const client = clientPorts(view, service);
    const ours = ports.map((port) =>
      client.includes(port) ? { ...port, targetPort: 'client' } : port,
    );
    if (canonicalJson([selector, ports]) === canonicalJson([wanted, ours])) return [];
    const former: Former = { selector, ports, policy: annotations[HELM_POLICY] };
    return {
      ...change(service, { selector: wanted, ports: ours }),
      annotations: {
        [ANNOTATION_SWITCHED_FROM]: annotations[ANNOTATION_SWITCHED_FROM] ?? JSON.stringify(former),
        [ANNOTATION_SWITCHED_AT]: formatTime(view.nowMs),
        [HELM_POLICY]: 'keep',
      },
      event: normal('ServiceSwitched', `the Service ${name} leads to the new members`),
    };
  });
}

export function isSwitchSpreading(view: ClusterView): boolean {
  return servicesOf(view).some(
    ({ metadata }) =>
      Math.abs(view.nowMs - (parseTime(metadata.annotations?.[ANNOTATION_SWITCHED_AT]) ?? 0)) <
      SERVICE_SWITCH_MS,
  );
}

export function switchServicesBack(view: ClusterView): readonly Action[] {
  return servicesOf(view).flatMap((service) => {
    const former = formerOf(service);
    if (former === undefined || service.spec.selector?.[LABEL_CLUSTER_UID] !== view.context.uid)
      return [];
    return {
      ...change(service, former),
      annotations: {
        [ANNOTATION_SWITCHED_FROM]: null,
        [ANNOTATION_SWITCHED_AT]: null,
        [HELM_POLICY]: former.policy ?? null,
      },
      event: normal(
        'ServiceSwitched',
        `the Service ${service.metadata.name} leads to the source again`,
      ),
    };
  });
}

function formerOf({ metadata }: Service): Former | undefined {
  try {
    const former: Former = JSON.parse(metadata.annotations?.[ANNOTATION_SWITCHED_FROM] ?? '');
    return former.selector && former.ports && former;
  } catch {
    // It was not switched, or somebody has overwritten the record.
    return undefined;
  }
}

function change({ metadata, spec }: Service, { selector, ports }: Former) {
  const { name, resourceVersion = '' } = metadata;
  const removed = Object.fromEntries(Object.keys(spec.selector ?? {}).map((key) => [key, null]));
  return {
    kind: 'switchService',
    name,
    resourceVersion,
    selector: { ...removed, ...selector },
    ports,
    chain: `Service ${name}`,
  } as const;
}

/** After the handover, the source's Helm release may still reset these Services, or delete them. */
export function keepServices(view: ClusterView): readonly Action[] {
  return [
    ...switchServices(view),
    ...createServices(view, missingNames(view), 'takeover.services'),
  ];
}

export function createServices(
  view: ClusterView,
  names: readonly string[],
  field: string,
): readonly Action[] {
  const { metadata, ...built } = buildClientService({
    ...view.context,
    spec: { ...view.spec, service: { type: 'ClusterIP' } },
  });
  return names.map(
    (name): Action => ({
      kind: 'applyService',
      service: {
        ...built,
        metadata: { ...metadata, name },
        spec: { ...built.spec, selector: selectorOf(view) },
      },
      chain: `Service ${name}`,
      event: normal('ServiceApplied', `created Service ${name}, which ${field} names`),
    }),
  );
}
