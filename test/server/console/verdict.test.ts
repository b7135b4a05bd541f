// The console's banner for every combination of member states, against a count of the members that
// can store a write. verdicts.slow.test.ts checks that count on real members.

import { expect, it } from 'vitest';
import { availability } from '../../../console/member-notices.ts';
import type { MemberRow } from '../../../server/console/api.ts';

const WELL = { hasLeader: true, stalledMs: 0, damage: '', advice: '', isRepairing: false };
const STATES = {
  healthy: {},
  down: undefined,
  stalled: { stalledMs: 4000 },
  damaged: { damage: 'checksum' },
  damagedAndStalled: { damage: 'checksum', stalledMs: 4000 },
  steppedBack: { isDiskNearlyFull: true },
  repairing: { damage: 'checksum', isRepairing: true },
};

function combinations(size: number): string[][] {
  if (size === 0) return [[]];
  return combinations(size - 1).flatMap((rest) => Object.keys(STATES).map((one) => [one, ...rest]));
}

function row(state: string, i: number, role = 'follower'): MemberRow {
  const known = { id: `${i}`, name: `m${i}`, role, clientUrls: [], alarms: [] };
  if (state === 'down') return { ...known, outage: { sinceMs: 0, reason: 'refused' } };
  const report = { ...WELL, ...STATES[state] };
  const trip = i === 0 ? {} : { roundTripMs: 1 };
  return { ...known, status: { version: '', isHealthy: state === 'healthy', report, ...trip } };
}

it.each([1, 2, 3, 4])('says that writes fail exactly when they do, with %i voters', (size) => {
  for (const states of combinations(size).filter(([own]) => !['down', 'repairing'].includes(own))) {
    const members = [...states.map((state, i) => row(state, i)), row('healthy', size, 'learner')];
    const count = (...wanted: string[]) => states.filter((state) => wanted.includes(state)).length;
    const canWrite = 2 * count('healthy', 'damaged') > size && count('healthy') > 0;
    const [notice] = availability({ members, alarms: [], leaderlessSinceMs: undefined });
    expect(/writes fail/.test(notice?.title ?? ''), `${states}: ${notice?.title}`).toBe(!canWrite);
    expect(notice === undefined, `${states}`).toBe(count('healthy') === size);
    expect(/may be stale/.test(notice?.cause ?? ''), `${states}`).toBe(states[0] !== 'healthy');
  }
});
