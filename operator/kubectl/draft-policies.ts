// Drafts NetworkPolicies that protect the new members as the source is protected, and that let the
// takeover through. Policies only add up, so none of the source's is changed. Pure.

import { clusterLabels, LABEL_CLUSTER, podSelector } from '../api/labels.ts';
import { PORTS } from '../api/names.ts';
import { isJson, type Json, listAt, recordAt } from '../kube/decode.ts';
import { type Drafting, lose, selects, sourceLabels } from './drafting.ts';

export const OPERATOR_NAMESPACE = 'etcd-ts-system';

const DIRECTIONS = ['Ingress', 'Egress'] as const;
type Direction = (typeof DIRECTIONS)[number];

export function policiesOf(drafting: Drafting): readonly Json[] {
  const { policies = [], name, namespace, notes } = drafting;
  if (policies === 'forbidden') {
    lose(drafting, 'network-policies', 'you may not list them');
    return [];
  }
  const own = policies.filter((policy) => appliesTo(policy, sourceLabels(drafting)));
  const limited = DIRECTIONS.filter((direction) => isLimited(drafting, own, direction));
  const specs = [
    ...own.flatMap((policy) => copyOf(drafting, policy, limited)),
    ...passages(drafting, limited),
    ...policies.filter((policy) => !own.includes(policy)).flatMap((it) => forClients(drafting, it)),
  ];
  if (specs.length > 0) {
    notes.push(
      `The NetworkPolicies below extend those of the source to the new members, and admit the operator from the namespace ${drafting.operatorNamespace ?? OPERATOR_NAMESPACE} (--operator-namespace).`,
    );
  }
  return specs.map(([suffix, spec]) => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: `${name}-${suffix}`, namespace },
    spec,
  }));
}

type Drafted = readonly [suffix: string, spec: Json];

function appliesTo(policy: Json, labels: Json): boolean {
  return selects(recordAt(policy, 'spec', 'podSelector'), labels);
}

function isolates(policy: Json, direction: Direction): boolean {
  const { policyTypes, egress } = recordAt(policy, 'spec');
  if (Array.isArray(policyTypes)) return policyTypes.includes(direction);
  return direction === 'Ingress' || egress !== undefined;
}

function rulesOf(policy: Json, direction: Direction): readonly Json[] {
  return isolates(policy, direction)
    ? listAt(recordAt(policy, 'spec'), direction.toLowerCase())
    : [];
}

/**
 * False where the policies admit everybody, as that of Bitnami's chart does by default. A policy
 * that also selects the new members still keeps the operator from their metrics port.
 */
function isLimited(drafting: Drafting, own: readonly Json[], direction: Direction): boolean {
  const isolating = own.filter((policy) => isolates(policy, direction));
  const open = isolating
    .flatMap((policy) => rulesOf(policy, direction))
    .filter((rule) => listAt(rule, direction === 'Ingress' ? 'from' : 'to').length === 0)
    .map((rule) => listAt(rule, 'ports').map((port) => ourPort(drafting, port)['port']));
  const admits = (port: number): boolean => open.some((ports) => ports.includes(port));
  if (isolating.length === 0) return false;
  if (isolating.some((policy) => appliesTo(policy, clusterLabels(drafting.name, 'member'))))
    return true;
  if (open.some((ports) => ports.length === 0)) return false;
  return direction === 'Egress' || !admits(PORTS.client) || !admits(PORTS.peer);
}

/** The port of a new member that serves what this port of the source does. */
function ourPort({ settings }: Drafting, entry: Json): Json {
  const named = listAt(settings.container, 'ports').find(({ name }) => name === entry['port']);
  const number = named?.['containerPort'] ?? entry['port'];
  const surface = (['client', 'peer', 'metrics'] as const).find((each) =>
    new RegExp(`:${Number(number)}\\b`).test(settings.get(`listen-${each}-urls`) ?? ''),
  );
  if (number === undefined || entry['endPort'] !== undefined) return entry;
  return { ...entry, port: surface === undefined ? number : PORTS[surface] };
}

function withOurPorts(drafting: Drafting, rule: Json): Json {
  const ports = listAt(rule, 'ports').map((port) => ourPort(drafting, port));
  return ports.length === 0 ? rule : { ...rule, ports };
}

function copyOf(
  drafting: Drafting,
  policy: Json,
  limited: readonly Direction[],
): readonly Drafted[] {
  const policyTypes = limited.filter((direction) => isolates(policy, direction));
  if (policyTypes.length === 0 || appliesTo(policy, clusterLabels(drafting.name, 'member')))
    return [];
  const ingress = rulesOf(policy, 'Ingress').map((rule) => withOurPorts(drafting, rule));
  const spec = {
    podSelector: { matchLabels: podSelector(drafting.name) },
    policyTypes,
    ...(policyTypes.includes('Ingress') && { ingress }),
    ...(policyTypes.includes('Egress') && { egress: rulesOf(policy, 'Egress') }),
  };
  return [[`as-${recordAt(policy, 'metadata')['name']}`, spec]];
}

/** Lets both sides reach each other, and the operator reach both. */
function passages(drafting: Drafting, policyTypes: readonly Direction[]): readonly Drafted[] {
  const { name, statefulSet, operatorNamespace = OPERATOR_NAMESPACE } = drafting;
  if (policyTypes.length === 0) return [];
  const selector = recordAt(statefulSet, 'spec')['selector'] ?? {
    matchLabels: sourceLabels(drafting),
  };
  const source = { podSelector: selector };
  // This includes the Pods of backups.
  const cluster = { podSelector: { matchLabels: { [LABEL_CLUSTER]: name } } };
  const operator = {
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': operatorNamespace } },
    podSelector: { matchLabels: { 'app.kubernetes.io/name': 'etcd-ts-operator' } },
  };
  const between = (selected: unknown, peers: readonly Json[]): Json => ({
    podSelector: selected,
    policyTypes,
    ...(policyTypes.includes('Ingress') && { ingress: [{ from: [...peers, operator] }] }),
    ...(policyTypes.includes('Egress') && { egress: [{ to: peers }] }),
  });
  return [
    ['members', between({ matchLabels: podSelector(name) }, [cluster, source])],
    ['source', between(selector, [cluster])],
  ];
}

/** Clients that may only call the source's Pods would be cut off when the Service is switched. */
function forClients(drafting: Drafting, policy: Json): readonly Drafted[] {
  const isSourceOnly = ({ podSelector: selector }: Json): boolean =>
    isJson(selector) &&
    selects(selector, sourceLabels(drafting)) &&
    !selects(selector, clusterLabels(drafting.name, 'member'));
  const egress = rulesOf(policy, 'Egress').flatMap((rule) => {
    const to = listAt(rule, 'to')
      .filter(isSourceOnly)
      .map((peer) => ({ ...peer, podSelector: { matchLabels: podSelector(drafting.name) } }));
    return to.length === 0 ? [] : withOurPorts(drafting, { ...rule, to });
  });
  const spec = {
    podSelector: recordAt(policy, 'spec', 'podSelector'),
    policyTypes: ['Egress'],
    egress,
  };
  return egress.length === 0 ? [] : [[`as-${recordAt(policy, 'metadata')['name']}`, spec]];
}
