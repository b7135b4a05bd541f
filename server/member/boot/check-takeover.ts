// Decides from the files of a Go etcd, before any of them is changed, whether a start on them would
// be refused later. Go etcd must be able to continue after a refusal.

import { existsSync, statSync } from 'node:fs';
import { compareMinorVersions, SERVER_VERSION } from '../../../lib/base/version.ts';
import type { ServerConfig } from '../../config/config.ts';
import { StartError } from '../../host/start-error.ts';
import { MemoryLog } from '../../raft/memory-log.ts';
import type { DatabaseFacts } from '../../storage/bbolt/database-facts.ts';
import type { FoundLog } from './raft-log.ts';
import { readRootPassword } from './root-password.ts';
import { openV2Store } from './v2-content.ts';

/** Throws StartError. */
export async function checkTakeover(
  config: ServerConfig,
  database: DatabaseFacts,
  log: FoundLog | undefined,
): Promise<void> {
  refuseNewerCluster(database.clusterVersion);
  if (log !== undefined && !config.enableV2) refuseV2Keys(config, database.index, log);
  // A member needs these only once it runs, and by then it may have raised the cluster version.
  const { rootPassword, archive } = config;
  if (rootPassword !== undefined && database.isUnused && !isPipe(rootPassword.file)) {
    readRootPassword(config, rootPassword);
  }
  if (archive !== undefined) {
    const { readKeys } = await import('../../../lib/age/keys.ts');
    const recipientFiles = archive.keys.recipientFiles.filter((path) => !isPipe(path));
    await readKeys({ ...archive.keys, recipientFiles });
  }
}

/** A pipe can be read only once, so it is left to the member. */
function isPipe(path: string): boolean {
  return existsSync(path) && statSync(path).isFIFO();
}

/** etcd: server/etcdserver/version/downgrade.go MustDetectDowngrade. */
export function refuseNewerCluster(clusterVersion: string | undefined): void {
  if (clusterVersion === undefined) return;
  if (compareMinorVersions(SERVER_VERSION, clusterVersion) >= 0) return;
  throw new StartError(
    'invalid downgrade; server version is lower than determined cluster version: ' +
      `${SERVER_VERSION} is older than ${clusterVersion}`,
  );
}

function refuseV2Keys(
  config: ServerConfig,
  databaseIndex: number,
  { start, snapshotData, contents: { entries, metadata } }: FoundLog,
): void {
  const index = Math.min(Math.max(databaseIndex, start.index), start.index + entries.length);
  const log = new MemoryLog(start, [...entries]);
  openV2Store(
    { snapshotData, snapshotIndex: start.index, position: { index }, metadata, log },
    config,
  );
}
