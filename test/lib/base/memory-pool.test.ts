// The rules of a pool, one by one: who has room, whose turn it is, and who yields.
import { expect, it } from 'vitest';
import { ROOT_OWNER } from '../../../lib/base/fair-share.ts';
import { Hold, MemoryPool } from '../../../lib/base/memory-pool.ts';

const MIB = 2 ** 20;
const PACE = { bytes: 100, ticks: 5 };

function rigOf(eviction = PACE) {
  const tasks = [];
  const told: string[] = [];
  const pool = new MemoryPool({ limitBytes: 16 * MIB, eviction, soon: (task) => tasks.push(task) });
  const turn = () => {
    for (const task of tasks.splice(0)) task();
  };
  const open = (name, client = { owner: undefined }, bytesPerTick = 0) => {
    const onEvict = () => {
      told.push(`${name} yields`);
      hold.resize(0);
    };
    const hold = new Hold(pool, client, { takeMovedBytes: () => bytesPerTick, onEvict });
    return Object.assign(hold, {
      ask: (mebibytes) => hold.take(mebibytes * MIB, () => told.push(name)),
      holding: (mebibytes) => hold.resize(mebibytes * MIB) ?? hold,
    });
  };
  const tick = (count) => {
    for (let i = 0; i < count; i++) {
      pool.tick();
      turn();
    }
  };
  return { pool, told, turn, open, tick };
}

it('gives a connection half, and admits a request of any size', () => {
  const { pool, open } = rigOf();
  const client = { owner: undefined };
  expect([7, 1, 1].map((size) => open('', client).ask(size))).toEqual([true, true, false]);
  expect([open('').ask(100), open('').ask(1), pool.heldBytes]).toEqual([true, false, 108 * MIB]);
});

it('leaves room for a new user however many connections the others have, and all for root', () => {
  const { open } = rigOf();
  const fill = (owner) => {
    let count = 0;
    while (open('', { owner }).ask(1)) count++;
    return count;
  };
  expect(['a', 'b', ROOT_OWNER].map(fill)).toEqual([8, 4, 4]);
});

it('serves clients in turn, from both ends, and not in the turn that frees the memory', () => {
  const { told, turn, open } = rigOf();
  const full = open('full').holding(16);
  const busy = { owner: undefined };
  for (const name of ['a1', 'a2']) open(name, busy).ask(1);
  for (const name of ['b', 'c', 'd']) open(name).ask(1);
  const gone = open('gone');
  gone.ask(1);
  gone.resize(0);
  full.resize(0);
  expect([open('late').ask(1), told]).toEqual([false, []]);
  turn();
  expect(told).toEqual(['a1', 'late', 'b', 'd', 'c', 'a2']);
});

it('keeps the reserve for one step of each connection that has kept up', () => {
  const { pool, open } = rigOf();
  open('', undefined, Infinity).holding(16);
  const first = open('');
  expect([open('').ask(1), first.ask(0.25), open('', first.client).ask(0.25)]).toEqual([
    false,
    true,
    false,
  ]);
  const feed = open('');
  expect([feed.take(MIB, () => undefined, MIB / 4), feed.sizeBytes]).toEqual([true, MIB / 4]);
  while (open('').ask(0.25));
  expect(pool.heldBytes).toBe(26 * MIB);
  while (open('').ask(0.125));
  expect(pool.heldBytes).toBe(30 * MIB);
});

it('lets a short response pass the long ones of its own connection', () => {
  const { told, open, turn } = rigOf();
  open('', undefined, Infinity).holding(26);
  const { client } = open('');
  const unread = open('', client).holding(1);
  expect([open('long', client).ask(1), open('short', client).ask(0.125)]).toEqual([false, false]);
  unread.resize(0);
  turn();
  expect(told).toEqual(['short']);
  const other = open('long');
  expect([other.ask(1), open('', other.client).ask(0.125)]).toEqual([false, true]);
});

it('a pool has no reserve beyond an eighth where no client can stall', () => {
  const { open } = rigOf('never');
  open('').holding(18);
  expect(open('').ask(0.25)).toBe(false);
});

it('leaves stalled holders alone until somebody waits, and then takes no more than it needs', () => {
  const { told, open, tick } = rigOf();
  open('steady', undefined, 20).holding(6);
  open('first').holding(5);
  tick(1);
  open('second').holding(5);
  tick(100);
  expect(told).toEqual([]);
  open('waiter').ask(1);
  tick(1);
  expect(told).toEqual(['first yields', 'waiter']);
});

it('takes a trickle for a stall, after the ticks of its pace', () => {
  const { told, open, tick } = rigOf();
  open('trickle', undefined, 19).holding(16);
  open('waiter').ask(1);
  tick(PACE.ticks - 1);
  expect(told).toEqual([]);
  tick(1);
  expect(told).toEqual(['trickle yields', 'waiter']);
});

it('takes nothing from others for a connection that has used up its own share', () => {
  const { told, open, tick } = rigOf();
  const client = { owner: undefined };
  open('other').holding(9);
  open('own', client, Infinity).holding(8);
  open('waiter', client).ask(1);
  tick(100);
  expect(told).toEqual([]);
});

it('makes stalled holders yield without a waiter once the reserve is used up too', () => {
  const { told, open, tick } = rigOf();
  for (const name of ['a', 'b']) open(name).holding(15);
  tick(PACE.ticks);
  expect(told).toEqual(['a yields']);
});

it('counts an expired reservation against its own connection only', () => {
  const { pool, open } = rigOf();
  const slow = open('').holding(16);
  slow.expireReservation();
  expect([open('', slow.client).ask(1), open('').ask(1)]).toEqual([false, true]);
  slow.resize(0);
  expect([pool.heldBytes, pool.bytesOf(slow.client)]).toEqual([MIB, 0]);
});

it('evicts the oldest request of the owner with the most, when it overflows', () => {
  const { told, open } = rigOf('overflow');
  for (const [name, size] of Object.entries({ q1: 2, n1: 6, n2: 6, q2: 3 })) {
    open(name, { owner: name[0] }).holding(size);
  }
  expect(told).toEqual(['n1 yields']);
});

it('refuses to go on with a holder that does not yield', () => {
  const { pool, open, tick } = rigOf();
  const holder = { takeMovedBytes: () => 0, onEvict: () => undefined };
  new Hold(pool, { owner: undefined }, holder).resize(16 * MIB);
  open('').ask(1);
  expect(() => tick(PACE.ticks)).toThrow('kept its memory');
});

it('evicts nobody for a waiter whose own socket is full', () => {
  const { told, open, tick } = rigOf();
  const client = { owner: undefined, isBlocked: true };
  open('other').holding(16);
  open('waiter', client).ask(1);
  tick(100);
  expect(told).toEqual([]);
  client.isBlocked = false;
  tick(1);
  expect(told).toEqual(['other yields', 'waiter']);
});

/** Each slow client catches up after three idle ticks. */
function crowdOf(count: number) {
  const rig = rigOf({ ...PACE, allowsForCrowds: true });
  const slow = Array.from({ length: count }, () => rig.open('slow', undefined, 25).holding(1 / 64));
  rig.open('stalled').holding(17);
  rig.open('waiter').ask(1);
  return { ...rig, slow };
}

it.each([
  [3, 5],
  [4, 36],
])('beside %d slow clients, evicts a stalled one after %d ticks', (count, ticks) => {
  const { told, tick } = crowdOf(count);
  tick(ticks - 1);
  expect(told).toEqual([]);
  tick(1);
  expect(told).toEqual(['stalled yields', 'waiter']);
});

it('keeps the reserve from a crowd, and excuses no delay once the crowd has stopped', () => {
  const { told, tick, slow, open } = crowdOf(4);
  tick(4);
  expect([open('step', slow[0].client).ask(0.25), open('').ask(0.25)]).toEqual([false, true]);
  for (const hold of slow) hold.resize(0);
  tick(PACE.ticks + 3);
  expect(told).toEqual(['step', 'stalled yields', 'waiter']);
});

it('lets each connection that holds nothing add one write to a full pool, up to an eighth', () => {
  const pool = new MemoryPool({ limitBytes: 8000, eviction: 'never', soon: () => undefined });
  const write = (client, sizeBytes: number) => new Hold(pool, client).take(sizeBytes, () => 0);
  const [busy, quiet] = [{}, {}];
  for (const client of [busy, {}]) write(client, 4000);
  const granted = [busy, quiet, quiet, {}, {}].map((client) => write(client, 500));
  expect(granted).toEqual([false, true, false, true, false]);
});
