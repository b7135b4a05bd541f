// The commands of etcdctl. etcd: etcdctl/ctlv3/ctl.go.

import type { Command } from '../../lib/command-line/command.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { GLOBAL_FLAGS } from '../global-flags.ts';
import { alarmCommand } from './alarm.ts';
import { authCommand } from './auth.ts';
import { checkCommand } from './check.ts';
import { compactionCommand } from './compaction.ts';
import { completionCommand } from './completion.ts';
import { defragCommand } from './defrag.ts';
import { delCommand } from './del.ts';
import { downgradeCommand } from './downgrade.ts';
import { electCommand } from './elect.ts';
import { endpointCommand } from './endpoint.ts';
import { getCommand } from './get.ts';
import { leaseCommand } from './lease.ts';
import { lockCommand } from './lock.ts';
import { makeMirrorCommand } from './make-mirror.ts';
import { memberCommand } from './member.ts';
import { moveLeaderCommand } from './move-leader.ts';
import { optionsCommand } from './options.ts';
import { putCommand } from './put.ts';
import { roleCommand } from './role.ts';
import { scrubCommand } from './scrub.ts';
import { snapshotCommand } from './snapshot.ts';
import { limitCommand, quotaCommand } from './tenants.ts';
import { topCommand } from './top.ts';
import { txnCommand } from './txn.ts';
import { userCommand } from './user.ts';
import { versionCommand } from './version.ts';
import { watchCommand } from './watch.ts';

export const ETCDCTL: Command = {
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
    scrubCommand,
    snapshotCommand,
    moveLeaderCommand,
    downgradeCommand,
    topCommand,
    limitCommand,
    quotaCommand,
    lockCommand,
    electCommand,
    authCommand,
    userCommand,
    roleCommand,
    makeMirrorCommand,
    checkCommand,
    { ...completionCommand('etcdctl'), group: Group.utility },
    optionsCommand,
    versionCommand('etcdctl'),
  ],
};
