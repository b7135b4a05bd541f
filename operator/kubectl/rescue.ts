// `restore` and `recover`: requests that replace data. Both wait for the outcome, so that a script
// cannot mistake a refusal for a success.

import { escapeControls } from '../../lib/base/safe-text.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet } from '../../lib/command-line/flag-set.ts';
import { writeOut } from '../../lib/process/output.ts';
import { findCondition } from '../api/conditions.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import {
  ANNOTATION_RECOVER_QUORUM,
  ANNOTATION_RESTORE,
  RECOVER_KEEP_REVISION,
} from '../api/labels.ts';
import { formatBytes } from '../api/quantity.ts';
import { RESTORE_ABORT, RESTORE_LATEST } from '../api/restore-request.ts';
import { parseTime } from '../api/time.ts';
import { listAt, textAt } from '../kube/decode.ts';
import { findCluster } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';
import { textFlag } from './command-context.ts';
import { Follower, failure, progressOf, WAIT_FLAGS } from './follow.ts';
import { annotate } from './requests.ts';

export const restoreCommand: Command = command(
  {
    use: 'restore <cluster> [backup]',
    short: 'Restores a cluster from an EtcdBackup, or to a time',
    long: 'Later writes are lost. Members stop only when the data is verified; their volumes are kept.',
    flags: [
      { name: 'yes', kind: 'bool', initial: 'false', usage: 'confirm replacing the current data' },
      textFlag('to-time', 'moment of the archive, like 2026-12-24T14:00:00Z, or latest'),
      { name: 'abort', kind: 'bool', initial: 'false', usage: 'return to the old volumes' },
      ...WAIT_FLAGS,
    ],
    argsMax: 2,
  },
  async (workplace, { args: [name, backup], flags }) => {
    const value = requestOf(backup, flags);
    const cluster = await findCluster(workplace, name);
    if (value !== RESTORE_ABORT && !flags.bool('yes')) {
      throw badArgs(`this replaces the data of ${cluster.metadata.name}: add --yes`);
    }
    const follower = await request(workplace, cluster, [ANNOTATION_RESTORE, value], flags);
    if (follower === undefined) return;
    const answered = await follower.answered(ANNOTATION_RESTORE, value);
    const answer = answered.status?.restoreRequest;
    if (answer?.value !== value) {
      throw failure('the status has no answer: the request was removed, or the operator is older');
    }
    if (answer.refusal !== undefined) throw failure(`refused: ${answer.refusal}`);
    const { status } = await follower.until((now) => restoreProgress(now, value));
    const { result, message = 'the status was lost' } = status?.lastRestore ?? {};
    if (result !== (value === RESTORE_ABORT ? 'Aborted' : 'Restored')) {
      throw failure(`${result === 'Aborted' ? 'aborted' : 'not restored'}: ${message}`);
    }
    writeOut(`${escapeControls(message)}\n`);
    // An abort may return to a cluster that has no quorum, so do not wait for Ready.
    if (value !== RESTORE_ABORT) await follower.ready();
  },
);

function requestOf(backup: string | undefined, flags: FlagSet): string {
  const [time, isAbort] = [flags.text('to-time'), flags.bool('abort')];
  if ([backup !== undefined, time !== '', isAbort].filter(Boolean).length !== 1) {
    throw badArgs('name the cluster, and one of an EtcdBackup, --to-time and --abort');
  }
  if (backup !== undefined) return backup;
  if (isAbort) return RESTORE_ABORT;
  if (time === RESTORE_LATEST) return `@${time}`;
  const timeMs = parseTime(time);
  if (timeMs === undefined) throw badArgs(`${time} is not a time like 2026-12-24T14:00:00Z`);
  return `@${time.endsWith('Z') ? time : new Date(timeMs).toISOString()}`;
}

function restoreProgress({ status, spec }: EtcdCluster, value: string): string | undefined {
  const { restoring, restoreProgress: progress, lastRestore, conditions } = status ?? {};
  const { request: current } = restoring ?? lastRestore ?? {};
  if (value !== RESTORE_ABORT && current !== undefined && current !== value) {
    throw failure(`replaced by the request ${current}`);
  }
  if (restoring === undefined) return undefined;
  const { reason, message = '' } = findCondition(conditions, 'Progressing') ?? {};
  if (reason === 'RestoreFailed') throw failure(`${message}; --abort returns to the old volumes`);
  if (restoring.phase === 'Starting' && spec.replicas === 0) {
    return 'Starting: the restore ends when the cluster is woken';
  }
  if (progress === undefined) return `${restoring.phase}: ${restoring.message ?? message}`;
  const total = progress.totalBytes > 0 ? ` of ${formatBytes(progress.totalBytes)}` : '';
  return `${restoring.phase}: ${progress.phase}, ${formatBytes(progress.bytes)}${total}`;
}

export const recoverCommand: Command = command(
  {
    use: 'recover <cluster> [member]',
    short: 'Recovers from one member after a permanent loss of quorum',
    long: 'Defaults to the member with the highest applied index. Refused while a quorum answers.',
    flags: [
      { name: 'keep-revision', kind: 'bool', initial: 'false', usage: 'do not raise the revision' },
      ...WAIT_FLAGS,
    ],
    argsMax: 2,
  },
  async (workplace, { args: [name, member = 'auto'], flags }) => {
    const cluster = await findCluster(workplace, name);
    const value = flags.bool('keep-revision') ? `${member}${RECOVER_KEEP_REVISION}` : member;
    const follower = await request(workplace, cluster, [ANNOTATION_RECOVER_QUORUM, value], flags);
    if (follower === undefined) return;
    const before = cluster.status?.recovery;
    const { status } = await follower.answered(ANNOTATION_RECOVER_QUORUM, value);
    if (isOver(before) && status?.recovery?.started === before?.started) {
      throw failure(`refused: ${await lastEvent(workplace, cluster, 'RecoveryRefused')}`);
    }
    const ended = await follower.until((now) =>
      isOver(now.status?.recovery) ? undefined : progressOf(now),
    );
    const { phase, survivor } = ended.status?.recovery ?? {};
    if (phase !== 'Done') throw failure(await lastEvent(workplace, cluster, 'RecoveryFailed'));
    writeOut(`recovered from ${survivor}\n`);
    await follower.ready();
  },
);

function isOver(recovery: NonNullable<EtcdCluster['status']>['recovery']): boolean {
  return recovery === undefined || recovery.phase === 'Done' || recovery.phase === 'Failed';
}

/** Undefined with --wait=false. */
async function request(
  workplace: Workplace,
  cluster: EtcdCluster,
  [annotation, value]: readonly [string, string],
  flags: FlagSet,
): Promise<Follower | undefined> {
  const { name } = cluster.metadata;
  const isWaiting = flags.bool('wait');
  if (isWaiting && cluster.spec.paused === true) {
    throw failure(`${name} has spec.paused set: the operator would not answer`);
  }
  await annotate(workplace, cluster, { [annotation]: value });
  return isWaiting ? new Follower(workplace, name, flags) : undefined;
}

/** Events may be late or unreadable. The fallback tells the user where to look. */
async function lastEvent(
  workplace: Workplace,
  { metadata }: EtcdCluster,
  reason: string,
): Promise<string> {
  const fieldSelector = `involvedObject.uid=${metadata.uid},reason=${reason}`;
  const found = await workplace.get(workplace.core('events'), { fieldSelector }).catch(() => ({}));
  const [last] = listAt(found, 'items')
    .map((event) => ({
      time: textAt(event, 'lastTimestamp') ?? '',
      text: textAt(event, 'message'),
    }))
    .sort((a, b) => b.time.localeCompare(a.time));
  return last?.text ?? `see the event ${reason} in "kubectl describe etcdcluster ${metadata.name}"`;
}
