// Each shared queue and budget in server/rpc/tenants: one owner takes all it can, and another
// still gets in. Those that need a running member are in faults.test.ts and limits.test.ts.

import { expect, it } from 'vitest';
import { FairShare, ROOT_OWNER } from '../../../lib/base/fair-share.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { Scanner } from '../../../server/console/scanner.ts';
import { CallGate } from '../../../server/http/gateway/call-gate.ts';
import {
  KeysRoute,
  SHARED_WRITES_MAX,
  WAITING_WRITES_MAX,
  WATCHERS_MAX,
} from '../../../server/http/v2/keys-route.ts';
import { SIMPLE_TOKENS_MAX } from '../../../server/identity/limits.ts';
import { Passwords } from '../../../server/identity/passwords.ts';
import { SimpleTokens } from '../../../server/identity/simple-tokens.ts';
import { WaitingCalls } from '../../../server/identity/waiting-calls.ts';
import { ConnectionShare } from '../../../server/member/sockets/connection-share.ts';
import { SlicedReads } from '../../../server/node/read/sliced-reads.ts';
import { DecompressQueue } from '../../../server/rpc/grpc/decompress-queue.ts';
import { Places } from '../../../server/rpc/locks/places.ts';
import {
  ACTIVE_MS,
  FairScheduler,
  QUIET_MS,
  RUNNING_COST_MAX,
  TURN_COST,
  WINDOW_COST,
  YIELD_MS_MAX,
  YIELDING_COST,
} from '../../../server/rpc/tenants/fair-scheduler.ts';
import { Tenant } from '../../../server/rpc/tenants/tenant.ts';

const nothing = () => undefined;

function manualScheduler() {
  const tasks = [];
  const turn = () => {
    for (const task of tasks.splice(0)) task();
  };
  return {
    turn,
    soon: (task) => tasks.push(task),
    after: (_, task) => tasks.push(task),
    every: () => nothing,
  };
}

function fill(take: () => boolean) {
  let count = 0;
  while (take()) count++;
  return count;
}

it('gives one owner half, stays within the total, and keeps a reserve for root', () => {
  const share = new FairShare(64);
  expect([...'abcdefgh'].map((owner) => fill(() => share.take(owner)))).toEqual([
    32, 16, 8, 4, 2, 1, 1, 0,
  ]);
  expect(fill(() => share.take(ROOT_OWNER))).toBe(8);
  const undivided = new FairShare(64);
  expect(fill(() => undivided.take(undefined))).toBe(64);
});

const SLOTS = {
  'waiting locks':
    (places = new Places()) =>
    (owner) =>
      places.enter(owner),
  'calls that wait for a token':
    (
      calls = new WaitingCalls(
        () => 0,
        manualScheduler(),
        () => 0,
        nothing,
      ),
    ) =>
    (owner) =>
      calls.add({ owner, index: 1, heldBytes: 1, proceed: nothing }),
  'waiting gateway calls':
    (gate = new CallGate(10)) =>
    (owner) =>
      gate.enter({ owner, begin: nothing }),
  'open gateway calls':
    (gate = new CallGate(10)) =>
    (owner) => {
      let isBegun = false;
      gate.serve();
      gate.enter({
        owner,
        begin: () => {
          isBegun = true;
        },
      });
      return isBegun;
    },
};

it.each(Object.keys(SLOTS))('divides %s', (name) => {
  const take = SLOTS[name]();
  expect(fill(() => take('noisy'))).toBeGreaterThan(1);
  expect([take('quiet'), take(ROOT_OWNER), take('noisy')]).toEqual([true, true, false]);
});

it('divides connections, and lets root in from the address of a noisy tenant', () => {
  const scheduler = manualScheduler();
  const share = new ConnectionShare({
    auth: { isEnabled: true },
    logger: SILENT_LOGGER,
    scheduler,
    filesMax: 128,
  });
  const open = new Set();
  const connect = (remoteAddress, remotePort) => {
    const name = `${remoteAddress}:${remotePort}`;
    open.add(name);
    share.accept({ remoteAddress, remotePort, once: nothing, destroy: () => open.delete(name) });
  };
  for (let port = 0; port < 500; port++) connect('noisy', port);
  expect(open.size).toBe(56 + 2);
  connect('quiet', 1);
  connect('noisy', 1000);
  share.onRootCall('noisy:1000');
  for (let port = 500; port < 600; port++) connect('noisy', port);
  scheduler.turn();
  expect([...open].slice(56)).toEqual(['quiet:1', 'noisy:1000']);
});

it('drops the oldest simple token of the user who has the most', () => {
  const tokens = new SimpleTokens(300, { monotonicMs: () => 0 });
  tokens.enable();
  for (let index = 0; index <= SIMPLE_TOKENS_MAX; index++)
    tokens.assign({ name: index === 0 ? 'quiet' : 'noisy', simpleToken: 't', index, revision: 1 });
  expect(tokens.count).toBe(SIMPLE_TOKENS_MAX);
  expect([0, 1, 2].map((i) => tokens.holderOf(`t.${i}`, 1)?.name)).toEqual([
    'quiet',
    undefined,
    'noisy',
  ]);
});

function v2Rig(method, query) {
  const scheduler = manualScheduler();
  const proposed = [];
  const route = new KeysRoute(
    {
      scheduler,
      store: { watch: () => ({ cancel: nothing, past: [] }) },
      proposer: { prepare: nothing, submit: (_, listener) => proposed.push(listener) },
      hasV3Users: () => true,
      nowNs: () => 0n,
      raftView: () => ({}),
    },
    { isNeeded: false },
  );
  const isTaken = (remoteAddress) => {
    let status = 200;
    const request = {
      method,
      query: new URLSearchParams(query),
      remoteAddress,
      path: '/v2/keys/a',
      headers: {},
      body: new Uint8Array(0),
    };
    route.handle(request, (response) => {
      status = response.status;
    });
    return status === 200;
  };
  return { isTaken, proposed, turn: scheduler.turn };
}

it('divides v2 watchers', () => {
  const { isTaken } = v2Rig('GET', 'wait=true');
  expect([fill(() => isTaken('noisy')), isTaken('quiet')]).toEqual([WATCHERS_MAX / 2, true]);
});

it('divides v2 writes', () => {
  const { isTaken, proposed, turn } = v2Rig('PUT', 'value=1');
  expect(fill(() => isTaken('noisy'))).toBe((SHARED_WRITES_MAX + WAITING_WRITES_MAX) / 2);
  isTaken('quiet');
  expect(proposed).toHaveLength(SHARED_WRITES_MAX / 2 + 1);
  for (const listener of proposed.splice(0)) listener.onOutcome({});
  turn();
  expect(proposed).toHaveLength(SHARED_WRITES_MAX / 2);
});

it('divides the scans of the console', async () => {
  const scanner = new Scanner({}, { runLater: nothing });
  const scan = (user, read) => scanner.scan({ user, read }, { prefix: '' });
  const scans = Array.from({ length: 1000 }, () => scan('noisy', [{ begin: 'a', end: 'b' }]));
  await expect(Promise.race(scans)).rejects.toThrow('too many requests');
  await scan('quiet', []);
});

it('checks the passwords of other addresses and users beside a flood of logins', async () => {
  const passwords = new Passwords({ cost: 4, threadCount: 1 }, async () => ({
    compare: async () => true,
  }));
  const checked = [];
  const logIn = (name, user, password = user) =>
    new Promise((done) =>
      passwords.verify({ name, user }, { password }, (result) =>
        done(result === true && checked.push(user)),
      ),
    );
  const flood = Array.from({ length: 20_000 }, (_, i) => logIn('here', 'app', `guess ${i}`));
  await Promise.all([...flood, logIn('elsewhere', 'other'), logIn('here', 'root')]);
  expect(checked.slice(0, 4)).toEqual(['app', 'app', 'other', 'root']);
  expect(checked.length).toBeLessThan(flood.length);
});

const ARRIVALS = [...Array(20).fill('noisy'), 'quiet'];

it('takes turns at decompression', async () => {
  const queue = new DecompressQueue();
  const order = [];
  for (const owner of ARRIVALS) queue.add(() => order.push(owner) && 1e6, owner);
  await expect.poll(() => order.length).toBe(21);
  expect(order.indexOf('quiet')).toBe(2);
});

it('takes turns at large reads', () => {
  const scheduler = manualScheduler();
  const reads = new SlicedReads({ isReady: true }, { scheduler, clock: { monotonicMs: () => 0 } });
  const order = [];
  for (const owner of ARRIVALS)
    reads.begin({ step: () => true, close: nothing }, () => order.push(owner), {
      account: { owner },
    });
  scheduler.turn();
  expect(order.indexOf('quiet')).toBe(2);
});

function schedulerRig(queuedBytesMax = 1e9) {
  const scheduler = manualScheduler();
  let nowMs = 0;
  const fair = new FairScheduler(
    { scheduler, clock: { monotonicMs: () => nowMs } },
    queuedBytesMax,
  );
  const tenantOf = (user) => {
    const tenant = new Tenant({ owner: user, user }, fair.release);
    const rig = {
      tenant,
      started: 0,
      refused: 0,
      send: (count, startedMs = 0, kind = 'other') => {
        nowMs = Math.max(nowMs, startedMs);
        for (let i = 0; i < count; i++) {
          const call = {
            startedMs,
            message: new Uint8Array(0),
            charge: nothing,
            defer: nothing,
            proceed: (run) => run(),
            fail: () => rig.refused++,
          };
          fair.submit(tenant, call, () => rig.started++, kind);
        }
      },
    };
    return rig;
  };
  return {
    fair,
    turn: () => {
      nowMs++;
      scheduler.turn();
    },
    noisy: tenantOf('noisy'),
    quiet: tenantOf('quiet'),
    root: tenantOf(ROOT_OWNER),
  };
}

it('starts an equal share for each busy user in a turn, and all of root', () => {
  const { turn, noisy, quiet, root } = schedulerRig();
  root.send(500);
  noisy.send(1000);
  quiet.send(100);
  turn();
  expect([noisy, quiet, root].map(({ started }) => started)).toEqual([
    2 * TURN_COST,
    2 * TURN_COST,
    500,
  ]);
});

it('paces a user whose requests do not finish', () => {
  const { turn, noisy, quiet } = schedulerRig();
  quiet.send(1);
  noisy.send(1000);
  turn();
  turn();
  expect(noisy.started).toBe(WINDOW_COST);
  for (let i = 0; i < 3; i++) turn();
  expect(noisy.started).toBe(2 * WINDOW_COST);
});

it.each([
  ['writes beside a quiet user', 'write', 0, 0, YIELDING_COST],
  ['reads', 'other', 0, 0, 2 * TURN_COST],
  ['writes long after a quiet request', 'write', QUIET_MS, QUIET_MS, 2 * TURN_COST],
  ['writes that have waited long', 'write', 0, YIELD_MS_MAX, 2 * TURN_COST],
])('paces a backlog of %s', (_, ...[kind, sentMs, nowMs, started]) => {
  const { turn, noisy, quiet } = schedulerRig();
  noisy.send(1);
  quiet.send(1);
  noisy.send(1000, sentMs, kind);
  noisy.send(1, nowMs, kind);
  turn();
  expect(noisy.started).toBe(started);
});

it('stops yielding with a backlog to which nothing is added', () => {
  const { turn, noisy, quiet } = schedulerRig();
  noisy.send(1);
  quiet.send(1);
  noisy.send(10_000, 0, 'write');
  const startedIn = (turns) => {
    const before = noisy.started;
    for (let i = 0; i < turns; i++) {
      noisy.tenant.onFinished(noisy.tenant.runningCost, 0);
      turn();
    }
    return noisy.started - before;
  };
  expect(startedIn(20)).toBeLessThan(20 * TURN_COST);
  startedIn(3 * YIELD_MS_MAX);
  expect(startedIn(20)).toBe(20 * TURN_COST);
});

it('makes a user wait for some turns after a large response', () => {
  const { turn, noisy, quiet } = schedulerRig();
  quiet.send(1);
  noisy.tenant.onSent(2 ** 20, true);
  noisy.send(1);
  expect(fill(() => turn() ?? noisy.started === 0)).toBe(3);
});

it('lets the streams of a user take turns, apart from its renewals and from other users', () => {
  const { fair, turn, noisy, quiet, root } = schedulerRig();
  const send = ({ tenant }, kind = 'other') => fair.countMessage(tenant, kind, 10, 0);
  send(quiet);
  const gate = send(noisy);
  const order = [];
  const flood = (name) => ({
    onTurn() {
      order.push(`${name} ${fill(() => gate.isOpen && send(noisy))}`);
      gate.wait(this);
    },
  });
  for (const name of 'ab') flood(name).onTurn();
  for (let i = 0; i < 3; i++) turn();
  expect(order).toEqual(['a 63', 'b 0', 'a 64', 'b 64', 'a 64']);
  expect([send(quiet).isOpen, send(noisy, 'renewal').isOpen, send(root)]).toEqual([
    true,
    true,
    undefined,
  ]);
});

it('does not hold back a user who is alone', () => {
  const { noisy, quiet } = schedulerRig();
  quiet.send(1);
  noisy.send(5000, ACTIVE_MS + 1);
  expect(noisy.started).toBe(5000);
});

it('divides requests in progress and the memory of the queue', () => {
  const { turn, noisy, quiet } = schedulerRig(10e6);
  quiet.send(1);
  noisy.send(10_000);
  quiet.send(99);
  for (let i = 0; i < 5000; i++) turn();
  expect(noisy.refused).toBeGreaterThan(5000);
  expect([noisy.started, quiet.started]).toEqual([(RUNNING_COST_MAX - 100) / 2, 100]);
  noisy.tenant.onFinished(1, 0);
  turn();
  expect(noisy.started).toBe((RUNNING_COST_MAX - 100) / 2 + 1);
});

it('admits a rate exactly, and slows down a flood of refusals', () => {
  const { turn, noisy } = schedulerRig();
  noisy.tenant.limits = { ...noisy.tenant.limits, requestsPerSecond: 10 };
  noisy.send(210);
  expect([noisy.started, noisy.refused]).toEqual([10, 100]);
  for (let i = 0; i < 100; i++) turn();
  noisy.send(10, 500);
  expect([noisy.started, noisy.refused]).toEqual([15, 205]);
});
