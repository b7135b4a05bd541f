// Builds a member's PersistentVolumeClaim. It has no owner reference, because deleting the cluster,
// the CRD or the whole chart must not delete data. The planner deletes claims according to the
// retention policy.
import type { PersistentVolumeClaim } from '../api/kube-objects.ts';
import {
  ANNOTATION_CLIENT_SCHEME,
  ANNOTATION_PEER_SCHEME,
  clusterLabels,
  LABEL_CLUSTER_UID,
  LABEL_MEMBER,
} from '../api/labels.ts';
import type { StringMap } from '../api/meta.ts';
import { claimName } from '../api/names.ts';
import { SURFACES, type Surface } from '../api/tls.ts';
import type { ClusterContext } from './context.ts';

/**
 * Argo CD before 3.0 prunes every object without an owner whose label app.kubernetes.io/instance
 * is the name of an Application.
 */
export const NOT_PRUNED: StringMap = {
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
};

/** A port accepts both schemes while TLS is being turned on or off. */
export const SCHEMES = ['http', 'https', 'both'] as const;
export type Scheme = (typeof SCHEMES)[number];

export const SCHEME_MARKS: Readonly<Record<Surface, string>> = {
  client: ANNOTATION_CLIENT_SCHEME,
  peer: ANNOTATION_PEER_SCHEME,
};

/** Outlives the status, for a later cluster that adopts the volume. */
function schemeMarks({ encrypted, opened }: ClusterContext): StringMap {
  return Object.fromEntries(
    SURFACES.map((port) => {
      const scheme = encrypted.includes(port) ? 'https' : 'http';
      return [SCHEME_MARKS[port], opened.includes(port) ? 'both' : scheme];
    }),
  );
}

export function buildClaim(context: ClusterContext, member: string): PersistentVolumeClaim {
  const { size, storageClassName, labels, annotations } = context.spec.storage;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name: claimName(member),
      namespace: context.namespace,
      labels: {
        ...labels,
        ...clusterLabels(context.name, 'member'),
        [LABEL_MEMBER]: member,
        // Distinguishes this cluster's volumes from those of an earlier cluster with the same name.
        [LABEL_CLUSTER_UID]: context.uid,
      },
      annotations: { ...NOT_PRUNED, ...annotations, ...schemeMarks(context) },
    },
    spec: {
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: size } },
      ...(storageClassName === undefined ? {} : { storageClassName }),
    },
  };
}
