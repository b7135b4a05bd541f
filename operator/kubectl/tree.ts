// Draws a cluster as a tree: its members, backups and conditions. Pure.

import type { EtcdBackup } from '../api/etcd-backup.ts';
import type { EtcdCluster, MemberStatusEntry } from '../api/etcd-cluster.ts';
import { DB_SIZE_STEP_BYTES } from '../api/limits.ts';
import type { Condition } from '../api/meta.ts';

/** Conditions that are good when they are False. */
const TROUBLES: readonly string[] = ['Degraded', 'Progressing'];

/** `nodes`: where the Pod of each member runs. */
export function drawCluster(
  cluster: EtcdCluster,
  nodes: ReadonlyMap<string, string>,
  backups: readonly EtcdBackup[],
): string {
  const { metadata, spec, status = {} } = cluster;
  const { members = [], conditions = [] } = status;
  const ready = `${status.readyReplicas ?? 0} of ${spec.replicas ?? 3} ready`;
  const head = [metadata.name, ready, status.version ?? '', status.clusterID ?? ''];
  const rows = members.map((member) => rowOf(member, nodes.get(member.name) ?? ''));
  const widths = rows[0]?.map((_, column) =>
    Math.max(...rows.map((row) => (row[column] ?? '').length)),
  );
  const lines = rows.map((row, index) => {
    const branch = index === rows.length - 1 ? '└─' : '├─';
    const cells = row.map((cell, column) => cell.padEnd(widths?.[column] ?? 0));
    return `${branch} ${cells.join('  ')}`.trimEnd();
  });
  const said = conditions.map(conditionText);
  return [
    head.filter((part) => part !== '').join('  '),
    ...lines,
    ...takeoverLines(cluster),
    ...savedLines(cluster, backups),
    ...said,
    '',
  ].join('\n');
}

function rowOf(member: MemberStatusEntry, node: string): readonly string[] {
  const { name, role, phase, healthy, version = '', dbSizeBytes, raftIndexLag = 0 } = member;
  const state = role === 'None' || role === 'Learner' ? `${role} (${phase})` : role;
  const size = dbSizeBytes === undefined ? '' : databaseText(dbSizeBytes);
  const troubles = [
    healthy ? '' : 'unhealthy',
    raftIndexLag > 0 ? `${raftIndexLag} entries behind` : '',
    ...(member.alarms ?? []),
  ].filter((each) => each !== '');
  return [name, state, version, size, node, troubles.join(', ')];
}

export function takeoverLines({ status }: EtcdCluster): readonly string[] {
  const { phase, next, source = [], obstacles = [] } = status?.takeover ?? {};
  if (next === undefined) return [];
  return [
    `  takeover  ${phase}${obstacles.length > 0 ? '' : `: ${next}`}`,
    ...obstacles.map(({ check, message }) => `!   ${check}: ${message}`),
    ...(phase === 'Done' ? [] : source).map(
      ({ name, id, state }) =>
        `${state === 'Silent' ? '!' : ' '}   source ${name}  ${id}  ${state}`,
    ),
  ];
}

/** The newest backup, the newest one that succeeded, the archive, and a restore that runs. */
function savedLines(
  { metadata, status }: EtcdCluster,
  all: readonly EtcdBackup[],
): readonly string[] {
  const timeOf = (backup: EtcdBackup): string => backup.metadata.creationTimestamp ?? '';
  const own = all
    .filter(({ spec }) => spec.clusterName === metadata.name)
    .sort((a, b) => timeOf(b).localeCompare(timeOf(a)));
  const stored = own.find((backup) => backup.status?.phase === 'Succeeded');
  const lines = own.filter((backup, index) => index === 0 || backup === stored).map(backupText);
  const { archive, restoreProgress } = status ?? {};
  if (archive !== undefined) {
    const { lastBaseTime = 'none', lastVerifiedBaseTime = 'none' } = archive;
    lines.push(`  archive  last base ${lastBaseTime}, last verified base ${lastVerifiedBaseTime}`);
    for (const [i, { from, until = 'the latest write' }] of (archive.restorable ?? []).entries()) {
      const before = archive.restorable?.[i - 1]?.until;
      if (before !== undefined) lines.push(`!   gap         ${before} to ${from}`);
      lines.push(`    restorable  ${from} to ${until}`);
    }
    for (const { recipients, until = 'the latest write' } of archive.keys ?? []) {
      const what =
        recipients.length === 0 ? 'unencrypted' : `key         ${recipients.join(' or ')}`;
      lines.push(`    ${what} until ${until}`);
    }
  }
  if (restoreProgress !== undefined) {
    const { phase, bytes, bytesPerSecond } = restoreProgress;
    lines.push(`  restore  ${phase}: ${sizeText(bytes)}, ${sizeText(bytesPerSecond)}/s`);
  }
  return lines;
}

function backupText({ metadata, status = {} }: EtcdBackup): string {
  const { phase = 'Pending', completionTime = '', revision } = status;
  const at = revision === undefined ? '' : `revision ${revision}`;
  const mark = phase === 'Failed' ? '!' : ' ';
  return `${mark} backup ${metadata.name}  ${phase}  ${completionTime}  ${at}`.trimEnd();
}

/** The status has sizes rounded down to whole steps. */
function databaseText(bytes: number): string {
  return bytes === 0 ? `<${sizeText(DB_SIZE_STEP_BYTES)}` : `~${sizeText(bytes)}`;
}

function sizeText(bytes: number): string {
  return `${Math.ceil(bytes / 1_048_576)} MiB`;
}

function conditionText({ type, status, reason, message }: Condition): string {
  const isGood = status === (TROUBLES.includes(type) ? 'False' : 'True');
  const text = message === '' ? reason : `${reason}: ${message}`;
  return `${isGood ? ' ' : '!'} ${type}=${status}  ${text}`;
}
