// Computes the status and the condition of the log archive (spec.archive). Members write the
// archive themselves, and no action of the operator waits for it or depends on it.

import { type ConditionDraft, findCondition } from '../../api/conditions.ts';
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { fingerprint } from '../../api/hash.ts';
import { ARCHIVE_RANGES_MAX } from '../../api/limits.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import { formatTime, parseDuration, parseTime } from '../../api/time.ts';
import { type Action, type EventText, normal, warning } from '../../model/action.ts';
import type { ArchiveFigures } from '../../model/observed.ts';
import { ARCHIVE_LAG_MS_MAX, CONDITION_AGE_MS_MAX } from '../view/limits.ts';
import { hasOldConfig } from '../view/pod-problems.ts';
import type { ClusterView } from '../view/view.ts';
import { type Ranges, rangesOf, rangesText } from './archive-ranges.ts';
import { mergeKeys, type NeededKeys, reportedKeys } from './keys.ts';
import type { Restoring } from './restore.ts';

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
  const sinceMs = parseTime(cluster.status?.archive?.unreportedSince) ?? view.nowMs;
  const isOld = Math.abs(view.nowMs - sinceMs) >= CONDITION_AGE_MS_MAX;
  if (list === undefined || before === undefined || reason === undefined || isOld) {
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
  const { encryption, verify } = view.spec.archive ?? {};
  // An earlier release ignores the recipients.
  if (figures === undefined || (encryption !== undefined && figures.isEncrypted !== true)) {
    const leader = view.members.find(({ name }) => name === member);
    const [begins, writes] =
      figures === undefined
        ? ['begins', 'no archive']
        : ['begins to encrypt', 'the archive without encryption'];
    return leader !== undefined && hasOldConfig(view, leader)
      ? ['ArchivePending', `${member} leads, and ${begins} when its Pod is replaced`]
      : ['ArchiveNotSupported', `the image of ${member} writes ${writes}`];
  }
  const ranges = restorable(view);
  const suffix = ranges === undefined ? '' : `; ${rangesText(ranges)}`;
  if (figures.isDenied === true) {
    const advice = 'check its keys and their permissions';
    return ['ArchiveBehind', `${member} is denied access to the bucket: ${advice}${suffix}`];
  }
  if (isBehind(view, figures)) {
    const what = figures.baseMs === 0 ? 'has not stored a base' : 'cannot write to the archive';
    return ['ArchiveBehind', `${member} ${what}: its log says why${suffix}`];
  }
  if (figures.isEndMissing === true) {
    return [
      'ArchiveIncomplete',
      `files are missing or damaged, and ${member} writes a new base${suffix}`,
    ];
  }
  if (figures.isKeyMissing === true) {
    const why = 'the key in archive.encryption.identitySecretRef is missing or wrong';
    return ['BaseNotVerified', `${member} cannot verify the archive: ${why}${suffix}`];
  }
  if (figures.isVerifyFailing) {
    const what = 'could not verify the newest base and its log';
    return ['BaseNotVerified', `${member} ${what}: its log says why${suffix}`];
  }
  if (figures.baseMs === 0)
    return ['ArchivePending', `${member} has not stored the first base yet`];
  if (verify === true && encryption !== undefined && encryption.identitySecretRef === undefined) {
    return ['LogArchived', `not verified, since the members have no private key${suffix}`];
  }
  if (verify === true && figures.verifiedMs === 0) {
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
  const earlier = earlierArchives(view).flatMap((archived) => archived.restorable);
  const own = ownRanges(view);
  return earlier.length === 0 ? own : [...earlier, ...(own ?? [])].slice(-ARCHIVE_RANGES_MAX);
}

function earlierArchives(view: ClusterView): readonly NonNullable<Restoring['archived']>[] {
  return (view.cluster.status?.earlierClusters ?? []).flatMap(({ archived }) =>
    archived?.location === locationOf(view) ? archived : [],
  );
}

/** An earlier folder without a list of keys is not encrypted. */
function neededKeys(view: ClusterView): NeededKeys {
  const earlier = earlierArchives(view).flatMap(
    ({ keys, restorable: ranges }) =>
      keys ?? ranges.map(({ until }) => ({ recipients: [], until })),
  );
  return mergeKeys([...earlier, ...reportedKeys(view)]);
}

function locationOf({ spec }: ClusterView): string {
  if (spec.archive?.azure !== undefined) {
    const { account, container, prefix: path } = spec.archive.azure;
    return fingerprint({ account, container, path });
  }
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
  const keys = reportedKeys(view).map((key) => ({ until: formatTime(view.nowMs), ...key }));
  return ranges.length === 0
    ? {}
    : {
        archived: {
          location: locationOf(view),
          restorable: ranges,
          ...(keys.length > 0 && { keys }),
        },
      };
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
  const { keys: _, unreportedSince, ...before } = cluster.status?.archive ?? {};
  const reason = findCondition(cluster.status?.conditions, type)?.reason ?? 'ArchivePending';
  const isAging = observed.archive === undefined && reason !== 'ArchivePending';
  const keys = neededKeys(view);
  const archive = {
    ...before,
    ...(isAging && { unreportedSince: unreportedSince ?? formatTime(view.nowMs) }),
    ...(keys.length === 0 ? {} : { keys }),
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
