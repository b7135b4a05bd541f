// The names of everything that the operator creates: objects, ports, URLs.
import { shortSuffix } from './hash.ts';
import { LABEL_MEMBER } from './labels.ts';
import type { ObjectMeta } from './meta.ts';
import type { Surface } from './tls.ts';

export const PORTS = { client: 2379, peer: 2380, metrics: 2381 } as const;

/** The mount path of the data volume. */
export const DATA_MOUNT = '/var/lib/etcd';

export const CLUSTER_FINALIZER = 'etcd-ts.io/cluster';
export const MEMBER_FINALIZER = 'etcd-ts.io/member';
export const FIELD_MANAGER = 'etcd-ts-operator';

/** The container that runs etcd-ts-backup. */
export const AGENT_CONTAINER = 'backup';
/** The init container that checks or converts a member's volume. */
export const VOLUME_CONTAINER = 'etcd-ts-volume';

/** Replaced by the member's name in strings of the spec. */
export const MEMBER_PLACEHOLDER = '{member}';

/** Identifies a member by its name, namespace and cluster. */
export interface MemberPlace {
  readonly cluster: string;
  readonly namespace: string;
  readonly member: string;
  /** Ports that use TLS; none when undefined. */
  readonly encrypted?: readonly Surface[];
}

export function headlessServiceName(cluster: string): string {
  return `${cluster}-peers`;
}

export function clientServiceName(cluster: string): string {
  return `${cluster}-client`;
}

export function budgetName(cluster: string): string {
  return `${cluster}-voters`;
}

export function claimName(member: string): string {
  return `data-${member}`;
}

/**
 * The member that a claim belongs to. Undefined for a copy that has a member's labels but another
 * name.
 */
export function memberOfClaim({ name, labels }: ObjectMeta): string | undefined {
  const member = labels?.[LABEL_MEMBER] ?? name.slice('data-'.length);
  return name === claimName(member) ? member : undefined;
}

/** A new member's name; `salt` makes it differ from all earlier ones. */
export function memberName(cluster: string, salt: string): string {
  return `${cluster}-${shortSuffix(salt)}`;
}

/**
 * Without the cluster's domain, which Pods have in their search list and which differs between
 * installations.
 */
function memberHost({ cluster, namespace, member }: MemberPlace): string {
  return `${member}.${headlessServiceName(cluster)}.${namespace}.svc`;
}

export function peerUrl(place: MemberPlace): string {
  return `${schemeOf(place, 'peer')}://${memberHost(place)}:${PORTS.peer}`;
}

export function clientUrl(place: MemberPlace): string {
  return `${schemeOf(place, 'client')}://${memberHost(place)}:${PORTS.client}`;
}

export function schemeOf({ encrypted = [] }: MemberPlace, surface: Surface): 'http' | 'https' {
  return encrypted.includes(surface) ? 'https' : 'http';
}

/** The member whose peer URL this is, or undefined for a URL that is not of this cluster. */
export function memberOfPeerUrl(
  cluster: string,
  namespace: string,
  url: string,
): string | undefined {
  const match =
    /^https?:\/\/([a-z0-9-]+)\.([a-z0-9-]+)\.([a-z0-9-]+)\.svc(?:\.[a-z0-9.-]+)?:\d+$/.exec(url);
  if (match === null || match[2] !== headlessServiceName(cluster) || match[3] !== namespace) {
    return undefined;
  }
  return match[1];
}

/** The token that separates members of different clusters, even of clusters with the same name. */
export function clusterToken(namespace: string, cluster: string, uid: string): string {
  return `${namespace}-${cluster}-${uid}`;
}
