// Implements the commands of etcdutl. etcd: etcdutl/etcdutl.

import { cleanPath } from '../../lib/base/clean-path.ts';
import { isEtcdError } from '../../lib/base/errors.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { BboltReader } from '../../server/storage/bbolt/bbolt-reader.ts';
import { dataPaths } from '../../server/storage/data-dir.ts';
import {
  decryptionKeys,
  encryptionKeys,
  IDENTITY_FLAG,
  RECIPIENT_FLAGS,
} from '../backup/key-flags.ts';
import { boolFlag, intFlag, textFlag } from '../flag-specs.ts';
import { withDatabase } from './database-file.ts';
import { isWrappedFile, saveWithKeys, unwrapInto, withPlaintext } from './encrypted-snapshot.ts';
import { hashKv } from './hash-kv.ts';
import { defragmentOffline, migrateOffline, parseTargetVersion } from './offline-store.ts';
import { formatOf, showHashKv, showStatus } from './output.ts';
import { SNAPSHOT_RESTORE_FLAGS } from './restore-flag-specs.ts';
import { placeFields, readRestoreFlags } from './restore-flags.ts';
import { restoreMade, restoreSnapshot } from './snapshot-restore.ts';
import { snapshotStatus } from './snapshot-status.ts';
import { dataDirOf, saveStore } from './stopped-member.ts';

const WAL_DIR: FlagSpec = textFlag('wal-dir', "the member's --wal-dir, if it has one");

const SAVE_FLAGS: readonly FlagSpec[] = [
  textFlag('data-dir', 'data directory of the member'),
  WAL_DIR,
  ...RECIPIENT_FLAGS,
];

export const snapshotCommand: Command = {
  use: 'snapshot <subcommand>',
  short: 'Saves, restores and inspects snapshots',
  commands: [
    {
      use: 'save <filename> --data-dir {data dir}',
      short: 'Saves a snapshot of a stopped member',
      flags: SAVE_FLAGS,
      run: (invocation) => save(invocation, 'save'),
    },
    {
      use: 'salvage <filename> --data-dir {data dir}',
      short: 'Saves what is readable of a damaged member, and lists what is lost',
      flags: SAVE_FLAGS,
      run: (invocation) => save(invocation, 'salvage'),
    },
    {
      use: 'restore <filename or data directory> [--data-dir {output dir}] [options]',
      short: 'Restores a snapshot to a data directory',
      flags: [...SNAPSHOT_RESTORE_FLAGS, IDENTITY_FLAG],
      run: restore,
    },
    {
      use: 'status <filename or data directory>',
      short: 'Shows hash, revision, number of keys and size of a snapshot',
      flags: [WAL_DIR, IDENTITY_FLAG],
      run: status,
    },
  ],
};

export const hashKvCommand: Command = {
  use: 'hashkv <filename or data directory>',
  short: 'Prints the KV history hash of a snapshot',
  flags: [intFlag('rev', 'last revision to hash (default: all)'), WAL_DIR, IDENTITY_FLAG],
  run: showHash,
};

const DATA_DIR: FlagSpec = textFlag('data-dir', 'data directory of a stopped member (required)');

export const defragCommand: Command = {
  use: 'defrag',
  short: 'Defragments the storage of a stopped member',
  flags: [DATA_DIR],
  run: ({ flags }) => {
    requireFlags(flags, 'data-dir');
    return defragmentOffline(cleanPath(flags.text('data-dir')), flags.durationMs('timeout'));
  },
};

export const migrateCommand: Command = {
  use: 'migrate',
  short: 'Marks the storage of a stopped member for another version of etcd',
  flags: [
    DATA_DIR,
    textFlag('target-version', 'version, such as 3.6 (required)'),
    boolFlag('force', 'write the version even if it is unknown; not recommended'),
  ],
  run: migrate,
};

async function migrate({ flags }: Invocation): Promise<void> {
  requireFlags(flags, 'data-dir', 'target-version');
  await migrateOffline({
    dataDir: cleanPath(flags.text('data-dir')),
    target: parseTargetVersion(flags.text('target-version')),
    force: flags.bool('force'),
    timeoutMs: flags.durationMs('timeout'),
  });
}

/** Throws ExitError with the same message as Go's cobra. */
function requireFlags(flags: FlagSet, ...names: readonly string[]): void {
  const missing = names.filter((name) => !flags.changed(name)).map((name) => JSON.stringify(name));
  if (missing.length === 0) return;
  throw new ExitError(Exit.error, `required flag(s) ${missing.join(', ')} not set`);
}

async function readSnapshot<Result>(
  path: string,
  flags: FlagSet,
  read: (reader: BboltReader) => Result,
): Promise<Result> {
  const walDir = cleanPath(flags.text('wal-dir'));
  return await withPlaintext(path, await decryptionKeys(flags), (file) =>
    withDatabase(file, read, walDir),
  );
}

async function status(invocation: Invocation): Promise<void> {
  const [path] = invocation.args;
  if (path === undefined || invocation.args.length > 1) {
    throw badArgs('snapshot status requires exactly one argument');
  }
  const format = formatOf(invocation.flags);
  showStatus(format, await readSnapshot(path, invocation.flags, snapshotStatus));
}

async function save(invocation: Invocation, command: 'save' | 'salvage'): Promise<void> {
  const [path] = invocation.args;
  if (path === undefined || invocation.args.length > 1) {
    throw badArgs(`snapshot ${command} expects one argument <filename>`);
  }
  const dataDir = cleanPath(invocation.flags.text('data-dir'));
  if (dataDir === '')
    throw badArgs('--data-dir is required; of a running member: etcdctl snapshot save');
  const paths = dataPaths(dataDir, cleanPath(invocation.flags.text('wal-dir')));
  await saveWithKeys(path, await encryptionKeys(invocation.flags), (file) =>
    saveStore(paths, file, command === 'salvage'),
  );
  writeOut(`Snapshot saved at ${path}\n`);
}

async function showHash(invocation: Invocation): Promise<void> {
  const { args, flags } = invocation;
  const [path] = args;
  if (path === undefined || args.length > 1) {
    throw new ExitError(Exit.error, `accepts 1 arg(s), received ${args.length}`);
  }
  const format = formatOf(flags);
  const revision = flags.int('rev');
  try {
    showHashKv(format, await readSnapshot(path, flags, (reader) => hashKv(reader, revision)));
  } catch (error) {
    // etcd: prints the store's error without the server's prefix.
    if (isEtcdError(error))
      throw new ExitError(Exit.error, error.message.slice('etcdserver: '.length));
    throw error;
  }
}

async function restore(invocation: Invocation): Promise<void> {
  const { args, flags } = invocation;
  const [snapshotPath] = args;
  if (snapshotPath === undefined || args.length > 1) {
    throw badArgs('snapshot restore requires exactly one argument');
  }
  // etcd's own command, which takes a file, keeps the revisions by default.
  const defaultBump = dataDirOf(snapshotPath) === undefined ? undefined : 'auto';
  const { places, plan } = readRestoreFlags(flags, defaultBump);
  const fields = { path: snapshotPath, ...placeFields(places) };
  logLine('info', 'restoring snapshot', fields);
  const skipHashCheck = flags.bool('skip-hash-check');
  if (await isWrappedFile(snapshotPath)) {
    const keys = await decryptionKeys(flags);
    await restoreMade({ ...places, skipHashCheck }, plan, async (scratch) => ({
      file: await unwrapInto(scratch, snapshotPath, keys),
    }));
  } else {
    await restoreSnapshot({ ...places, snapshotPath, skipHashCheck }, plan);
  }
  logLine('info', 'restored snapshot', fields);
}
