// Defragments a stopped member's store or changes its storage version. etcd:
// etcdutl/etcdutl/defrag_command.go and migrate_command.go.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { utf8Text } from '../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { compareMinorVersions, SERVER_VERSION } from '../../lib/base/version.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { markStorage } from '../../server/cluster/storage-version.ts';
import { returnToOwner } from '../../server/storage/file-owners.ts';
import { StoreOpenError } from '../../server/storage/rocks/errors.ts';
import { recordFormat } from '../../server/storage/rocks/opening/store-format.ts';
import { RocksBackend } from '../../server/storage/rocks/rocks-backend.ts';
import { LOCK_POLL_MS } from './limits.ts';
import { MetaKey } from './revision-record.ts';

const FIRST_TARGET = '3.5.0';
const CLUSTER_VERSION_KEY = Buffer.from('clusterVersion');

/** Throws ExitError. */
export async function defragmentOffline(dataDir: string, timeoutMs: number): Promise<void> {
  try {
    await withStore(dataDir, timeoutMs, async (store) => {
      const beforeBytes = store.sizeBytes();
      await recordFormat(join(dataDir, 'member/rocks'), SILENT_LOGGER);
      await store.defragment();
      logLine('info', 'finished defragmenting directory', {
        path: dataDir,
        'current-db-size-bytes-diff': store.sizeBytes() - beforeBytes,
        'current-db-size-bytes': store.sizeBytes(),
      });
    });
  } catch (cause) {
    const reason = messageOf(cause);
    throw new ExitError(Exit.error, `Failed to defragment etcd data[${dataDir}] (${reason})`, {
      cause,
    });
  }
}

/** Converts "3.6" to "3.6.0". Throws ExitError with etcd's message. */
export function parseTargetVersion(text: string): string {
  if (text.split('.').length !== 2) {
    throw badArgs(`wrong target version format, expected "X.Y", got ${JSON.stringify(text)}`);
  }
  if (!/^\d{1,9}\.\d{1,9}$/.test(text)) {
    throw badArgs(`failed to parse target version: ${text}.0 is not in dotted-tri format`);
  }
  const target = `${text}.0`;
  if (compareMinorVersions(target, FIRST_TARGET) >= 0) return target;
  throw badArgs(`target version ${JSON.stringify(text)} not supported. Minimal "3.5"`);
}

export interface Migration {
  readonly dataDir: string;
  /** major.minor.0 */
  readonly target: string;
  /** Writes the version even if it is unknown. */
  readonly force: boolean;
  readonly timeoutMs: number;
}

/** Throws ExitError. */
export async function migrateOffline({
  dataDir,
  target,
  force,
  timeoutMs,
}: Migration): Promise<void> {
  await withStore(dataDir, timeoutMs, async (store) => {
    const stored = store.get('meta', MetaKey.storageVersion);
    const current = stored === undefined ? FIRST_TARGET : utf8Text(stored);
    const fields = { 'storage-version': target.slice(0, -'.0'.length) };
    if (compareMinorVersions(current, target) === 0) {
      logLine('info', 'storage version up-to-date', fields);
      return;
    }
    const problem = migrationProblem(target);
    if (problem !== undefined && !force) {
      throw new ExitError(Exit.error, `cannot create migration plan: ${problem}`);
    }
    markStorage(store, target);
    store.commit();
    await store.sync();
    if (problem === undefined) logLine('info', 'updated storage version', fields);
    else logLine('warn', 'forcefully set storage version', fields);
    const used = store.get('cluster', CLUSTER_VERSION_KEY);
    if (used === undefined || compareMinorVersions(utf8Text(used), target) <= 0) return;
    logLine(
      'warn',
      'the cluster version is unchanged, and an older etcd refuses to start with it',
      {
        'cluster-version': utf8Text(used),
        advice: 'lower it with etcdctl downgrade enable',
      },
    );
  });
}

/** etcd: server/storage/schema/migration.go newPlan. */
function migrationProblem(target: string): string | undefined {
  const [major, minor] = SERVER_VERSION.split('.');
  if (!target.startsWith(`${major}.`)) return 'changing major storage version is not supported';
  if (compareMinorVersions(target, SERVER_VERSION) <= 0) return undefined;
  return `version "${major}.${Number(minor) + 1}.0" is not supported`;
}

async function withStore(
  dataDir: string,
  timeoutMs: number,
  use: (store: RocksBackend) => Promise<void>,
): Promise<void> {
  const directory = join(dataDir, 'member/rocks');
  if (!existsSync(directory)) {
    const hasBbolt = existsSync(join(dataDir, 'member/snap/db'));
    const what = hasBbolt
      ? "has only etcd's database file, from a Go etcd or a restore: use Go's etcdutl, or start the member once"
      : 'is not the data directory of a member';
    throw new ExitError(Exit.error, `${dataDir} ${what}`);
  }
  const store = await openUnlocked(directory, timeoutMs);
  try {
    await use(store);
  } finally {
    await store.close();
    returnToOwner(directory);
  }
}

/** Waits for a member that is about to stop. */
async function openUnlocked(directory: string, timeoutMs: number): Promise<RocksBackend> {
  const endMs = performance.now() + timeoutMs;
  for (;;) {
    try {
      return await RocksBackend.open({ directory, logger: SILENT_LOGGER });
    } catch (error) {
      const isLocked = error instanceof StoreOpenError && error.failure === 'locked';
      if (!isLocked || performance.now() > endMs) throw error;
      await pause(LOCK_POLL_MS);
    }
  }
}
