// The real HTTP/2, gRPC, admission and services of a member with 256 MiB, on simulated sockets and
// stepped time. Its only peer is a follower that agrees to everything, or is silent.

import { setImmediate as nextTurn } from 'node:timers/promises';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { memoryBudgetOf } from '../../../lib/base/memory-budget.ts';
import { createAccountLimits } from '../../../lib/proto/gen/tenants.ts';
import { H2Connection } from '../../../server/listen/h2-connection.ts';
import { SocketPump } from '../../../server/listen/socket-pump.ts';
import { LeaseAccess } from '../../../server/node/lease/lease-access.ts';
import { CatchUpJob } from '../../../server/node/work/catch-up-job.ts';
import { MessageType } from '../../../server/raft/types.ts';
import { GrpcServer } from '../../../server/rpc/grpc/grpc-server.ts';
import type { ServiceTable } from '../../../server/rpc/grpc/types.ts';
import { createLeaseService } from '../../../server/rpc/lease-service.ts';
import { Admission } from '../../../server/rpc/tenants/admission.ts';
import { createWatchService } from '../../../server/rpc/watch-service.ts';
import { NO_PASSWORD, permissionOf } from '../../support/auth-harness.ts';
import { RpcWorld } from '../../support/rpc-harness.ts';
import { SimClient, SimSocket } from './sim-client.ts';

export const BUDGET = memoryBudgetOf(256 * 2 ** 20);
export const STEP_MS = 20;
export const REQUEST_TIMEOUT_MS = 7000;
const TURNS_PER_STEP = 4;
const REQUEST_BYTES_MAX = 1.5 * 2 ** 20;

const ANSWERS = new Map<number, number>([
  [MessageType.preVote, MessageType.preVoteResp],
  [MessageType.vote, MessageType.voteResp],
  [MessageType.app, MessageType.appResp],
  [MessageType.heartbeat, MessageType.heartbeatResp],
]);

export class SimServer {
  readonly world = new RpcWorld({
    voters: [1n, 2n],
    chunkBytes: REQUEST_BYTES_MAX,
    node: { maxRequestBytes: REQUEST_BYTES_MAX, proposalBytesMax: BUDGET.proposalBytes },
    store: { streamedBytesMin: BUDGET.builtResponseBytes, loadedBytesMax: BUDGET.loadedBytes },
  });
  readonly grpc: GrpcServer;
  hasQuorum = true;
  readonly #pump = new SocketPump();
  readonly #connections = new Map<SimClient, H2Connection>();
  readonly #tokens = new Map<string, string>();

  /** `wrap` may plant a fault around the admission. */
  constructor(wrap: (table: ServiceTable) => ServiceTable = (table) => table) {
    const { time, auth, node, store, access, header } = this.world.start();
    const admission = new Admission({
      auth,
      settings: node.applier.tenants,
      nameOf: (call) => call.metadata('token')?.split('.')[0] ?? '',
      memory: () => this.grpc.memory,
      clock: time,
      scheduler: time,
      queuedBytesMax: BUDGET.requestBytes,
      hasToken: () => false,
      onRootCall: () => undefined,
    });
    this.grpc = new GrpcServer({
      clock: time,
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      openUpload: (call, refuse) => admission.openUpload(call, refuse),
      memory: {
        requests: BUDGET.requestBytes,
        uploads: BUDGET.admittedRequestBytes,
        writes: BUDGET.writeBytes,
        reads: BUDGET.readBytes,
        responses: BUDGET.unreadResponseBytes,
      },
    });
    new CatchUpJob(store.watchHub, { clock: time, scheduler: time }, () => undefined);
    const watch = createWatchService({
      hub: store.watchHub,
      access,
      header,
      stats: store.stats,
      fragmentBytes: REQUEST_BYTES_MAX,
      clock: { monotonicMs: () => 0 },
      everyProgressInterval: () => () => undefined,
    });
    this.grpc.register(wrap(admission.wrap({ ...this.world.kv, ...watch, ...this.#leases() })));
  }

  get nowMs(): number {
    return this.world.time.monotonicMs();
  }

  /** `limited` may make 50 requests and send 1 MB a second. */
  enableUsers(): void {
    const { auth, tokens, node } = this.world;
    auth.addRole('all');
    auth.grantPermission('all', permissionOf('readWrite', '/', '0'));
    const names = ['root', 'quiet', 'noisy', 'limited'];
    for (const name of names) {
      auth.addUser(name, NO_PASSWORD, undefined);
      auth.grantRole(name, name === 'root' ? 'root' : 'all');
    }
    auth.enable();
    const limits = { user: 'limited', requestsPerSecond: 50, bytesPerSecond: 1e6 };
    node.applier.tenants.change({ limits: createAccountLimits(limits), quota: undefined });
    for (const name of names) {
      const login = { name, simpleToken: name, index: 1, revision: auth.revision };
      this.#tokens.set(name, tokens.assign(login));
    }
  }

  connect(user: string, windowBytes: number): SimClient {
    const socket = new SimSocket();
    const client = new SimClient(socket, this.#tokens.get(user) ?? '', windowBytes);
    const context = { handlers: {}, logger: SILENT_LOGGER, pump: this.#pump };
    const peer = { remoteAddress: '127.0.0.1:1', secure: false, commonName: '' };
    this.#connections.set(client, new H2Connection(context, this.grpc, socket, peer));
    return client;
  }

  /** A write takes a step to be committed. */
  async step(): Promise<void> {
    const { time } = this.world;
    for (let turn = 0; turn < TURNS_PER_STEP; turn++) {
      for (const client of this.#connections.keys()) client.exchange(STEP_MS / TURNS_PER_STEP);
      time.advance(STEP_MS / TURNS_PER_STEP);
      await nextTurn();
    }
    this.#answerAsFollower();
    this.grpc.tick();
    if (this.nowMs % 1000 !== 0) return;
    for (const connection of this.#connections.values()) connection.tick();
  }

  async close(): Promise<void> {
    for (const { socket } of this.#connections.keys()) socket.destroy();
    this.hasQuorum = true;
    for (let i = 0; i < 5; i++) await this.step();
  }

  #answerAsFollower(): void {
    for (const message of this.world.sent.splice(0)) {
      const type = ANSWERS.get(message.type);
      if (type === undefined || !this.hasQuorum) continue;
      const index = message.index + message.entries.length;
      this.world.node.step({ ...message, type, from: 2n, to: 1n, index, entries: [] });
    }
  }

  #leases(): ServiceTable {
    const { lessor, time, node, access, header, store, leaseRights: rights } = this.world;
    const leases = new LeaseAccess({
      lessor,
      readIndex: (listener) => node.readIndex(listener),
      leadership: { term: () => node.term, isCaughtUp: () => true, proofMs: 500 },
      hasLeader: () => node.leader !== 0n,
      ids: node.ids,
      clock: time,
      leaseClock: node.stalls.leaseClock,
      scheduler: time,
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      resetCheckpoint: (_id, done) => done(),
      leader: { renew: () => undefined, timeToLive: () => undefined },
    });
    const revision = () => store.revision;
    return createLeaseService({ proposer: node, access, rights, leases, header, revision });
  }
}
