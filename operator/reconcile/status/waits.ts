// Reports every retry or wait within a minute, in the Progressing condition with the last error,
// and in an Event. Waits are derived from the finished status, so no concern can forget to report
// its own.

import { findCondition, mergeConditions } from '../../api/conditions.ts';
import type { EtcdCluster, EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { fingerprint } from '../../api/hash.ts';
import { MESSAGE_LENGTH_MAX } from '../../api/limits.ts';
import type { Condition } from '../../api/meta.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import { notGrown } from '../storage/volume-expansion.ts';
import { growthErrors, lastErrors } from '../view/failures.ts';
import { CONDITION_AGE_MS_MAX, WAIT_REMINDER_MS, WAIT_REPORT_MS } from '../view/limits.ts';
import { withSymptom } from '../view/pod-problems.ts';
import type { ClusterView } from '../view/view.ts';

/** For each condition, the status that indicates a problem. */
const TROUBLED: Readonly<Record<string, Condition['status']>> = {
  Applied: 'False',
  Degraded: 'True',
  Secured: 'False',
  Authenticated: 'False',
  Archived: 'False',
};

export interface Reported {
  readonly status: EtcdClusterStatus;
  readonly actions: readonly Action[];
}

/** `wanted` holds all actions of the plan, including deferred ones. */
export function reportWait(
  view: ClusterView,
  status: EtcdClusterStatus,
  wanted: readonly Action[],
): Reported {
  const { cluster, observed, nowMs } = view;
  const { conditions = [] } = status;
  const progress = findCondition(conditions, 'Progressing');
  if (progress === undefined || progress.reason === 'Paused') return { status, actions: [] };
  // A cluster scaled to zero is not expected to archive.
  const isAsleep = findCondition(conditions, 'Available')?.reason === 'ScaledToZero';
  const troubles = conditions
    .filter(({ type, status: is }) => TROUBLED[type] === is && !(isAsleep && type === 'Archived'))
    // The spec asks for an open port, so nothing is awaited.
    .filter(({ reason }) => reason !== 'PortOpen');
  const rotation = findCondition(conditions, 'RotatingAuthorities') ?? [];
  const open = [progress.reason === 'Converged' ? [] : progress, troubles, rotation].flat();
  const isNotGrown = notGrown(view).length > 0;
  const errors = [
    ...lastErrors(observed.outcomes, wanted),
    ...(isNotGrown ? growthErrors(observed.outcomes) : []),
  ];
  const leftovers = leftoversOf(view);
  if (open.length + errors.length + leftovers.length === 0) return { status, actions: [] };

  const waiting = cluster.status?.waiting ?? { since: formatTime(nowMs) };
  const ageMs = (time: string): number => nowMs - (parseTime(time) ?? 0);
  if (ageMs(waiting.since) < WAIT_REPORT_MS) return { status: { ...status, waiting }, actions: [] };

  const causes = [...errors, ...silences(view)].join(', ');
  const details = [...leftovers, ...(causes === '' ? [] : [`last error: ${causes}`])];
  const message = [progress.message, ...details].join('; ').slice(0, MESSAGE_LENGTH_MAX);
  const updated = conditions.map((each) => (each === progress ? { ...each, message } : each));
  const lines = open.map(({ reason, message: words }) => `${reason}: ${words}`);
  const text = [...new Set([...lines.slice(0, 1), ...details, ...lines.slice(1)])].join('; ');
  // A countdown or a growing index is the same wait.
  const digest = fingerprint(text.replace(/\d+[ms]?/g, ''));
  const pauseMs = digest === waiting.digest ? WAIT_REMINDER_MS : WAIT_REPORT_MS;
  if (waiting.reportedAt !== undefined && ageMs(waiting.reportedAt) < pauseMs) {
    return { status: { ...status, conditions: updated, waiting }, actions: [] };
  }
  const event = (troubles.length + errors.length > 0 ? warning : normal)('Waiting', text);
  const reported = { since: waiting.since, reportedAt: formatTime(nowMs), digest };
  return {
    status: { ...status, conditions: updated, waiting: reported },
    actions: [{ kind: 'recordEvent', event }],
  };
}

/** Why members that have a Pod do not answer. */
function silences({ members, observed }: ClusterView): readonly string[] {
  return members.flatMap(({ name, object, pod }) => {
    const result = observed.statuses.get(name);
    const isExpected = pod !== undefined && object.status?.removed !== true;
    return isExpected && result?.kind === 'failed' ? `${name}: ${result.message}` : [];
  });
}

/** Terminating Pods and volumes of removed members. They block nothing, so no step reports them. */
function leftoversOf(view: ClusterView): readonly string[] {
  return view.members.flatMap((member) => {
    const { object, pod, claim } = member;
    if (object.status?.removed !== true) return [];
    if (pod?.metadata.deletionTimestamp !== undefined) {
      return `the Pod of the removed member ${withSymptom(view, member)} is terminating: if its node is permanently gone, delete the Node`;
    }
    if (claim?.metadata.deletionTimestamp === undefined) return [];
    return `${claim.metadata.name} of a removed member is terminating: check its finalizers`;
  });
}

/** The status of a cluster whose objects cannot be read. Its conditions soon turn Unknown. */
export function unobservedStatus(
  { metadata, status = {} }: EtcdCluster,
  message: string,
  nowMs: number,
): EtcdClusterStatus {
  const { conditions = [] } = status;
  const draft = { type: 'Progressing', status: 'False', reason: 'ReadFailed', message } as const;
  const at = { generation: metadata.generation ?? 0, nowMs };
  const waiting = status.waiting ?? { since: formatTime(nowMs) };
  const others = conditions.filter(({ type }) => type !== draft.type);
  const unknown = others.map(({ type }) => ({ ...draft, type, status: 'Unknown' as const }));
  const isOld = nowMs - (parseTime(waiting.since) ?? 0) >= CONDITION_AGE_MS_MAX;
  const kept = isOld ? mergeConditions(conditions, unknown, at) : others;
  return { ...status, waiting, conditions: [...kept, ...mergeConditions(conditions, [draft], at)] };
}
