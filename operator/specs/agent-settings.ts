// Resources, placement and security of the containers that run etcd-ts-backup. Each level overrides
// the one before: the members' settings, spec.backupPods of the cluster, the EtcdBackup.

import { INHERITED_POD_FIELDS } from '../api/backup-pod-schema.ts';
import type { EtcdClusterSpec } from '../api/etcd-cluster.ts';
import type { PassedOn } from '../api/kube-objects.ts';
import type { StringMap } from '../api/meta.ts';
import { recordOf } from '../api/pod-rules.ts';
import { parseAmount } from '../api/quantity.ts';
import { AGENT_RESOURCES } from './limits.ts';
import { CONTAINER_SECURITY, POD_SECURITY } from './security.ts';

export type AgentOverrides = NonNullable<EtcdClusterSpec['backupPods']>;
type PodSettings = NonNullable<AgentOverrides['pod']>;

type Inherited = Pick<EtcdClusterSpec, 'pod' | 'resources' | 'image' | 'backupPods'>;

export interface AgentSettings {
  readonly labels: StringMap;
  readonly annotations: StringMap;
  /** Fields of the Pod's spec. */
  readonly pod: PassedOn;
  /** Undefined when no level sets any. */
  readonly resources: PassedOn | undefined;
  readonly env: readonly PassedOn[];
  readonly containerSecurity: PassedOn;
}

export function agentSettings(cluster: Inherited, own: AgentOverrides = {}): AgentSettings {
  const levels = [inheritedPod(cluster), cluster.backupPods?.pod ?? {}, own.pod ?? {}];
  const merged = <T extends object>(read: (level: PodSettings) => T | undefined): T =>
    Object.assign({}, ...levels.map(read));
  const last = merged((level) => level);
  const fields = [...INHERITED_POD_FIELDS, 'affinity' as const].filter(
    (name) => last[name] !== undefined,
  );
  const { pullSecrets = [] } = cluster.image ?? {};
  return {
    labels: merged(({ labels }) => labels),
    annotations: merged(({ annotations }) => annotations),
    pod: {
      ...Object.fromEntries(fields.map((name) => [name, last[name]])),
      ...(pullSecrets.length === 0 ? {} : { imagePullSecrets: pullSecrets }),
      securityContext: { ...POD_SECURITY, ...merged(({ securityContext }) => securityContext) },
    },
    resources: own.resources ?? cluster.backupPods?.resources ?? inheritedResources(cluster),
    env: last.env ?? [],
    containerSecurity: {
      ...CONTAINER_SECURITY,
      ...merged(({ containerSecurityContext }) => containerSecurityContext),
    },
  };
}

/**
 * Rules that keep members apart would keep this Pod off every node that has a member, so neither
 * they nor the labels that they select by are inherited.
 */
function inheritedPod({ pod = {} }: Inherited): PodSettings {
  const { affinity = {}, labels = {}, env: _, ...rest } = pod;
  const { nodeAffinity, podAntiAffinity } = affinity;
  const repelled = JSON.stringify(
    recordOf(podAntiAffinity)['requiredDuringSchedulingIgnoredDuringExecution'] ?? [],
  );
  const kept = Object.entries(labels).filter(([key]) => !repelled.includes(JSON.stringify(key)));
  return {
    ...rest,
    labels: Object.fromEntries(kept),
    ...(nodeAffinity === undefined ? {} : { affinity: { nodeAffinity } }),
  };
}

/** CPU and memory only: a member's limit on ephemeral storage has no room for a snapshot. */
function inheritedResources({ resources }: Inherited): PassedOn | undefined {
  if (resources === undefined) return undefined;
  const of = (kind: string): PassedOn =>
    Object.fromEntries(
      Object.entries(recordOf(resources[kind])).filter(([name]) => name in AGENT_RESOURCES),
    );
  return { requests: of('requests'), limits: of('limits') };
}

/**
 * A ResourceQuota refuses a container that lacks a value it counts, so all four are always set. A
 * default never puts a request above its limit.
 */
export function withDefaultResources(resources: PassedOn = {}): PassedOn {
  const requests = { ...recordOf(resources['requests']) };
  const limits = { ...recordOf(resources['limits']) };
  for (const [name, { request, limit }] of Object.entries(AGENT_RESOURCES)) {
    limits[name] ??= isAbove(requests[name], limit) ? requests[name] : limit;
    requests[name] ??= isAbove(request, limits[name]) ? limits[name] : request;
  }
  return { requests, limits };
}

function isAbove(one: unknown, other: unknown): boolean {
  return one !== undefined && parseAmount(String(one)) > parseAmount(String(other));
}
