// Owns the view of the cluster and its members, as the member that serves the page sees them.
import type { MemberRow } from '../../server/console/api.ts';
import { showMs, showNumber, showSize } from '../format.ts';
import { POLL_MS } from '../limits.ts';
import { Facts, Problem, Table } from '../parts/display.tsx';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';

export function Members() {
  const { data, error } = useApi('members', {}, POLL_MS);
  if (data === undefined) return <Problem error={error} />;
  const { commitIndex } = data;
  const members = data.members.toSorted((a, b) => a.name.localeCompare(b.name));
  const leader = members.find(({ role }) => role === 'leader');
  const facts = {
    [t.reachable]: `${members.filter(({ status }) => status).length} / ${members.length}`,
    [t.leader]: leader?.name ?? <span class="badge bad">{t.none}</span>,
    [t.term]: data.term,
    [t.commitIndex]: showNumber(commitIndex),
    [t.clusterId]: data.id,
  };
  const head = [t.member, t.role, t.status, t.lag, t.version, t.databaseSize, t.roundTrip];
  return (
    <>
      <Problem error={error} />
      <div class="card figure">
        <Facts facts={facts} />
      </div>
      <div class="card">
        <Table head={head} empty={t.none}>
          {members.map((member) => (
            <Member key={member.id} member={member} commitIndex={commitIndex} />
          ))}
        </Table>
      </div>
    </>
  );
}

function Member({ member, commitIndex }: { member: MemberRow; commitIndex: number }) {
  const { id, name, role, status, alarms, clientUrls } = member;
  const problems = status === undefined ? [t.unreachable, ...alarms] : alarms;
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
      </td>
      <td>
        <span class={problems.length > 0 ? 'badge bad' : 'badge good'}>
          {problems.join(', ') || t.noAlarms}
        </span>
      </td>
      {cell(status?.appliedIndex, (index) => showNumber(Math.max(commitIndex - index, 0)))}
      <td>{status?.version ?? '–'}</td>
      {cell(status?.sizeBytes, showSize)}
      {cell(status?.roundTripMs, showMs)}
    </tr>
  );
}
