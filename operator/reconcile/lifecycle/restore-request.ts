// Handles the annotation that requests or aborts a restore in place. The response is written to the
// status before the annotation is removed, so a request takes effect exactly once, and a client
// that sees the annotation gone can read the response.

import { bucketBelow } from '../../api/etcd-backup.ts';
import { ANNOTATION_RESTORE } from '../../api/labels.ts';
import { claimName, memberName, memberOfPeerUrl, peerUrl } from '../../api/names.ts';
import {
  parseRestoreRequest,
  RESTORE_ABORT,
  type RestoreRequest,
} from '../../api/restore-request.ts';
import { isTakingOver } from '../../api/takeover.ts';
import { parseTime } from '../../api/time.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import { whyNoKey } from '../backups/keys.ts';
import type { Restoring } from '../backups/restore.ts';
import { evaluateDryRun } from '../checks/pod-dry-run.ts';
import { quorumOf } from '../view/quorum.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import {
  clipped,
  endRestore,
  enterRestore,
  firstPlace,
  isCommitted,
  restoreStep,
} from './restore-state.ts';
import { previousClaims } from './restore-volumes.ts';

/** How far a restore time may be ahead of the operator's clock, to allow for clock skew. */
const RESTORE_AHEAD_MS_MAX = 60_000;

type Source = NonNullable<Restoring['source']>;
/** The step that follows from a request, or why it is refused. */
type Answer = Step | string;

export function answerRestoreRequest(view: ClusterView): readonly Action[] {
  const answer = view.cluster.status?.restoreRequest;
  if (answer === undefined || !isAnswered(view)) return [];
  const { value, refusal } = answer;
  const event =
    refusal !== undefined
      ? warning('RestoreRefused', `not restored: ${refusal}`)
      : value === RESTORE_ABORT
        ? normal('RestoreAborted', 'aborting the restore')
        : normal('RestoreStarted', `restoring the cluster from ${value}`);
  const annotation = ANNOTATION_RESTORE;
  return [{ kind: 'answerRequest', annotation, chain: 'restore request', event }];
}

function isAnswered({ cluster: { metadata, status } }: ClusterView): boolean {
  const value = metadata.annotations?.[ANNOTATION_RESTORE];
  const answer = status?.restoreRequest;
  return value !== undefined && answer?.pending === true && answer.value === clipped(value);
}

export function noteRequest(view: ClusterView): Step | undefined {
  const { metadata, status } = view.cluster;
  const value = metadata.annotations?.[ANNOTATION_RESTORE];
  if (value === undefined || isAnswered(view)) return undefined;
  // The old members may serve already: they are not stopped for data that is not verified.
  const { restoring } = status ?? {};
  if (restoring?.phase === 'Returning' && previousClaims(view, restoring).length > 0) {
    return undefined;
  }
  const answer = answerTo(view, value);
  const restoreRequest = { value: clipped(value), pending: true };
  if (typeof answer !== 'string') {
    return { ...answer, latches: { ...answer.latches, restoreRequest } };
  }
  const latches = { restoreRequest: { ...restoreRequest, refusal: clipped(answer) } };
  return { ...restoreStep(`not restored: ${answer}`), latches };
}

function answerTo(view: ClusterView, value: string): Answer {
  const { cluster, spec, clusterId, members } = view;
  const running = cluster.status?.restoring;
  const request = parseRestoreRequest(value);
  if (isTakingOver(cluster)) return 'a takeover is in progress: ask again when it is done';
  if (request.kind === 'abort') return abort(view, running);
  if (request.kind === 'invalid') {
    return `${value} is not a UTC time like @2026-12-24T14:00:00Z, @latest or @abort`;
  }
  if (clusterId === undefined && running === undefined) return 'the cluster has not started yet';
  const { medium } = spec.storage;
  if (medium !== 'Disk') {
    return `with storage.medium ${medium} nothing of the old data would be kept`;
  }
  const source =
    request.kind === 'backup' ? backupSource(view, request.name) : archiveSource(view, request);
  if (typeof source === 'string') return source;
  const lack = whyNoKey(view, source);
  if (lack !== undefined) return lack;
  const verdict = evaluateDryRun(view, members[0]?.pod);
  if (verdict.kind === 'refused') return `no Pod could be created: ${verdict.refusal}`;
  return newRestore(view, {
    request: value,
    source,
    ...(request.kind === 'backup' ? { backupName: request.name } : {}),
    ...(running?.previous === undefined ? {} : { previous: running.previous }),
    ...(running?.archived === undefined ? {} : { archived: running.archived }),
  });
}

function abort(view: ClusterView, running: Restoring | undefined): Answer {
  if (running === undefined) return 'no restore is in progress';
  if (!isCommitted(running)) return endRestore(view, 'Aborted', 'the old members go on');
  const [left, had] = [previousClaims(view, running).length, running.previous?.members.length ?? 0];
  if (left < quorumOf(had)) return `${left} of ${had} old volumes are left, which is no quorum`;
  return enterRestore({ ...running, phase: 'Clearing', aborted: true });
}

/**
 * Starts a restore whose first member has an unused name; bootstrap.ts derives the same name from
 * seedsLost. Skips Fetching if the old members are already gone, since there is no service to
 * protect.
 */
export function newRestore(view: ClusterView, wanted: Restoring): Step {
  const { context, cluster, observed } = view;
  const nameOf = (count: number): string =>
    memberName(context.name, `${context.uid}/seed/${count}`);
  const taken = new Set(observed.claims.map(({ metadata }) => metadata.name));
  let seedsLost = (cluster.status?.seedsLost ?? 0) + 1;
  while (taken.has(claimName(nameOf(seedsLost)))) seedsLost += 1;
  const member = nameOf(seedsLost);
  const step = enterRestore({
    ...wanted,
    phase: isCommitted(wanted) ? 'Clearing' : 'Fetching',
    member,
    peerURL: peerUrl(firstPlace(view, member)),
  });
  return { ...step, latches: { ...step.latches, seedsLost } };
}

/** Copied into the status: the EtcdBackup may be deleted while its file is restored. */
function backupSource({ observed }: ClusterView, name: string): Source | string {
  const { metadata, spec, status } = observed.restoring?.backup ?? {};
  const { phase, file, sha256 } = status ?? {};
  if (metadata?.name !== name || phase !== 'Succeeded' || file === undefined) {
    return `there is no EtcdBackup ${name} that has been stored`;
  }
  const serviceAccountName = spec?.serviceAccountName ?? spec?.pod?.serviceAccountName;
  return {
    ...spec?.bucket,
    file,
    ...(sha256 === undefined ? {} : { sha256 }),
    ...(serviceAccountName === undefined ? {} : { serviceAccountName }),
  };
}

/** The archive has a folder for each ID that the cluster has had. */
function archiveSource(
  { cluster, spec, clusterId, nowMs }: ClusterView,
  { toTime, timeMs }: RestoreRequest & { readonly kind: 'time' },
): Source | string {
  if (spec.archive === undefined) return 'a restore to a time needs spec.archive';
  if ((timeMs ?? 0) > nowMs + RESTORE_AHEAD_MS_MAX) return `${toTime} is in the future`;
  const { earlierClusters = [], restoring } = cluster.status ?? {};
  const earlier = earlierClusters.find(
    ({ until }) => timeMs !== undefined && timeMs < (parseTime(until) ?? 0),
  );
  const id = earlier?.clusterID ?? clusterId ?? restoring?.previous?.clusterID;
  return { ...bucketBelow(spec.archive, id), toTime };
}

/**
 * A restore without a phase was begun by an operator that stopped the members first. If they are
 * all still there, they serve again until the backup is verified. Otherwise status.endpoints still
 * names them, for an abort.
 */
export function takeOverRestore(view: ClusterView, { backupName = '' }: Restoring): Step {
  const { cluster, context, clusterId, members, observed } = view;
  const voters = (cluster.status?.endpoints ?? []).flatMap(
    (url) => memberOfPeerUrl(context.name, context.namespace, url) ?? [],
  );
  const isThere = (voter: string): boolean =>
    members.some(({ name, object }) => name === voter && object.status?.removed !== true);
  const source = backupSource(view, backupName);
  const base = {
    request: backupName,
    backupName,
    ...(typeof source === 'string' ? {} : { source }),
  };
  if (clusterId !== undefined && (observed.pods.length > 0 || voters.every(isThere))) {
    return typeof source === 'string' ? endRestore(view, 'Failed', source) : newRestore(view, base);
  }
  if (clusterId === undefined) {
    return enterRestore({ ...base, phase: 'Starting', previous: { members: voters } });
  }
  return newRestore(view, { ...base, previous: { clusterID: clusterId, members: voters } });
}
