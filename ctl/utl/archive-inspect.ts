// `etcdutl archive status` and `etcdutl archive verify`: which times an archive of the log can
// restore, and whether a restore really works. Neither changes the archive. Beyond etcd.

import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withEncryption } from '../../lib/bucket/encrypted-bucket.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { makeDirectories } from '../../lib/process/durable-files.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { Depth, Inspection } from '../../server/archive/inspect-archive.ts';
import { STORE_FLAGS, withBucketAt } from '../backup/bucket-flags.ts';
import { decryptionKeys, IDENTITY_FLAG } from '../backup/key-flags.ts';
import { boolFlag, textFlag } from '../flag-specs.ts';
import { ARCHIVE_FLAG, archiveUrl, withProgress } from './archive-replay.ts';

export const archiveCommand: Command = {
  use: 'archive <subcommand>',
  short: 'Inspects and verifies an archive of the log',
  commands: [
    {
      use: 'status --archive {directory or URL}',
      short: 'Shows the time ranges that can be restored, and the gaps between them',
      flags: [ARCHIVE_FLAG, IDENTITY_FLAG, ...STORE_FLAGS],
      run: (invocation) => report(invocation, 'none', ''),
    },
    {
      use: 'verify --archive {directory or URL} [--all]',
      short: 'Restores the newest base and the log up to the head as a test',
      flags: [
        ARCHIVE_FLAG,
        boolFlag('all', 'verify every base and all of the log'),
        textFlag(
          'work-dir',
          'directory with room for the database twice (default: that for temporary files)',
        ),
        IDENTITY_FLAG,
        ...STORE_FLAGS,
      ],
      run: verify,
    },
  ],
};

async function verify(invocation: Invocation): Promise<void> {
  const { flags } = invocation;
  const parent = flags.text('work-dir') || tmpdir();
  await makeDirectories(parent);
  await using directory = await mkdtempDisposable(join(parent, 'etcdutl-verify-'));
  await report(invocation, flags.bool('all') ? 'all' : 'newest', directory.path);
}

async function report({ args, flags }: Invocation, depth: Depth, directory: string): Promise<void> {
  if (args.length > 0) throw badArgs('the command takes no arguments: use --archive');
  const format = flags.text('write-out');
  if (format !== 'simple' && format !== 'json') throw badArgs('--write-out must be simple or json');
  const url = archiveUrl(flags);
  const keys = await decryptionKeys(flags);
  const [{ inspectArchive }, { onDisk }] = await Promise.all([
    import('../../server/archive/inspect-archive.ts'),
    import('../../server/archive/restore.ts'),
  ]);
  const found = await withBucketAt(url, flags, (bucket) =>
    withProgress((listener) =>
      inspectArchive(onDisk({ bucket: withEncryption(bucket, keys), directory, listener }), depth),
    ),
  );
  writeOut(`${format === 'json' ? asJson(found) : asLines(found).join('\n')}\n`);
  const { length } = found.problems;
  if (length > 0) throw new ExitError(Exit.error, `found ${length} problem(s) in the archive`);
}

function asLines({ ranges, keys, verifiedCount, digest, problems }: Inspection): readonly string[] {
  const times = ranges.flatMap(({ fromMs, untilMs }, i) => {
    const before = ranges[i - 1];
    return [
      ...(before ? [`gap         ${timeOf(before.untilMs)} to ${timeOf(fromMs)}`] : []),
      `restorable  ${timeOf(fromMs)} to ${timeOf(untilMs)}`,
    ];
  });
  const end = digest ? `; the end has revision ${digest.revision}, hash ${digest.hash}` : '';
  return [
    ...times,
    ...keys.map(({ recipients, untilMs }) => {
      const until = `until ${untilMs === Infinity ? 'the end' : timeOf(untilMs)}`;
      return recipients.length === 0
        ? `unencrypted ${until}`
        : `key         ${recipients.join(' or ')} ${until}`;
    }),
    ...(verifiedCount > 0 ? [`verified    ${verifiedCount} base(s) and their log${end}`] : []),
    ...problems.map((problem) => `problem     ${problem}`),
  ];
}

function asJson({ format, keys, ranges, verifiedCount, digest, problems }: Inspection): string {
  const restorable = ranges.map((each) => ({
    from: timeOf(each.fromMs),
    until: timeOf(each.untilMs),
  }));
  const needed = keys.map(({ recipients, untilMs }) => ({
    recipients,
    until: untilMs === Infinity ? undefined : timeOf(untilMs),
  }));
  return JSON.stringify({
    format,
    restorable,
    keys: needed.length === 0 ? undefined : needed,
    verifiedBases: verifiedCount,
    end: digest,
    problems,
  });
}

function timeOf(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
