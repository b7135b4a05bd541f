// Reconciles the labels and annotations of volume claims, including claims that predate the current
// spec.storage or were edited manually. Entries are added and updated but never removed, because
// other tools may have set the same ones.
import type { StringMap } from '../../api/meta.ts';
import { type Action, inChain, normal } from '../../model/action.ts';
import { buildClaim } from '../../specs/pvc.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

export function markClaims(view: ClusterView): readonly Action[] {
  return view.members.flatMap((member) =>
    inChain(`marks of ${member.name}`, markClaim(view, member)),
  );
}

function markClaim({ context }: ClusterView, { name, claim }: MemberView): readonly Action[] {
  if (claim === undefined || claim.metadata.deletionTimestamp !== undefined) return [];
  const wanted = buildClaim(context, name).metadata;
  const labels = missing(wanted.labels, claim.metadata.labels);
  const annotations = missing(wanted.annotations, claim.metadata.annotations);
  const keys = Object.keys({ ...labels, ...annotations });
  if (keys.length === 0) return [];
  const { name: claimName, uid = '' } = claim.metadata;
  const event = normal('VolumeMarked', `set ${keys.join(', ')} of ${claimName}`);
  return [{ kind: 'labelClaim', name: claimName, uid, labels, annotations, event }];
}

function missing(wanted: StringMap = {}, there: StringMap = {}): StringMap {
  return Object.fromEntries(Object.entries(wanted).filter(([key, value]) => there[key] !== value));
}
