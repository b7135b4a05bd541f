// Tracks call deadlines in a hashed timing wheel of intrusive doubly linked lists. Adding or
// removing a call takes a few pointer writes and no timer.
//
//   slot 0   -> call -> call          due in this rotation or a later one, so deadlines are checked
//   slot 1   -> (empty)
//   ...         one slot per DEADLINE_TICK_MS, DEADLINE_SLOTS slots, then around again

/**
 * Interval between deadline checks. Clients have their own exact timers; ours only frees abandoned
 * calls.
 */
export const DEADLINE_TICK_MS: number = 20;

/**
 * Slots of the deadline wheel; a power of two. One turn is about ten seconds, the usual client
 * timeout.
 */
const DEADLINE_SLOTS = 512;

/** Calls ended in one tick because their deadline has passed, at about 5 us each. */
const DEADLINES_PER_TICK = 1000;

/** A call with a deadline. Only the wheel writes the three wheel fields. */
export interface TimedCall {
  readonly deadlineMs: number;
  wheelSlot: number;
  wheelNext: TimedCall | undefined;
  wheelPrevious: TimedCall | undefined;
  /** Called once, already unlinked. */
  onDeadline(): void;
}

/** Value of `wheelSlot` while the call is in no slot. */
export const NOT_IN_WHEEL: number = -1;

export class DeadlineWheel {
  readonly #slots: (TimedCall | undefined)[];
  /** The last tick whose slot has been visited. */
  #tick: number;
  #count = 0;
  /** Calls past their deadline that are ended next, from `#nextDue` on. */
  #due: TimedCall[] = [];
  #nextDue = 0;

  constructor(nowMs: number) {
    this.#slots = new Array<TimedCall | undefined>(DEADLINE_SLOTS).fill(undefined);
    this.#tick = Math.floor(nowMs / DEADLINE_TICK_MS);
  }

  /** Calls waiting. */
  get count(): number {
    return this.#count;
  }

  /** No call waits, or is due and not yet ended. */
  get isEmpty(): boolean {
    return this.#count === 0 && this.#due.length === 0;
  }

  add(call: TimedCall): void {
    const due = Math.ceil(call.deadlineMs / DEADLINE_TICK_MS);
    const slot = (due > this.#tick ? due : this.#tick + 1) & (DEADLINE_SLOTS - 1);
    const first = this.#slots[slot];
    call.wheelSlot = slot;
    call.wheelPrevious = undefined;
    call.wheelNext = first;
    if (first !== undefined) first.wheelPrevious = call;
    this.#slots[slot] = call;
    this.#count++;
  }

  /** Does nothing when the call is in no slot. */
  remove(call: TimedCall): void {
    const slot = call.wheelSlot;
    if (slot === NOT_IN_WHEEL) return;
    const next = call.wheelNext;
    const previous = call.wheelPrevious;
    if (next !== undefined) next.wheelPrevious = previous;
    if (previous === undefined) this.#slots[slot] = next;
    else previous.wheelNext = next;
    call.wheelSlot = NOT_IN_WHEEL;
    call.wheelNext = undefined;
    call.wheelPrevious = undefined;
    this.#count--;
  }

  /**
   * Ends expired calls, oldest first. The number per tick is limited because a client's calls may
   * all expire at once.
   */
  advance(nowMs: number): void {
    const target = Math.floor(nowMs / DEADLINE_TICK_MS);
    // After a long pause of the process one visit of every slot is enough.
    if (target - this.#tick > DEADLINE_SLOTS) this.#tick = target - DEADLINE_SLOTS;
    while (this.#tick < target) {
      this.#tick++;
      this.#visit(this.#tick & (DEADLINE_SLOTS - 1), nowMs);
    }
    if (this.#due.length > 0) this.#endDue();
  }

  // A call ended by onDeadline may end others or start new ones, so the due ones are unlinked
  // first.
  #visit(slot: number, nowMs: number): void {
    let call = this.#slots[slot];
    while (call !== undefined) {
      const next = call.wheelNext;
      if (call.deadlineMs <= nowMs) {
        this.remove(call);
        this.#due.push(call);
      }
      call = next;
    }
  }

  #endDue(): void {
    const due = this.#due;
    const end = Math.min(due.length, this.#nextDue + DEADLINES_PER_TICK);
    while (this.#nextDue < end) (due[this.#nextDue++] as TimedCall).onDeadline();
    if (end < due.length) return;
    this.#due = [];
    this.#nextDue = 0;
  }
}
