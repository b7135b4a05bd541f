// Owns the program etcdctl: its commands, and starting it. etcd: etcdctl/ctlv3/ctl.go.

import { enableCompileCache } from '../process/compile-cache.ts';
import { printErrorLine } from '../process/output.ts';
import { runMain } from '../process/run-main.ts';
import { alarmCommand } from './commands/alarm.ts';
import { authCommand } from './commands/auth.ts';
import { checkCommand } from './commands/check.ts';
import { compactionCommand } from './commands/compaction.ts';
import { completionCommand } from './commands/completion.ts';
import { defragCommand } from './commands/defrag.ts';
import { delCommand } from './commands/del.ts';
import { downgradeCommand } from './commands/downgrade.ts';
import { electCommand } from './commands/elect.ts';
import { endpointCommand } from './commands/endpoint.ts';
import { getCommand } from './commands/get.ts';
import { leaseCommand } from './commands/lease.ts';
import { lockCommand } from './commands/lock.ts';
import { makeMirrorCommand } from './commands/make-mirror.ts';
import { memberCommand } from './commands/member.ts';
import { moveLeaderCommand } from './commands/move-leader.ts';
import { optionsCommand } from './commands/options.ts';
import { putCommand } from './commands/put.ts';
import { roleCommand } from './commands/role.ts';
import { snapshotCommand } from './commands/snapshot.ts';
import { topCommand } from './commands/top.ts';
import { txnCommand } from './commands/txn.ts';
import { userCommand } from './commands/user.ts';
import { versionCommand } from './commands/version.ts';
import { watchCommand } from './commands/watch.ts';
import { GLOBAL_FLAGS } from './global-flags.ts';
import type { Command } from './line/command.ts';
import { Exit } from './line/exit-error.ts';
import { runProgram } from './line/program.ts';

const program: Command = {
  use: 'etcdctl',
  short: 'A command-line client for etcd.',
  sharedFlags: GLOBAL_FLAGS,
  commands: [
    getCommand,
    putCommand,
    delCommand,
    txnCommand,
    compactionCommand,
    watchCommand,
    leaseCommand,
    memberCommand,
    endpointCommand,
    alarmCommand,
    defragCommand,
    snapshotCommand,
    moveLeaderCommand,
    downgradeCommand,
    topCommand,
    lockCommand,
    electCommand,
    authCommand,
    userCommand,
    roleCommand,
    makeMirrorCommand,
    checkCommand,
    completionCommand,
    optionsCommand,
    versionCommand('etcdctl'),
  ],
};

enableCompileCache();
runMain(main);

async function main(): Promise<void> {
  // Scripts choose the version of the API by this variable.
  const apiVersion = process.env['ETCDCTL_API'] ?? '';
  if (apiVersion === '2') {
    // Loaded only for those who ask for it. Commands that it starts choose for themselves.
    delete process.env['ETCDCTL_API'];
    const { runV2Program } = await import('./v2/program.ts');
    await runV2Program(process.argv.slice(2));
  } else if (apiVersion !== '' && apiVersion !== '3') {
    printErrorLine(`unsupported API version: ${apiVersion}`);
    process.exit(Exit.error);
  }
  await runProgram(program, process.argv.slice(2));
}
