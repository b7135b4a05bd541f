// Determines the owner of an object whose name the operator needs. Manual edits can remove labels
// and owner references, so field managers are checked too. Unless its owner or its field managers
// show an object to be the operator's, it is foreign and never written to.

import { API_VERSION } from '../api/etcd-cluster.ts';
import {
  ANNOTATION_APPLIED_HASH,
  clusterLabels,
  LABEL_CLUSTER,
  LABEL_CLUSTER_UID,
} from '../api/labels.ts';
import { FIELD_MANAGER } from '../api/names.ts';
import type { Owners } from '../model/secrets.ts';
import { isJson, type Json, listAt, recordAt, textAt } from './decode.ts';
import { FOREIGN, KubeError } from './kube-error.ts';
import type { KubeObject } from './resource.ts';
import { usernamesIn } from './usernames.ts';

/** Whether the operator created `found`, as `wanted` or for a deleted cluster of the same name. */
export function isOwn(found: Json, wanted: KubeObject): boolean {
  const owner = controllerOf(found);
  const ours = wanted.metadata.ownerReferences?.find(({ controller }) => controller === true);
  if (owner !== undefined) {
    if (owner['uid'] === ours?.uid) return true;
    // Cluster names are unique, so an owner with the same name and another UID has been deleted.
    const isEarlier =
      ours !== undefined &&
      owner['kind'] === ours.kind &&
      owner['apiVersion'] === API_VERSION &&
      owner['name'] === ours.name;
    return isEarlier && writersOf(found).includes(FIELD_MANAGER);
  }
  // A backup tool restores objects under its own field manager, and without their owner.
  const isApplied = ANNOTATION_APPLIED_HASH in recordAt(found, 'metadata', 'annotations');
  if (ours !== undefined && isApplied && isOrphanOf(found, ours.name)) return true;
  // Volumes have no owner reference, but a cluster UID label.
  const clusterUid = textAt(recordAt(found, 'metadata', 'labels'), LABEL_CLUSTER_UID);
  const isOfOther = clusterUid !== undefined && clusterUid !== clusterUidOf(wanted);
  return !isOfOther && writersOf(found).includes(FIELD_MANAGER);
}

/** True if the object has no owner, and has the operator's labels for this cluster. */
export function isOrphanOf(found: Json, cluster: string): boolean {
  const [labels, ours] = [recordAt(found, 'metadata', 'labels'), clusterLabels(cluster, '')];
  const marks = [LABEL_CLUSTER, 'app.kubernetes.io/managed-by'];
  return controllerOf(found) === undefined && marks.every((key) => labels[key] === ours[key]);
}

/** Whether a Secret is an operator's and has lost its cluster, its claims, and its usernames. */
export function ownersOf(raw: unknown): Owners {
  const cluster = textAt(recordAt(raw, 'metadata', 'labels'), LABEL_CLUSTER);
  const claimUids = listAt(recordAt(raw, 'metadata'), 'ownerReferences')
    .filter(({ kind }) => kind === 'PersistentVolumeClaim')
    .map(({ uid }) => String(uid));
  const isOrphan = cluster !== undefined && isOrphanOf(recordAt(raw), cluster);
  const usernames = usernamesIn(raw);
  return {
    ...(isOrphan && { isOrphan }),
    ...(claimUids.length > 0 && { claimUids }),
    ...(usernames.length > 0 && { usernames }),
  };
}

/** An error that names the object's owner. It is not a conflict, since a retry would not help. */
export function foreignError(found: Json, { kind, metadata }: KubeObject): KubeError {
  const owner = controllerOf(found);
  const writer = writersOf(found)[0];
  const whose =
    owner !== undefined
      ? `it belongs to ${String(owner['kind'])} ${String(owner['name'])}`
      : `it was created by ${writer ?? 'another client'}`;
  const message = `${kind} ${metadata.name} is not this cluster's and is left alone: ${whose}`;
  return new KubeError(message, { status: 409, reason: FOREIGN });
}

/** The labels and owner references that `found` has lost, or undefined if none. */
export function lostMarks(found: Json, { metadata }: KubeObject): Json | undefined {
  const labels = recordAt(found, 'metadata', 'labels');
  const lost = Object.entries(metadata.labels ?? {}).filter(
    ([key, value]) => labels[key] !== value,
  );
  const owners = listAt(recordAt(found, 'metadata'), 'ownerReferences');
  const ours = metadata.ownerReferences ?? [];
  const isOwned = ours.every(({ uid }) => owners.some((owner) => owner['uid'] === uid));
  if (lost.length === 0 && isOwned) return undefined;
  return {
    ...(lost.length === 0 ? {} : { labels: Object.fromEntries(lost) }),
    ...(isOwned ? {} : { ownerReferences: [...owners, ...ours] }),
  };
}

/**
 * A merge patch that removes the keys of `found` that `wanted` lacks. Used only for selectors: an
 * added key changes what they select, and an old API server keeps it during an apply.
 */
export function surplusOf(wanted: Json, found: Json): Json | undefined {
  const patch: Record<string, unknown> = {};
  for (const key of Object.keys(found)) {
    const change = isJson(wanted[key]) ? surplusOf(wanted[key], recordAt(found, key)) : null;
    if (wanted[key] === undefined || isJson(change)) patch[key] = change;
  }
  return Object.keys(patch).length === 0 ? undefined : patch;
}

function controllerOf(object: Json): Json | undefined {
  const owners = listAt(recordAt(object, 'metadata'), 'ownerReferences');
  return owners.find(({ controller }) => controller === true);
}

function clusterUidOf({ metadata }: KubeObject): string | undefined {
  return metadata.labels?.[LABEL_CLUSTER_UID];
}

/** The managers that have set fields of the spec. */
function writersOf(object: Json): readonly string[] {
  return listAt(recordAt(object, 'metadata'), 'managedFields')
    .filter((entry) => 'f:spec' in recordAt(entry, 'fieldsV1'))
    .flatMap((entry) => textAt(entry, 'manager') ?? []);
}
