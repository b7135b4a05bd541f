// The commands for single members: move the leader, promote, replace and remove. The operator and
// etcd do the work, and refuse unsafe changes.
import { fitnessOf } from '../../lib/base/member-report.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import type { Command } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import { printErrorLine, writeOut } from '../../lib/process/output.ts';
import type { EtcdCluster, MemberStatusEntry } from '../api/etcd-cluster.ts';
import type { EtcdMember } from '../api/etcd-member.ts';
import { compareSuccessors, type Successor } from '../api/successor.ts';
import { KubeError } from '../kube/kube-error.ts';
import { findCluster, findMember } from './clusters.ts';
import { command } from './command.ts';
import type { Workplace } from './command-context.ts';
import { runEtcdctl, runEtcdctlAtLeader } from './etcdctl.ts';
import { failure } from './follow.ts';
import { uninterrupted } from './uninterrupted.ts';

export const moveLeaderCommand: Command = command(
  {
    use: 'move-leader [cluster] [member]',
    short: 'Transfers leadership to another member',
    long: 'Defaults to the fittest voter with the least lag.',
    argsMax: 2,
  },
  async (workplace, { args: [name, target] }) => {
    const cluster = await findCluster(workplace, name);
    const { id = '' } = successorIn(cluster, target);
    await runEtcdctl(workplace, cluster, ['move-leader', id]);
  },
);

export const promoteCommand: Command = command(
  {
    use: 'promote <member>',
    short: 'Promotes a learner to voter',
    long: 'The operator does this by itself as soon as the learner has caught up.',
    argsMax: 1,
  },
  async (workplace, { args: [name] }) => {
    const { spec, status } = await findMember(workplace, name);
    const cluster = await findCluster(workplace, spec.clusterName);
    await runEtcdctlAtLeader(workplace, cluster, ['member', 'promote', status?.memberID ?? '']);
  },
);

export const replaceCommand: Command = command(
  {
    use: 'replace <member>',
    short: 'Replaces a member with a new one',
    long: 'The member leaves, and another joins with an empty volume. The old volume is kept.',
    argsMax: 1,
  },
  async (workplace, { args: [name] }) => {
    const member = await findMember(workplace, name);
    // The warning must not require the permission to read the cluster.
    const cluster = await findCluster(workplace, member.spec.clusterName).catch(() => undefined);
    if (cluster !== undefined) warnOfShortMembers(cluster, member);
    await deleteMember(workplace, member);
    writeOut(`${member.metadata.name} is being replaced\n`);
  },
);

export const removeCommand: Command = command(
  {
    use: 'remove <member>',
    short: 'Removes a member, and lowers spec.replicas by one',
    argsMax: 1,
  },
  async (workplace, { args: [name] }) => {
    const member = await findMember(workplace, name);
    const cluster = await findCluster(workplace, member.spec.clusterName);
    warnOfShortMembers(cluster, member);
    await uninterrupted(() => removeMember(workplace, cluster, member));
  },
);

async function removeMember(
  workplace: Workplace,
  cluster: EtcdCluster,
  member: EtcdMember,
): Promise<void> {
  const { name } = cluster.metadata;
  const { replicas = 3, paused = false } = cluster.spec;
  if (replicas < 2) throw badArgs('cannot remove the last member: hibernate or delete the cluster');
  const path = workplace.own(`etcdclusters/${name}`);
  const resume = (spec: object, outcome: string): Promise<void> =>
    workplace.patch(path, { spec }).catch((error: unknown) => {
      const remedy = `patch it with ${JSON.stringify({ spec })}`;
      throw failure(`${outcome}; ${name} may still be paused (${messageOf(error)}): ${remedy}`);
    });
  let isPatched = false;
  try {
    // Without the pause, the operator might remove another member before this one is deleted.
    await workplace.patch(path, { spec: { paused: true, replicas: replicas - 1 } });
    isPatched = true;
    await deleteMember(workplace, member);
  } catch (error) {
    // A patch that timed out may have taken effect.
    const isUnchanged = !isPatched && error instanceof KubeError && error.isFinal;
    if (!isUnchanged) await resume({ paused, replicas }, messageOf(error));
    throw error;
  }
  await resume({ paused }, `the EtcdMember ${member.metadata.name} is deleted`);
  writeOut(`${member.metadata.name} is being removed; spec.replicas is ${replicas - 1}\n`);
}

/** The operator does not check disk space for a member whose EtcdMember is deleted. */
function warnOfShortMembers({ status }: EtcdCluster, { metadata }: EtcdMember): void {
  const staying = (status?.members ?? []).filter(
    ({ name, role }) => name !== metadata.name && (role === 'Voter' || role === 'Leader'),
  );
  const short = staying.filter(({ fitness }) => fitness === 'short').map(({ name }) => name);
  const withSpace = staying.filter(({ healthy }) => healthy).length - short.length;
  if (short.length === 0 || 2 * withSpace > staying.length) return;
  printErrorLine(
    `Warning: without ${metadata.name}, writes depend on ${short.join(', ')} (short of space), and may be refused`,
  );
}

async function deleteMember(workplace: Workplace, { metadata }: EtcdMember): Promise<void> {
  await workplace.delete(workplace.own(`etcdmembers/${metadata.name}`), metadata.uid ?? '');
}

function successorIn({ status = {} }: EtcdCluster, name: string | undefined): MemberStatusEntry {
  const { members = [] } = status;
  const followers = members.filter(({ role, healthy }) => role === 'Voter' && healthy);
  const ranked = (member: MemberStatusEntry): Successor => ({
    ...member,
    fitness: fitnessOf(member),
  });
  const [best] = followers.toSorted((a, b) => compareSuccessors(ranked(a), ranked(b)));
  const found = name === undefined ? best : followers.find((member) => member.name === name);
  if (found !== undefined) return found;
  throw badArgs(
    name === undefined ? 'no other member can lead' : `${name} is not a healthy follower`,
  );
}
