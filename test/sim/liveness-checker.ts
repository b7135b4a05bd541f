// The opposites of the safety rules: what must happen although something is wrong.

import { isEtcdError } from '../../lib/base/errors.ts';
import { encodeLeaseGrantRequest } from '../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import { decodeCommand } from '../../server/apply/command.ts';
import { LEASE_GRACE_MS_MAX } from '../../server/node/lease/lease-clock.ts';
import { LEASE_EXPIRY_INTERVAL_MS } from '../../server/node/lease/lease-keeper.ts';
import { LEASE_PAUSE_WRITES_MS_MAX } from '../../server/node/stall-guard.ts';
import type { Clients } from './client.ts';
import type { Machine } from './sim-machine.ts';
import { electionTimeoutMs, type SimProcess } from './sim-process.ts';
import type { SimWorld } from './sim-world.ts';

const POLL_US = 250_000;

/** How long a lease may outlast its time while its leader commits, as docs/disks.md states it. */
const LEASE_LATE_US =
  (LEASE_PAUSE_WRITES_MS_MAX + LEASE_GRACE_MS_MAX + 2 * LEASE_EXPIRY_INTERVAL_MS) * 1000;

/** A lease as one leader counts it down. */
interface Countdown {
  sinceUs: number;
  lateUs: number;
  isRevoking: boolean;
}

/** A lease that nobody renews ends within its time and a bound, while writes succeed. */
export function checkLeasesEnd(world: SimWorld): void {
  const { queue, scenario } = world;
  let leader: { process: SimProcess; term: number; committed: number } | undefined;
  const countdowns = new Map<bigint, Countdown>();
  world.bootListeners.add(({ parts: { leases } }) => {
    const renewHere = leases.renewHere.bind(leases);
    leases.renewHere = (id, done) => {
      countdowns.delete(id);
      renewHere(id, (result) => {
        countdowns.delete(id);
        done(result);
      });
    };
  });
  world.appendListeners.add((_, { data }) => {
    if (data[0] !== PayloadField.leaseRevoke * 8 + 2) return;
    const countdown = countdowns.get(decodeCommand(data).request.id);
    if (countdown !== undefined) countdown.isRevoking = true;
  });
  const look = (): void => {
    queue.after(POLL_US, look);
    const process = world.leader;
    if (process?.parts?.lessor.isPrimary !== true) return;
    const { raft, lessor } = process.parts;
    // A new leader gives every lease its whole time again.
    if (leader?.process !== process || leader.term !== raft.currentTerm) countdowns.clear();
    const hasCommitted = raft.committed > (leader?.committed ?? 0);
    leader = { process, term: raft.currentTerm, committed: raft.committed };
    for (const [id, { ttlSeconds }] of world.model.leases) {
      if (!lessor.has(id)) continue;
      const countdown = countdowns.get(id) ?? {
        sinceUs: queue.nowUs,
        lateUs: 0,
        isRevoking: false,
      };
      countdowns.set(id, countdown);
      const lifeUs = (ttlSeconds * 1000 + electionTimeoutMs(scenario)) * 1000;
      const isOver = (queue.nowUs - countdown.sinceUs) * (1 - scenario.clockDrift) > lifeUs;
      if (!isOver || !hasCommitted || countdown.isRevoking) continue;
      countdown.lateUs += POLL_US;
      if (countdown.lateUs > LEASE_LATE_US) world.fail(`lease ${id} outlasts its time`, undefined);
    }
  };
  look();
}

/** A fault of one member never stops the others: each takes writes and renewals all the time. */
export class OthersGoOn {
  readonly #clients: Clients;
  /** When each kind of request last succeeded through a machine. */
  readonly #lastUs: Map<string, number> = new Map();
  #victim: Machine | undefined = undefined;
  #lease = 0n;
  #granted = 1n << 40n;

  constructor(clients: Clients) {
    this.#clients = clients;
  }

  start(): void {
    const { world } = this.#clients;
    if (this.#clients.isStopped) return;
    world.queue.after(2 * POLL_US, () => this.start());
    const victim = world.machines.length >= 3 ? world.onlyVictim : undefined;
    if (victim !== this.#victim) this.#lastUs.clear();
    this.#victim = victim;
    for (const machine of world.machines) {
      if (machine === victim) continue;
      this.#grant(machine, this.#expect('write', machine));
      this.#renew(machine, this.#expect('renewal', machine));
    }
  }

  /** Returns the function to call on success. */
  #expect(what: string, { number }: Machine): () => void {
    const { world } = this.#clients;
    const key = `${what} through m${number}`;
    const sinceUs = this.#lastUs.get(key) ?? world.queue.nowUs;
    this.#lastUs.set(key, sinceUs);
    // The fault may be noticed late, and the election that follows may need several rounds.
    const limitUs = 10 * electionTimeoutMs(world.scenario) * 1000;
    if (this.#victim !== undefined && world.queue.nowUs - sinceUs > limitUs) {
      world.fail(
        `no ${key} for ${limitUs / 1e6} s, with a fault of m${this.#victim.number} alone`,
        undefined,
      );
    }
    return () => this.#lastUs.set(key, world.queue.nowUs);
  }

  /** Nobody renews these leases but once, so they also show whether dead ones end. */
  #grant(machine: Machine, succeeded: () => void): void {
    const id = this.#granted++;
    const raw = encodeLeaseGrantRequest({ id, ttl: 2 });
    this.#clients.write('short grant', machine, PayloadField.leaseGrant, raw, ({ kind }) => {
      if (kind !== 'done') return;
      this.#lease = id;
      succeeded();
    });
  }

  #renew(machine: Machine, succeeded: () => void): void {
    const id = this.#lease;
    this.#clients.call(
      'probing keep-alive',
      machine,
      ({ leases }, reply) =>
        leases.renew(id, (result) =>
          reply(() => (!isEtcdError(result) || result.code === 'leaseNotFound') && succeeded()),
        ),
      () => undefined,
    );
  }
}
