// Adopts the volumes that an earlier cluster of the same name has left, as a StatefulSet does, so
// that its clients never meet an empty store. adopt.ts then derives the members from them.
//
// The data holds the members' peer URLs, so they start with the peer scheme that the claims record,
// and encryption.ts then changes it to that of the spec.
import type { PersistentVolumeClaim } from '../../api/kube-objects.ts';
import { ANNOTATION_ADOPTED_FROM, LABEL_CLUSTER_UID, LABEL_RELEASED } from '../../api/labels.ts';
import { memberOfClaim } from '../../api/names.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { hasStarted, SURFACES, type Surface } from '../../api/tls.ts';
import { type Action, normal } from '../../model/action.ts';
import type { Observed } from '../../model/observed.ts';
import type { ClusterContext } from '../../specs/context.ts';
import { SCHEME_MARKS, SCHEMES, type Scheme } from '../../specs/pvc.ts';
import { originsOf } from '../view/identity.ts';
import { ADOPTED_START_MS } from '../view/limits.ts';
import { withSymptom } from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';

type Claims = readonly PersistentVolumeClaim[];

/** Excludes volumes of members that had left that cluster, whose data is stale. */
export function keptVolumes({ claims, cluster }: Observed): Claims {
  return claims.filter((claim) => hasData(claim) && clusterOf(claim) !== cluster.metadata.uid);
}

/** Appended to the Ready message; empty if no volumes were kept. */
export function keptText({ observed }: ClusterView): string {
  const names = keptVolumes(observed).map(({ metadata }) => metadata.name);
  if (names.length === 0) return '';
  return `; volumes of an earlier cluster of this name are kept and not used: ${names.join(', ')}`;
}

/**
 * What the members on the volumes to adopt ran; undefined if there are no such volumes. A port is
 * undefined if its cluster was deleted under release 0.7.0 or earlier, which recorded nothing.
 */
export function keptSchemes(observed: Observed): Record<Surface, Scheme | undefined> | undefined {
  const kept = adoptable(observed);
  if (kept.length === 0) return undefined;
  return { client: schemeOf(kept, 'client'), peer: schemeOf(kept, 'peer') };
}

/**
 * Up to release 0.7.0, which recorded nothing, a spec without tls.peer meant plain text. This must
 * be written down before that section is filled in.
 */
export function recordPlainPeers({ observed, cluster }: ClusterView): Step | undefined {
  const ran = keptSchemes(observed);
  if (ran === undefined || (ran.peer ?? cluster.spec.tls?.peer) !== undefined) return undefined;
  const annotations = { [SCHEME_MARKS.peer]: 'http' };
  const actions = adoptable(observed).map(({ metadata: { name, uid = '' } }): Action => {
    const event = normal('VolumeMarked', `set ${SCHEME_MARKS.peer} of ${name}`);
    return { kind: 'labelClaim', name, uid, labels: {}, annotations, event };
  });
  return { actions, reason: 'Creating', message: 'found the volumes of an earlier cluster' };
}

/** Opens the peer port to both schemes for volumes that were left in the middle of a switch. */
export function withKeptSwitch(observed: Observed, nowMs: number): Observed {
  const { cluster } = observed;
  const isDue = cluster.status?.opened === undefined && hasPeerCertificates(observed);
  if (!isDue || peerSchemeToStart(observed) !== 'both') return observed;
  const opened = { ports: ['peer'], since: formatTime(nowMs) } as const;
  return { ...observed, cluster: { ...cluster, status: { ...cluster.status, opened } } };
}

export function withKeptPeerScheme(context: ClusterContext, observed: Observed): ClusterContext {
  const scheme = peerSchemeToStart(observed);
  if (scheme === undefined || scheme === 'both' || !hasPeerCertificates(observed)) return context;
  const encrypted = SURFACES.filter((port) =>
    port === 'peer' ? scheme === 'https' : context.encrypted.includes(port),
  );
  return { ...context, encrypted };
}

export function adoptVolumes(view: ClusterView): Step | undefined {
  const kept = adoptable(view.observed);
  if (kept.length === 0) return undefined;
  const clusters = new Set(kept.map(clusterOf));
  if (clusters.size > 1) {
    const sets = [...clusters].map((uid = '') => {
      const own = kept.filter((claim) => clusterOf(claim) === uid);
      const [created] = own.map(({ metadata }) => metadata.creationTimestamp).sort();
      const names = own.map(({ metadata }) => metadata.name).join(', ');
      return `created ${created}: ${names} (kubectl delete ${claimsOf(view, uid)})`;
    });
    const message = `volumes of several earlier clusters exist; delete all but one set. Oldest first: ${sets.sort().join('; ')}`;
    return { actions: [], reason: 'VolumesAmbiguous', message, isMoving: false };
  }
  if ((schemeOf(kept, 'peer') ?? 'http') !== 'http' && !hasPeerCertificates(view.observed)) {
    const message =
      'the members on the kept volumes call each other with TLS, and need certificates to start: set tls.peer.auto to true. With tls.peer.enabled false, they then change to plain text';
    return { actions: [], reason: 'Creating', message, isMoving: false };
  }
  const actions = kept.map((claim): Action => {
    const { name, uid = '' } = claim.metadata;
    const labels = { [LABEL_CLUSTER_UID]: view.context.uid };
    const annotations = { [ANNOTATION_ADOPTED_FROM]: clusterOf(claim) ?? '' };
    const event = normal('VolumeAdopted', `took over ${name} of an earlier cluster`);
    return { kind: 'labelClaim', name, uid, labels, annotations, event };
  });
  return { actions, reason: 'Creating', message: `taking over ${kept.length} volumes` };
}

/** Names what the members on adopted volumes need, since the operator cannot see inside those. */
export function awaitAdopted(view: ClusterView): Step | undefined {
  const { members, observed, context, nowMs } = view;
  const [member] = members;
  if (member === undefined || originsOf(observed).size === 0) return undefined;
  const sinceMs = parseTime(member.object.metadata.creationTimestamp) ?? nowMs;
  if (nowMs - sinceMs < ADOPTED_START_MS) return undefined;
  const claims = claimsOf(view, context.uid);
  const other = context.encrypted.includes('peer') ? 'http' : 'https';
  const message =
    `waiting for ${withSymptom(view, member)}. The earlier cluster of this name needs a majority of its volumes, and the version that it had. ` +
    `If its peers used ${other}, delete this EtcdCluster, run "kubectl annotate --overwrite ${claims} ${SCHEME_MARKS.peer}=${other}", and apply it again. ` +
    `To start empty instead, delete this EtcdCluster, then the volumes (kubectl delete ${claims})`;
  return { actions: [], reason: 'Creating', message };
}

/**
 * A cluster whose status was lost has no ID either. With members or volumes of its own, it only
 * completes an adoption that was interrupted.
 */
function adoptable(observed: Observed): Claims {
  const { cluster, members, memberList } = observed;
  if (cluster.status?.clusterID !== undefined || !startsFromVolumes(observed)) return [];
  const isNew = members.length + ownVolumes(observed).length === 0 && memberList.kind !== 'known';
  const origins = originsOf(observed);
  return keptVolumes(observed).filter((claim) => isNew || origins.has(clusterOf(claim) ?? ''));
}

function startsFromVolumes({ cluster: { spec, status } }: Observed): boolean {
  const source = spec.bootstrap?.restore ?? spec.bootstrap?.takeover ?? status?.restoring;
  return source === undefined && (spec.storage?.medium ?? 'Disk') === 'Disk';
}

/** Undefined once the status holds the scheme. */
function peerSchemeToStart(observed: Observed): Scheme | undefined {
  if (hasStarted(observed.cluster.status) || !startsFromVolumes(observed)) return undefined;
  const kept = adoptable(observed);
  const isAmbiguous = new Set(kept.map(clusterOf)).size > 1;
  return isAmbiguous ? undefined : schemeOf([...kept, ...ownVolumes(observed)], 'peer');
}

/** The claims differ if their cluster was deleted while they were being marked. */
function schemeOf(claims: Claims, port: Surface): Scheme | undefined {
  const recorded = SCHEMES.filter((scheme) =>
    claims.some(({ metadata }) => metadata.annotations?.[SCHEME_MARKS[port]] === scheme),
  );
  return recorded.length > 1 ? 'both' : recorded[0];
}

function hasPeerCertificates({ cluster }: Observed): boolean {
  const { auto, secretRef, certManager } = cluster.spec.tls?.peer ?? {};
  return auto === true || (secretRef ?? certManager) !== undefined;
}

function ownVolumes({ claims, cluster }: Observed): Claims {
  return claims.filter((claim) => hasData(claim) && clusterOf(claim) === cluster.metadata.uid);
}

function hasData({ metadata }: PersistentVolumeClaim): boolean {
  const { labels = {}, deletionTimestamp } = metadata;
  const isUsed = LABEL_CLUSTER_UID in labels && !(LABEL_RELEASED in labels);
  return isUsed && deletionTimestamp === undefined && memberOfClaim(metadata) !== undefined;
}

export function clusterOf({ metadata }: PersistentVolumeClaim): string | undefined {
  return metadata.labels?.[LABEL_CLUSTER_UID];
}

/** The arguments of kubectl that select the claims of one cluster. */
function claimsOf({ context }: ClusterView, clusterUid: string): string {
  return `pvc -n ${context.namespace} -l ${LABEL_CLUSTER_UID}=${clusterUid}`;
}
