// The commands of etcdutl. etcd: etcdutl/ctl.go.

import type { Command } from '../../lib/command-line/command.ts';
import { completionCommand } from '../commands/completion.ts';
import { versionCommand } from '../commands/version.ts';
import { durationFlag } from '../flag-specs.ts';
import { archiveCommand } from './archive-inspect.ts';
import { restoreCommand } from './archive-restore.ts';
import { checkCommand } from './check.ts';
import { checkConfigCommand } from './check-config.ts';
import { defragCommand, hashKvCommand, migrateCommand, snapshotCommand } from './commands.ts';
import { resetPasswordCommand } from './reset-password.ts';
import { swapBackCommand } from './swap-back.ts';

export const ETCDUTL: Command = {
  use: 'etcdutl',
  short: "Works directly on etcd's data files.",
  sharedFlags: [
    {
      name: 'write-out',
      short: 'w',
      kind: 'text',
      initial: 'simple',
      usage: 'output format: simple, fields, json or table',
    },
    durationFlag('timeout', 'time to wait for a member that is stopping', '10s'),
  ],
  commands: [
    snapshotCommand,
    restoreCommand,
    archiveCommand,
    hashKvCommand,
    defragCommand,
    migrateCommand,
    checkCommand,
    checkConfigCommand,
    resetPasswordCommand,
    swapBackCommand,
    completionCommand('etcdutl'),
    versionCommand('etcdutl'),
  ],
};
