// Finds out what a start with this configuration would do to an existing data directory, and
// whether it would be refused. It only reads, so the member that has the directory may be running.

import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { readKeys } from '../../lib/age/keys.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { compareMinorVersions, minorVersion, SERVER_VERSION } from '../../lib/base/version.ts';
import { freeBytesOf } from '../../lib/process/disk-space.ts';
import { hasCode } from '../../lib/process/files.ts';
import { PROCESS_SCHEDULER } from '../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import { archiveKeyWarnings } from '../../server/archive/key-warnings.ts';
import type { ServerConfig } from '../../server/config/config.ts';
import { openTokens } from '../../server/identity/open-tokens.ts';
import { readLists } from '../../server/listen/revocations.ts';
import { verifiedCluster } from '../../server/member/boot/bootstrap.ts';
import { refuseMissingMembers } from '../../server/member/boot/missing-members.ts';
import { hasDatabase } from '../../server/member/boot/prepare-database.ts';
import { type FoundLog, findLog } from '../../server/member/boot/raft-log.ts';
import { readRootPassword } from '../../server/member/boot/root-password.ts';
import { requireLogOfRestore } from '../../server/member/boot/unused-restore.ts';
import { readAuditPolicy } from '../../server/member/services/open-audit.ts';
import { checkCertificates } from '../../server/member/sockets/check-certificates.ts';
import {
  type DatabaseFacts,
  readDatabaseFacts,
} from '../../server/storage/bbolt/database-facts.ts';
import { type DataPaths, dataPaths, inspectDataDir } from '../../server/storage/data-dir.ts';
import { readReplacement } from '../../server/storage/disk-records.ts';
import { ownerProblem, rootProblem } from '../../server/storage/file-owners.ts';
import { holdsWrites } from '../../server/storage/rocks/opening/generation-directory.ts';
import { SnapDirectory } from '../../server/storage/snap/snap-directory.ts';
import { Wal } from '../../server/storage/wal/wal.ts';
import { parseImage } from '../../server/v2/image-reader.ts';
import { V2Store } from '../../server/v2/store.ts';
import { checkAddresses, checkDirectories, checkLogFiles, checkPorts } from './start-checks.ts';

export interface Finding {
  /** A warning that does not fail `check-config`. */
  readonly isAdvice?: boolean;
  readonly kind: 'refused' | 'change' | 'warning' | 'info';
  readonly text: string;
}

export async function dryRun(config: ServerConfig): Promise<readonly Finding[]> {
  return [
    ...(await inspectSettings(config)),
    ...(await orRefusal(() => inspectOwners(config))),
    ...(await orRefusal(() => inspectDirectory(config))),
  ];
}

function inspectOwners({ dataDir, walDir }: ServerConfig): readonly Finding[] {
  const text = ownerProblem(dataPaths(dataDir, walDir)) ?? rootProblem(dataDir);
  return text === undefined ? [] : [{ kind: 'warning', text }];
}

/** Checks the settings and the files that they name, with the code that a start uses. */
export async function inspectSettings(config: ServerConfig): Promise<readonly Finding[]> {
  const { archive, audit, authToken, authTokenTtlSeconds, clientTls, peerTls } = config;
  const checks: (() => readonly string[] | Promise<readonly string[]>)[] = [
    ...[checkPorts, checkDirectories, checkLogFiles, checkFirstStart].map((check) => async () => {
      await check(config);
      return [];
    }),
    () => checkCertificates(config),
    ...[clientTls, peerTls].map(({ crlFile }) => () => {
      if (crlFile !== '') readLists(crlFile);
      return [];
    }),
    () => {
      const time = { clock: SYSTEM_CLOCK, scheduler: PROCESS_SCHEDULER, logger: SILENT_LOGGER };
      openTokens({ ...authToken, ttlSeconds: authTokenTtlSeconds }, time);
      return [];
    },
    () => {
      if (audit !== undefined) readAuditPolicy(audit);
      return [];
    },
    async () => (archive ? archiveKeyWarnings(archive, await readKeys(archive.keys)) : []),
  ];
  const findings = checks.map((check) =>
    orRefusal(async () => (await check()).map((text) => ({ kind: 'warning', text }))),
  );
  const found = (await Promise.all(findings)).flat();
  // Listeners would report a bad certificate a second time.
  if (found.some(({ kind }) => kind === 'refused')) return found;
  return [...found, ...(await orRefusal(() => checkAddresses(config).then(() => [])))];
}

/** A member that has a log ignores these settings. */
async function checkFirstStart(config: ServerConfig): Promise<void> {
  const { dataDir, wal } = dataPaths(config.dataDir, config.walDir);
  const { srvDomain, endpoints } = config.discovery;
  if (mayHaveLog(wal) || config.forceNewCluster || readReplacement(dataDir) !== undefined) return;
  if (config.rootPassword !== undefined) readRootPassword(config, config.rootPassword);
  if (srvDomain === '' && endpoints.length === 0) await verifiedCluster(config);
}

/** False only if the log is known to be missing. Other users than the member's cannot check. */
function mayHaveLog(wal: string): boolean {
  try {
    statSync(wal);
    return Wal.exists(wal);
  } catch (error) {
    return hasCode(error, 'EACCES');
  }
}

async function orRefusal(
  look: () => readonly Finding[] | Promise<readonly Finding[]>,
): Promise<readonly Finding[]> {
  try {
    return await look();
  } catch (error) {
    return [{ kind: 'refused', text: messageOf(error) }];
  }
}

async function inspectDirectory(config: ServerConfig): Promise<readonly Finding[]> {
  const paths = dataPaths(config.dataDir, config.walDir);
  const { dataDir, member, wal, snap, rocks } = paths;
  inspectDataDir(paths, SILENT_LOGGER);
  if (existsSync(dataDir)) accessSync(dataDir, constants.W_OK);
  requireLogOfRestore(paths, config.forceNewCluster);
  const isOurs = await holdsWrites(rocks);
  if (!Wal.exists(wal)) {
    if (!isOurs && !hasDatabase(member)) {
      return [{ kind: 'warning', text: `${dataDir} has no member: an empty one would be created` }];
    }
    const kind = config.forceNewCluster ? 'warning' : 'refused';
    return [{ kind, text: `${member} has data, but the write-ahead log in ${wal} is missing` }];
  }
  const log = findLog(wal, new SnapDirectory(snap, { logger: SILENT_LOGGER }), SILENT_LOGGER);
  await refuseMissingMembers(config, log, SILENT_LOGGER);
  const { nodeId, clusterId } = log.contents.metadata;
  const who = `member ${nodeId.toString(16)} of cluster ${clusterId.toString(16)}`;
  return [
    { kind: 'info', text: `${dataDir} has ${who}; its write-ahead log is readable` },
    ...inspectV2(log, config),
    ...(hasDatabase(member) ? await inspectDatabase(paths, config, isOurs) : []),
  ];
}

function inspectV2({ snapshotData }: FoundLog, { enableV2 }: ServerConfig): readonly Finding[] {
  const store = new V2Store(() => 0n);
  store.restore(parseImage(snapshotData));
  if (enableV2 || !store.hasKeys) return [];
  const text = 'the last snapshot has keys of the v2 API: add --enable-v2, or delete them first';
  return [{ kind: 'refused', text }];
}

async function inspectDatabase(
  { bbolt, member, rocks }: DataPaths,
  config: ServerConfig,
  hasOwnStore: boolean,
): Promise<readonly Finding[]> {
  const facts = readDatabaseFacts(bbolt);
  if (facts === undefined) {
    return [{ kind: hasOwnStore ? 'warning' : 'refused', text: `${bbolt} is not a database` }];
  }
  const freeBytes = await freeBytesOf(member);
  const condition = hasOwnStore ? ', if it is newer than what is there,' : '';
  const free = Number.isFinite(freeBytes) ? `${freeBytes} are free` : 'the free space is unknown';
  const room = `the copy may need ${facts.sizeBytes} bytes, and ${free}`;
  return [
    {
      kind: 'change',
      text: `${bbolt} would be copied into ${rocks}${condition} and kept as db.imported; etcdutl swap-back reverts this`,
    },
    { kind: freeBytes < facts.sizeBytes ? 'warning' : 'info', text: room },
    ...inspectVersion(facts, config),
  ];
}

function inspectVersion(
  { clusterVersion }: DatabaseFacts,
  { clusterVersionMax }: ServerConfig,
): readonly Finding[] {
  if (clusterVersion === undefined) return [];
  if (compareMinorVersions(clusterVersion, SERVER_VERSION) > 0) {
    const text = `the cluster has version ${clusterVersion}, newer than ${SERVER_VERSION}`;
    return [{ kind: 'refused', text }];
  }
  const next = minorVersion(clusterVersionMax === '' ? SERVER_VERSION : clusterVersionMax);
  if (compareMinorVersions(next, clusterVersion) <= 0) return [];
  const kept = clusterVersion.split('.', 2).join('.');
  const text =
    `the cluster version would rise from ${clusterVersion} to ${next} once all members are ` +
    `swapped; --cluster-version-max=${kept} keeps the way back to etcd ${kept} open`;
  return [{ kind: 'change', text }];
}
