// Plans the backups of one cluster: one step for each object that needs work.
import { findCondition, mergeConditions } from '../../api/conditions.ts';
import type { EtcdBackup } from '../../api/etcd-backup.ts';
import type { BackupStep, ObservedBackups } from '../../model/backups.ts';
import { BACKUP_POLL_MS, REQUEUE_STEADY_MS } from '../view/limits.ts';
import { isOver, isSaving, refuseAttempt, stepBackup } from './backup.ts';
import { stepSchedule } from './schedule.ts';

export interface BackupPlan {
  readonly steps: readonly BackupStep[];
  readonly requeueAfterMs: number;
}

export function planBackups(observed: ObservedBackups, nowMs: number): BackupPlan {
  const steps: BackupStep[] = [];
  const oldestFirst = [...observed.backups].sort(byAge);
  // Run one backup at a time: a second would read the same data from the same disks.
  let runningName = oldestFirst.find((backup) => isSaving(observed, backup))?.metadata.name;
  for (const backup of oldestFirst) {
    const step = stepBackup({ observed, nowMs, runningName }, backup);
    if (step === undefined) continue;
    steps.push(step);
    if (step.acts.some(({ kind }) => kind === 'createAgent')) runningName ??= backup.metadata.name;
  }
  const waits = [REQUEUE_STEADY_MS];
  for (const schedule of observed.schedules) {
    const timetable = observed.timetables.get(schedule.metadata.uid ?? '');
    if (timetable === undefined) continue;
    steps.push(...stepSchedule({ observed, nowMs, schedule, timetable }));
    if (timetable.kind === 'read' && timetable.nextMs !== undefined) {
      waits.push(Math.max(BACKUP_POLL_MS, timetable.nextMs - nowMs));
    }
  }
  if (steps.length > 0 || oldestFirst.some((backup) => !isOver(backup))) waits.push(BACKUP_POLL_MS);
  return { steps, requeueAfterMs: Math.min(...waits) };
}

/** The step to take when the API server has permanently refused the Pod of an attempt. */
export function afterRefusedPod(
  { changed, acts }: BackupStep,
  message: string,
  nowMs: number,
): BackupStep | undefined {
  const isAttempt = changed?.kind === 'EtcdBackup' && acts[0]?.kind === 'createAgent';
  return isAttempt ? refuseAttempt(changed, message, nowMs) : undefined;
}

/** Returns the subject with a WriteRefused condition, or undefined if it already has it. */
export function withRefusal(
  subject: BackupStep['subject'],
  message: string,
  nowMs: number,
): BackupStep['changed'] {
  const { kind, metadata, status } = subject;
  // Only bookkeeping was refused, so the outcome of the backup remains valid.
  if (subject.kind === 'EtcdBackup' && isOver(subject)) return undefined;
  const type = kind === 'EtcdBackup' ? 'Complete' : 'Scheduled';
  const said = findCondition(status?.conditions, type);
  if (said?.reason === 'WriteRefused' && said.message === message) return undefined;
  const draft = { type, status: 'False', reason: 'WriteRefused', message } as const;
  const at = { generation: metadata.generation ?? 0, nowMs };
  const drafts = kind === 'EtcdBackup' ? [draft, { ...draft, type: 'Ready' }] : [draft];
  const conditions = mergeConditions(status?.conditions, drafts, at);
  return { ...subject, status: { ...status, conditions } };
}

function byAge({ metadata: a }: EtcdBackup, { metadata: b }: EtcdBackup): number {
  const [first, second] = [a, b].map(
    ({ creationTimestamp = '', name }) => `${creationTimestamp} ${name}`,
  );
  return (first ?? '') < (second ?? '') ? -1 : 1;
}
