// clientv3's renewals, after client/v3/lease.go and retry_interceptor.go: it logs in before each
// stream, and sends each call to the next of its connected endpoints.
import { GrpcStatus, OUT_OF_SERVICE } from '../../../../lib/base/errors.ts';
import {
  decodeAuthenticateResponse,
  decodeLeaseKeepAliveResponse,
  encodeAuthenticateRequest,
  encodeLeaseKeepAliveRequest,
} from '../../../../lib/proto/gen/rpc.ts';
import { FakeBidi, FakeUnary } from '../../../support/fake-call.ts';
import { type Cluster, type Member, STEP_MS } from './members.ts';

/** A goroutine, which runs up to its next `yield` at each step of the time. */
type Steps<T = void> = Generator<void, T>;

const RETRY_CONN_WAIT_MS = 500;
const LOGIN = encodeAuthenticateRequest({ name: 'root', password: '' });
const HAS_LEADER = { hasleader: 'true' };

export interface ClientOptions {
  readonly endpointCount: number;
  /** The endpoint of its first call. */
  readonly first: number;
  readonly hasPassword: boolean;
  /** Whether members recognize it. etcd answers all clients alike. */
  readonly isKnown: boolean;
}

export class Client {
  readonly #cluster: Cluster;
  readonly #options: ClientOptions;
  readonly #peers = new Map<Member, object>();
  #token: string | undefined = undefined;
  #next: number;
  #tasks: Steps[] = [];

  constructor(cluster: Cluster, options: ClientOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.#next = options.first;
    for (const member of cluster.members.slice(0, options.endpointCount))
      this.#peers.set(member, { remoteAddress: '127.0.0.1:1' });
    cluster.time.every(STEP_MS, () => {
      this.#tasks = this.#tasks.filter((task) => !task.next().done);
    });
  }

  /** Starts a goroutine. */
  go(task: Steps): void {
    this.#tasks.push(task);
  }

  *sleep(spanMs: number): Steps {
    for (const endMs = this.#cluster.nowMs + spanMs; this.#cluster.nowMs < endMs;) yield;
  }

  /** Returns the error, if any. */
  *keepAliveOnce(id: bigint, timeoutMs: number): Steps<string | undefined> {
    const deadlineMs = this.#cluster.nowMs + timeoutMs;
    for (;;) {
      const call = yield* this.#openStream({}, deadlineMs);
      if (!call.finished) call.receive(encodeLeaseKeepAliveRequest({ id }));
      yield* this.#awaitAnswer(call);
      if (call.sent.length > 0) {
        call.cancel();
        return undefined;
      }
      const { status, message } = call.ended;
      const isOfEtcd = /^etcdserver: (no leader|request timed out)$/.test(message);
      if (isOfEtcd || status !== GrpcStatus.unavailable) return message;
    }
  }

  /** Renews each lease `intervalMs` after its last answer, on one stream. */
  *keepAlive(ids: readonly bigint[], intervalMs: number, onRenewed: (id: bigint) => void): Steps {
    const cluster = this.#cluster;
    const dueMs = new Map(ids.map((id) => [id, 0]));
    for (; ; yield* this.sleep(RETRY_CONN_WAIT_MS)) {
      const call = yield* this.#openStream(HAS_LEADER, Infinity);
      for (let sendMs = 0; !call.finished; yield) {
        for (const bytes of call.sent.splice(0)) {
          const { id } = decodeLeaseKeepAliveResponse(bytes);
          dueMs.set(id, cluster.nowMs + intervalMs);
          onRenewed(id);
        }
        if (cluster.nowMs < sendMs) continue;
        sendMs = cluster.nowMs + RETRY_CONN_WAIT_MS;
        for (const [id, ms] of dueMs)
          if (ms <= cluster.nowMs) call.receive(encodeLeaseKeepAliveRequest({ id }));
      }
    }
  }

  /** Returns the stream, or the login that has failed. */
  *#openStream(metadata: object, deadlineMs: number): Steps<FakeBidi> {
    while (this.#options.hasPassword) {
      const login = new FakeUnary('/etcdserverpb.Auth/Authenticate', LOGIN, this.#head(metadata));
      this.#route(login, deadlineMs).logIn(login);
      yield* this.#awaitAnswer(login);
      if (login.sent.length > 0) {
        this.#token = decodeAuthenticateResponse(login.sent[0]).token;
        break;
      }
      if (login.ended.message !== OUT_OF_SERVICE) return login;
    }
    const call = new FakeBidi('/etcdserverpb.Lease/LeaseKeepAlive', this.#head(metadata));
    this.#route(call, deadlineMs).openKeepAlive(call);
    return call;
  }

  #head(more: object) {
    const agent = this.#options.isKnown ? 'grpc-go/1.82.1' : 'any';
    const metadata = { 'user-agent': agent, 'client-api-version': '3.7', token: this.#token };
    return { metadata: { ...metadata, ...more } };
  }

  #route(call: FakeUnary | FakeBidi, deadlineMs: number): Member {
    const connected = [...this.#peers.keys()].filter(({ isDown }) => !isDown);
    const member = connected[this.#next++ % connected.length];
    Object.assign(call, {
      peer: this.#peers.get(member),
      startedMs: this.#cluster.nowMs,
      deadlineMs,
    });
    return member;
  }

  *#awaitAnswer(call: FakeUnary | FakeBidi): Steps {
    do {
      yield;
      if (this.#cluster.nowMs >= call.deadlineMs)
        call.stop(GrpcStatus.deadlineExceeded, 'deadline');
    } while (!call.finished && call.sent.length === 0);
  }
}
