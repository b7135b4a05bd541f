// Computes the status and the condition of the log archive (spec.archive). Members write the
// archive themselves, and no action of the operator waits for it or depends on it.

import { type ConditionDraft, findCondition } from '../../api/conditions.ts';
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { fingerprint } from '../../api/hash.ts';
import { ARCHIVE_RANGES_MAX } from '../../api/limits.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import { formatTime, parseDuration } from '../../api/time.ts';
import { type Action, type EventText, normal, warning } from '../../model/action.ts';
import type { ArchiveFigures } from '../../model/observed.ts';
import type { Restoring } from '../lifecycle/restore-state.ts';
import { ARCHIVE_LAG_MS_MAX } from '../view/limits.ts';
import { hasOldConfig } from '../view/pod-problems.ts';
import type { ClusterView } from '../view/view.ts';
import { type Ranges, rangesOf, rangesText } from './archive-ranges.ts';

const type = 'Archived';
const STATUSES = {
  LogArchived: 'True',
  ArchivePending: 'Unknown',
  ArchiveBehind: 'False',
  ArchiveIncomplete: 'False',
  BaseNotVerified: 'False',
  ArchiveNotSupported: 'False',
} as const satisfies Partial<Record<ConditionReason, ConditionDraft['status']>>;
type Reason = keyof typeof STATUSES;

/** Undefined for clusters without an archive. */
export function evaluateArchive(view: ClusterView): ConditionDraft | undefined {
  const { spec, observed, list, cluster } = view;
  if (spec.archive === undefined) return undefined;
  if (observed.archive !== undefined) return draft(...evaluateMetrics(view, observed.archive));
  // A single late response does not change the condition.
  const before = findCondition(cluster.status?.conditions, type);
  const reason = Object.keys(STATUSES).find((each): each is Reason => each === before?.reason);
  if (list === undefined || before === undefined || reason === undefined) {
    return draft('ArchivePending', 'no leader reports the state of the archive');
  }
  return draft(reason, before.message);
}

function draft(reason: Reason, message: string): ConditionDraft {
  return { type, status: STATUSES[reason], reason, message };
}

function evaluateMetrics(
  view: ClusterView,
  { member, figures }: NonNullable<ClusterView['observed']['archive']>,
): readonly [Reason, string] {
  if (figures === undefined) {
    const leader = view.members.find(({ name }) => name === member);
    return leader !== undefined && hasOldConfig(view, leader)
      ? ['ArchivePending', `${member} leads, and begins when its Pod is replaced`]
      : ['ArchiveNotSupported', `the image of ${member} writes no archive`];
  }
  const ranges = restorable(view);
  const told = ranges === undefined ? '' : `; ${rangesText(ranges)}`;
  if (figures.isDenied === true) {
    const advice = 'check its keys and their permissions';
    return ['ArchiveBehind', `${member} is denied access to the bucket: ${advice}${told}`];
  }
  if (isBehind(view, figures)) {
    const what = figures.baseMs === 0 ? 'has not stored a base' : 'cannot write to the archive';
    return ['ArchiveBehind', `${member} ${what}: its log says why${told}`];
  }
  if (figures.isEndMissing === true) {
    return [
      'ArchiveIncomplete',
      `files are missing or damaged, and ${member} writes a new base${told}`,
    ];
  }
  if (figures.isVerifyFailing) {
    const what = 'could not verify the newest base and its log';
    return ['BaseNotVerified', `${member} ${what}: its log says why${told}`];
  }
  if (figures.baseMs === 0)
    return ['ArchivePending', `${member} has not stored the first base yet`];
  if (view.spec.archive?.verify === true && figures.verifiedMs === 0) {
    return ['ArchivePending', `${member} is verifying the first base`];
  }
  return ['LogArchived', ranges === undefined ? 'the log is archived' : rangesText(ranges)];
}

function isBehind({ spec }: ClusterView, { lagMs, isDenied }: ArchiveFigures): boolean {
  if (isDenied === true) return true;
  return lagMs > ARCHIVE_LAG_MS_MAX + 2 * (parseDuration(spec.archive?.interval ?? '') ?? 0);
}

/** A leader lists only the folder of its own cluster ID. */
function restorable(view: ClusterView): Ranges | undefined {
  const earlier = (view.cluster.status?.earlierClusters ?? []).flatMap(({ archived }) =>
    archived?.location === locationOf(view) ? archived.restorable : [],
  );
  const own = ownRanges(view);
  return earlier.length === 0 ? own : [...earlier, ...(own ?? [])].slice(-ARCHIVE_RANGES_MAX);
}

function locationOf({ spec }: ClusterView): string {
  const { endpoint, bucket, prefix } = spec.archive?.s3 ?? {};
  return fingerprint({ endpoint, bucket, prefix });
}

/** The ranges known to be archived when a restore in place stops the members. */
export function archivedSoFar(view: ClusterView): Pick<Restoring, 'archived'> {
  const endMs = view.observed.archive?.figures?.ranges?.at(-1)?.untilMs;
  const end = endMs === undefined ? view.cluster.status?.archive?.lastBaseTime : formatTime(endMs);
  const ranges = (ownRanges(view) ?? [])
    .map(({ from, until = end ?? '' }) => ({ from, until }))
    .filter(({ from, until }) => from <= until);
  return ranges.length === 0
    ? {}
    : { archived: { location: locationOf(view), restorable: ranges } };
}

function ownRanges(view: ClusterView): Ranges | undefined {
  const figures = view.observed.archive?.figures;
  const { archive, earlierClusters } = view.cluster.status ?? {};
  // A request for a time before this goes to an earlier folder (restore-request.ts).
  const start = earlierClusters?.at(-1)?.until ?? '';
  const ranges = rangesOf(
    archive?.restorable?.filter(({ from }) => from >= start),
    {
      figures,
      isBehind: figures !== undefined && isBehind(view, figures),
      nowMs: view.nowMs,
    },
  );
  return ranges
    ?.filter(({ until = start }) => until >= start)
    .map((range) => (range.from < start ? { ...range, from: start } : range));
}

/** Keeps the previous status if the leader does not respond or has not read the archive yet. */
export function archiveIn(view: ClusterView): Pick<EtcdClusterStatus, 'archive'> {
  const { spec, observed, cluster } = view;
  if (spec.archive === undefined) return {};
  const { baseMs = 0, verifiedMs = 0, checkedMs = 0 } = observed.archive?.figures ?? {};
  const ranges = restorable(view);
  const archive = {
    ...cluster.status?.archive,
    ...(baseMs === 0 ? {} : { lastBaseTime: formatTime(baseMs) }),
    ...(verifiedMs === 0 ? {} : { lastVerifiedBaseTime: formatTime(verifiedMs) }),
    ...(checkedMs === 0 ? {} : { lastVerifiedLogTime: formatTime(checkedMs) }),
    ...(ranges === undefined ? {} : { restorable: ranges }),
  };
  return Object.keys(archive).length === 0 ? {} : { archive };
}

/** Emits an event when archiving fails, when it catches up, and for each verified base. */
export function noteArchive(
  { cluster }: ClusterView,
  status: EtcdClusterStatus,
): readonly Action[] {
  const events: EventText[] = [];
  const before = findCondition(cluster.status?.conditions, type)?.reason;
  const { reason, message = '' } = findCondition(status.conditions, type) ?? {};
  const isTrouble =
    reason === 'ArchiveBehind' || reason === 'ArchiveIncomplete' || reason === 'BaseNotVerified';
  if (reason !== before && isTrouble) {
    events.push(warning(reason, message));
  }
  if (before === 'ArchiveBehind' && reason === 'LogArchived') {
    events.push(normal('ArchiveCaughtUp', message));
  }
  const verified = status.archive?.lastVerifiedBaseTime;
  if (verified !== undefined && verified !== cluster.status?.archive?.lastVerifiedBaseTime) {
    events.push(normal('BaseVerified', `verified the base of ${verified}`));
  }
  return events.map((event) => ({ kind: 'recordEvent', event }));
}
