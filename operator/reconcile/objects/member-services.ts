// Reconciles per-member Services (spec.memberServices).
import type { Service } from '../../api/kube-objects.ts';
import { type Action, inChain, normal } from '../../model/action.ts';
import { buildMemberService } from '../../specs/member-service.ts';
import type { ClusterView } from '../view/view.ts';

/** Returns the actions that bring a Service to its desired state. */
type Keep = (wanted: Service, seen: Service | undefined) => readonly Action[];

export function reconcileMemberServices(view: ClusterView, keep: Keep): readonly Action[] {
  const seen = new Map(
    view.observed.memberServices.map((service) => [service.metadata.name, service]),
  );
  const kept = view.members.flatMap(({ name }) => {
    const wanted = buildMemberService(view.context, name);
    if (wanted === undefined) return [];
    const service = seen.get(name);
    seen.delete(name);
    return inChain(`service of ${name}`, keep(wanted, service));
  });
  return [...kept, ...[...seen.values()].flatMap(drop)];
}

function drop({ metadata: { name, uid = '', deletionTimestamp } }: Service): readonly Action[] {
  if (deletionTimestamp !== undefined) return [];
  const event = normal('ServiceDeleted', `deleted the Service ${name}`);
  return inChain(`service of ${name}`, [{ kind: 'deleteService', name, uid, event }]);
}
