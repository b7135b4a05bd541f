// Finishes a salvaged database so that its restore is safe. Clients may have seen lost revisions,
// so it asks for a raised one. If the damage may have hit the users, it comes back closed.

import { equalBytes, utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { writeOut } from '../../lib/process/output.ts';
import { BboltReader, type Pair } from '../../server/storage/bbolt/bbolt-reader.ts';
import { writeBboltFile } from '../../server/storage/bbolt/bbolt-writer.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { quoted } from '../print/go-text.ts';
import { ROWS_PER_BATCH } from './limits.ts';
import {
  AUTH_BUCKET,
  lockedRoot,
  restoredAuth,
  showsAuthOff,
  USERS_BUCKET,
} from './restored-users.ts';
import { withSalvageMark } from './revision-bump.ts';
import { META_BUCKET } from './revision-record.ts';

/**
 *   none      the records of users and authentication are intact
 *   missing   some may be missing, but those that were read are current
 *   behind    both logs are damaged, so the newest changes are missing
 *   outdated  those that were read may have been changed or deleted since
 */
export type UsersLoss = 'none' | 'missing' | 'behind' | 'outdated';

const ROLES_BUCKET = utf8Bytes('authRoles');

type Bucket = readonly [name: Uint8Array, pairs: readonly Pair[]];

export async function finishSalvage(
  source: string,
  target: string,
  loss: UsersLoss,
): Promise<void> {
  const file = NODE_FILE_SYSTEM.open(source, 'read');
  try {
    const reader = new BboltReader(file);
    const changed: Bucket[] = [[META_BUCKET, withSalvageMark(reader)]];
    const mayBeClosed = loss === 'missing' ? !showsAuthOff(reader) : loss !== 'none';
    if (mayBeClosed) changed.push(...closed(reader, loss));
    const others = reader
      .bucketNames()
      .filter((name) => !changed.some(([one]) => equalBytes(name, one)));
    const buckets = [
      ...changed.map(([name, pairs]) => ({ name, batches: [pairs] })),
      ...others.map((name) => ({ name, batches: reader.batches(name, ROWS_PER_BATCH) })),
    ];
    await writeBboltFile(
      target,
      buckets.sort((a, b) => Buffer.compare(a.name, b.name)),
    );
  } finally {
    file.close();
  }
}

/** Prints what it changes. */
function closed(reader: BboltReader, loss: UsersLoss): Bucket[] {
  const keptOf = (bucket: Uint8Array, kind: string): Pair[] => {
    const read = [...reader.pairs(bucket)];
    // An older record may bring back a deleted user, a changed password or a revoked permission.
    if (loss !== 'outdated') return read;
    for (const [name] of read) writeOut(`lost: ${kind} ${quoted(name)}, which may be outdated\n`);
    return [];
  };
  const [kept, roles] = [keptOf(USERS_BUCKET, 'user'), keptOf(ROLES_BUCKET, 'role')];
  const hasRoot = kept.some(([name]) => utf8Text(name) === 'root');
  const users = hasRoot ? kept : [...kept, lockedRoot()].sort(([a], [b]) => Buffer.compare(a, b));
  writeOut(
    'closed: authentication is on in the snapshot; after the restore, give root a password with ' +
      'etcdutl reset-password, then add the missing users and roles, or run etcdctl auth disable\n',
  );
  return [
    [AUTH_BUCKET, restoredAuth(reader, { wallMs: undefined, enables: true })],
    [USERS_BUCKET, users],
    [ROLES_BUCKET, roles],
  ];
}
