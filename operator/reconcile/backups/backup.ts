// Owns the way of one EtcdBackup:
//
//    Pending --> Running --> Succeeded --> Deleting --> (gone)
//       ^           |
//       +-----------+--> Failed --> Deleting
//
// Each attempt is a Pod of its own, which is written down with the attempt's number, so that an
// operator that dies in between finds what it began. Only a schedule moves a backup to Deleting.

import type { BackupReason } from '../../api/backup-reasons.ts';
import { findCondition, mergeConditions } from '../../api/conditions.ts';
import { type EtcdBackup, validateBackup } from '../../api/etcd-backup.ts';
import type { EtcdBackupStatus } from '../../api/gen/etcd-backup.ts';
import { canonicalJson } from '../../api/hash.ts';
import type { Pod } from '../../api/kube-objects.ts';
import { ANNOTATION_ATTEMPT } from '../../api/labels.ts';
import type { Condition } from '../../api/meta.ts';
import { formatDuration, formatTime, parseDuration, parseTime } from '../../api/time.ts';
import { problemsText } from '../../api/validation.ts';
import { type EventText, normal, warning } from '../../model/action.ts';
import type { BackupAct, BackupStep, ObservedBackups } from '../../model/backups.ts';
import { buildDeleteAgent, buildSaveAgent } from '../../specs/backup-pod.ts';
import { BACKUP_RETRY_MS } from '../limits.ts';
import { readReport } from './report.ts';

export interface Situation {
  readonly observed: ObservedBackups;
  readonly nowMs: number;
  /** The backup that runs, or is about to. */
  readonly runningName: string | undefined;
}

/** Nothing more is done about it by itself. */
export function isOver({ status }: EtcdBackup): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** Undefined when there is nothing to do. */
export function stepBackup(situation: Situation, backup: EtcdBackup): BackupStep | undefined {
  if (backup.metadata.deletionTimestamp !== undefined || isOver(backup)) return undefined;
  const pod = podOf(situation.observed, backup);
  if (backup.status?.phase === 'Deleting') return stepDeletion(situation, backup, pod);
  const problems = validateBackup(backup.spec);
  if (problems.length > 0) return say(situation, backup, 'InvalidSpec', problemsText(problems));
  return pod === undefined
    ? begin(situation, backup)
    : follow(situation, asBegun(backup, pod), pod);
}

/** By its status, or by a Pod that was created just before an operator died. */
export function isSaving(observed: ObservedBackups, backup: EtcdBackup): boolean {
  const { phase } = backup.status ?? {};
  if (phase === 'Running') return true;
  return (phase ?? 'Pending') === 'Pending' && podOf(observed, backup) !== undefined;
}

/** What an operator that died did not come to write. */
function asBegun(backup: EtcdBackup, pod: Pod): EtcdBackup {
  const attempts = attemptOf(pod);
  if (attempts <= (backup.status?.attempts ?? 0)) return backup;
  const startTime = pod.metadata.creationTimestamp ?? '';
  return { ...backup, status: { ...backup.status, phase: 'Running', attempts, startTime } };
}

/** The one of the last attempt. */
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
  // Its Pod was there and is gone: with its node, or by hand.
  if (status?.phase === 'Running') return fail(situation, backup, 'its Pod is gone', []);
  if (cluster === undefined) {
    return say(situation, backup, 'ClusterMissing', `there is no EtcdCluster ${spec.clusterName}`);
  }
  const available = findCondition(cluster.status?.conditions, 'Available');
  if (available?.status !== 'True' || (cluster.status?.endpoints ?? []).length === 0) {
    const message = available?.message ?? 'the EtcdCluster has not started';
    return say(situation, backup, 'ClusterUnavailable', message);
  }
  if (runningName !== undefined && runningName !== metadata.name) {
    return say(situation, backup, 'OtherBackupRunning', `${runningName} is running`);
  }
  const failedMs = parseTime(status?.completionTime) ?? 0;
  if (attempts > 0 && nowMs < failedMs + BACKUP_RETRY_MS * 2 ** (attempts - 1)) return undefined;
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

function follow(situation: Situation, backup: EtcdBackup, pod: Pod): BackupStep | undefined {
  const { phase, problem, report = '' } = pod.status ?? { phase: 'Pending' };
  const remove: BackupAct = { kind: 'deleteAgent', ...namedOf(pod) };
  if (pod.metadata.deletionTimestamp !== undefined) return undefined;
  if (phase === 'Succeeded') {
    const result = readReport(report);
    if (result === undefined)
      return fail(situation, backup, 'its Pod reported no result', [remove]);
    return {
      subject: backup,
      acts: [remove],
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
  if (phase === 'Failed')
    return fail(situation, backup, report || (problem ?? 'it failed'), [remove]);
  const timeoutMs = parseDuration(backup.spec.timeout ?? '1h') ?? 0;
  const sinceMs = parseTime(pod.metadata.creationTimestamp) ?? situation.nowMs;
  if (situation.nowMs - sinceMs > timeoutMs) {
    const why = `it took longer than ${formatDuration(timeoutMs)}`;
    const symptom = problem === undefined ? why : `${why} (${problem})`;
    return fail(situation, backup, symptom, [remove]);
  }
  const message = `${pod.metadata.name} is ${phase}${problem === undefined ? '' : `: ${problem}`}`;
  return say(situation, backup, 'Running', message);
}

/** The Pod of the last attempt stays, for its log. */
function fail(
  situation: Situation,
  backup: EtcdBackup,
  why: string,
  remove: readonly BackupAct[],
): BackupStep {
  const { attempts = 0 } = backup.status ?? {};
  const isLast = attempts >= (backup.spec.attempts ?? 3);
  const message = `attempt ${attempts}: ${why.trim()}`;
  return {
    subject: backup,
    acts: isLast ? [] : remove,
    changed: withStatus(situation, backup, {
      status: {
        ...backup.status,
        phase: isLast ? 'Failed' : 'Pending',
        completionTime: formatTime(situation.nowMs),
      },
      condition: {
        status: 'False',
        reason: isLast ? 'AttemptsExhausted' : 'AttemptFailed',
        message,
      },
    }),
    events: [warning(isLast ? 'BackupFailed' : 'BackupRetried', message)],
  };
}

/** The files of all attempts go, then the object, and with it the Pod. */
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
  if (attempts === 0 || (isDeleting && pod.status?.phase === 'Succeeded')) {
    const event = normal('BackupDeleted', `deleted the files of ${backup.metadata.name}`);
    return step([{ kind: 'deleteBackup', ...namedOf(backup) }], event);
  }
  if (!isDeleting) {
    return step([{ kind: 'createAgent', pod: buildDeleteAgent(backup, observed.agentImage) }]);
  }
  if (pod.metadata.deletionTimestamp !== undefined || pod.status?.phase !== 'Failed')
    return undefined;
  const sinceMs = parseTime(pod.metadata.creationTimestamp) ?? nowMs;
  if (nowMs - sinceMs < BACKUP_RETRY_MS) return undefined;
  const why = pod.status.report ?? pod.status.problem ?? 'its Pod failed';
  return step(
    [{ kind: 'deleteAgent', ...namedOf(pod) }],
    warning('BackupNotDeleted', `${backup.metadata.name}: ${why.trim()}`),
  );
}

/** A condition alone; undefined when it says so already. */
function say(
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
  return { subject: backup, acts: [], changed, events: [] };
}

interface Said {
  readonly status: EtcdBackupStatus;
  readonly condition: {
    readonly status: Condition['status'];
    readonly reason: BackupReason;
    readonly message: string;
  };
}

function withStatus({ nowMs }: Situation, backup: EtcdBackup, said: Said): EtcdBackup {
  const drafts = [{ type: 'Complete', ...said.condition }];
  const at = { generation: backup.metadata.generation ?? 0, nowMs };
  const conditions = mergeConditions(backup.status?.conditions, drafts, at);
  return { ...backup, status: { ...said.status, conditions } };
}

function namedOf({ metadata }: EtcdBackup | Pod): { readonly name: string; readonly uid: string } {
  return { name: metadata.name, uid: metadata.uid ?? '' };
}
