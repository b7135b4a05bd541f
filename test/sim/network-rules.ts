// What a bad network must not cost: rules that hold in every run, and proxies that restart.

import { isEtcdError } from '../../lib/base/errors.ts';
import { Prng } from '../../lib/base/prng.ts';
import type { Machine } from './sim-machine.ts';
import { electionTimeoutMs, type SimProcess } from './sim-process.ts';
import type { SimWorld } from './sim-world.ts';

const SECOND_US = 1_000_000;
/** Well within the time for which the log is kept for a member that does not advance. */
const CATCH_UP_US = 20 * SECOND_US;
const REDIAL_US = 100_000;

export function checkNetworkRules(world: SimWorld): void {
  checkRepeatableWrites(world);
  world.bootListeners.add((process) => {
    checkReadsOutlastLeader(world, process);
    checkLogIsKept(world, process);
  });
}

/** Clients repeat a write that ends with DeadlineExceeded, so it must never be in a log. */
function checkRepeatableWrites(world: SimWorld): void {
  const textOf = (data: Uint8Array): string => Buffer.from(data).toString('latin1');
  const [logged, repeatable] = [new Set<string>(), new Set<string>()];
  const note = (data: Uint8Array, here: Set<string>, there: Set<string>): void => {
    const text = textOf(data);
    here.add(text);
    if (there.has(text)) world.fail('a write that its client may repeat is in a log', undefined);
  };
  world.appendListeners.add((_, { data }) => note(data, logged, repeatable));
  world.bootListeners.add(({ parts: { node } }) => {
    const submit = node.submit.bind(node);
    node.submit = (proposal, listener) =>
      submit(proposal, {
        caller: listener.caller,
        onOutcome: (outcome) => {
          const mayRepeat = isEtcdError(outcome) && outcome.code === 'deadlineExceeded';
          if (mayRepeat) note(proposal.data, repeatable, logged);
          listener.onOutcome(outcome);
        },
      });
  });
}

/** A read is asked again of the next leader, unless there is none for longer than an election. */
function checkReadsOutlastLeader(world: SimWorld, { parts: { node } }: SimProcess): void {
  const readIndex = node.readIndex.bind(node);
  node.readIndex = (listener) => {
    if (listener.confirmsLeadership) return readIndex(listener);
    const startUs = world.queue.nowUs;
    return readIndex({
      onReadable: (error, askedMs) => {
        const isEarly = world.queue.nowUs - startUs < electionTimeoutMs(world.scenario) * 1000;
        if (error?.code === 'leaderChanged' && isEarly) {
          world.fail('a change of leader fails a read', undefined);
        }
        listener.onReadable(error, askedMs);
      },
    });
  };
}

/** A member that has been sent a snapshot finds the entries that were committed meanwhile. */
function checkLogIsKept(world: SimWorld, { parts: { raft } }: SimProcess): void {
  const sent = new Map<bigint, { term: number; committed: number; untilUs: number }>();
  const [reportSnapshot, compact] = [raft.reportSnapshot.bind(raft), raft.compact.bind(raft)];
  raft.reportSnapshot = (id, isDelivered) => {
    const { leadingTerm: term, committed } = raft;
    if (isDelivered) sent.set(id, { term, committed, untilUs: world.queue.nowUs + CATCH_UP_US });
    reportSnapshot(id, isDelivered);
  };
  raft.compact = (index, isSpilled) => {
    for (const [id, { term, committed, untilUs }] of sent) {
      const { match = committed } = raft.status().members.find((each) => each.id === id) ?? {};
      const isOver = term === 0 || term !== raft.leadingTerm || world.queue.nowUs > untilUs;
      if (isOver || match >= committed) sent.delete(id);
      else if (!isSpilled && match < index && match + 1 >= raft.firstIndex) {
        world.fail('the leader drops entries that a member needs after its snapshot', undefined);
      }
    }
    compact(index, isSpilled);
  };
}

/** Proxies in front of members that are briefly away, and refuse connections meanwhile. */
export class Proxies {
  readonly #world: SimWorld;
  /** Processes that have seen a member come back after it refused them. */
  readonly #warned: WeakSet<SimProcess> = new WeakSet();

  constructor(world: SimWorld) {
    this.#world = world;
  }

  /** Restarts one now and then while there is trouble, except for trouble that has to be mild. */
  start(prng: Prng = new Prng(this.#world.scenario.seed)): void {
    const world = this.#world;
    if (world.scenario.isMild || world.scenario.seed % 4 !== 0) return;
    world.queue.after(prng.between(2, 6) * SECOND_US, () => {
      if (world.isTrouble && world.leader !== undefined) this.restart(world.leader.machine);
      this.start(prng);
    });
  }

  /** The rule: a member that has seen this once does not campaign early for it again. */
  restart({ id, process: target }: Machine): void {
    const world = this.#world;
    const awayUs = 400 * electionTimeoutMs(world.scenario);
    for (const { id: other, process } of world.machines) {
      if (process?.isServing !== true || process === target) continue;
      const { raft, node } = process.parts;
      const connect = (): void => raft.reportConnected(id, `${target.machine.bootedAtUs}`);
      const refuse = (): void => {
        const before = raft.role;
        raft.reportGone(id);
        node.wake();
        if (raft.role !== before && this.#warned.has(process)) {
          world.fail(`m${process.machine.number} hurries again after a false alarm`, undefined);
        }
      };
      const life = target.machine.bootedAtUs;
      world.network.clog(id, other, awayUs);
      world.network.clog(other, id, awayUs);
      process.run(connect);
      for (let atUs = 0; atUs < awayUs; atUs += REDIAL_US) {
        world.queue.after(atUs, () => process.run(refuse));
      }
      world.queue.after(awayUs, () =>
        process.run(() => {
          connect();
          const isSame = target.machine.bootedAtUs === life;
          if (isSame && world.scenario.preVote) this.#warned.add(process);
        }),
      );
    }
  }
}
