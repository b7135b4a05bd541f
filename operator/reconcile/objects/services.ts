// Reconciles the Services and the disruption budget. Field ownership reveals changes by other
// writers (field-ownership.ts), whose additions are left alone. The applied hash reveals changes to
// the desired state, including removed fields (specs/applied-hash.ts).

import { canonicalJson } from '../../api/hash.ts';
import type { PodDisruptionBudget, Service } from '../../api/kube-objects.ts';
import { ANNOTATION_APPLIED_HASH, LABEL_CLUSTER_UID } from '../../api/labels.ts';
import type { ObjectMeta, StringMap } from '../../api/meta.ts';
import { type Action, type EventText, inChain, normal, warning } from '../../model/action.ts';
import { withAppliedHash } from '../../specs/applied-hash.ts';
import { buildClientService } from '../../specs/client-service.ts';
import { buildHeadlessService } from '../../specs/headless-service.ts';
import { buildBudget } from '../../specs/pdb.ts';
import { continuedPods } from '../view/ownership.ts';
import { votersOf } from '../view/source.ts';
import type { ClusterView } from '../view/view.ts';
import { lostFields } from './field-ownership.ts';
import { reconcileMemberServices } from './member-services.ts';

export function reconcileServices(view: ClusterView): readonly Action[] {
  const { context, observed } = view;
  const keep = (built: Service, seen: Service | undefined): readonly Action[] => {
    const selector = narrowed(view, built.spec.selector, seen?.spec.selector);
    if (selector === undefined) return reconcileService(built, seen);
    return reconcileService(withAppliedHash({ ...built, spec: { ...built.spec, selector } }), seen);
  };
  return [
    ...inChain('peers', keep(buildHeadlessService(context), observed.headlessService)),
    ...inChain('client', keep(buildClientService(context), observed.clientService)),
    ...reconcileMemberServices(view, reconcileService),
    ...inChain('budget', reconcileBudget(view)),
  ];
}

/**
 * The selector with the UID of the cluster, so that it never matches Pods of another cluster of
 * this name. Undefined while it would lose Pods that an older operator created without that label;
 * pods.ts adds it to them as they run.
 */
function narrowed(
  { context, observed }: ClusterView,
  selector: StringMap,
  seen: StringMap | undefined,
): StringMap | undefined {
  const isLabelled = continuedPods(observed).every(
    ({ metadata }) =>
      metadata.labels?.[LABEL_CLUSTER_UID] === context.uid ||
      metadata.deletionTimestamp !== undefined,
  );
  const isNarrow = isLabelled || seen?.[LABEL_CLUSTER_UID] === context.uid;
  return isNarrow ? { ...selector, [LABEL_CLUSTER_UID]: context.uid } : undefined;
}

function reconcileService(wanted: Service, seen: Service | undefined): readonly Action[] {
  const { name } = wanted.metadata;
  const event = eventOf(`Service ${name}`, wanted, seen);
  if (event === undefined) return [];
  const refusal = warning('WriteRefused', `the Service ${name} was not written`);
  return [{ kind: 'applyService', service: wanted, event, refusal }];
}

function reconcileBudget(view: ClusterView): readonly Action[] {
  const { observed, spec, context, list } = view;
  const seen = observed.budget;
  if (!spec.budgetEnabled) return seen === undefined ? [] : [dropBudget(seen)];
  // minAvailable comes from the live member list. Without a list, keep the last value.
  if (!observed.hasPolicyApi || list === undefined || view.clusterId === undefined) return [];
  // While the source of a takeover has the majority, one of our voters can be spared.
  const own = view.counts.voters - votersOf(view.source).length;
  const floor = 2 * own < view.counts.voters ? Math.max(own - 1, 0) : undefined;
  const built = buildBudget(context, view.counts.voters, floor);
  const matchLabels = narrowed(
    view,
    built.spec.selector.matchLabels,
    seen?.spec.selector?.matchLabels,
  );
  const wanted =
    matchLabels === undefined
      ? built
      : withAppliedHash({ ...built, spec: { ...built.spec, selector: { matchLabels } } });
  // An API server before 1.27 drops unhealthyPodEvictionPolicy, which would be reapplied forever.
  const { unhealthyPodEvictionPolicy: _, ...known } = wanted.spec;
  const event = eventOf(
    `PodDisruptionBudget ${wanted.metadata.name}`,
    { ...wanted, spec: known },
    seen,
  );
  if (event === undefined) return [];
  const refusal = warning('WriteRefused', 'the PodDisruptionBudget was not written');
  const notice =
    event.reason === 'ObjectRestored'
      ? event
      : normal('BudgetApplied', `drains leave at least ${wanted.spec.minAvailable} voters`);
  return [{ kind: 'applyBudget', budget: wanted, event: notice, refusal }];
}

interface Applied {
  readonly metadata: ObjectMeta;
  readonly spec: { readonly selector: object };
}

/** The event for applying `wanted`, or undefined if `seen` is up to date. */
function eventOf(what: string, wanted: Applied, seen: Applied | undefined): EventText | undefined {
  const hashOf = ({ metadata }: Applied): string | undefined =>
    metadata.annotations?.[ANNOTATION_APPLIED_HASH];
  if (seen === undefined) return normal('ServiceApplied', `created ${what}`);
  if (hashOf(wanted) !== hashOf(seen)) return normal('ServiceApplied', `changed ${what}`);
  const lost = lostFields(wanted, seen);
  // Adding a key to a selector changes its meaning without changing field ownership.
  const isSelecting = canonicalJson(wanted.spec.selector) === canonicalJson(seen.spec.selector);
  if (lost.length === 0 && !isSelecting) lost.push({ field: 'spec.selector' });
  if (lost.length === 0) return undefined;
  const changes = lost.map(({ field, manager }) =>
    manager === undefined ? field : `${field} (set by ${manager})`,
  );
  return warning('ObjectRestored', `restored ${what}, which was changed: ${changes.join(', ')}`);
}

function dropBudget({ metadata: { name, uid = '' } }: PodDisruptionBudget): Action {
  return { kind: 'deleteBudget', name, uid, event: normal('BudgetDeleted', `deleted ${name}`) };
}
