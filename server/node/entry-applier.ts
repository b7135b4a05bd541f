// Applies committed entries in order: decodes them, runs the applier, responds to callers, and
// records the consistent index in the same batch. etcd: server/etcdserver/server.go apply.

import { assert, broken, must } from '../../lib/base/assert.ts';
import type { Backend } from '../../lib/base/backend.ts';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import type { Clock } from '../../lib/base/clock.ts';
import { FAILPOINTS } from '../../lib/base/failpoint.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { CONSISTENT_INDEX } from '../../lib/base/revision-key.ts';
import { decodeRaftRequestEnvelope } from '../../lib/proto/hot.ts';
import type { Applier } from '../apply/applier.ts';
import type { ApplyJob } from '../apply/apply-job.ts';
import { type Command, readIdentity } from '../apply/command.ts';
import type { ResponseJob } from '../apply/response-job.ts';
import type { ApplyOutcome } from '../apply/result.ts';
import { type Entry, EntryType } from '../raft/types.ts';
import type { Proposal, Proposals } from './propose/proposals.ts';

/**
 * Entries and bytes applied between clock checks. Small entries take 5 to 10 us each, large ones
 * about 2 ms per megabyte.
 */
const APPLY_ENTRIES_MAX = 64;
const APPLY_BYTES_MAX = 1024 * 1024;

/** Callbacks into the rest of the node. */
export interface EntryEvents {
  /** The empty entry a new leader starts its term with. */
  onTermStarted(term: number): void;
  /** Decodes a normal entry's command. Throws DecodeError. */
  commandOf(data: Uint8Array): Command;
  /** Applies a configuration change and responds to its caller. */
  onConfChange(entry: Entry): void;
  /** Reads the response to a local proposal and passes it to `done`. */
  onResponseDue(
    response: ResponseJob,
    caller: Proposal,
    done: (outcome: ApplyOutcome) => void,
  ): void;
  /** A local proposal received its response. */
  onAnswered(proposal: Proposal): void;
  /** The upper bits of this member's request ids. */
  readonly requestIdPrefix: number;
}

/** An entry that is applied in steps. */
interface BegunEntry {
  readonly job: ApplyJob;
  readonly entry: Entry;
  readonly proposal: Proposal | undefined;
}

const CONSISTENT_INDEX_KEY = utf8Bytes(CONSISTENT_INDEX);
const TERM_KEY = utf8Bytes('term');

export class EntryApplier {
  /** When the current batch of entries began to be applied. */
  batchMs = 0;
  /** The time of the steps of the last entry that had any, without the turns between them. */
  stepsMs = 0;
  readonly #applier: Applier;
  readonly #backend: Backend;
  readonly #proposals: Proposals;
  readonly #events: EntryEvents;
  readonly #clock: Clock | undefined;
  /** Everything up to here is in the store. */
  #appliedIndex: number;
  #appliedTerm: number;
  #stagedCount = 0;
  #stagedBytes = 0;
  #lastOutcome: ApplyOutcome | undefined = undefined;
  #begun: BegunEntry | undefined = undefined;

  constructor(
    deps: {
      readonly applier: Applier;
      readonly backend: Backend;
      readonly proposals: Proposals;
      readonly events: EntryEvents;
      /** Times steps, and the work for this member's callers. */
      readonly clock?: Clock;
    },
    position: { readonly index: number; readonly term: number },
  ) {
    this.#applier = deps.applier;
    this.#backend = deps.backend;
    this.#proposals = deps.proposals;
    this.#events = deps.events;
    this.#clock = deps.clock;
    this.#appliedIndex = position.index;
    this.#appliedTerm = position.term;
  }

  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  get appliedTerm(): number {
    return this.#appliedTerm;
  }

  /** Outcome of the last applied entry; cleared when read because it may be large. */
  takeLastOutcome(): ApplyOutcome | undefined {
    const outcome = this.#lastOutcome;
    this.#lastOutcome = undefined;
    return outcome;
  }

  /** Entries applied since the last commit, and the bytes they had. */
  get stagedCount(): number {
    return this.#stagedCount;
  }

  get stagedBytes(): number {
    return this.#stagedBytes;
  }

  /** True while an entry is applied in steps. */
  get isBusy(): boolean {
    return this.#begun !== undefined;
  }

  /**
   * Applies consecutive entries starting at `from`, writing responses and staging store changes.
   * Returns the position of the first unapplied entry. If `isBusy` is then true, that entry has
   * been started and `step` finishes it.
   */
  apply(entries: readonly Entry[], from: number): number {
    let next = from;
    let sizeBytes = 0;
    const end = Math.min(entries.length, from + APPLY_ENTRIES_MAX);
    while (next < end && sizeBytes < APPLY_BYTES_MAX) {
      const entry = entries[next] as Entry;
      if (entry.index !== this.#appliedIndex + 1) {
        broken(`entry ${entry.index} after applied ${this.#appliedIndex}`);
      }
      if (!this.#mustApply(entry)) break;
      this.#appliedIndex = entry.index;
      this.#appliedTerm = entry.term;
      sizeBytes += entry.data.length;
      next++;
    }
    if (next > from) this.#stage(next - from, sizeBytes);
    // A large transaction is written in parts, which must not include earlier entries' changes.
    if (this.#begun !== undefined) this.#commit();
    return next;
  }

  /** Continues the started entry. Returns true once it is applied. */
  step(): boolean {
    const { job, entry, proposal } = must(this.#begun, 'an entry is being applied');
    try {
      const startMs = this.#nowMs();
      const isDone = job.step();
      const tookMs = this.#nowMs() - startMs;
      this.stepsMs += tookMs;
      proposal?.addWork(tookMs);
      if (!isDone) return false;
    } catch (cause) {
      throw applyError(entry, cause);
    }
    this.#begun = undefined;
    const { outcome, response } = job.applied;
    this.#lastOutcome = outcome;
    if (proposal !== undefined && !proposal.settled) {
      if (response === undefined) this.#settle(proposal, outcome);
      else
        this.#events.onResponseDue(response, proposal, (result) => this.#settle(proposal, result));
    }
    this.#appliedIndex = entry.index;
    this.#appliedTerm = entry.term;
    this.#stage(1, entry.data.length);
    return true;
  }

  /** A snapshot replaced the store: it is at this entry now. */
  reset(index: number, term: number): void {
    assert(!this.isBusy, 'a snapshot replaced the store under a half applied entry');
    this.#appliedIndex = index;
    this.#appliedTerm = term;
    this.#forgetStaged();
  }

  /**
   * Commits the applied entries and the consistent index in one batch. Returns false if nothing is
   * staged or an entry is partly applied.
   */
  commit(): boolean {
    return this.#begun === undefined && this.#commit();
  }

  #commit(): boolean {
    if (this.#stagedCount === 0) return false;
    this.#forgetStaged();
    this.#stageIndex();
    this.#backend.put('meta', TERM_KEY, uint64Bytes(this.#appliedTerm));
    FAILPOINTS.beforeCommit.hit();
    this.#backend.commit();
    FAILPOINTS.afterCommit.hit();
    return true;
  }

  #stage(count: number, sizeBytes: number): void {
    // Open the batch even if the entry writes nothing, so that callers awaiting a commit wait for
    // its index.
    if (this.#stagedCount === 0) this.#stageIndex();
    this.#stagedCount += count;
    this.#stagedBytes += sizeBytes;
  }

  #stageIndex(): void {
    this.#backend.put('meta', CONSISTENT_INDEX_KEY, uint64Bytes(this.#appliedIndex));
  }

  #forgetStaged(): void {
    this.#stagedCount = 0;
    this.#stagedBytes = 0;
  }

  /**
   * A failure is fatal, as in etcd: if another member applied the entry, this one would silently
   * diverge.
   */
  #mustApply(entry: Entry): boolean {
    try {
      return this.#applyOne(entry);
    } catch (cause) {
      throw applyError(entry, cause);
    }
  }

  /** False when the entry was only begun. */
  #applyOne(entry: Entry): boolean {
    if (entry.type === EntryType.confChange) {
      this.#events.onConfChange(entry);
      return true;
    }
    if (entry.type !== EntryType.normal) broken(`entry ${entry.index} of type ${entry.type}`);
    if (entry.data.length === 0) {
      this.#events.onTermStarted(entry.term);
      return true;
    }
    const proposal = this.#proposals.ofEntry(entry) ?? this.#forwardedProposal(entry);
    const command: Command = proposal?.command ?? this.#events.commandOf(entry.data);
    const needsResponse = proposal !== undefined && !proposal.settled;
    if (needsResponse) {
      proposal.entryIndex = entry.index;
      proposal.applyMs = this.batchMs;
    }
    const identity = this.#applier.access.isEnabled
      ? (proposal?.identity ?? readIdentity(entry.data))
      : undefined;
    const job = this.#applier.begin(command, needsResponse, identity);
    if (job !== undefined) {
      this.#begun = { job, entry, proposal };
      this.stepsMs = 0;
      return false;
    }
    // A put is too short to be worth timing.
    const isTimed = needsResponse && command.kind !== 'put';
    const startMs = isTimed ? this.#nowMs() : 0;
    const outcome: ApplyOutcome = this.#applier.apply(command, needsResponse, identity);
    if (isTimed) proposal.addWork(this.#nowMs() - startMs);
    this.#lastOutcome = outcome;
    if (needsResponse) this.#settle(proposal, outcome);
    return true;
  }

  #nowMs(): number {
    return this.#clock?.monotonicMs() ?? 0;
  }

  #settle(proposal: Proposal, outcome: ApplyOutcome): void {
    if (proposal.settled) return;
    this.#proposals.settle(proposal, outcome);
    this.#events.onAnswered(proposal);
  }

  /** A forwarded proposal returns from the leader in a different buffer, so it is matched by id. */
  #forwardedProposal(entry: Entry): Proposal | undefined {
    if (this.#proposals.pendingCount === 0) return undefined;
    const { idHigh, idLow } = decodeRaftRequestEnvelope(entry.data);
    if (idHigh >>> 16 !== this.#events.requestIdPrefix) return undefined;
    return this.#proposals.ofId((idHigh & 0xffff) * 2 ** 32 + idLow);
  }
}

function applyError(entry: Entry, cause: unknown): Error {
  const reason = messageOf(cause);
  return new Error(`entry ${entry.index} of the log cannot be applied: ${reason}`, { cause });
}

/** The consistent index and term recorded by `commit`; zeros for a new store. */
export function readPosition(store: Pick<Backend, 'get'>): {
  readonly index: number;
  readonly term: number;
} {
  return {
    index: uint64Value(store.get('meta', CONSISTENT_INDEX_KEY)),
    term: uint64Value(store.get('meta', TERM_KEY)),
  };
}

// Without a DataView: asking a short array for its buffer makes V8 allocate one.
function uint64Bytes(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  for (let i = 7, rest = value; rest > 0; i--, rest = Math.floor(rest / 256)) bytes[i] = rest % 256;
  return bytes;
}

function uint64Value(bytes: Uint8Array | undefined): number {
  if (bytes === undefined || bytes.length !== 8) return 0;
  const view = new DataView(bytes.buffer, bytes.byteOffset, 8);
  return view.getUint32(0) * 2 ** 32 + view.getUint32(4);
}
