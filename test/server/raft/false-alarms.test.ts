// Refused connections are believed until a member that refused them turns out to be alive. A
// failure means needless elections, or a failover that is needlessly slow.
import { expect, it } from 'vitest';
import { FalseAlarms, WARY_ELECTION_TIMEOUTS } from '../../../server/raft/false-alarms.ts';

function afterRefusal(before: string, ticks: number, after: string): FalseAlarms {
  const alarms = new FalseAlarms(10);
  alarms.connected(2n, before);
  for (let i = 0; i < ticks; i++) {
    expect(alarms.refused(2n)).toBe(true);
    alarms.tick();
  }
  alarms.connected(2n, after);
  return alarms;
}

it.each([
  ['the same process is back at once', 'a', 4, 'a', false],
  ['a member that names no process is back at once', '', 4, '', false],
  ['the member has restarted', 'a', 4, 'b', true],
  ['the same process was away for longer than an election takes', 'a', 21, 'a', true],
  ['nothing was refused', 'a', 0, 'a', true],
])('when %s', (_, before, ticks, after, isBelieved) => {
  expect(afterRefusal(before, ticks, after).refused(3n)).toBe(isBelieved);
});

it('a member that starts late is no false alarm', () => {
  const alarms = new FalseAlarms(10);
  alarms.refused(2n);
  expect(alarms.connected(2n, '')).toBe(false);
});

it('refusals are believed again some time after the last false alarm', () => {
  const alarms = afterRefusal('a', 4, 'a');
  const wait = (ticks: number) => Array.from({ length: ticks }, () => alarms.tick());
  wait(WARY_ELECTION_TIMEOUTS * 10 - 1);
  expect(alarms.refused(2n)).toBe(false);
  alarms.connected(2n, 'a');
  wait(WARY_ELECTION_TIMEOUTS * 10 - 1);
  expect(alarms.refused(3n)).toBe(false);
  wait(1);
  expect(alarms.refused(3n)).toBe(true);
});
