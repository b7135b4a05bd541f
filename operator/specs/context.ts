// The cluster context that all builders use, and the owner reference of the objects that they
// build.

import { RELEASE } from '../../lib/base/release.ts';
import { followsRelease } from '../api/defaults.ts';
import { API_VERSION, type EtcdCluster, type ResolvedSpec } from '../api/etcd-cluster.ts';
import type { OwnerReference, StringMap } from '../api/meta.ts';
import type { MemberPlace } from '../api/names.ts';
import { encryptionOf, openedPorts, type Surface, usedSections } from '../api/tls.ts';
import { isOurRepository } from '../api/versions.ts';

export interface ClusterContext {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  /** The --initial-cluster-token of members that were adopted with another one. */
  readonly token?: string | undefined;
  readonly spec: ResolvedSpec;
  /** The cluster version that a takeover has pinned. */
  readonly pinnedVersion?: string | undefined;
  /** The default of spec.options.quotaMode. */
  readonly defaultQuotaMode?: 'in-use' | undefined;
  /** Annotations of Pods and claims, from which a lost status gets its defaults again. */
  readonly defaultMarks?: StringMap;
  /** The Pods are from release 0.8.0 or earlier, and lack only END_STREAMS_VARIABLE. */
  readonly omitsEndStreams?: boolean;
  /** The version members are started with: spec.version once it was found to be an allowed step. */
  readonly targetVersion: string;
  /** Ports that are advertised with TLS. */
  readonly encrypted: readonly Surface[];
  /** Ports that accept both plain text and TLS. */
  readonly opened: readonly Surface[];
  /** The DNS domain of the Kubernetes cluster. */
  readonly clusterDomain: string;
}

export function clusterContext(
  cluster: EtcdCluster,
  spec: ResolvedSpec,
  targetVersion: string,
  clusterDomain: string,
): ClusterContext {
  const { name, namespace = 'default', uid = '' } = cluster.metadata;
  const [encrypted, opened] = [encryptionOf(cluster), openedPorts(cluster)];
  const token = cluster.status?.clusterToken;
  const pinnedVersion = cluster.status?.takeover?.pinnedVersion;
  return {
    name,
    namespace,
    uid,
    token,
    spec: { ...spec, tls: usedSections(cluster, spec.tls) },
    pinnedVersion,
    targetVersion,
    encrypted,
    opened,
    clusterDomain,
  };
}

/** Whether members have certificates for a port. */
export function takesTls({ encrypted, opened }: ClusterContext, surface: Surface): boolean {
  return encrypted.includes(surface) || opened.includes(surface);
}

export function placeOf(
  { name, namespace, encrypted }: ClusterContext,
  member: string,
): MemberPlace {
  return { cluster: name, namespace, member, encrypted };
}

/** All objects except volumes are garbage collected with the EtcdCluster. */
export function ownerOf({ name, uid }: ClusterContext): readonly OwnerReference[] {
  return [
    {
      apiVersion: API_VERSION,
      kind: 'EtcdCluster',
      name,
      uid,
      controller: true,
      blockOwnerDeletion: true,
    },
  ];
}

/** With a digest the tag is informational, since container runtimes use only the digest. */
export function imageOf({
  spec: { image },
  targetVersion,
}: Pick<ClusterContext, 'spec' | 'targetVersion'>): string {
  const digest = image.digest === undefined ? '' : `@${image.digest}`;
  return `${image.repository}:${image.tag ?? defaultTag(image, targetVersion)}${digest}`;
}

/**
 * Our image of an etcd version that a release has implemented has the operator's own tag, so that a
 * fix rolls out with the operator. Any other image is tagged by its etcd version.
 */
function defaultTag({ repository, digest }: ResolvedSpec['image'], version: string): string {
  const isOurs = isOurRepository(repository) && followsRelease(version);
  return `v${isOurs && digest === undefined ? RELEASE : version}`;
}
