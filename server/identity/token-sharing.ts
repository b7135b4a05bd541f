// Asks the other members for their simple tokens: for all of them after a start or a snapshot, and
// then regularly for those that their clients have used. A token in use on one member thus stays
// valid on all, and its client can move. Go etcd and earlier releases do not take part.

import type { Clock } from '../../lib/base/clock.ts';
import { type Cancel, type Scheduler, wait } from '../../lib/process/scheduler.ts';
import type { AccessRules } from '../auth/types.ts';
import { CATCH_UP_MS_MAX, CATCH_UP_RETRY_MS } from './limits.ts';
import type { SimpleTokens } from './simple-tokens.ts';
import { decodeTables, encodeTable } from './token-table.ts';

export interface SharingDeps {
  readonly tokens: SimpleTokens;
  readonly rules: Pick<AccessRules, 'isEnabled' | 'revision'>;
  readonly appliedIndex: () => number;
  readonly peerIds: () => readonly bigint[];
  /** Resolves with that member's `answer`. Rejects if it is down or does not share tokens. */
  readonly ask: (id: bigint, usedWithinMs: number) => Promise<string>;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
}

/** The `index` of a merged table; 'later' if the peer is starting or at another auth revision. */
type Pulled = number | 'later' | 'failed';

export class TokenSharing {
  readonly #deps: SharingDeps;
  /** When each peer's last merged table was asked for. */
  #askedMs: Map<bigint, number> = new Map();
  readonly #pending: Set<bigint> = new Set();
  /** Defined from `start` to `stop`. */
  #stopPulls: Cancel | undefined = undefined;
  /** Ends the current catch-up without a result. */
  #abandon: Cancel = () => undefined;

  /** Create it before the log is applied. */
  constructor(deps: SharingDeps) {
    this.#deps = deps;
    deps.tokens.beginCatchUp();
    deps.tokens.onGap = () => {
      if (this.#stopPulls !== undefined) this.#catchUp();
    };
  }

  /** Call it once the member has applied its log. */
  start(): void {
    const { scheduler, tokens } = this.#deps;
    this.#stopPulls = scheduler.every(tokens.lagMs, () => this.#pullAll());
    this.#catchUp();
  }

  stop(): void {
    this.#stopPulls?.();
    this.#stopPulls = undefined;
    this.#abandon();
  }

  /** The table for a peer, with all tokens for Infinity. Empty while it cannot vouch for any. */
  answer(usedWithinMs: number): string {
    const { tokens, rules, appliedIndex, clock } = this.#deps;
    if (this.#stopPulls === undefined) return '';
    const isWhole = usedWithinMs === Number.POSITIVE_INFINITY && tokens.isSettled;
    const head = {
      revision: rules.revision,
      index: isWhole ? appliedIndex() : 0,
      ttlMs: tokens.ttlMs,
      wallMs: clock.wallMs(),
    };
    const records = tokens.records(usedWithinMs).filter(({ isLocal }) => !isLocal);
    return encodeTable(head, records);
  }

  /** Ends with the first whole table, when no peer has one, or at a deadline. */
  #catchUp(): void {
    const { tokens, rules, peerIds, scheduler } = this.#deps;
    this.#abandon();
    this.#askedMs = new Map();
    const ids = rules.isEnabled ? peerIds() : [];
    if (ids.length === 0) {
      tokens.endCatchUp(0);
      return;
    }
    tokens.beginCatchUp();
    let isOver = false;
    const end = (index: number): void => {
      if (isOver) return;
      this.#abandon();
      tokens.endCatchUp(index);
    };
    const cancel = scheduler.after(CATCH_UP_MS_MAX, () => end(0));
    this.#abandon = () => {
      isOver = true;
      cancel();
    };
    const pulls = ids.map(async (id) => {
      while (!isOver) {
        const pulled = await this.#pull(id);
        if (typeof pulled === 'number' && pulled > 0) end(pulled);
        if (pulled !== 'later') return;
        await wait(scheduler, CATCH_UP_RETRY_MS);
      }
    });
    void Promise.all(pulls).then(() => end(0));
  }

  #pullAll(): void {
    const { rules, peerIds, tokens } = this.#deps;
    if (!rules.isEnabled || tokens.isCatchingUp) return;
    const ids = peerIds();
    for (const id of this.#askedMs.keys()) if (!ids.includes(id)) this.#askedMs.delete(id);
    for (const id of ids.filter((one) => !this.#pending.has(one))) {
      this.#pending.add(id);
      void this.#pull(id).then(() => this.#pending.delete(id));
    }
  }

  async #pull(id: bigint): Promise<Pulled> {
    const { tokens, rules, ask, clock } = this.#deps;
    // An answer from before a snapshot must not count as the first one after it.
    const askedMs = this.#askedMs;
    const startMs = clock.monotonicMs();
    // The margin is for the time that this question takes to arrive.
    const usedWithinMs = startMs - (askedMs.get(id) ?? Number.NEGATIVE_INFINITY) + tokens.lagMs;
    const text = await ask(id, usedWithinMs).catch(() => undefined);
    if (text === undefined) return 'failed';
    const [table] = decodeTables(text, tokens.ttlMs);
    if (table?.revision !== rules.revision || !rules.isEnabled) return 'later';
    // Dated from the question, so that passing a token around never extends its life.
    tokens.merge(table.records, clock.monotonicMs() - startMs);
    askedMs.set(id, startMs);
    return table.index;
  }
}
