// Builds the Service of one member, for external clients that address members individually. It has
// the member's name, like its Pod, and is deleted with the member.
import type { Service } from '../api/kube-objects.ts';
import { clusterLabels, LABEL_MEMBER, podSelector } from '../api/labels.ts';
import type { StringMap } from '../api/meta.ts';
import { MEMBER_PLACEHOLDER, type MemberPlace, PORTS, schemeOf } from '../api/names.ts';
import { withAppliedHash } from './applied-hash.ts';
import { type ClusterContext, ownerOf } from './context.ts';
import { familiesOf, fromOutside } from './service-fields.ts';

/** Undefined unless spec.memberServices is set. */
export function buildMemberService(context: ClusterContext, member: string): Service | undefined {
  const { memberServices } = context.spec;
  if (memberServices === undefined) return undefined;
  const { type, labels, annotations = {} } = memberServices;
  const service: Service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name: member,
      namespace: context.namespace,
      labels: { ...labels, ...clusterLabels(context.name, 'member'), [LABEL_MEMBER]: member },
      annotations: named(annotations, member),
      ownerReferences: ownerOf(context),
    },
    spec: {
      type,
      selector: { ...podSelector(context.name), [LABEL_MEMBER]: member },
      ports: [{ name: 'client', port: PORTS.client, targetPort: 'client', protocol: 'TCP' }],
      ...familiesOf(context),
      ...fromOutside(memberServices),
    },
  };
  return withAppliedHash(service);
}

function named(annotations: StringMap, member: string): StringMap {
  const entries = Object.entries(annotations).map(([key, value]) => [
    key,
    value.replaceAll(MEMBER_PLACEHOLDER, member),
  ]);
  return Object.fromEntries(entries);
}

/** A member's external client URL, if one is configured. */
export function outsideUrl({ spec }: ClusterContext, place: MemberPlace): string | undefined {
  const { advertisedHost, advertisedPort = PORTS.client } = spec.memberServices ?? {};
  if (advertisedHost === undefined) return undefined;
  const host = advertisedHost.replace(MEMBER_PLACEHOLDER, place.member);
  return `${schemeOf(place, 'client')}://${host}:${advertisedPort}`;
}
