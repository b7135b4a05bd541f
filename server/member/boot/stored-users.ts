// Finds out from a data directory whether ETCD_ROOT_PASSWORD would leave its cluster open, before
// anything is opened. Read-only.

import { existsSync } from 'node:fs';
import type { MetaBucket } from '../../../lib/base/backend.ts';
import { utf8Bytes, utf8Text } from '../../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { CONSISTENT_INDEX } from '../../../lib/base/revision-key.ts';
import { decodeCommand } from '../../apply/command.ts';
import { decodeUser } from '../../auth/auth-record.ts';
import { ROOT } from '../../auth/auth-store.ts';
import type { ServerConfig } from '../../config/config.ts';
import { EntryType } from '../../raft/types.ts';
import { BboltReader, type Pair } from '../../storage/bbolt/bbolt-reader.ts';
import { indexOf } from '../../storage/bbolt/database-facts.ts';
import { type DataPaths, dataPaths } from '../../storage/data-dir.ts';
import { NODE_FILE_SYSTEM } from '../../storage/node-file-system.ts';
import { openStoppedStore } from '../../storage/rocks/offline/stopped-store.ts';
import { isStoreLocked } from '../../storage/rocks/opening/generation-directory.ts';
import { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import { findMemoryBudget } from '../components/memory-limit.ts';
import { hasDatabase } from './prepare-database.ts';
import { findLog } from './raft-log.ts';
import { isUnused } from './root-password.ts';

interface Stored {
  /** The last entry that it has applied. */
  readonly index: number;
  readonly isEnabled: boolean;
  readonly isUsed: boolean;
  readonly memberCount: number;
}

/**
 * `open`: authentication is off, and the cluster is not new. `maybe-open`: the same as far as this
 * member knows, but others may have enabled it since. `unknown`: the store is in use.
 */
export type Openness = 'closed-or-new' | 'open' | 'maybe-open' | 'unknown';

const NOTHING_APPLIED: Stored = { index: 0, isEnabled: false, isUsed: false, memberCount: 0 };

/** For a member that has a log. Throws if its data cannot be read. */
export async function readOpenness(config: ServerConfig): Promise<Openness> {
  const paths = dataPaths(config.dataDir, config.walDir);
  const stored = await readStored(paths, config);
  if (stored?.isEnabled === true) return 'closed-or-new';
  const snapshots = new SnapDirectory(paths.snap, { logger: SILENT_LOGGER });
  const { start, contents } = findLog(paths.wal, snapshots, SILENT_LOGGER);
  const { index, isUsed, memberCount } = stored ?? NOTHING_APPLIED;
  let hasPut = false;
  // After a kill, the store lacks the end of the log.
  for (const entry of contents.entries) {
    if (entry.index <= index || entry.type !== EntryType.normal || entry.data.length === 0)
      continue;
    const { kind } = decodeCommand(entry.data);
    if (kind === 'authEnable') return 'closed-or-new';
    hasPut ||= kind === 'put';
  }
  if (index < start.index) return 'unknown';
  if (!isUsed && !hasPut) return stored === undefined ? 'unknown' : 'closed-or-new';
  // Only a running member can ask the others, and by then it has converted etcd's database.
  return memberCount === 1 || hasDatabase(paths.member) ? 'open' : 'maybe-open';
}

/** The newer of etcd's database and our store; undefined while a member has the store open. */
async function readStored(paths: DataPaths, config: ServerConfig): Promise<Stored | undefined> {
  const database = hasDatabase(paths.member) ? readDatabase(paths.bbolt) : NOTHING_APPLIED;
  if (!existsSync(paths.rocks)) return database;
  if (await isStoreLocked(paths.rocks)) return undefined;
  const { flushBytes } = findMemoryBudget(config);
  const options = { directory: paths.rocks, logger: SILENT_LOGGER, flushBytes };
  const { store, close } = await openStoppedStore(options);
  try {
    const hasKeys = store.scanRevisions(0, 0, Number.MAX_SAFE_INTEGER, 1).length > 0;
    const own = storedOf((bucket) => store.entries(bucket), hasKeys);
    return own.index >= database.index ? own : database;
  } finally {
    await close();
  }
}

function readDatabase(path: string): Stored {
  using file = NODE_FILE_SYSTEM.open(path, 'read');
  const reader = new BboltReader(file);
  const hasKeys = reader.pairs(utf8Bytes('key')).next().done !== true;
  return storedOf((bucket) => [...reader.pairs(utf8Bytes(bucket))], hasKeys);
}

function storedOf(pairsOf: (bucket: MetaBucket) => readonly Pair[], hasKeys: boolean): Stored {
  const get = (bucket: MetaBucket, key: string): Uint8Array | undefined =>
    pairsOf(bucket).find(([name]) => utf8Text(name) === key)?.[1];
  const root = get('authUsers', ROOT);
  const rootRoles = root && decodeUser(root).roles;
  const authRevision = Math.max(1, indexOf(get('auth', 'authRevision')));
  return {
    index: indexOf(get('meta', CONSISTENT_INDEX)),
    isEnabled: get('auth', 'authEnabled')?.[0] === 1,
    isUsed: !isUnused({
      hasKeys,
      authRevision,
      hasRoot: rootRoles !== undefined,
      hasRootRole: rootRoles?.includes(ROOT) === true,
    }),
    memberCount: pairsOf('members').length,
  };
}
