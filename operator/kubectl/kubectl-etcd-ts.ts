// The entry point and command list of `kubectl etcd-ts`.

import type { Command } from '../../lib/command-line/command.ts';
import { COMPLETE } from '../../lib/command-line/completions.ts';
import { runProgram } from '../../lib/command-line/program.ts';
import { runMain } from '../../lib/process/run-main.ts';
import { WORKPLACE_FLAGS } from './command-context.ts';
import { completionCommand } from './completion.ts';
import { consoleCommand } from './console.ts';
import { runCommand, shellCommand } from './etcdctl.ts';
import { hibernateCommand, wakeCommand } from './hibernate.ts';
import { logsCommand } from './logs.ts';
import { moveLeaderCommand, promoteCommand, removeCommand, replaceCommand } from './members.ts';
import { reportCommand } from './report.ts';
import { backupCommand, rotateCaCommand } from './requests.ts';
import { recoverCommand, restoreCommand } from './rescue.ts';
import { restartCommand } from './restart.ts';
import { rollBackCommand } from './roll-back.ts';
import { statusCommand } from './status.ts';
import { takeoverCommand } from './takeover.ts';

const NAME = 'etcd-ts';

const plugin: Command = {
  use: NAME,
  short: 'Manages EtcdClusters.',
  sharedFlags: WORKPLACE_FLAGS,
  commands: [
    statusCommand,
    runCommand,
    shellCommand,
    consoleCommand,
    logsCommand,
    moveLeaderCommand,
    promoteCommand,
    replaceCommand,
    removeCommand,
    restartCommand,
    rollBackCommand,
    hibernateCommand,
    wakeCommand,
    backupCommand,
    restoreCommand,
    rotateCaCommand,
    recoverCommand,
    takeoverCommand,
    reportCommand,
    completionCommand,
  ],
};

/** Help texts show kubectl as the program. */
const kubectl: Command = { use: 'kubectl', short: 'Controls Kubernetes.', commands: [plugin] };

const args = process.argv.slice(2);
const isAsked = args[0] === COMPLETE;
runMain(() => runProgram(kubectl, isAsked ? [COMPLETE, NAME, ...args.slice(1)] : [NAME, ...args]));
