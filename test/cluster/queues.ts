// Locks and elections between programs of three kinds, each at another member: Debian's
// etcdctl, whose Go client makes its keys itself, our client, and plain gRPC calls of the services.

import { type ChildProcess, spawn } from 'node:child_process';
import { dirname, join } from 'node:path';
import { Client, credentials } from '@grpc/grpc-js';
import { Election } from '../../client/election.ts';
import { Mutex } from '../../client/lock.ts';
import { Session } from '../../client/session.ts';
import { must } from '../../lib/base/assert.ts';
import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import {
  decodeCampaignResponse,
  encodeCampaignRequest,
  encodeResignRequest,
} from '../../lib/proto/gen/election.ts';
import {
  decodeLockResponse,
  encodeLockRequest,
  encodeUnlockRequest,
} from '../../lib/proto/gen/lock.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { expect } from '../support/failure.ts';
import { debianEtcd } from '../support/releases.ts';
import type { Tally } from '../support/tally.ts';
import { retried } from '../support/until.ts';

const NAME = 'queue';
/** How often every kind of contender is in the queue. */
const ROUNDS = 4;
const CALL_TIMEOUT_MS = 60_000;
const TTL_SECONDS = 60;

/** Holds the lock or leads until `release` is called. */
interface Holder {
  /** Resolves once it is in front. */
  readonly won: Promise<void>;
  release(): Promise<void>;
}

type Enter = (member: TestMember, value: string) => Promise<Holder>;

export async function runQueues(tally: Tally): Promise<void> {
  await tally.runBeside('holders of three kinds get a lock in the order they came', () =>
    TestCluster.run({}, (cluster) => inOrder(cluster, [lockByCtl, lockByClient, lockByCall])),
  );
  await tally.runBeside('candidates of three kinds lead in the order they came', () =>
    TestCluster.run({}, (cluster) => inOrder(cluster, [electByCtl, electByClient, electByCall])),
  );
}

/** Lets all of them queue while the first holds, then checks that each follows the one before. */
async function inOrder(cluster: TestCluster, kinds: readonly Enter[]): Promise<string> {
  await cluster.found('ours', ['a', 'b', 'c']);
  const { kv } = cluster.anyClient();
  const holders: Holder[] = [];
  const won: number[] = [];
  for (let i = 0; i < ROUNDS * kinds.length; i++) {
    const enter = must(kinds[i % kinds.length], 'a kind');
    // Every kind is at every member once.
    const at = (i + Math.floor(i / kinds.length)) % cluster.members.length;
    const holder = await enter(must(cluster.members[at], 'a member'), String(i));
    holder.won.then(
      () => won.push(i),
      () => won.push(-1),
    );
    holders.push(holder);
    await retried('its place in the queue', async () => {
      const { count } = await kv.get(`${NAME}/`, { prefix: true, countOnly: true });
      expect(count === i + 1, `${count} of ${i + 1} are in the queue`);
    });
  }
  for (const [i, holder] of holders.entries()) {
    await holder.won;
    expect(won.length === i + 1 && won[i] === i, `the order was ${won.join()}`);
    await holder.release();
  }
  const left = await kv.get(`${NAME}/`, { prefix: true });
  expect(left.kvs.length === 0, `${left.kvs.length} keys are left`);
  return `${holders.length} in turn`;
}

// ---- Debian's etcdctl

const lockByCtl: Enter = (member) => runCtl(member, ['lock', NAME]);
const electByCtl: Enter = (member, value) => runCtl(member, ['elect', NAME, value]);

/** It prints its key once it is in front, and leaves when it is interrupted. */
async function runCtl(member: TestMember, args: readonly string[]): Promise<Holder> {
  const etcdctl = join(dirname(await debianEtcd()), 'etcdctl');
  const child = spawn(etcdctl, [`--endpoints=${member.endpoint}`, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = new Promise<void>((resolve) => child.once('close', () => resolve()));
  return {
    won: shownBy(child),
    release: async () => {
      child.kill('SIGINT');
      await ended;
    },
  };
}

function shownBy(child: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    child.stdout?.once('data', () => resolve());
    child.once('close', (code) => reject(new Error(`etcdctl ended with ${code}`)));
  });
}

// ---- our client

const lockByClient: Enter = async ({ client }) => {
  const session = await Session.open(client);
  const mutex = new Mutex(session, NAME);
  return { won: mutex.lock(), release: () => leaveAnd(session, () => mutex.unlock()) };
};

const electByClient: Enter = async ({ client }, value) => {
  const session = await Session.open(client);
  const election = new Election(session, NAME);
  return {
    won: election.campaign(value),
    release: () => leaveAnd(session, () => election.resign()),
  };
};

async function leaveAnd(session: Session, leave: () => Promise<void>): Promise<void> {
  await leave();
  await session.close();
}

// ---- plain calls

const lockByCall: Enter = async (member) => {
  const calls = new Client(member.endpoint, credentials.createInsecure());
  const { id: lease } = await member.client.leases.grant(TTL_SECONDS);
  const request = encodeLockRequest({ name: utf8Bytes(NAME), lease });
  const locked = call(calls, '/v3lockpb.Lock/Lock', request).then(decodeLockResponse);
  return {
    won: locked.then(() => undefined),
    release: async () => {
      const { key } = await locked;
      expect(utf8Text(key) === `${NAME}/${lease.toString(16)}`, `the key is ${utf8Text(key)}`);
      await call(calls, '/v3lockpb.Lock/Unlock', encodeUnlockRequest({ key }));
      calls.close();
    },
  };
};

const electByCall: Enter = async (member, value) => {
  const calls = new Client(member.endpoint, credentials.createInsecure());
  const { id: lease } = await member.client.leases.grant(TTL_SECONDS);
  const request = encodeCampaignRequest({ name: utf8Bytes(NAME), lease, value: utf8Bytes(value) });
  const elected = call(calls, '/v3electionpb.Election/Campaign', request);
  return {
    won: elected.then(() => undefined),
    release: async () => {
      const { leader } = decodeCampaignResponse(await elected);
      await call(calls, '/v3electionpb.Election/Resign', encodeResignRequest({ leader }));
      calls.close();
    },
  };
};

function call(calls: Client, path: string, request: Uint8Array): Promise<Uint8Array> {
  const deadline = Date.now() + CALL_TIMEOUT_MS;
  return new Promise((resolve, reject) => {
    calls.makeUnaryRequest<Uint8Array, Uint8Array>(
      path,
      (bytes) => Buffer.from(bytes),
      (bytes) => bytes,
      request,
      { deadline },
      (error, bytes) => (error === null ? resolve(must(bytes, 'an answer')) : reject(error)),
    );
  });
}
