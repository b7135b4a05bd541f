// The life cycle of one EtcdBackup:
//
//    Pending --> Running --> Succeeded --> Deleting --> (gone)
//       ^           |
//       +-----------+--> Failed --> Deleting
//
// Each attempt runs in its own Pod, annotated with the attempt number, so that a restarted operator
// can find it. Only a schedule moves a backup to Deleting. The timeout counts from the creation of
// the backup, so that nothing blocks a schedule for long.

import type { BackupReason } from '../../api/backup-reasons.ts';
import { findCondition, mergeConditions } from '../../api/conditions.ts';
import { type EtcdBackup, timeoutMsOf, validateBackup } from '../../api/etcd-backup.ts';
import type { EtcdBackupStatus } from '../../api/gen/etcd-backup.ts';
import { canonicalJson } from '../../api/hash.ts';
import type { Pod } from '../../api/kube-objects.ts';
import { ANNOTATION_ATTEMPT } from '../../api/labels.ts';
import type { Condition } from '../../api/meta.ts';
import { formatDuration, formatTime, parseTime } from '../../api/time.ts';
import { problemsText } from '../../api/validation.ts';
import { type EventText, normal, warning } from '../../model/action.ts';
import type { BackupAct, BackupStep, ObservedBackups } from '../../model/backups.ts';
import { buildDeleteAgent, buildSaveAgent } from '../../specs/backup-pod.ts';
import { agentEnd, readReport } from './report.ts';

/** Before the second attempt; twice as long before each further one. */
const BACKUP_RETRY_MS = 15_000;

export interface Situation {
  readonly observed: ObservedBackups;
  readonly nowMs: number;
  /** The backup that runs, or is about to. */
  readonly runningName: string | undefined;
}

export function isOver({ status }: EtcdBackup): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** Undefined when there is nothing to do. */
export function stepBackup(situation: Situation, backup: EtcdBackup): BackupStep | undefined {
  if (backup.metadata.deletionTimestamp !== undefined) return undefined;
  if (isOver(backup)) return addReady(situation, backup);
  const pod = podOf(situation.observed, backup);
  if (backup.status?.phase === 'Deleting') return stepDeletion(situation, backup, pod);
  const begun = pod === undefined ? backup : asStarted(backup, pod);
  const ended = pod && evaluateEnd(situation, begun, pod);
  if (ended !== undefined) return ended;
  const late = timeOut(situation, begun, pod);
  if (late !== undefined) return late;
  const problems = validateBackup(backup.spec);
  if (problems.length > 0) return report(situation, backup, 'InvalidSpec', problemsText(problems));
  return pod === undefined ? begin(situation, backup) : follow(situation, begun, pod);
}

/** Adds Ready to a backup that finished under a release without that condition. */
function addReady(situation: Situation, backup: EtcdBackup): BackupStep | undefined {
  const { status = {} } = backup;
  const complete = findCondition(status.conditions, 'Complete');
  if (complete === undefined || findCondition(status.conditions, 'Ready')) return undefined;
  const changed = withStatus(situation, backup, { status, condition: complete });
  return { subject: backup, acts: [], changed, events: [] };
}

/**
 * A backup whose Pod the API server refused has used up an attempt. `started` is the backup as it
 * would have been with that Pod.
 */
export function refuseAttempt(started: EtcdBackup, refusal: string, nowMs: number): BackupStep {
  return fail({ nowMs }, started, { why: refusal, reason: 'WriteRefused' });
}

/** Also checks for a Pod, which an operator may have created just before it crashed. */
export function isSaving(observed: ObservedBackups, backup: EtcdBackup): boolean {
  const { phase } = backup.status ?? {};
  if (phase === 'Running') return true;
  return (phase ?? 'Pending') === 'Pending' && podOf(observed, backup) !== undefined;
}

/** Fills in the status that a crashed operator did not write after creating the Pod. */
function asStarted(backup: EtcdBackup, pod: Pod): EtcdBackup {
  const attempts = attemptOf(pod);
  if (attempts <= (backup.status?.attempts ?? 0)) return backup;
  const startTime = pod.metadata.creationTimestamp ?? '';
  return { ...backup, status: { ...backup.status, phase: 'Running', attempts, startTime } };
}

/** The Pod of the latest attempt. */
function podOf(observed: ObservedBackups, { metadata }: EtcdBackup): Pod | undefined {
  return observed.pods
    .filter((pod) => pod.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid))
    .sort((a, b) => attemptOf(b) - attemptOf(a))[0];
}

function attemptOf({ metadata }: Pod): number {
  return Number(metadata.annotations?.[ANNOTATION_ATTEMPT] ?? 0);
}

function begin(situation: Situation, backup: EtcdBackup): BackupStep | undefined {
  const { observed, nowMs, runningName } = situation;
  const { status, spec, metadata } = backup;
  const { cluster } = observed;
  const attempts = status?.attempts ?? 0;
  // The Pod was lost with its node, or deleted manually.
  if (status?.phase === 'Running') return fail(situation, backup, { why: 'its Pod is gone' });
  if (cluster === undefined) {
    return report(
      situation,
      backup,
      'ClusterMissing',
      `there is no EtcdCluster ${spec.clusterName}`,
    );
  }
  const available = findCondition(cluster.status?.conditions, 'Available');
  // A cluster that the operator cannot observe may still be serving, and needs its backups.
  const mayServe = available?.status === 'True' || available?.reason === 'ReadFailed';
  if (!mayServe || (cluster.status?.endpoints ?? []).length === 0) {
    const message = available?.message ?? 'the EtcdCluster has not started';
    return report(situation, backup, 'ClusterUnavailable', message);
  }
  if (runningName !== undefined && runningName !== metadata.name) {
    return report(situation, backup, 'OtherBackupRunning', `${runningName} is running`);
  }
  const failedMs = parseTime(status?.completionTime) ?? 0;
  // A failure in the future was noted by a clock that was ahead.
  const isRecent = Math.abs(nowMs - failedMs) < BACKUP_RETRY_MS * 2 ** (attempts - 1);
  if (attempts > 0 && isRecent) return undefined;
  const attempt = attempts + 1;
  const pod = buildSaveAgent({ backup, cluster, attempt, image: observed.agentImage });
  const message = `saving ${spec.clusterName}, attempt ${attempt}`;
  return {
    subject: backup,
    acts: [{ kind: 'createAgent', pod }],
    changed: withStatus(situation, backup, {
      status: { ...status, phase: 'Running', attempts: attempt, startTime: formatTime(nowMs) },
      condition: { status: 'False', reason: 'Running', message },
    }),
    events: [normal('BackupStarted', message)],
  };
}

/** Undefined while the container runs, and for an attempt that is already accounted for. */
function evaluateEnd(situation: Situation, backup: EtcdBackup, pod: Pod): BackupStep | undefined {
  const end = agentEnd(pod);
  if (end === undefined || backup.status?.phase !== 'Running') return undefined;
  const result = end.isSuccess ? readReport(end.report) : undefined;
  if (result === undefined) {
    const why = end.isSuccess ? 'its Pod reported no result' : end.report;
    return fail(situation, backup, { why, pod });
  }
  return {
    subject: backup,
    acts: [removal(pod)],
    changed: withStatus(situation, backup, {
      status: {
        ...backup.status,
        ...result,
        phase: 'Succeeded',
        completionTime: formatTime(situation.nowMs),
      },
      condition: { status: 'True', reason: 'Stored', message: `revision ${result.revision}` },
    }),
    events: [normal('BackupStored', `stored ${result.file} at revision ${result.revision}`)],
  };
}

function timeOut(
  situation: Situation,
  backup: EtcdBackup,
  pod: Pod | undefined,
): BackupStep | undefined {
  const { nowMs } = situation;
  const timeoutMs = timeoutMsOf(backup.spec);
  const createdMs = parseTime(backup.metadata.creationTimestamp) ?? nowMs;
  if (nowMs - createdMs <= timeoutMs) return undefined;
  const last = findCondition(backup.status?.conditions, 'Complete')?.message;
  const message = `not stored within ${formatDuration(timeoutMs)}${last ? `: ${last}` : ''}`;
  return {
    subject: backup,
    acts: pod === undefined ? [] : [removal(pod)],
    changed: withStatus(situation, backup, {
      status: { ...backup.status, phase: 'Failed', completionTime: formatTime(nowMs) },
      condition: { status: 'False', reason: 'TimedOut', message },
    }),
    events: [warning('BackupFailed', message)],
  };
}

function follow(situation: Situation, backup: EtcdBackup, pod: Pod): BackupStep | undefined {
  if (pod.metadata.deletionTimestamp !== undefined) return undefined;
  // Its attempt is accounted for; the next one starts when it is gone.
  if (backup.status?.phase !== 'Running') {
    return { subject: backup, acts: [removal(pod)], events: [] };
  }
  const { phase, problem } = pod.status ?? { phase: 'Pending' };
  const message = `${pod.metadata.name} is ${phase}${problem === undefined ? '' : `: ${problem}`}`;
  return report(situation, backup, 'Running', message);
}

interface Failure {
  readonly why: string;
  readonly pod?: Pod;
  /** The reason to report while attempts remain. */
  readonly reason?: BackupReason;
}

/** The Pod of the last attempt stays for its log, unless a sidecar would keep it running. */
function fail(
  time: Pick<Situation, 'nowMs'>,
  backup: EtcdBackup,
  { why, pod, reason = 'AttemptFailed' }: Failure,
): BackupStep {
  const { attempts = 0 } = backup.status ?? {};
  const isLast = attempts >= (backup.spec.attempts ?? 3);
  const message = `attempt ${attempts}: ${why.trim()}`;
  const isKept = isLast && pod?.status?.phase !== 'Running';
  return {
    subject: backup,
    acts: pod === undefined || isKept ? [] : [removal(pod)],
    changed: withStatus(time, backup, {
      status: {
        ...backup.status,
        phase: isLast ? 'Failed' : 'Pending',
        completionTime: formatTime(time.nowMs),
      },
      condition: { status: 'False', reason: isLast ? 'AttemptsExhausted' : reason, message },
    }),
    events: [warning(isLast ? 'BackupFailed' : 'BackupRetried', message)],
  };
}

function removal(pod: Pod): BackupAct {
  return { kind: 'deleteAgent', ...namedOf(pod) };
}

/** Deletes the files of all attempts, then the EtcdBackup, which also deletes its Pod. */
function stepDeletion(
  { observed, nowMs }: Situation,
  backup: EtcdBackup,
  pod: Pod | undefined,
): BackupStep | undefined {
  const step = (acts: readonly BackupAct[], ...events: readonly EventText[]): BackupStep => ({
    subject: backup,
    acts,
    events,
  });
  const attempts = backup.status?.attempts ?? 0;
  const isDeleting = pod !== undefined && attemptOf(pod) > attempts;
  const end = isDeleting ? agentEnd(pod) : undefined;
  if (attempts === 0 || end?.isSuccess === true) {
    const event = normal('BackupDeleted', `deleted the files of ${backup.metadata.name}`);
    return step([{ kind: 'deleteBackup', ...namedOf(backup) }], event);
  }
  if (!isDeleting) {
    const agent = buildDeleteAgent(backup, observed.agentImage, observed.cluster);
    return step([{ kind: 'createAgent', pod: agent }]);
  }
  if (pod.metadata.deletionTimestamp !== undefined || end === undefined) return undefined;
  const sinceMs = parseTime(pod.metadata.creationTimestamp) ?? nowMs;
  if (nowMs - sinceMs < BACKUP_RETRY_MS) return undefined;
  return step(
    [removal(pod)],
    warning('BackupNotDeleted', `${backup.metadata.name}: ${end.report.trim()}`),
  );
}

/** Updates only the conditions. Returns undefined if they are unchanged. */
function report(
  situation: Situation,
  backup: EtcdBackup,
  reason: BackupReason,
  message: string,
): BackupStep | undefined {
  const phase = backup.status?.phase ?? 'Pending';
  const changed = withStatus(situation, backup, {
    status: { ...backup.status, phase },
    condition: { status: 'False', reason, message },
  });
  if (canonicalJson(changed.status) === canonicalJson(backup.status ?? {})) return undefined;
  const isNews = !backup.status?.conditions?.some((condition) => condition.reason === reason);
  const events = isNews ? [normal('Waiting', `${reason}: ${message}`)] : [];
  return { subject: backup, acts: [], changed, events };
}

interface Said {
  readonly status: EtcdBackupStatus;
  readonly condition:
    | Condition
    | {
        readonly status: Condition['status'];
        readonly reason: BackupReason;
        readonly message: string;
      };
}

function withStatus(
  { nowMs }: Pick<Situation, 'nowMs'>,
  backup: EtcdBackup,
  said: Said,
): EtcdBackup {
  // Helm and Flux (kstatus) wait while Ready is False, and fail when Stalled is True.
  const stalled = { ...said.condition, type: 'Stalled', status: 'True' } as const;
  const drafts = [
    ...['Complete', 'Ready'].map((type) => ({ ...said.condition, type })),
    ...(said.status.phase === 'Failed' ? [stalled] : []),
  ];
  const at = { generation: backup.metadata.generation ?? 0, nowMs };
  const conditions = mergeConditions(backup.status?.conditions, drafts, at);
  return { ...backup, status: { ...said.status, conditions } };
}

function namedOf({ metadata }: EtcdBackup | Pod): { readonly name: string; readonly uid: string } {
  return { name: metadata.name, uid: metadata.uid ?? '' };
}
