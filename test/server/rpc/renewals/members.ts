// Three members in an outage, on stepped time. The gate, the handlers and the redirects are real;
// Raft and the store are reduced to who has a leader. etcd is the same without the redirects.
import { EtcdError } from '../../../../lib/base/errors.ts';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { MetricRegistry } from '../../../../lib/base/metrics.ts';
import { LeaderContact } from '../../../../server/node/leader-contact.ts';
import { authenticate } from '../../../../server/rpc/authenticate.ts';
import { createGate } from '../../../../server/rpc/gate.ts';
import { createLeaseService } from '../../../../server/rpc/lease-service.ts';
import { RepeatedCalls } from '../../../../server/rpc/repeated-calls.ts';
import { ResponseHeaderWriter } from '../../../../server/rpc/response-header.ts';
import { SteppedTime } from '../../../support/stepped-scheduler.ts';

export const STEP_MS = 50;
const REQUEST_TIMEOUT_MS = 7000;
const BCRYPT_MS = 100;

/** A member stops forwarding this long after the cut, and later forgets its leader. */
const SILENT_MS = 500;
const FORGOTTEN_MS = 1500;

export type Outage = 'cut' | 'split' | 'lost';

export class Cluster {
  readonly time = new SteppedTime();
  readonly members: Member[];
  /** When each token was issued. */
  readonly tokens = new Map<string, number>();
  /** Only member 0 is cut off, or all are; or the others refuse connections. */
  readonly outage: Outage;
  loginCount = 0;
  startMs = Infinity;
  endMs = Infinity;

  constructor(outage: Outage, hasUsers: boolean, isEtcd: boolean) {
    this.outage = outage;
    this.members = [0, 1, 2].map((id) => new Member(this, id, hasUsers, isEtcd));
  }

  get nowMs(): number {
    return this.time.monotonicMs();
  }
}

export class Member {
  readonly #cluster: Cluster;
  readonly #id: number;
  readonly #gate;
  readonly #login;
  readonly #keepAlive;
  /** Each is polled until it returns true. */
  readonly #waits: (() => boolean)[] = [];

  constructor(cluster: Cluster, id: number, hasUsers: boolean, isEtcd: boolean) {
    this.#cluster = cluster;
    this.#id = id;
    const { time } = cluster;
    const repeated = isEtcd ? undefined : this.#startRedirects();
    this.#gate = createGate({
      hasLeader: () => this.#aloneMs < FORGOTTEN_MS,
      isReopened: (call) => repeated?.isReopened(call) === true,
      ...{ isLearner: () => false, learnerServesReads: false, registry: new MetricRegistry() },
    });
    time.every(1000, () => this.#gate.checkLeader());
    time.every(STEP_MS, () => {
      const waits = this.#waits.splice(0);
      this.#waits.push(...waits.filter((isOver) => !isOver()));
    });
    const identity = { name: 'root', revision: 1 };
    const shared = {
      repeated,
      header: new ResponseHeaderWriter(1n, 1n, () => 1),
      access: { rules: { isEnabled: hasUsers, revision: 1 }, identityOf: () => identity },
    };
    this.#login = {
      ...shared,
      logger: SILENT_LOGGER,
      users: { passwordOf: () => ({ hash: '', revision: 1 }) },
      passwords: { verify: (_client, _question, done) => time.after(BCRYPT_MS, () => done(true)) },
      tokens: {
        holderOf: (token) => (this.knows(token) ? identity : undefined),
        newSecret: () => '',
        issue: (_, done) => {
          const token = `token${cluster.loginCount++}`;
          cluster.tokens.set(token, cluster.nowMs);
          done(token);
        },
      },
      proposer: {
        readIndex: ({ onReadable }) => this.#needLeader(onReadable, undefined, 'timeout'),
        prepare: () => undefined,
        submit: (_, { onOutcome }) =>
          this.#needLeader(onOutcome, { answer: {}, revision: 1 }, 'timeout'),
      },
    };
    this.#keepAlive = createLeaseService({
      ...shared,
      revision: () => 1,
      rights: { check: (_identity, _ids, _right, done) => done(undefined) },
      leases: { renew: (_, done) => this.#needLeader(done, 1, 'noLeader') },
    })['/etcdserverpb.Lease/LeaseKeepAlive'];
  }

  get isDown(): boolean {
    return this.#cluster.outage === 'lost' && this.#id > 0 && this.#aloneMs >= 0;
  }

  knows(token: string | undefined): boolean {
    const issuedMs = this.#cluster.tokens.get(token);
    return issuedMs !== undefined && (this.#aloneMs < 0 || issuedMs < this.#cluster.startMs);
  }

  logIn(call): void {
    if (this.#admit(call)) authenticate(this.#login, call);
  }

  openKeepAlive(call): void {
    if (!this.#admit(call)) return;
    call.listener = this.#keepAlive.open(call);
    if (!this.#awaitsToken(call)) return;
    call.pause();
    this.#waits.push(() => {
      if (!call.finished && !this.#awaitsToken(call)) call.resume();
      return call.finished || !call.isPaused;
    });
  }

  #admit(call): boolean {
    this.#waits.push(() => {
      if (this.isDown) call.stop(14, 'connection reset');
      return call.finished;
    });
    return this.#gate.interceptor(call);
  }

  /** The time since it was separated from the others; negative outside of the outage. */
  get #aloneMs(): number {
    const { outage, startMs, endMs, nowMs } = this.#cluster;
    return (this.#id > 0 && outage === 'cut') || nowMs >= endMs ? -1 : nowMs - startMs;
  }

  #awaitsToken(call): boolean {
    return this.#cluster.tokens.has(call.metadata('token')) && !this.knows(call.metadata('token'));
  }

  #needLeader(done, result: unknown, code: 'timeout' | 'noLeader'): void {
    const endMs = this.#cluster.nowMs + REQUEST_TIMEOUT_MS;
    this.#waits.push(() => {
      const isOver = this.#aloneMs < 0 || this.#cluster.nowMs >= endMs;
      if (isOver) done(this.#aloneMs < 0 ? result : new EtcdError(code));
      return isOver;
    });
  }

  #startRedirects(): RepeatedCalls {
    const { time: clock, outage } = this.#cluster;
    const raft = { leader: 2n, isLeaderSilent: false, confState: () => ({ voters: [1n, 2n, 3n] }) };
    const deps = { raft, memberId: 1n, clock, logger: SILENT_LOGGER, onCutOff: () => undefined };
    const contact = new LeaderContact(deps, 10);
    const repeated = new RepeatedCalls({
      absence: () => contact.absence(),
      awaitsToken: (call) => this.#awaitsToken(call),
      ...{ mayRedirect: true, voterCount: () => 3, clock },
      ...{ heartbeatMs: 100, requestTimeoutMs: REQUEST_TIMEOUT_MS },
    });
    clock.every(100, () => {
      raft.isLeaderSilent = this.#aloneMs >= SILENT_MS;
      if (outage === 'lost') contact.onLeaderlessPeer(2n);
      contact.tick();
      repeated.tick();
    });
    return repeated;
  }
}
