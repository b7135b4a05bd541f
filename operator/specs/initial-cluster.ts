// Chooses initial-cluster and initial-cluster-state, which determine whether a member may start on
// an empty volume. etcd reads them only when its data directory is empty:
//
//   seed, before the cluster ID is known    new       itself           makes a new cluster
//   learner, before it has booted           existing  the member list  asks the others and joins
//   any member that has booted (sealed)     existing  itself           finds no peer and exits
//
// The third case keeps a blank volume from voting: a voter that restarted without its log could
// vote twice in a term and forget entries that it acknowledged. If the volume has data, the values
// are ignored.
//
// The values are Pod annotations, which the container reads into its environment at each start. A
// booted member can thus be sealed, and a learner that has not booted can get the current list,
// without recreating the Pod. etcd: server/etcdserver/bootstrap.go (bootstrapExistingClusterNoWALs
// asks every URL but its own).
import { ANNOTATION_INITIAL_CLUSTER, ANNOTATION_INITIAL_CLUSTER_STATE } from '../api/labels.ts';
import type { StringMap } from '../api/meta.ts';
import { type MemberPlace, peerUrl } from '../api/names.ts';

export interface Peer {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

export function seedCluster(place: MemberPlace): StringMap {
  return annotations('new', [selfOf(place)]);
}

export function sealedCluster(place: MemberPlace): StringMap {
  return annotations('existing', [selfOf(place)]);
}

/** `peers` is the live member list, where the member itself has no name yet. */
export function joiningCluster(place: MemberPlace, peers: readonly Peer[]): StringMap {
  const others = peers.filter(({ peerUrls }) => !peerUrls.includes(peerUrl(place)));
  return annotations('existing', [...others, selfOf(place)]);
}

function selfOf(place: MemberPlace): Peer {
  return { name: place.member, peerUrls: [peerUrl(place)] };
}

/** Sorted, so that equal lists produce equal text. */
function annotations(state: 'new' | 'existing', peers: readonly Peer[]): StringMap {
  const pairs = peers.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`));
  return {
    [ANNOTATION_INITIAL_CLUSTER]: pairs.sort().join(','),
    [ANNOTATION_INITIAL_CLUSTER_STATE]: state,
  };
}
