// Keeps the Services of spec.service.aliases pointed at the voters. Such a Service outlives the
// EtcdCluster, and has to follow one that is created again with another UID.

import type { Service } from '../../api/kube-objects.ts';
import { LABEL_CLUSTER, LABEL_MEMBER, LABEL_ROLE } from '../../api/labels.ts';
import { clientServiceName, headlessServiceName } from '../../api/names.ts';
import { isTakingOver, takeoverSpecOf } from '../../api/takeover.ts';
import type { Action } from '../../model/action.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { createServices, switchServices } from './kept-services.ts';

export function reconcileAliases(view: ClusterView): readonly Action[] {
  const missing = namesOf(view).filter((name) =>
    seenOf(view).every(({ metadata }) => metadata.name !== name),
  );
  const ours = seenOf(view).filter((service) => leadsHere(view, service));
  return [...switchServices(view, ours), ...createServices(view, missing, 'service.aliases')];
}

export function reportAliases(view: ClusterView): Step | undefined {
  const foreign = seenOf(view).find((service) => !leadsHere(view, service));
  if (foreign === undefined) return undefined;
  const message = `the Service ${foreign.metadata.name} of service.aliases leads elsewhere and is left alone: delete it, or give it the selector of ${clientServiceName(view.context.name)}`;
  return { actions: [], reason: 'NameTaken', message, isMoving: false };
}

/** A takeover decides when its Services are switched, and keeps them itself. */
function namesOf({ cluster, spec, observed, context }: ClusterView): readonly string[] {
  if (isTakingOver(cluster) || observed.aliases === undefined) return [];
  const kept = [
    ...(takeoverSpecOf(cluster).services ?? []),
    clientServiceName(context.name),
    headlessServiceName(context.name),
  ];
  return [...new Set(spec.service.aliases)].filter((name) => !kept.includes(name));
}

function seenOf(view: ClusterView): readonly Service[] {
  const names = namesOf(view);
  return (view.observed.aliases ?? []).filter(({ metadata }) => names.includes(metadata.name));
}

/** Whether it selects the voters of this cluster, or of an earlier one of this name. */
function leadsHere({ context }: ClusterView, { spec: { selector = {} } }: Service): boolean {
  return (
    selector[LABEL_CLUSTER] === context.name &&
    selector[LABEL_ROLE] === 'voter' &&
    selector[LABEL_MEMBER] === undefined
  );
}
