// Builds the Pod that turns a survivor into a single-member cluster. etcd applies
// --force-new-cluster at every start, so a restart would remove members that have joined since.
// This Pod's container therefore runs only once, and a normal Pod replaces it.
import type { Pod } from '../api/kube-objects.ts';
import { ANNOTATION_CONFIG_HASH, ANNOTATION_IMAGE } from '../api/labels.ts';

/** Derives the forced Pod from the member's normal Pod. */
export function forcedPod({ metadata, spec, ...pod }: Pod): Pod {
  const {
    [ANNOTATION_CONFIG_HASH]: _,
    [ANNOTATION_IMAGE]: __,
    ...annotations
  } = metadata.annotations ?? {};
  const [etcd] = spec.containers;
  return {
    ...pod,
    // Without the hash and image annotations, since this is not the member's desired Pod.
    metadata: { ...metadata, annotations },
    spec: {
      ...spec,
      restartPolicy: 'Never',
      containers: [{ ...etcd, args: [...etcd.args, '--force-new-cluster'] }],
    },
  };
}

export function isForcedPod({ spec }: Pod): boolean {
  return spec.restartPolicy === 'Never';
}
