// Starts etcd-ts-backup, which saves snapshots to a bucket and restores members from them. It is
// run manually and by the operator.

import type { Command } from '../lib/command-line/command.ts';
import { runProgram } from '../lib/command-line/program.ts';
import { runMain } from '../lib/process/run-main.ts';
import { keepToSystemLimit } from '../server/member/parts/memory-limit.ts';
import {
  checkSourceCommand,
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
  short: 'Saves snapshots of etcd in a folder, S3 or Azure, and restores them.',
  commands: [
    saveCommand,
    restoreCommand,
    raiseRevisionCommand,
    claimVolumeCommand,
    checkSourceCommand,
    swapBackVolumeCommand,
    listCommand,
    deleteCommand,
    versionCommand('etcd-ts-backup'),
  ],
};

keepToSystemLimit();
runMain(() => runProgram(program, process.argv.slice(2)));
