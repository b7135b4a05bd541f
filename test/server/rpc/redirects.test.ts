// A member that is cut off sends Go clients elsewhere, and nobody else. A failure means writes that
// are applied twice, watches that break, or clients that fail where they could have waited.
import { beforeEach, describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { EtcdError, GrpcStatus, OUT_OF_SERVICE } from '../../../lib/base/errors.ts';
import { MetricRegistry } from '../../../lib/base/metrics.ts';
import { createEntry, createMessage } from '../../../lib/proto/gen/raft.ts';
import {
  createPutRequest,
  createRangeRequest,
  decodeAuthenticateResponse,
  encodeAuthenticateRequest,
  encodeLeaseKeepAliveRequest,
  encodePutRequest,
  encodeRangeRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { MessageType } from '../../../server/raft/types.ts';
import { authenticate } from '../../../server/rpc/authenticate.ts';
import { createGate } from '../../../server/rpc/gate.ts';
import { createLeaseService } from '../../../server/rpc/lease-service.ts';
import { Redirects } from '../../../server/rpc/redirects.ts';
import { RepeatedCalls } from '../../../server/rpc/repeated-calls.ts';
import { FakeUnary, openBidi } from '../../support/fake-call.ts';
import { KV, RpcWorld } from '../../support/rpc-harness.ts';

const GO = { 'user-agent': 'grpc-go/1.82.1', 'client-api-version': '3.7' };
const KEEP_ALIVE = { ...GO, hasleader: 'true' };
const key = utf8Bytes('key');
const PUT = encodePutRequest(createPutRequest({ key }));

let world: RpcWorld;
let redirects: Redirects;
let isAuthEnabled: boolean;
let repeated: RepeatedCalls;

beforeEach(() => {
  world = new RpcWorld({ voters: [1n, 2n, 3n] });
  world.start();
  isAuthEnabled = true;
  const { node, time } = world;
  const shared = {
    absence: () => node.contact.absence(),
    awaitsToken: (call) => call.metadata('token') === 'new',
    clock: time,
  };
  redirects = new Redirects(shared);
  repeated = new RepeatedCalls({
    ...shared,
    ...{ mayRedirect: true, voterCount: () => 3, heartbeatMs: 100, requestTimeoutMs: 7000 },
  });
  time.every(100, () => [redirects, repeated].map((one) => one.tick()));
  hearLeader();
});

function hearLeader(): void {
  world.node.step(createMessage({ type: MessageType.heartbeat, from: 2n, to: 1n, term: 2 }));
  world.time.settle();
}

function begin(method: string, message: Uint8Array, { metadata = GO, timeoutMs = 5000 } = {}) {
  const startedMs = world.time.monotonicMs();
  const call = new FakeUnary(KV + method, message, { metadata });
  Object.assign(call, { startedMs, deadlineMs: startedMs + timeoutMs });
  redirects.wrap(world.kv)[call.path].handle(call);
  world.time.settle();
  return call;
}

const proposals = () => world.sent.filter(({ type }) => type === MessageType.prop);

describe('calls', () => {
  it('wait through an election, and then for a twentieth of their time', () => {
    world.time.advance(1000);
    const early = begin('Put', PUT);
    world.time.advance(1300);
    expect(early.ended).toBeUndefined();
    world.time.advance(400);
    expect(early.ended?.status).toBe(GrpcStatus.deadlineExceeded);
    const read = begin('Range', encodeRangeRequest(createRangeRequest({ key })));
    world.time.advance(200);
    expect(read.ended).toBeUndefined();
    world.time.advance(200);
    expect(read.ended?.status).toBe(GrpcStatus.deadlineExceeded);
    hearLeader();
    expect(world.registry.print()).toContain('etcd_server_proposals_failed_total 0\n');
    expect(proposals()).toEqual([]);
  });

  it('count as one failed proposal if their client gives up', () => {
    world.time.advance(1000);
    begin('Put', PUT).stop(GrpcStatus.deadlineExceeded, 'context deadline exceeded');
    world.time.advance(8000);
    expect(world.registry.print()).toContain('etcd_server_proposals_failed_total 1\n');
  });

  it('are not sent away once a leader has had them, however briefly it was back', () => {
    const before = begin('Put', PUT);
    world.time.advance(3000);
    const between = begin('Put', PUT);
    hearLeader();
    expect(proposals()).toHaveLength(2);
    world.time.advance(7500);
    const { unavailable } = GrpcStatus;
    expect([before.ended?.status, between.ended?.status]).toEqual([unavailable, unavailable]);
  });

  it.each([
    { 'user-agent': 'grpc-java-netty/1.70.0' },
    { 'user-agent': 'grpc-go/1.82.1' },
    { 'user-agent': 'grpc-node-js/1.14.0', 'client-api-version': '3.7' },
  ])('of %o keep waiting for a leader', (metadata) => {
    world.time.advance(3000);
    const call = begin('Put', PUT, { metadata });
    world.time.advance(4000);
    hearLeader();
    expect([call.ended, proposals().length]).toEqual([undefined, 1]);
  });

  it('that are serializable are served, however long they take', () => {
    world.time.advance(3000);
    const slow = { [`${KV}Range`]: { kind: 'unary', handle: () => undefined } };
    const message = encodeRangeRequest(createRangeRequest({ key, serializable: true }));
    expect(begin('Range', message).ended?.status).toBe(GrpcStatus.ok);
    Object.assign(world.kv, slow);
    const call = begin('Range', message);
    world.time.advance(3000);
    expect(call.ended).toBeUndefined();
  });
});

describe('where the others can have no leader either', () => {
  const from = (id: bigint, type: number, reject = false) =>
    world.node.step(createMessage({ type, from: id, to: 1n, term: 3, reject }));

  function repeatFor(seconds: number, signal: () => void): void {
    for (let i = 0; i < seconds; i++) {
      world.time.advance(1000);
      signal();
    }
  }

  it.each([
    ['refuses connections', () => world.node.contact.onLeaderlessPeer(3n)],
    ['asks for votes', () => from(3n, MessageType.preVote)],
    ['grants a vote', () => from(3n, MessageType.preVoteResp)],
  ])('calls wait while a peer %s, and move once it is silent', (_, signal) => {
    const read = begin('Range', encodeRangeRequest(createRangeRequest({ key })));
    repeatFor(3, signal);
    const write = begin('Put', PUT);
    repeatFor(3, signal);
    expect([read.ended, write.ended]).toEqual([undefined, undefined]);
    world.time.advance(3200);
    expect(write.ended?.status).toBe(GrpcStatus.deadlineExceeded);
  });

  it.each([
    { voters: [1n, 2n], down: [], isCutOff: false },
    { voters: [1n, 2n, 3n], down: [9n], isCutOff: true },
    { voters: [1n, 2n, 3n, 4n, 5n], down: [5n], isCutOff: true },
    { voters: [1n, 2n, 3n, 4n, 5n], down: [4n, 5n], isCutOff: false },
  ])('counts the voters: $voters without $down', ({ voters, down, isCutOff }) => {
    world = new RpcWorld({ voters }).start();
    repeatFor(4, () => down.map((id) => world.node.contact.onLeaderlessPeer(id)));
    expect(world.node.contact.absence()).toMatchObject({ isCutOff });
  });
});

it('ends the keep-alive streams of clientv3 that were open before the cut', () => {
  const leases = { renew: () => undefined };
  const table = createLeaseService({ access: world.access, leases, revision: () => 1, repeated });
  const calls = [KEEP_ALIVE, GO, { hasleader: 'true' }].map((metadata) =>
    Object.assign(openBidi(table, '/etcdserverpb.Lease/LeaseKeepAlive', { metadata }), {
      startedMs: world.time.monotonicMs(),
    }),
  );
  const renewFor = (times: number) => {
    for (let i = 0; i < times; i++) {
      for (const call of calls) call.receive(encodeLeaseKeepAliveRequest({ id: 7n }));
      world.time.advance(450);
    }
    return calls.map(({ ended }) => ended?.status);
  };
  expect(renewFor(5)).toEqual([undefined, undefined, undefined]);
  expect(renewFor(1)).toEqual([GrpcStatus.unavailable, GrpcStatus.unavailable, undefined]);
  expect(calls[0].ended?.message).toBe('etcdserver: this member has no contact with a leader');

  const once = openBidi(table, '/etcdserverpb.Lease/LeaseKeepAlive', { metadata: GO });
  Object.assign(once, { startedMs: world.time.monotonicMs() });
  once.receive(encodeLeaseKeepAliveRequest({ id: 7n }));
  world.time.advance(200);
  expect(once.ended).toBeUndefined();
  world.time.advance(200);
  expect(once.ended).toEqual(calls[0].ended);
});

describe('KeepAliveOnce', () => {
  const [NO_LEADER, TIMEOUT] = ['etcdserver: no leader', 'etcdserver: request timed out'];
  const LOGIN = '/etcdserverpb.Auth/Authenticate';
  let peer: { remoteAddress: string };
  let checkCount: number;

  beforeEach(() => {
    [peer, checkCount] = [{ remoteAddress: '127.0.0.1:1' }, 0];
    world.time.advance(3000);
  });

  function renew(metadata = GO, deadlineMs = Infinity, id = 7n) {
    const leases = { renew: () => undefined };
    const deps = { access: world.access, leases, revision: () => 1, repeated };
    const call = openBidi(createLeaseService(deps), '/etcdserverpb.Lease/LeaseKeepAlive', {
      metadata,
    });
    Object.assign(call, { peer, deadlineMs, startedMs: world.time.monotonicMs() });
    call.receive(encodeLeaseKeepAliveRequest({ id }));
    return call;
  }

  /** The token `valid` is root's, whose password is `secret`. */
  function logIn(token?: string, { name = 'root', password = 'secret', ...fields } = {}) {
    const deps = {
      ...{ proposer: world.node, header: world.header, repeated },
      access: { rules: { isEnabled: isAuthEnabled, revision: 5 } },
      users: { passwordOf: () => ({ hash: 'secret' }) },
      passwords: {
        verify: (_, { password, hash }, done) => {
          checkCount++;
          done(password === hash);
        },
      },
      tokens: {
        holderOf: (one) => (one.startsWith('valid') ? { name: 'root', revision: 5 } : undefined),
      },
    };
    const metadata = { ...GO, ...(token && { token }) };
    const call = new FakeUnary(LOGIN, encodeAuthenticateRequest({ name, password }), { metadata });
    Object.assign(
      call,
      { peer, deadlineMs: Infinity, startedMs: world.time.monotonicMs() },
      fields,
    );
    authenticate(deps, call);
    return call;
  }

  /** Repeats a call as clientv3 does, for a minute at most. Returns its last attempt. */
  function repeat(attempt: () => FakeUnary, awayMs = 0) {
    const startMs = world.time.monotonicMs();
    const seconds = () => Math.floor((world.time.monotonicMs() - startMs) / 1000);
    while (seconds() < 60) {
      const call = attempt();
      while (!call.finished) world.time.advance(50);
      const { message } = call.ended;
      if (!/no contact|no connection/.test(message ?? '')) return { call, message, at: seconds() };
      world.time.advance(awayMs);
    }
    return undefined;
  }

  it.each([
    ['at once', 0, 7],
    ['over a slow link', 100, 7],
    ['from two other members without a leader', 750, 7],
  ])('fails as on etcd if it returns %s', (_, awayMs, at) => {
    expect(repeat(renew, awayMs)).toMatchObject({ message: NO_LEADER, at });
  });

  it('goes on if it is served elsewhere, renews other leases, or has a deadline', () => {
    let id = 0n;
    expect(repeat(renew, 1200)).toBeUndefined();
    expect(repeat(() => renew(GO, Infinity, id++))).toBeUndefined();
    expect(repeat(() => renew(GO, 1e15))).toBeUndefined();
  });

  it('keeps its token once it has come back, for one check of its password', () => {
    const first = logIn('valid');
    world.time.advance(400);
    expect(first.ended.message).toBe(OUT_OF_SERVICE);
    const tokens = [logIn('valid'), logIn('valid')].map(({ sent }) => sent[0]);
    expect(tokens.map((bytes) => decodeAuthenticateResponse(bytes).token)).toEqual([
      'valid',
      'valid',
    ]);
    expect(checkCount).toBe(1);
    hearLeader();
    expect(logIn('valid').ended).toBeUndefined();
  });

  it('keeps its token if its login had already waited for this member to catch up', () => {
    hearLeader();
    const call = new FakeUnary(LOGIN, new Uint8Array(), { metadata: { ...GO, token: 'valid' } });
    repeated.addLogin(call, () => {
      call.respondBytes(new Uint8Array());
      return true;
    });
    for (let i = 0; i < 100; i++) {
      hearLeader();
      world.time.advance(100);
    }
    world.time.advance(3000);
    expect(call.ended?.status).toBe(GrpcStatus.ok);
  });

  it('is not logged in with a wrong password, as another user, or with a deadline', () => {
    repeat(() => logIn('valid'));
    expect(logIn('valid', { password: 'wrong' }).ended.message).toBe(TIMEOUT);
    expect(repeat(() => logIn('valid', { name: 'other' })).message).toBe(TIMEOUT);
    expect(logIn('valid', { deadlineMs: world.time.monotonicMs() + 5000 }).ended).toBeUndefined();
  });

  it.each(['expired', undefined])('fails as on etcd with the token %s', (token) => {
    expect(repeat(() => logIn(token))).toMatchObject({ message: TIMEOUT, at: 7 });
  });

  it('goes on while other members give it new tokens', () => {
    let count = 0;
    expect(repeat(() => logIn(`unknown${count++}`))).toBeUndefined();
  });

  it('goes on to its renewal if it has a password that the cluster does not need', () => {
    isAuthEnabled = false;
    const message = 'etcdserver: authentication is not enabled';
    expect(repeat(() => logIn())).toMatchObject({ message, at: 0 });
    // Authentication was enabled during the cut.
    expect(repeat(() => logIn('unknown')).message).toBe(TIMEOUT);
    hearLeader();
    expect(logIn().ended).toBeUndefined();
  });
});

it('admits a redirected keep-alive stream again for as long as etcd would have kept it', () => {
  const gate = createGate({
    ...{ hasLeader: () => false, isLearner: () => false, learnerServesReads: false },
    isReopened: (call) => repeated.isReopened(call),
    registry: new MetricRegistry(),
  });
  const table = createLeaseService({ access: world.access });
  const open = () =>
    openBidi(table, '/etcdserverpb.Lease/LeaseKeepAlive', { metadata: KEEP_ALIVE });
  const first = open();
  const reopen = () => Object.assign(open(), { peer: first.peer });
  world.time.advance(2000);
  repeated.addRenewal(first);
  world.time.advance(1000);
  expect(first.finished).toBe(true);

  const second = reopen();
  expect([second, open()].map(gate.interceptor)).toEqual([true, false]);
  for (let i = 0; i < 3; i++) gate.checkLeader();
  expect(second.ended?.message).toBe('etcdserver: no leader');
  expect(gate.interceptor(reopen())).toBe(false);

  hearLeader();
  world.time.advance(2000);
  expect(repeated.isReopened(reopen())).toBe(false);
});

it("lets clientv3's login wait for a member that lags, but not for a missing read index", () => {
  const checked: string[] = [];
  const deps = {
    repeated,
    proposer: world.node,
    users: { passwordOf: () => ({}) },
    passwords: { verify: ({ name }) => checked.push(name) },
  };
  const login = (metadata: Record<string, string>) => {
    const call = new FakeUnary('/etcdserverpb.Auth/Authenticate', new Uint8Array(), { metadata });
    authenticate(deps, call);
    return call;
  };
  const fromLeader = (fields: object) => {
    world.node.step(createMessage({ from: 2n, to: 1n, term: 2, ...fields }));
    world.time.settle();
  };
  const calls = [login(GO), login({})];
  world.time.settle();
  const { entries } = world.sent.findLast(({ type }) => type === MessageType.readIndex);
  const { appliedIndex, appliedTerm } = world.node;
  const index = appliedIndex + 1;
  fromLeader({ type: MessageType.readIndexResp, index, entries });
  calls.push(login({ ...GO, token: 'previous' }));
  for (let i = 0; i < 200; i++) {
    hearLeader();
    world.time.advance(100);
  }
  const timedOut = 'etcdserver: request timed out';
  expect(calls.map(({ ended }) => ended?.message)).toEqual([undefined, timedOut, OUT_OF_SERVICE]);
  expect(checked).toHaveLength(0);

  fromLeader({
    ...{ type: MessageType.app, index: appliedIndex, logTerm: appliedTerm, commit: index },
    entries: [createEntry({ index, term: 2 })],
  });
  expect(checked).toHaveLength(1);
});

/** A login without a token or a deadline, as after `auth enable`. Each wait succeeds by default. */
function logIn({
  metadata = GO,
  readIndex = ({ onReadable }) => onReadable(),
  verify = (_client, _question, done) => done(true),
  submit = (_, { onOutcome }) => onOutcome({ answer: {}, revision: 1 }),
}) {
  const call = new FakeUnary('/etcdserverpb.Auth/Authenticate', new Uint8Array(), { metadata });
  const deps = {
    repeated,
    proposer: { readIndex, prepare: () => undefined, submit },
    access: { rules: { isEnabled: true, revision: 1 } },
    header: { header: () => undefined },
    users: { passwordOf: () => ({ revision: 1 }) },
    passwords: { verify },
    tokens: { newSecret: () => 'secret', issue: (_, done) => done('token') },
  };
  authenticate(deps, Object.assign(call, { startedMs: world.time.monotonicMs() }));
  return call;
}

it.each([
  ['timeout', OUT_OF_SERVICE],
  ['timeoutDueToLeaderFail', OUT_OF_SERVICE],
  ['leaderChanged', OUT_OF_SERVICE],
  ['stopped', OUT_OF_SERVICE],
  ['tooManyRequests', OUT_OF_SERVICE],
  ['authNotEnabled', 'etcdserver: authentication is not enabled'],
])("clientv3's login that meets %s ends with: %s", (code, message) => {
  const error = new EtcdError(code);
  for (const failing of [
    { readIndex: ({ onReadable }) => onReadable(error) },
    { verify: (_client, _question, done) => done(error) },
    { submit: (_, { onOutcome }) => onOutcome(error) },
  ]) {
    expect(logIn(failing).ended?.message).toBe(message);
    expect(logIn({ ...failing, metadata: {} }).ended?.message).toBe(error.message);
  }
});

describe('in a loss of quorum', () => {
  beforeEach(() => {
    world.time.every(100, () => world.node.contact.onLeaderlessPeer(2n));
  });

  it('clientv3.New without a DialTimeout fails as on etcd, whichever timer fires first', () => {
    world.time.advance(3010);
    const call = logIn({
      readIndex: ({ onReadable }) =>
        world.time.after(7000, () => onReadable(new EtcdError('timeout'))),
    });
    world.time.advance(7000);
    expect(call.ended?.message).toBe('etcdserver: request timed out');
  });

  it.each([
    [1000, undefined],
    [7200, 'etcdserver: request timed out'],
  ])('a login that waits for its check, and then %d ms for a leader, fails with %s', (ms, text) => {
    const call = logIn({
      verify: (_client, _question, done) => world.time.after(20_000, () => done(true)),
      submit: () => undefined,
    });
    world.time.advance(20_000 + ms);
    expect(call.ended?.message).toBe(text);
  });
});

it.each([5000, Infinity])(
  'ends a login with a timeout of %d ms so that its stream lives on',
  (ms) => {
    world.time.advance(3000);
    const path = '/etcdserverpb.Auth/Authenticate';
    const startedMs = world.time.monotonicMs();
    const call = new FakeUnary(path, new Uint8Array(), { metadata: GO });
    Object.assign(call, { startedMs, deadlineMs: startedMs + ms });
    repeated.addLogin(call, () => false);
    world.time.advance(400);
    expect(call.ended).toMatchObject({
      status: GrpcStatus.unavailable,
      message: 'there is no connection available',
    });
  },
);

it('ends a keep-alive stream that waits for the token of another member', () => {
  world.time.advance(3000);
  const path = '/etcdserverpb.Lease/LeaseKeepAlive';
  const table = createLeaseService({ repeated });
  const calls = ['new', 'known'].map((token) =>
    openBidi(table, path, { metadata: { ...GO, token } }),
  );
  world.time.advance(500);
  expect(calls.map(({ ended }) => ended?.status)).toEqual([GrpcStatus.unavailable, undefined]);
});
