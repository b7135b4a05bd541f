// Owns the program etcd-ts-backup, which saves a snapshot of a cluster in a bucket and makes a
// member from one: by hand, and as the operator's agent.

import type { Command } from '../lib/command-line/command.ts';
import { runProgram } from '../lib/command-line/program.ts';
import { runMain } from '../lib/process/run-main.ts';
import {
  claimVolumeCommand,
  deleteCommand,
  listCommand,
  raiseRevisionCommand,
  restoreCommand,
  saveCommand,
  swapBackVolumeCommand,
} from './backup/commands.ts';
import { versionCommand } from './commands/version.ts';

const program: Command = {
  use: 'etcd-ts-backup',
  short: 'Saves snapshots of etcd in a folder or in S3, and restores them.',
  commands: [
    saveCommand,
    restoreCommand,
    raiseRevisionCommand,
    claimVolumeCommand,
    swapBackVolumeCommand,
    listCommand,
    deleteCommand,
    versionCommand('etcd-ts-backup'),
  ],
};

runMain(() => runProgram(program, process.argv.slice(2)));
