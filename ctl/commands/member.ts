// Implements `etcdctl member`. etcd: member_command.go.

import { parseUint64 } from '../../lib/base/go-number.ts';
import { normalizeUrls } from '../../lib/base/member-urls.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { MemberAddResponse } from '../../lib/proto/gen/rpc.ts';
import { boolFlag, CONSISTENCY_FLAG, textFlag } from '../flag-specs.ts';
import { withSession } from '../global-flags.ts';
import { quoted } from '../print/go-text.ts';
import {
  memberAddPrinter,
  memberListPrinter,
  memberPromotePrinter,
  memberRemovePrinter,
  memberUpdatePrinter,
} from '../print/members.ts';
import { isSerializable } from './get.ts';
import { numberArgument } from './number-argument.ts';

const PEER_URLS: FlagSpec = textFlag('peer-urls', 'peer URLs of the member, separated by commas');

export const memberCommand: Command = {
  use: 'member <subcommand>',
  short: 'Adds, removes, updates, promotes and lists members',
  group: Group.cluster,
  commands: [
    {
      use: 'add <memberName> [options]',
      short: 'Adds a member',
      flags: [PEER_URLS, boolFlag('learner', 'add the member as a learner')],
      run: add,
    },
    { use: 'remove <memberID>', short: 'Removes a member', run: remove },
    {
      use: 'update <memberID> [options]',
      short: 'Updates the peer URLs of a member',
      flags: [PEER_URLS],
      run: update,
    },
    {
      use: 'list',
      short: 'Lists the members',
      long: `Lists the members. Columns of the format simple: ID, status, name, peer URLs, client URLs, is learner.`,
      flags: [CONSISTENCY_FLAG],
      run: list,
    },
    { use: 'promote <memberID>', short: 'Promotes a learner to a voter', run: promote },
    {
      use: 'replace <memberName> --data-dir <directory>',
      short: 'Replaces a stopped member whose data is damaged or lost (etcd-ts only)',
      long: `Replaces a stopped member whose data is damaged or lost. Run it on the member's machine, with the endpoints of the others. It removes the member, adds a learner with the same peer URLs and sets the old files aside. Started with its usual flags, the member then catches up and becomes a voter again.`,
      flags: [
        textFlag('data-dir', 'data directory of the member'),
        textFlag('wal-dir', 'WAL directory of the member, if it has its own'),
      ],
      run: async (invocation) => (await import('./member-replace.ts')).replaceMember(invocation),
    },
  ],
};

async function add(invocation: Invocation): Promise<void> {
  const { flags, args } = invocation;
  const [name] = args;
  if (name === undefined) throw badArgs('member name not provided');
  if (args.length > 1) {
    const urls = args.filter((arg) => arg.toLowerCase().startsWith('http'));
    const hints = urls.map((url) => `, did you mean --peer-urls=${url}`);
    throw badArgs(`too many arguments${hints.join('')}`);
  }
  const peerUrls = peerUrlsOf(invocation);
  // etcd: the client checks the URLs of new members before it asks.
  normalizeUrls(peerUrls.split(','));
  const isLearner = flags.bool('learner');
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.cluster.memberAdd(peerUrls.split(','), { isLearner });
    display.show(memberAddPrinter, response);
    if (display.format === 'simple') writeOut(startLines(response, name, peerUrls));
  });
}

/** The environment variables for starting the new member. */
function startLines(response: MemberAddResponse, name: string, peerUrls: string): string {
  const cluster = response.members.flatMap((member) => {
    const shown = member.id === response.member?.id ? name : member.name;
    return member.peerUrls.map((url) => `${shown}=${url}`);
  });
  return [
    '',
    `ETCD_NAME=${quoted(name)}`,
    `ETCD_INITIAL_CLUSTER=${quoted(cluster.join(','))}`,
    `ETCD_INITIAL_ADVERTISE_PEER_URLS=${quoted(peerUrls)}`,
    'ETCD_INITIAL_CLUSTER_STATE="existing"',
    '',
  ].join('\n');
}

async function remove(invocation: Invocation): Promise<void> {
  const id = memberId(invocation);
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.cluster.memberRemove(id);
    display.show(memberRemovePrinter, { id, response });
  });
}

async function update(invocation: Invocation): Promise<void> {
  const id = memberId(invocation);
  const peerUrls = peerUrlsOf(invocation).split(',');
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.cluster.memberUpdate(id, peerUrls);
    display.show(memberUpdatePrinter, { id, response });
  });
}

async function list(invocation: Invocation): Promise<void> {
  const linearizable = !isSerializable(invocation.flags.text('consistency'));
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.cluster.memberList({ linearizable });
    display.show(memberListPrinter, response);
  });
}

async function promote(invocation: Invocation): Promise<void> {
  const id = memberId(invocation);
  await withSession(invocation, async ({ client, display }) => {
    const response = await client.cluster.memberPromote(id);
    display.show(memberPromotePrinter, { id, response });
  });
}

function memberId({ args }: Invocation): bigint {
  const [text] = args;
  if (text === undefined || args.length > 1) throw badArgs('member ID is not provided');
  return numberArgument(
    () => parseUint64(text, 16),
    (why) => `bad member ID arg (${why}), expecting ID in Hex`,
  );
}

function peerUrlsOf({ flags }: Invocation): string {
  const urls = flags.text('peer-urls');
  if (urls === '') throw badArgs('member peer urls not provided');
  return urls;
}
