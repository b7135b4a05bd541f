// The view of the cluster and its members, as seen by the member that serves the page.
import type { Cluster, MemberRow, MemberStatus } from '../../server/console/api.ts';
import { toleranceOf, troubleOf } from '../../server/console/verdict.ts';
import { showMoment, showMs, showNumber, showQuota } from '../format.ts';
import { POLL_MS, REPAIR_SHOWN_MS } from '../limits.ts';
import { diskTrouble } from '../member-notices.ts';
import { Facts, Share, Table } from '../parts/display.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';

export function Members() {
  const query = useApi('members', {}, POLL_MS);
  const isOld = query.oldSinceMs !== undefined;
  return <Loaded query={query}>{(data) => <Overview data={data} isOld={isOld} />}</Loaded>;
}

function Overview({ data, isOld }: { data: Cluster; isOld: boolean }) {
  const { commitIndex } = data;
  const members = data.members.toSorted((a, b) => a.name.localeCompare(b.name));
  const leader = members.find(({ role }) => role === 'leader');
  const { spare, healthy, voters } = toleranceOf(members);
  const verdicts = {
    [t.spare]: spare === 0 && voters > 1 ? <span class="badge bad">0</span> : spare,
    [t.healthyVoters]: `${healthy} / ${voters}`,
    [t.reachable]: `${members.filter(({ status }) => status).length} / ${members.length}`,
    [t.leader]: leader?.name ?? <span class="badge bad">{t.none}</span>,
  };
  const facts = {
    ...Object.fromEntries(
      Object.entries(verdicts).map(([name, value]) => [name, isOld ? '–' : value]),
    ),
    [t.term]: data.term,
    [t.commitIndex]: showNumber(commitIndex),
    [t.clusterId]: data.id,
  };
  const head = [t.member, t.role, t.status, t.lag, t.version, t.sizeOfQuota, t.roundTrip];
  return (
    <>
      <div class="card figure">
        <Facts facts={facts} />
      </div>
      <div class="card">
        <Table head={head} empty={t.none}>
          {members.map((member) => (
            <Member
              key={member.id}
              member={member}
              commitIndex={commitIndex}
              hasLeader={leader !== undefined}
              isOld={isOld}
            />
          ))}
        </Table>
      </div>
    </>
  );
}

function Member({
  member,
  commitIndex,
  hasLeader,
  isOld,
}: {
  member: MemberRow;
  commitIndex: number;
  hasLeader: boolean;
  isOld: boolean;
}) {
  const { id, name, role, status, outage, alarms, clientUrls } = member;
  const trouble = troubleOf(member) ?? (hasLeader ? undefined : 'noLeader');
  const { archiveProblem, lastRepairMs = 0, priority = 0 } = status?.report ?? {};
  const problems = [trouble && t[trouble], archiveProblem && t.archiveFails, ...alarms].filter(
    Boolean,
  );
  const notes = [
    outage && t.since(showMoment(outage.sinceMs), outage.reason),
    // Damage is too long for a row, and the banner has it.
    trouble === 'stalled' && diskTrouble(member),
    lastRepairMs > Date.now() - REPAIR_SHOWN_MS && t.repairedAt(showMoment(lastRepairMs)),
  ].filter(Boolean);
  const { sizeBytes, quotaBytes = 0 } = status ?? {};
  const cell = (value: number | undefined, show: (value: number) => string) => (
    <td>{value === undefined ? '–' : show(value)}</td>
  );
  return (
    <tr>
      <td>
        <b>{name || t.unstarted}</b> <small>{id}</small>
        <p>
          <small>{clientUrls.join(', ')}</small>
        </p>
      </td>
      <td>
        <span class={role === 'leader' ? 'badge info' : 'badge'}>{t[role]}</span>
        {priority !== 0 && (
          <p>
            <small>{t.priority(priority)}</small>
          </p>
        )}
      </td>
      <td>
        <span class={isOld ? 'badge' : `badge ${problems.length > 0 ? 'bad' : 'good'}`}>
          {isOld ? t.unknown : problems.join(', ') || t.noAlarms}
        </span>
        {notes.length > 0 && (
          <p>
            <small>{notes.join(' ')}</small>
          </p>
        )}
      </td>
      {cell(status?.appliedIndex, (index) => showNumber(Math.max(commitIndex - index, 0)))}
      <td>
        {status?.version || '–'}
        {status && (
          <p>
            <small>{programOf(status)}</small>
          </p>
        )}
      </td>
      <td>
        {sizeBytes === undefined ? '–' : showQuota(sizeBytes, quotaBytes)}
        {quotaBytes > 0 && <Share part={sizeBytes ?? 0} whole={quotaBytes} />}
      </td>
      {cell(status?.roundTripMs, showMs)}
    </tr>
  );
}

/** The program and its release, since all releases of etcd-ts report the same version of etcd. */
function programOf({ report }: MemberStatus): string {
  return report === undefined ? 'etcd' : `etcd-ts ${report.release}`;
}
