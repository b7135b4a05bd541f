// The record of a restore in place in the status, and the steps that write it.
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { RESTORE_TEXT_MAX } from '../../api/limits.ts';
import type { MemberPlace } from '../../api/names.ts';
import { formatTime } from '../../api/time.ts';
import { wantedEncryption } from '../../api/tls.ts';
import { normal, warning } from '../../model/action.ts';
import { placeOf } from '../../specs/context.ts';
import type { Restoring } from '../backups/restore.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';

type Outcome = NonNullable<EtcdClusterStatus['lastRestore']>;

/** True once the old members are being removed or are gone, so that they cannot simply resume. */
export function isCommitted(restoring: Restoring | undefined): boolean {
  return restoring?.previous !== undefined;
}

/** The new cluster uses the TLS settings of the spec, regardless of the old cluster's. */
export function firstPlace({ context, cluster }: ClusterView, member: string): MemberPlace {
  return { ...placeOf(context, member), encrypted: wantedEncryption(cluster.spec) };
}

export function restoreStep(message: string): Step {
  return { actions: [], reason: 'Restoring', message };
}

export function enterRestore(restoring: Restoring): Step {
  const step = restoreStep(`restoring from ${restoring.request}: ${restoring.phase}`);
  return { ...step, latches: { restoring: { ...restoring, message: clipped(step.message) } } };
}

/** An outcome in the latches takes the place of status.restoring (restore-status.ts). */
export function endRestore(view: ClusterView, result: 'Failed' | 'Aborted', why: string): Step {
  const event =
    result === 'Failed'
      ? warning('RestoreFailed', `not restored: ${why}`)
      : normal('RestoreAborted', why);
  return {
    ...restoreStep(event.message),
    actions: [{ kind: 'recordEvent', event }],
    latches: { lastRestore: outcomeOfRestore(view, result, why) },
  };
}

export function outcomeOfRestore(
  { cluster, nowMs }: ClusterView,
  result: Outcome['result'],
  message: string,
): Outcome {
  const { request, backupName = '' } = cluster.status?.restoring ?? {};
  const time = formatTime(nowMs);
  return { request: request ?? backupName, result, message: clipped(message), time };
}

/** A text longer than the schema allows would make the whole status write fail. */
export function clipped(text: string): string {
  return text.slice(0, RESTORE_TEXT_MAX);
}
