// Looks at the archive before a start changes anything, and refuses a member whose cluster could
// never write to its folder. What is unclear here, as when the bucket does not answer, is left to
// the archiver, which applies the same rules before it writes. Loaded only with --archive-url.

import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import type { Bucket } from '../../../lib/bucket/bucket.ts';
import { openBucket } from '../../../lib/bucket/open-bucket.ts';
import { PROCESS_SCHEDULER, wait } from '../../../lib/process/scheduler.ts';
import { namesOf } from '../../archive/bucket-bytes.ts';
import { isMarked } from '../../archive/entry-mark.ts';
import {
  type FolderError,
  folderOfFamily,
  inUseError,
  isEncrypted,
  otherHistoryError,
  plaintextError,
} from '../../archive/folder-claim.ts';
import { claimName, claimsPath } from '../../archive/names.ts';
import { readHead } from '../../archive/read-head.ts';
import type { Head } from '../../archive/records.ts';
import { formatId, type Member } from '../../cluster/member.ts';
import { hasPublished } from '../../cluster/restored-founders.ts';
import { fetchMembers } from '../../cluster/transport/cluster-queries.ts';
import type { ArchiveConfig, ServerConfig } from '../../config/config.ts';
import { StartError } from '../../host/start-error.ts';
import { dataPaths } from '../../storage/data-dir.ts';
import { createAsker, verifiedCluster } from '../boot/bootstrap.ts';
import { withDiscoveredMembers } from '../boot/discovered-members.ts';
import { isFounding, readHistory, type StoredHistory } from '../boot/stored-history.ts';
import { readUnusedRestore } from '../boot/unused-restore.ts';
import { FOUNDING_QUESTION_MS } from '../components/limits.ts';

/**
 * How long a start waits for a look at the archive, which takes three small requests. A member that
 * would found an empty cluster waits longer, since no client depends on it yet.
 */
const LOOK_MS_MAX = 2_000;
const FIRST_LOOK_MS_MAX = 5_000;

/** A restore under the old ID waits for two intervals without a head, but systemd for only 90 s. */
const SILENCE_MS_MAX = 30_000;

/** A member that is about to found a cluster. */
interface Founder {
  readonly clusterId: bigint;
  readonly otherPeerUrls: readonly string[];
}

interface Look {
  readonly head: Head | undefined;
  /** A folder with another history, which this cluster would continue or overlook. */
  readonly otherFolder: string | undefined;
  readonly isPlainRefused: boolean;
}

/** Throws StartError. */
export async function checkArchive(
  config: ServerConfig,
  archive: ArchiveConfig,
  logger: Logger,
): Promise<void> {
  // The start itself reports a fault of the data directory or of the initial cluster.
  const member = await identify(config).catch(() => undefined);
  if (member === undefined) return;
  const refusal = await look(config, archive, member).catch((error: unknown) => {
    logger.warn('failed to read the archive, which does not prevent a start', { error });
  });
  if (refusal !== undefined) {
    throw new StartError(refusal.message.replace('ARCHIVE', () => archive.url.replace(/\/+$/, '')));
  }
}

/** Undefined if only other members know the cluster's ID. */
async function identify(config: ServerConfig): Promise<Founder | StoredHistory | undefined> {
  if (!(await isFounding(config))) return readHistory(config);
  if (config.discovery.endpoints.length > 0) return undefined;
  const { clusterId, members } = await verifiedCluster(
    await withDiscoveredMembers(config, SILENT_LOGGER),
  );
  const others = members.filter(({ name }) => name !== config.name);
  return { clusterId, otherPeerUrls: others.flatMap(({ peerUrls }) => peerUrls) };
}

async function look(
  config: ServerConfig,
  { url, store, keys }: ArchiveConfig,
  member: Founder | StoredHistory,
): Promise<FolderError | undefined> {
  const isFounder = 'otherPeerUrls' in member;
  const bucket = await openBucket(url, store);
  const readOwnHead = async (): Promise<Head | undefined> =>
    (await readHead(bucket, formatId(member.clusterId))).head;
  const read = async (): Promise<Look> => {
    const head = await readOwnHead();
    const hasRecipients = keys.recipients.length + keys.recipientFiles.length > 0;
    return {
      head,
      otherFolder: await (isFounder
        ? folderOfFamily(bucket, member)
        : differs(bucket, member, head)),
      isPlainRefused: !hasRecipients && (await isEncrypted(bucket, member, head)),
    };
  };
  try {
    const limitMs = isFounder ? FIRST_LOOK_MS_MAX : LOOK_MS_MAX;
    const { head, otherFolder, isPlainRefused } = await within(limitMs, read());
    if (
      otherFolder !== undefined &&
      !(isFounder && (await membersOfBegun(config, member)).length > 0)
    ) {
      return otherHistoryError(otherFolder);
    }
    if (isPlainRefused) return plaintextError(member);
    const isInUse = head !== undefined && (await isTakingOver(config, member, head, readOwnHead));
    return isInUse ? inUseError(member) : undefined;
  } finally {
    bucket.close();
  }
}

/**
 * Whether this is the first start of a restore under the ID of a cluster that still runs, as in a
 * drill. A running leader writes a head in every interval, so a recent one is read again.
 */
async function isTakingOver(
  config: ServerConfig,
  { clusterId }: Founder | StoredHistory,
  head: Head,
  readAgain: () => Promise<Head | undefined>,
): Promise<boolean> {
  const restore = readUnusedRestore(dataPaths(config.dataDir, config.walDir));
  if (restore === undefined || config.archive === undefined) return false;
  const silenceMs = Math.min(2 * config.archive.intervalMs, SILENCE_MS_MAX);
  const waitMs = Math.min(silenceMs, head.completeMs + silenceMs - Date.now());
  if (waitMs <= 0) return false;
  // The writers may be the other machines of this restore. Their cluster still waits for this one.
  const isLate = async (): Promise<boolean> => {
    const members = await membersOfBegun(config, { clusterId, otherPeerUrls: restore.peerUrls });
    return members.some(
      (one) => restore.memberIds.includes(formatId(one.id)) && !hasPublished(one),
    );
  };
  if (await isLate()) return false;
  await wait(PROCESS_SCHEDULER, waitMs);
  const later = await within(LOOK_MS_MAX, readAgain());
  return later?.completeMs !== head.completeMs && !(await isLate());
}

/** The folder, only with proof: a member that was down lacks the end of its own archive. */
async function differs(
  bucket: Bucket,
  history: StoredHistory,
  head: Head | undefined,
): Promise<string | undefined> {
  const { clusterId, origin, committed } = history;
  if (origin === undefined) return undefined;
  const claims = await namesOf(bucket, claimsPath(history));
  if (claims.includes(claimName(history, origin)) || head === undefined) return undefined;
  const entry = committed[head.last.index - 1];
  const isOther = entry === undefined ? claims.length > 0 : !isMarked(entry, head.last);
  return isOther ? formatId(clusterId) : undefined;
}

/** Empty unless the other founders have formed the cluster, and so may have begun its archive. */
async function membersOfBegun(config: ServerConfig, founder: Founder): Promise<readonly Member[]> {
  if (founder.otherPeerUrls.length === 0) return [];
  const asker = createAsker(config, SILENT_LOGGER);
  const remote = await fetchMembers(asker, founder.otherPeerUrls, FOUNDING_QUESTION_MS)
    .catch(() => undefined)
    .finally(() => asker.connector.close());
  const isBegun = remote?.clusterId === founder.clusterId && remote.members.some(hasPublished);
  return isBegun ? remote.members : [];
}

function within<Result>(limitMs: number, work: Promise<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    const late = (): void => reject(new Error(`no answer within ${limitMs / 1000}s`));
    const cancel = PROCESS_SCHEDULER.after(limitMs, late);
    work.finally(cancel).then(resolve, reject);
  });
}
