// Reports a takeover: its part of the status, its Events, and the source's interference.

import type { ConditionDraft } from '../../api/conditions.ts';
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { MESSAGE_LENGTH_MAX } from '../../api/limits.ts';
import { isTakingOver, type SourceRecord, type Takeover, takeoverOf } from '../../api/takeover.ts';
import { parseTime } from '../../api/time.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { namesOf } from '../view/view.ts';
import { nextTakeover } from './phases.ts';
import { pluginCommand } from './steps.ts';

/** An eviction is repaired within minutes, but its cause remains, so it stays in the condition. */
const EVICTION_SHOWN_MS = 3_600_000;

export function takeoverIn(
  view: ClusterView,
  step: Step,
): Pick<EtcdClusterStatus, 'takeover' | 'clusterID'> {
  const { cluster, observed, spec } = view;
  const stored = takeoverOf(cluster);
  if (stored === undefined) return {};
  const isHeld = spec.paused || observed.invalidSpec?.fallback === 'none';
  const takeover = isHeld ? stored : nextTakeover(view, stored);
  if (takeover.phase === 'Done') {
    const next = `delete the source. When you no longer need the way back to etcd ${takeover.pinnedVersion}: ${pluginCommand(view, 'release')}`;
    return { takeover: { ...takeover, ...(takeover.pinnedVersion && { next }) } };
  }
  const list = observed.source?.memberList;
  const clusterID = view.listClusterId ?? (list?.kind === 'known' ? list.clusterId : undefined);
  return {
    takeover: { ...takeover, next: step.message.slice(0, MESSAGE_LENGTH_MAX) },
    ...(takeover.phase === 'Joining' &&
      view.clusterId === undefined &&
      clusterID !== undefined && { clusterID }),
  };
}

const EVICTED =
  "something else removed new members, as Bitnami's pre-upgrade job does at every helm upgrade. They are added again; suspend upgrades and GitOps syncs of the source until the takeover is done";

function returnedText(records: readonly SourceRecord[]): string {
  return `${namesOf(records)} came back after the removal, as Bitnami's Pods do. The source's members are now removed only after you have stopped them, one at a time`;
}

/** For the condition Degraded. */
export function interference({
  cluster,
  nowMs,
}: ClusterView): Pick<ConditionDraft, 'reason' | 'message'> | undefined {
  if (!isTakingOver(cluster)) return undefined;
  const { source = [], lastEviction } = cluster.status?.takeover ?? {};
  const returned = source.filter((record) => record.returned && record.state !== 'Removed');
  if (returned.length > 0)
    return { reason: 'SourceMemberReturned', message: returnedText(returned) };
  const isRecent = nowMs - (parseTime(lastEviction) ?? 0) < EVICTION_SHOWN_MS;
  return isRecent ? { reason: 'MembersEvicted', message: EVICTED } : undefined;
}

const PHASE_EVENTS: Readonly<Record<Takeover['phase'], string>> = {
  Checking: 'nothing is changed in the source',
  Joining: 'members join while the source keeps its majority',
  Joined: 'the handover starts when the stage is HandOver',
  HandingOver: "the new members replace the source's",
  Done: 'the source has no members left, and can be deleted',
  Aborting: 'the new members leave the source',
  Aborted: 'no new member is left in the source',
};

export function noteTakeover(
  { cluster }: ClusterView,
  { takeover: is }: EtcdClusterStatus,
): readonly Action[] {
  if (is === undefined) return [];
  const was = cluster.status?.takeover;
  const events = (is.obstacles ?? [])
    .filter(({ check }) => !was?.obstacles?.some((known) => known.check === check))
    .map(({ check, message }) => warning('TakeoverBlocked', `${check}: ${message}`));
  if (is.phase !== was?.phase)
    events.push(normal('Takeover', `${is.phase}: ${PHASE_EVENTS[is.phase]}`));
  if (is.checked && !was?.checked) events.push(normal('Takeover', is.next ?? ''));
  if (is.lastEviction && is.lastEviction !== was?.lastEviction)
    events.push(warning('MembersEvicted', EVICTED));
  const returned = (is.source ?? []).filter(
    (record) => record.returned && !was?.source?.some(({ id }) => id === record.id),
  );
  if (returned.length > 0) events.push(warning('SourceMemberReturned', returnedText(returned)));
  return events.map((event) => ({ kind: 'recordEvent', event }));
}
