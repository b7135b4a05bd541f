// Lists the commands of etcd-ts-backup.

import type { Command } from '../../lib/command-line/command.ts';
import { versionCommand } from '../commands/version.ts';
import {
  checkSourceCommand,
  claimVolumeCommand,
  deleteCommand,
  listCommand,
  raiseRevisionCommand,
  restoreCommand,
  saveCommand,
} from './commands.ts';

export const BACKUP: Command = {
  use: 'etcd-ts-backup',
  short: 'Saves snapshots of etcd in a folder, S3 or Azure, and restores them.',
  commands: [
    saveCommand,
    restoreCommand,
    raiseRevisionCommand,
    claimVolumeCommand,
    checkSourceCommand,
    listCommand,
    deleteCommand,
    versionCommand('etcd-ts-backup'),
  ],
};
