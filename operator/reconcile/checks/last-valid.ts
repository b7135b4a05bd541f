// Maintains status.lastValidSpec. Repairs use it while spec is invalid (api/valid-spec.ts), and
// while the API server refuses the Pod that spec describes.

import type { EtcdClusterSpec, EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { ANNOTATION_CONFIG_HASH } from '../../api/labels.ts';
import { lastValidSpec } from '../../api/valid-spec.ts';
import { validateCluster } from '../../api/validation.ts';
import type { ClusterContext } from '../../specs/context.ts';
import { configHash } from '../../specs/pod.ts';
import type { Step } from '../view/step.ts';
import { type ClusterView, isLeaving } from '../view/view.ts';
import { isPodInvalid } from './pod-dry-run.ts';

/** `pod` and `resources` count as valid once every member has them: a quota may admit only some. */
export function lastValidIn(view: ClusterView): Pick<EtcdClusterStatus, 'lastValidSpec'> {
  const { cluster, observed, wantedConfig } = view;
  const before = lastValidSpec(cluster);
  if (observed.invalidSpec !== undefined || cluster.metadata.deletionTimestamp !== undefined) {
    return before === undefined ? {} : { lastValidSpec: { ...before } };
  }
  const { paused: _, ...spec } = cluster.spec;
  const staying = view.members.filter((member) => !isLeaving(member));
  const isProven =
    staying.length > 0 &&
    staying.every(
      ({ pod }) => pod?.metadata.annotations?.[ANNOTATION_CONFIG_HASH] === wantedConfig,
    );
  const isTaken = isProven || before === undefined || view.clusterId === undefined;
  return { lastValidSpec: isTaken ? spec : withPodOf(spec, before) };
}

function withPodOf<T extends Pick<EtcdClusterSpec, 'pod' | 'resources'>>(
  { pod: _, resources: __, ...rest }: T,
  { pod, resources }: EtcdClusterSpec,
): Omit<T, 'pod' | 'resources'> & Pick<EtcdClusterSpec, 'pod' | 'resources'> {
  return {
    ...rest,
    ...(pod === undefined ? {} : { pod }),
    ...(resources === undefined ? {} : { resources }),
  };
}

/** The context that Pods were built from before spec changed; undefined if they are unaffected. */
export function formerContext(view: ClusterView): ClusterContext | undefined {
  const { cluster, context, spec, wantedConfig } = view;
  const last = lastValidSpec(cluster);
  if (last === undefined || view.clusterId === undefined) return undefined;
  const former = { ...context, spec: { ...withPodOf(spec, last), pod: last.pod ?? {} } };
  if (configHash(former) === wantedConfig) return undefined;
  return validateCluster({ ...cluster, spec: last }).length === 0 ? former : undefined;
}

/** The former context, used for missing Pods while the new Pod is invalid. */
export function fallbackContext(view: ClusterView): ClusterContext | undefined {
  return isPodInvalid(view) ? formerContext(view) : undefined;
}

/**
 * Reports the step as InvalidSpec: even if repairs continue, the cluster does not follow its spec.
 */
export function underInvalidSpec({ observed }: ClusterView, step: Step): Step {
  const { problems, fallback = 'none' } = observed.invalidSpec ?? {};
  if (fallback === 'none' || step.reason === 'Paused') return step;
  const doing = step.reason === 'Converged' ? '' : ` (${step.reason}: ${step.message})`;
  const message = `${problems}; until it is corrected, the operator heals from the last valid spec${doing}`;
  return { ...step, reason: 'InvalidSpec', message, isMoving: false };
}
