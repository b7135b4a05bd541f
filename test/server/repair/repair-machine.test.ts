// The decisions about a damaged store, step by step and over random histories. A failure means a
// member that waits for ever, leaves a quorum that needs it, or replaces a store that is whole.

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { RepairMachine } from '../../../server/repair/repair-machine.ts';
import { NO_RECORD } from '../../../server/repair/repair-record.ts';

const store = { appliedIndex: 9, sizeBytes: 100, isLeader: false };
const peer = (id) => ({ id, url: '', isVoter: true, isHealthy: true, isCorrupt: false, store });
const withPeers = (count: number) => ({
  hasPeers: true,
  freeBytes: 1000,
  cluster: {
    voterCount: 3,
    isVoter: true,
    isRemoved: false,
    peers: [1n, 2n].slice(0, count).map(peer),
  },
});
const INTACT = { kind: 'intact' } as const;
const CORRUPT = { kind: 'corrupt', damage: 'bit' } as const;
const RUNNING = { wasRunning: true, hasPeers: true };
const kinds = (effects) => effects.map(({ kind }) => kind).filter((kind) => kind !== 'log');

function started(record = {}, options = {}) {
  const time = { nowMs: 1e9, monotonicMs: () => time.nowMs, wallMs: () => time.nowMs };
  const machine = new RepairMachine(
    { mode: 'quorum', canRestart: true, mayCopy: true, ...options },
    time,
  );
  return { machine, time, first: machine.start({ ...NO_RECORD, ...record }) };
}

it('records nothing of a read error that passes', () => {
  const { machine } = started();
  expect(kinds(machine.readFailed('EIO'))).toEqual(['review']);
  expect([kinds(machine.reviewed(INTACT, 1)), machine.state]).toEqual([[], 'healthy']);
});

it('votes until the others can spare it, and reviews its verdict meanwhile', () => {
  const { machine, time } = started();
  machine.readFailed('EIO');
  expect(kinds(machine.reviewed(CORRUPT, 1))).toEqual(['record', 'survey']);
  expect(kinds(machine.surveyed(withPeers(1)))).toEqual(['survey']);
  time.nowMs += 1000;
  expect(kinds(machine.surveyed(withPeers(1)))).toEqual(['review']);
  machine.reviewed(CORRUPT, 1);
  expect(kinds(machine.surveyed(withPeers(2)))).toEqual(['record', 'restart']);
});

it('gives a read error ten seconds to pass before it leaves for a repair', () => {
  const { machine } = started();
  machine.readFailed('Input/output error');
  machine.reviewed({ kind: 'unreadable', damage: 'any text' }, 1);
  let surveys = 0;
  while (!kinds(machine.surveyed(withPeers(2))).includes('restart')) surveys++;
  expect(surveys).toBe(20);
});

it('comes back as a voter after one crash, and repairs from one peer after a second', () => {
  const first = started().machine;
  expect(kinds(first.crashed('bit', RUNNING))).toEqual(['record', 'restart']);
  const second = started(first.record).machine;
  second.reviewed(CORRUPT, 1);
  expect([kinds(second.surveyed(withPeers(1))), second.state]).toEqual([['open'], 'damaged']);
  second.crashed('bit', RUNNING);
  const third = started(second.record).machine;
  third.reviewed(CORRUPT, 1);
  expect(kinds(third.surveyed(withPeers(0)))).toEqual(['survey']);
  expect(kinds(third.surveyed(withPeers(1)))).toEqual(['record', 'copy']);
});

it('rests after a copy that has failed, however long it took', () => {
  const { machine, time } = started({ damage: 'bit', isFatal: true });
  machine.reviewed(CORRUPT, 1);
  expect(kinds(machine.surveyed(withPeers(2)))).toEqual(['record', 'copy']);
  time.nowMs += 3_600_000;
  machine.copied(false);
  expect(machine.record.failedMs).toBe(time.nowMs);
  expect(kinds(machine.surveyed(withPeers(2)))).not.toContain('copy');
});

it('does not trust a review after which the start has failed again', () => {
  const { machine } = started({ damage: 'bit', isFatal: true });
  expect(kinds(machine.reviewed(INTACT, 1))).toEqual(['record', 'open']);
  machine.crashed('bit', { wasRunning: false, hasPeers: true });
  expect(kinds(started(machine.record).first)).toEqual(['survey']);
});

it('backs off after failed attempts, which do not use up the repairs of the day', () => {
  const { machine, time } = started({ damage: 'bit', isFatal: true });
  const waitsMs = [];
  for (let attempt = 0; attempt < 9; attempt++) {
    const sinceMs = time.nowMs;
    while (!kinds(machine.surveyed(withPeers(2))).includes('copy')) time.nowMs += 500;
    waitsMs.push(time.nowMs - sinceMs);
    machine.copied(attempt === 8);
  }
  expect(waitsMs).toEqual([0, 1000, 2000, 4000, 8000, 16_000, 32_000, 60_000, 60_000]);
  expect(machine.record).toMatchObject({ damage: '', failures: 0, attemptsMs: [time.nowMs] });
});

it.each([
  ['it is the only member', {}, { hasPeers: false }],
  ['repair is off', { mode: 'off' }, {}],
  ['it forces a new cluster', { mayCopy: false }, {}],
])('leaves no mark of a crash when %s', (_, options, facts) => {
  expect(kinds(started({}, options).machine.crashed('bit', { ...RUNNING, ...facts }))).toEqual([]);
});

function damaged(options = {}) {
  const { machine } = started({}, options);
  machine.readFailed('bit');
  machine.reviewed(CORRUPT, 1);
  return { machine };
}

it('runs one review at a time, and ignores what ends after the member', () => {
  const { machine } = started();
  machine.readFailed('bit');
  expect(machine.readFailed('bit')).toEqual([]);
  machine.crashed('bit', RUNNING);
  expect([machine.reviewed(INTACT, 1), machine.record.damage]).toEqual([[], 'bit']);
});

it('marks the old store as unusable before a copy replaces it', () => {
  const { machine } = started({ damage: 'bit' });
  expect(() => machine.replacing()).toThrow('a store is replaced while waiting');
  machine.surveyed(withPeers(2));
  expect(machine.replacing()).toMatchObject([{ kind: 'record', record: { isFatal: true } }]);
});

it('lets calls finish before a planned restart, also when it is damaged again', () => {
  const { machine } = damaged();
  machine.surveyed(withPeers(1));
  machine.reviewed(INTACT, 1);
  machine.readFailed('bit');
  machine.reviewed(CORRUPT, 1);
  expect(kinds(machine.surveyed(withPeers(2)))).not.toContain('restart');
  expect(machine.surveyed(withPeers(2)).at(-1)).toEqual({ kind: 'restart', isUrgent: false });
});

it('keeps its patience with a read error through a review that cannot tell', () => {
  const { machine } = started();
  machine.readFailed('EIO');
  machine.reviewed({ kind: 'unreadable', damage: 'EIO' }, 1);
  machine.reviewed({ kind: 'unknown' }, 1);
  for (let i = 0; i < 5; i++)
    expect(kinds(machine.surveyed(withPeers(2)))).not.toContain('restart');
});

it('keeps voting if it cannot restart, and records a crash for the next start', () => {
  const { machine } = damaged({ canRestart: false });
  for (let i = 0; i < 3; i++) machine.surveyed(withPeers(2));
  expect([machine.state, machine.advice]).toEqual(['damaged', expect.stringMatching(/^restart/)]);
  expect(kinds(machine.crashed('bit', RUNNING))).toEqual(['record']);
});

it('counts its own vote as lost only while its store is closed', () => {
  const { machine } = started({ damage: 'bit', isFatal: true }, { canRestart: false });
  machine.surveyed(withPeers(0));
  for (let i = 0; i < 2; i++) machine.surveyed(withPeers(1));
  expect([machine.state, machine.advice]).toEqual(['damaged', expect.stringMatching(/no quorum/)]);
});

it('comes back as a voter after a crash, even with no repair left for the day', () => {
  const attemptsMs = [1, 2, 3, 4, 5].map((agoMs) => 1e9 - agoMs);
  const { machine } = started({ attemptsMs });
  expect(kinds(machine.crashed('bit', RUNNING))).toEqual(['record', 'restart']);
  expect(kinds(started({ damage: 'bit', attemptsMs }).machine.surveyed(withPeers(2)))).toEqual([
    'open',
  ]);
});

it('refuses an input that does not fit its state', () => {
  expect(() => started().machine.copied(true)).toThrow('a copy ends while healthy');
});

it('a member is healthy soon after the cause is gone, whatever came before', async () => {
  const step = fc.record({ isBad: fc.boolean(), peers: fc.nat(2), crashes: fc.nat(5) });
  const property = fc.property(
    fc.array(step, { maxLength: 40 }),
    fc.boolean(),
    (steps, canRestart) => {
      let { machine, time, first: effects } = started({}, { canRestart });
      const calm = Array.from({ length: 100 }, () => ({ isBad: false, peers: 0, crashes: 1 }));
      for (const { isBad, peers, crashes } of [...steps, ...calm]) {
        const task = effects.find(({ kind }) => ['review', 'survey', 'copy'].includes(kind));
        time.nowMs += task?.delayMs ?? 0;
        if (machine.state === 'ended')
          ({ machine, time, first: effects } = started(machine.record, { canRestart }));
        else if (crashes === 0 && !['waiting', 'repairing'].includes(machine.state))
          effects = machine.crashed('bit', RUNNING);
        else if (task?.kind === 'review') effects = machine.reviewed(isBad ? CORRUPT : INTACT, 1);
        else if (task?.kind === 'survey') effects = machine.surveyed(withPeers(peers));
        else if (task?.kind === 'copy') effects = machine.copied(!isBad);
        else if (kinds(effects).includes('open')) effects = machine.resume();
        else effects = isBad ? machine.readFailed('bit') : [];
      }
      expect([machine.state, machine.record.damage]).toEqual(['healthy', '']);
    },
  );
  await fc.assert(property);
});
