// Coordinates a test's members: the first election, partitions, finding the leader, the clock and
// resets.

import { PROCESS_SCHEDULER } from '../../lib/process/scheduler.ts';
import type { ServerFlags } from '../embed/flag-config.ts';
import type { MemberControl, MemberView } from './local-member.ts';
import { until } from './until.ts';

/** Turns for a socket's close to reach its gRPC channel, with a margin. */
const DISCONNECT_TURNS = 10;

/** A member's place in the group, whether it runs or not. */
export interface Seat {
  readonly control: MemberControl;
  readonly flags: ServerFlags;
  /** Known after the first start. */
  id: string;
  /** Members on the same side of all partitions reach each other. */
  side: number;
}

type Running = MemberView & { readonly seat: Seat };

export class MemberGroup {
  readonly seats: Seat[] = [];
  #lastSide = 0;
  #isClosed = false;

  add(control: MemberControl, flags: ServerFlags): Seat {
    const seat = { control, flags, id: '', side: 0 };
    this.seats.push(seat);
    return seat;
  }

  /** Resolves when all members serve clients. */
  async start(): Promise<void> {
    await this.each(({ control, flags }) => control.start(flags));
    for (const { seat, id } of await this.#running()) seat.id = id;
    // A single member becomes leader immediately.
    if (this.seats.length > 1) await this.seats[0]?.control.campaign();
    await this.each(({ control }) => control.whenReady());
  }

  async restart({ control, flags }: Seat): Promise<void> {
    this.#checkOpen();
    await control.start(flags);
    await letClientsNotice();
  }

  async kill({ control }: Seat): Promise<void> {
    await control.kill();
    await letClientsNotice();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.seats.map(({ control }) => control.close()));
  }

  async each(act: (seat: Seat) => Promise<void>): Promise<void> {
    this.#checkOpen();
    await Promise.all(this.seats.map(act));
  }

  /** Isolates these members from the rest. Passing all members heals every partition. */
  partition(seats: readonly Seat[]): Promise<void> {
    this.#lastSide++;
    for (const seat of seats) seat.side = this.#lastSide;
    return this.each(({ control, side }) =>
      control.cutOff(this.seats.filter((other) => other.side !== side).map(({ id }) => id)),
    );
  }

  leader(): Promise<Running> {
    return until('a leader', async () => {
      const quorum = await this.#quorum();
      return quorum.find(
        ({ id, isLeading }) => isLeading && quorum.every(({ leader }) => leader === id),
      );
    });
  }

  async advance(ms: number): Promise<void> {
    if (!(Number.isFinite(ms) && ms >= 0))
      throw new RangeError(`cannot advance the clock by ${ms} ms`);
    // A new leader restarts all countdowns, so wait for one before advancing the clock.
    await this.leader();
    await this.each(({ control }) => control.advance(ms));
    await this.#atLeader('leases to expire', (control) => control.expireLeases());
  }

  async reset(): Promise<void> {
    await this.partition(this.seats);
    await this.each(async (seat) => {
      await seat.control.clearFaults();
      if ((await seat.control.view()) === undefined) await this.restart(seat);
    });
    await this.#atLeader('the data to be deleted', (control) => control.erase());
  }

  /**
   * Retries an action on the leader until it succeeds, then waits until serializable reads see it.
   */
  async #atLeader(what: string, act: (control: MemberControl) => Promise<boolean>): Promise<void> {
    await until(what, async () => await act((await this.leader()).seat.control));
    const { appliedIndex } = await this.leader();
    await until('the followers to catch up', async () =>
      (await this.#quorum()).every((member) => member.appliedIndex >= appliedIndex),
    );
  }

  /** The running voters on the side that has a majority. Throws where there is none. */
  async #quorum(): Promise<readonly Running[]> {
    const running = await this.#running();
    const voters = running.toSorted((a, b) => b.appliedIndex - a.appliedIndex)[0]?.voters ?? [];
    for (const { side } of this.seats) {
      const together = running.filter(({ id, seat }) => seat.side === side && voters.includes(id));
      if (2 * together.length > voters.length) return together;
    }
    throw new Error('etcd has no quorum: too many members are killed or partitioned');
  }

  async #running(): Promise<readonly Running[]> {
    const running: Running[] = [];
    await this.each(async (seat) => {
      const view = await seat.control.view();
      if (view !== undefined) running.push({ ...view, seat });
    });
    return running;
  }

  #checkOpen(): void {
    if (this.#isClosed) throw new Error('this etcd has been stopped');
  }
}

/** Lets clients notice a closed connection. A write sent on it would fail and is not retried. */
async function letClientsNotice(): Promise<void> {
  for (let turn = 0; turn < DISCONNECT_TURNS; turn++) {
    await new Promise<void>((resolve) => PROCESS_SCHEDULER.soon(resolve));
  }
}
