// The sockets of a simulated member: its peers are reached over the simulated network, and the
// workloads call its parts directly.

import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import { createMessage, MessageType } from '../../lib/proto/gen/raft.ts';
import { RenewalTimeout } from '../../server/cluster/transport/renewal-timeout.ts';
import type { RepairPeers } from '../../server/member/parts/disk-ports.ts';
import type {
  EdgeContext,
  MemberEdges,
  MemberLinks,
  PeerPorts,
} from '../../server/member/parts/member-edges.ts';
import { timeOf } from '../../server/member/parts/member-host.ts';
import type { MemberParts } from '../../server/member/parts/member-parts.ts';
import { LEADER_QUESTION_MS } from '../../server/member/peers/leader-links.ts';
import { KvReader } from '../../server/node/read/kv-reader.ts';
import { SlowRequests } from '../../server/node/slow-requests.ts';
import type { ProcessParts, SimProcess } from './sim-process.ts';

type Ask<T> = (parts: ProcessParts, answer: (value: T | EtcdError) => void) => void;

export async function simEdges(process: SimProcess, context: EdgeContext): Promise<MemberEdges> {
  return {
    repairPeers: repairPeers(process),
    probeDuring: (_repair, wait) => wait(),
    openRecentLog: async () => ({ add: (entries) => process.onCommitted?.(entries) }),
    connect: (member, ports) => connect(process, context, member, ports),
    beforeRestart: async () => undefined,
  };
}

function connect(
  process: SimProcess,
  { life, logging }: EdgeContext,
  member: MemberParts,
  ports: PeerPorts,
): MemberLinks {
  const { host, machine } = process;
  const { store, metrics, node, membership, disk } = member;
  const slow = new SlowRequests(100, logging.logger('reader'), metrics.slowApplies);
  const reader = new KvReader(store, timeOf(member.host), metrics.requests, slow);
  const { backend } = member.storage;
  process.parts = { ...member, backend, ports, leases: ports.leases, reader };
  disk.onOutage((problem) => problem !== undefined && process.loseStreams());
  const askLeader = <T>(done: (answer: T | EtcdError) => void, ask: Ask<T>): void =>
    host.ask(process, node.leader === machine.id ? 0n : node.leader, ask, done);
  const renewals = new SimRenewals(process);
  const activeSinceMs = (id: bigint) => host.activeSinceMs(process, id);
  const listen = (name: 'peers' | 'clients') =>
    life.start({
      name,
      phase: name,
      start: () => void process.listening.add(name),
      close: () => process.listening.delete(name),
    });
  return {
    urls: { client: [], peer: [] },
    send: (messages) => process.send(messages),
    flush: () => process.flush(),
    onLeaderChanged: (state) => {
      host.onLeaderChanged(process, state);
      if (node.leader !== 0n) renewals.abandon();
    },
    setSuspended: (isSuspended) => {
      process.isSuspended = isSuspended;
    },
    onChanged: nothing,
    onRestored: nothing,
    activeSinceMs,
    activePeers: () =>
      membership.members().filter(({ id }) => id !== machine.id && activeSinceMs(id) !== undefined)
        .length,
    leader: {
      renew: (id, done) => renewals.renew(node.leader === machine.id ? 0n : node.leader, id, done),
      timeToLive: (_id, _withKeys, done) => done(new EtcdError('notLeader')),
    },
    promoteAtLeader: (id, _authorization, done) =>
      askLeader(done, ({ ports }, answer) => ports.node.promote(id, undefined, answer)),
    othersVersions: (done) => host.askOthers(process, () => done(['3.7.0'])),
    askHash: ({ id }, revision) =>
      asked(process, id, ({ ports }, answer) => ports.node.hashKv(revision, answer)),
    openPeers: () => listen('peers'),
    openClients: () => listen('clients'),
    serve: () => life.start({ name: 'service', phase: 'clients', start: nothing }),
  };
}

/** Forwards renewals with the product's timeout, and abandons them when the leader changes. */
class SimRenewals {
  readonly #process: SimProcess;
  readonly #pending = new Set<(result: EtcdError) => void>();
  #timeout = new RenewalTimeout(LEADER_QUESTION_MS);

  constructor(process: SimProcess) {
    this.#process = process;
  }

  renew(leader: bigint, id: bigint, done: (result: number | EtcdError) => void): void {
    const { host } = this.#process;
    const timeout = this.#timeout;
    const [startUs, timeoutMs] = [host.queue.nowUs, timeout.ms];
    const answered = (result: number | EtcdError): void => {
      if (!this.#pending.delete(answered)) return;
      const tookMs = (host.queue.nowUs - startUs) / 1000;
      if (tookMs >= timeoutMs) timeout.onExpired();
      else if (!isEtcdError(result)) timeout.onAnswered(tookMs);
      done(result);
    };
    this.#pending.add(answered);
    const ask: Ask<number> = ({ ports }, answer) =>
      ports.node.renewLease(id, (result) => answer(isEtcdError(result) ? result : result.ttl));
    host.ask(this.#process, leader, ask, answered, timeoutMs);
  }

  abandon(): void {
    for (const answered of [...this.#pending])
      this.#process.host.queue.after(0, () =>
        this.#process.run(() => answered(new EtcdError('notLeader'))),
      );
    this.#timeout = new RenewalTimeout(LEADER_QUESTION_MS);
  }
}

function repairPeers(process: SimProcess): RepairPeers {
  const at = <T>(url: string, ask: Ask<T>) => asked(process, process.host.idOf(url), ask);
  return {
    members: (url) => at(url, ({ ports }, answer) => answer(ports.node.members())),
    status: (url) => at(url, ({ ports }, answer) => answer(ports.node.status())),
    copy: (url, { nodeId: to }) =>
      at(url, ({ ports, membership }, answer) => {
        const message = createMessage({ type: MessageType.snap, to, from: membership.localId });
        ports.snapshots.openForSend(message, new AbortController().signal).then(
          (copy) => {
            answer({ snapshot: copy.message.snapshot, database: copy.chunks });
            copy.close();
          },
          (cause) => answer(new EtcdError('corrupt', { cause })),
        );
      }),
    close: nothing,
  };
}

function asked<T>(process: SimProcess, id: bigint, ask: Ask<T>): Promise<T> {
  return new Promise((resolve, reject) =>
    process.host.ask(process, id, ask, (answer) =>
      isEtcdError(answer) ? reject(answer) : resolve(answer),
    ),
  );
}

const nothing = (): void => undefined;
