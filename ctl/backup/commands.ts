// The commands of etcd-ts-backup. Each writes its result as one line of JSON to standard output and
// to the --report file, which Kubernetes reads as the termination message.

import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { archiveMomentName } from '../../lib/base/archive-moment.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { writeOut } from '../../lib/process/output.ts';
import { clientCall } from '../failure.ts';
import { boolFlag, durationFlag, textFlag, uintFlag } from '../flag-specs.ts';
import { applyEnvironment, clientSettings, endpointsOf, GLOBAL_FLAGS } from '../global-flags.ts';
import { momentOf } from '../utl/archive-replay.ts';
import { planRestore } from '../utl/restore-plan.ts';
import { readRevisionBump } from '../utl/revision-bump.ts';
import { BUCKET_FLAGS, withBucket } from './bucket-flags.ts';
import { checkSource } from './check-source.ts';
import { decryptionKeys, encryptionKeys, IDENTITY_FLAG, RECIPIENT_FLAGS } from './key-flags.ts';
import { withProgressPage } from './progress-page.ts';
import { raiseRevision } from './raise-revision.ts';
import { type RestoreOrder, restoreBackup } from './restore.ts';
import { saveBackup } from './save.ts';
import { claimVolume } from './volume-owner.ts';

const LATEST = 'latest';
const REPORT: FlagSpec = textFlag('report', 'file for the result or the error');

export const saveCommand: Command = {
  use: 'save <name>',
  short: 'Saves a snapshot of a cluster in a bucket',
  flags: [
    ...BUCKET_FLAGS,
    ...RECIPIENT_FLAGS,
    ...GLOBAL_FLAGS,
    boolFlag('direct', 'use HTTPS_PROXY only for the bucket, not for the members'),
    boolFlag('compress', 'compress with gzip, before any encryption'),
    textFlag('scratch', 'directory for the snapshot until it is stored', tmpdir()),
    {
      name: 'replaces',
      kind: 'list',
      initial: '',
      usage: 'names of earlier attempts, which are deleted first',
    },
    REPORT,
  ],
  run: (invocation) => reported(invocation, save),
};

export const restoreCommand: Command = {
  use: 'restore <name>',
  short: 'Creates the first member of a new cluster from a backup, or from an archive (--to-time)',
  flags: [
    ...BUCKET_FLAGS,
    IDENTITY_FLAG,
    textFlag('to-time', `in place of a name: moment of the archive in the bucket, or ${LATEST}`),
    textFlag('directory', 'volume of the member; its data directory is "data" in it (required)'),
    textFlag('member', 'name of the member', 'default'),
    textFlag('peer-url', 'peer URL of the member', 'http://localhost:2380'),
    textFlag('initial-cluster-token', 'token of the new cluster', 'etcd-cluster'),
    textFlag('sha256', 'SHA-256 that the backup must have'),
    textFlag(
      'bump-revision',
      'how much to increase the revision; older ones are compacted',
      'auto',
    ),
    uintFlag('seen-revision', 'revision that auto must exceed, whatever the clock says'),
    uintFlag('quota-bytes', 'refuse backups that are larger'),
    textFlag(
      'listen-metrics-url',
      'URL that serves the progress as metrics, like http://0.0.0.0:2381',
    ),
    REPORT,
  ],
  run: (invocation) =>
    reported(invocation, () =>
      withProgressPage(invocation.flags.text('listen-metrics-url'), () => restore(invocation)),
    ),
};

export const raiseRevisionCommand: Command = {
  use: 'raise-revision',
  short: 'Makes a stopped member a cluster of its own with a raised revision, after a lost quorum',
  flags: [
    textFlag('directory', 'volume of the member; its data directory is "data" in it (required)'),
    textFlag('member', 'name of the member', 'default'),
    textFlag('peer-url', 'peer URL of the member', 'http://localhost:2380'),
    textFlag(
      'initial-cluster-token',
      'token for a new cluster ID, if the log is lost',
      'etcd-cluster',
    ),
    textFlag(
      'bump-revision',
      'how much to increase the revision; older ones are compacted',
      'auto',
    ),
    textFlag('scratch', 'directory for a copy of the database', tmpdir()),
    REPORT,
  ],
  run: (invocation) =>
    reported(invocation, async ({ flags }) => {
      const revisionBump = readRevisionBump(flags) ?? 'auto';
      if (revisionBump === 0) throw badArgs('--bump-revision must not be 0');
      const order = { ...memberOf(invocation), scratch: flags.text('scratch'), revisionBump };
      return JSON.stringify({ revision: await raiseRevision(order) });
    }),
};

export const claimVolumeCommand: Command = {
  use: 'claim-volume',
  short: 'Reserves a volume for a new member, and fails if it holds other data',
  flags: [
    textFlag('directory', 'volume of the member; its data directory is "data" in it (required)'),
    textFlag('member', 'name of the member (required)'),
    REPORT,
  ],
  run: (invocation) =>
    reported(invocation, async ({ flags }) => {
      const [directory, member] = [flags.text('directory'), flags.text('member')];
      if (directory === '' || member === '') throw badArgs('--directory and --member are required');
      await claimVolume(directory, `member ${member}`);
      return JSON.stringify({ member });
    }),
};

export const checkSourceCommand: Command = {
  use: 'check-source',
  short: "Reports what would keep a member from joining a cluster; ETCDCTL_PASSWORD is root's",
  flags: [
    { name: 'endpoints', kind: 'list', initial: '', usage: 'client URLs of the cluster' },
    { name: 'peer-urls', kind: 'list', initial: '', usage: 'peer URLs of the cluster (required)' },
    textFlag('client-files', 'directory with ca.crt, tls.crt and tls.key for the client URLs'),
    ...['peer-trusted-ca-file', 'peer-cert-file', 'peer-key-file', 'auth-token'].map((name) =>
      textFlag(name, "same as the member's flag of this name"),
    ),
    durationFlag('patience', 'how long to retry a peer URL', '35s'),
    REPORT,
  ],
  run: (invocation) =>
    reported(invocation, async ({ flags }) => {
      const peerUrls = flags.list('peer-urls');
      if (peerUrls.length === 0) throw badArgs('--peer-urls is required');
      const [folder, ca] = [flags.text('client-files'), flags.text('peer-trusted-ca-file')];
      const report = await checkSource({
        endpoints: flags.list('endpoints'),
        peerUrls,
        clientFiles:
          folder === ''
            ? undefined
            : { ca: `${folder}/ca.crt`, cert: `${folder}/tls.crt`, key: `${folder}/tls.key` },
        peerFiles:
          ca === ''
            ? undefined
            : { ca, cert: flags.text('peer-cert-file'), key: flags.text('peer-key-file') },
        rootPassword: process.env['ETCDCTL_PASSWORD'],
        authToken: flags.text('auth-token') || process.env['ETCD_AUTH_TOKEN'] || 'simple',
        patienceMs: flags.durationMs('patience'),
      });
      return JSON.stringify(report);
    }),
};

export const listCommand: Command = {
  use: 'list [prefix]',
  short: 'Lists the files of a bucket',
  flags: BUCKET_FLAGS,
  run: ({ flags, args: [prefix = ''] }) =>
    withBucket(flags, async (bucket) => {
      for await (const file of bucket.list(prefix)) writeOut(`${JSON.stringify(file)}\n`);
    }),
};

export const deleteCommand: Command = {
  use: 'delete <name>...',
  short: 'Deletes backups',
  flags: [...BUCKET_FLAGS, REPORT],
  run: (invocation) =>
    reported(invocation, async ({ args, flags }) => {
      if (args.length === 0) throw badArgs('at least one name of a backup is required');
      await withBucket(flags, async (bucket) => {
        for (const name of args) await bucket.remove(name);
      });
      return JSON.stringify({ deleted: args });
    }),
};

async function save(invocation: Invocation): Promise<string> {
  const { flags } = invocation;
  const name = onlyName(invocation);
  applyEnvironment({ ...invocation, inherited: GLOBAL_FLAGS.map((each) => each.name) });
  const keys = await encryptionKeys(flags);
  // Only the client of etcd reads this variable.
  if (flags.bool('direct')) process.env['no_grpc_proxy'] = '*';
  const settings = await clientSettings(invocation);
  const endpoints = await endpointsOf(invocation);
  return await withBucket(flags, async (bucket) => {
    for (const earlier of flags.list('replaces')) await bucket.remove(earlier);
    const order = {
      settings,
      endpoints,
      bucket,
      keys,
      name,
      scratch: flags.text('scratch'),
      isCompressed: flags.bool('compress'),
    };
    return JSON.stringify(await clientCall(Exit.error, () => saveBackup(order)));
  });
}

async function restore(invocation: Invocation): Promise<string> {
  const { flags, args } = invocation;
  const time = flags.text('to-time');
  if (time !== '' && args.length > 0) throw badArgs('a name and --to-time are mutually exclusive');
  const { directory, plan } = memberOf(invocation);
  const keys = await decryptionKeys(flags);
  return await withBucket(flags, (bucket) =>
    restoreBackup({
      bucket,
      keys,
      bucketUrl: flags.text('bucket'),
      ...(time === '' ? { name: onlyName(invocation), moment: undefined } : readMoment(time)),
      directory,
      plan,
      sha256: flags.text('sha256'),
      revisionBump: readRevisionBump(flags) ?? 'auto',
      seenRevision: flags.int('seen-revision'),
      quotaBytes: flags.int('quota-bytes'),
      admin: adminOf(process.env),
    }),
  );
}

/** Variables and not flags: a Pod's arguments are readable by more people than its Secrets. */
function adminOf(environment: NodeJS.ProcessEnv): RestoreOrder['admin'] {
  const { ETCD_TS_ADMIN_USER: user, ETCD_TS_ADMIN_PASSWORD: password } = environment;
  return user && password ? { user, password } : undefined;
}

function memberOf({ flags }: Invocation): Pick<RestoreOrder, 'directory' | 'plan'> {
  const directory = flags.text('directory');
  if (directory === '') throw badArgs('--directory is required');
  const [member, peerUrls] = [flags.text('member'), flags.text('peer-url')];
  const plan = planRestore({
    name: member,
    initialCluster: `${member}=${peerUrls}`,
    initialClusterToken: flags.text('initial-cluster-token'),
    peerUrls,
  });
  return { directory, plan };
}

function readMoment(time: string): Pick<RestoreOrder, 'name' | 'moment'> {
  if (time === LATEST) return { name: archiveMomentName(time), moment: { kind: 'end' } };
  return { name: archiveMomentName(time), moment: momentOf(time) };
}

function onlyName({ args }: Invocation): string {
  const [name] = args;
  if (name === undefined || args.length > 1) throw badArgs('one name of a backup is required');
  return name;
}

async function reported(
  invocation: Invocation,
  run: (invocation: Invocation) => Promise<string>,
): Promise<void> {
  const path = invocation.flags.text('report');
  const tell = async (words: string): Promise<void> => {
    if (path !== '') await writeFile(path, words);
  };
  try {
    const result = await run(invocation);
    await tell(result);
    writeOut(`${result}\n`);
  } catch (error) {
    await tell(messageOf(error));
    throw error;
  }
}
