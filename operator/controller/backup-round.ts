// Runs one round for a cluster's backups: observe, plan, then each object's actions, status and
// events. A failure for one object does not block the others.
import type { EtcdBackup, EtcdBackupSchedule } from '../api/etcd-backup.ts';
import { type EventText, warning } from '../model/action.ts';
import type { BackupAct, BackupStep, ObservedBackups } from '../model/backups.ts';
import type { ClusterKey } from '../model/observed.ts';
import { afterRefusedPod, planBackups, withRefusal } from '../reconcile/backups/plan.ts';
import type { RoundSignals } from './execution.ts';
import { STATUS_WRITE_DEADLINE_MS } from './limits.ts';
import type { ControllerClock } from './ports.ts';
import { refusalOf } from './refusal.ts';
import type { RoundResult } from './round.ts';
import { readTimetable } from './timetable.ts';

/** The Kubernetes operations for backups, implemented in operator/kube. */
export interface BackupPort {
  observe(key: ClusterKey): Omit<ObservedBackups, 'timetables' | 'agentImage'>;
  perform(namespace: string, act: BackupAct, signal: AbortSignal): Promise<void>;
  /** Conditional on the observed resource version. */
  writeStatus(object: EtcdBackup | EtcdBackupSchedule, signal: AbortSignal): Promise<void>;
  recordEvent(subject: EtcdBackup | EtcdBackupSchedule, event: EventText): void;
}

export interface BackupRoundPorts {
  readonly backups: BackupPort;
  readonly clock: ControllerClock;
  readonly agentImage: string;
}

export async function runBackupRound(
  ports: BackupRoundPorts,
  key: ClusterKey,
  signals: RoundSignals,
): Promise<RoundResult> {
  const { backups, clock, agentImage } = ports;
  const seen = backups.observe(key);
  if (seen.backups.length === 0 && seen.schedules.length === 0) return { kind: 'gone' };
  const nowMs = clock.nowMs();
  const timetables = new Map(
    seen.schedules.map((each) => [each.metadata.uid ?? '', readTimetable(each, nowMs)] as const),
  );
  const { steps, requeueAfterMs } = planBackups({ ...seen, timetables, agentImage }, nowMs);
  let failure: { readonly action: string; readonly cause: unknown } | undefined;
  let acts = 0;
  for (const step of steps) {
    if (signals.stopping.aborted) return { kind: 'stopped', acts };
    try {
      await take(ports, key.namespace, step, signals);
      acts += 1;
    } catch (cause) {
      failure ??= { action: `backup ${step.subject.metadata.name}`, cause };
      const refusal = refusalOf(cause);
      if (refusal?.isFinal === true) {
        backups.recordEvent(step.subject, warning('WriteRefused', refusal.message));
      }
    }
  }
  if (failure !== undefined) return { kind: 'failed', acts, ...failure };
  return { kind: 'done', acts, requeueAfterMs };
}

async function take(
  { backups, clock }: BackupRoundPorts,
  namespace: string,
  step: BackupStep,
  { ending }: RoundSignals,
): Promise<void> {
  const signal = (): AbortSignal =>
    AbortSignal.any([ending, clock.deadline(STATUS_WRITE_DEADLINE_MS)]);
  try {
    for (const act of step.acts) await backups.perform(namespace, act, signal());
  } catch (cause) {
    const refusal = refusalOf(cause);
    if (refusal === undefined) throw cause;
    const nowMs = clock.nowMs();
    const failed = refusal.isFinal ? afterRefusedPod(step, refusal.message, nowMs) : undefined;
    const refused = failed?.changed ?? withRefusal(step.subject, refusal.message, nowMs);
    // If this write fails, the next round reports the refusal.
    if (refused !== undefined) await backups.writeStatus(refused, signal()).catch(() => undefined);
    for (const event of failed?.events ?? []) backups.recordEvent(step.subject, event);
    throw cause;
  }
  if (step.changed !== undefined) await backups.writeStatus(step.changed, signal());
  for (const event of step.events) backups.recordEvent(step.subject, event);
}
