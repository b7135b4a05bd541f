// Goal: whatever becomes of leaders, members and the bucket, an archive never tells a history that
// was not: from every base on, its log is the committed one without a gap, a repetition or a
// foreign entry; and as long as members remember what was not written yet, hand-overs leave one
// single chain. Method: random walks over members that archive one log, with hand-overs, restarts,
// snapshots of the leader, failing writes, lost answers, and clusters that lost their end and went
// on without it; after each walk all chains are read back. A failure prints the steps.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { at } from '../../lib/base/assert.ts';
import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { MetricRegistry } from '../../lib/base/metrics.ts';
import { Archiver } from '../../server/archive/archiver.ts';
import { BASE_RETRY_MS } from '../../server/archive/base-keeper.ts';
import { segmentsAfter } from '../../server/archive/find-replay.ts';
import { readLog } from '../../server/archive/log-reader.ts';
import { createArchiveMetrics } from '../../server/archive/metrics.ts';
import { type LogPosition, listChains } from '../../server/archive/names.ts';
import { RecentLog } from '../../server/archive/recent-log.ts';
import type { Entry } from '../../server/raft/types.ts';
import { type Fault, MemoryBucket } from '../support/memory-bucket.ts';
import { SteppedTime } from '../support/stepped-scheduler.ts';

const MEMBERS = 3;
const LEASES = { minTtlSeconds: 2, keepsCheckpoints: false };
const OPTIONS = { intervalMs: 5000, retentionMs: 0 };

/** Short walks are of little use: a chain needs some steps before anything can go wrong with it. */
const LONG = { minLength: 20, maxLength: 60, size: 'max' } as const;

type Step =
  | { readonly kind: 'commit'; readonly count: number }
  | { readonly kind: 'tick' | 'lead' | 'restart' | 'snapshot'; readonly member: number }
  | { readonly kind: 'fork'; readonly count: number }
  | { readonly kind: 'fault'; readonly fault: Fault };

const member = fc.nat(MEMBERS - 1);
const commit = fc.record({ kind: fc.constant('commit' as const), count: fc.nat(9) });
const tick = fc.record({ kind: fc.constant('tick' as const), member });
const lead = fc.record({ kind: fc.constant('lead' as const), member });
const fault = fc.record({
  kind: fc.constant('fault' as const),
  fault: fc.constantFrom<Fault>('none', 'lost', 'unanswered'),
});
const loss = fc.record({ kind: fc.constantFrom('restart' as const, 'snapshot' as const), member });

const fork = fc.record({ kind: fc.constant('fork' as const), count: fc.nat(9) });

describe('an archive', () => {
  let directory = '';
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'archive-'));
    writeFileSync(join(directory, 'db'), 'a database');
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  it('holds nothing but the committed log, whatever happens', async () => {
    const step = fc.oneof(commit, commit, tick, tick, lead, fault, loss, fork);
    await fc.assert(
      fc.property(fc.array(step, LONG), async (steps) => {
        const world = new World(directory);
        for (const each of steps) await world.take(each);
        await world.check();
      }),
      { numRuns: 100 },
    );
  });

  // That seed has a leader that returns between two of its rounds.
  it.each([{ seed: 2145165258 }, {}])(
    'is one chain while only leaders change and writes fail: %o',
    async (fixed) => {
      const step = fc.oneof(commit, commit, tick, tick, lead, fault);
      await fc.assert(
        fc.property(fc.array(step, LONG), async (steps) => {
          const world = new World(directory);
          await world.take({ kind: 'commit', count: 1 });
          await world.take({ kind: 'tick', member: 0 });
          for (const each of steps) await world.take(each);
          await world.take({ kind: 'fault', fault: 'none' });
          world.wait(BASE_RETRY_MS);
          await world.take({ kind: 'tick', member: world.leader });
          expect(await world.check()).toEqual([world.lastIndex]);
        }),
        { numRuns: 30, ...fixed },
      );
    },
  );
});

/** One committed log, and members that have all of it. */
class World {
  leader = 0;
  readonly #bucket: MemoryBucket = new MemoryBucket();
  readonly #time: SteppedTime = new SteppedTime();
  #log: Entry[] = [];
  /** What the log was before it lost its end. */
  readonly #formerLogs: Entry[][] = [];
  readonly #directory: string;
  #members: { recent: RecentLog; archiver: Archiver }[] = [];
  #term = 1;
  #openBases = 0;
  #commandCount = 0;

  constructor(directory: string) {
    this.#directory = directory;
    for (let i = 0; i < MEMBERS; i++) this.#members.push(this.#start(i, { index: 0, term: 0 }));
  }

  get lastIndex(): number {
    return this.#log.length;
  }

  wait(spanMs: number): void {
    this.#time.advance(spanMs);
  }

  async take(step: Step): Promise<void> {
    this.#time.advance(OPTIONS.intervalMs);
    switch (step.kind) {
      case 'commit':
        for (let i = 0; i < step.count; i++) this.#commit();
        break;
      case 'tick':
        await at(this.#members, step.member).archiver.tick();
        // A base is written beside the rounds.
        do await new Promise((resolve) => setImmediate(resolve));
        while (this.#openBases > 0);
        break;
      case 'lead':
        this.leader = step.member;
        this.#term++;
        this.#commit();
        break;
      case 'fault':
        this.#bucket.nextFault = () => step.fault;
        break;
      case 'restart':
        this.#members[step.member] = this.#start(step.member, this.#last());
        break;
      case 'fork':
        this.#fork(step.count);
        break;
      case 'snapshot':
        // It got what was committed meanwhile from the leader, as a database.
        this.#commit(step.member);
        this.#commit();
        break;
    }
  }

  /**
   * The last entries are lost with those who had them, and others take their place, in the same
   * term: --force-new-cluster does that.
   */
  #fork(count: number): void {
    this.#formerLogs.push(this.#log);
    this.#log = this.#log.slice(0, Math.max(0, this.#log.length - count));
    const kept = this.#log;
    this.#members = this.#members.map((_, i) => {
      const started = this.#start(i, { index: 0, term: 0 }, true);
      started.recent.add(kept, this.#time.wallMs());
      return started;
    });
  }

  /** Reads everything back; returns where each chain with a base ends. */
  async check(): Promise<readonly number[]> {
    const ends: number[] = [];
    for (const chain of listChains([...this.#bucket.files.keys()])) {
      for (const [position, base] of chain.bases.entries()) {
        const { index } = base.at;
        const run = segmentsAfter(chain, index);
        expect(run.gap).toBeUndefined();
        const read: string[] = [];
        for await (const { entries } of readLog(this.#bucket, run.segments, base.at)) {
          read.push(...entries.map(text));
        }
        const told = [...this.#formerLogs, this.#log].map((log) =>
          log.slice(index, index + read.length).map(text),
        );
        expect(told).toContainEqual(read);
        if (position === 0) ends.push(index + read.length);
      }
    }
    return ends;
  }

  #commit(unseenBy?: number): void {
    const index = this.#log.length + 1;
    const data = utf8Bytes(`command ${++this.#commandCount}`);
    const entry = { type: 0, term: this.#term, index, data };
    this.#log.push(entry);
    this.#members.forEach(({ recent }, i) => {
      if (i !== unseenBy) recent.add([entry], this.#time.wallMs());
    });
  }

  #last(): LogPosition {
    return this.#log.at(-1) ?? { index: 0, term: 0 };
  }

  #start(
    number: number,
    after: LogPosition,
    isFork: boolean = false,
  ): { recent: RecentLog; archiver: Archiver } {
    const recent = new RecentLog(after, LEASES);
    const archiver = new Archiver(
      {
        bucket: this.#bucket,
        writer: { clusterId: 1n, memberId: BigInt(number + 1) },
        member: {
          isLeader: () => this.leader === number,
          confirm: () => Promise.resolve(),
          digests: () => [],
          databaseBytes: () => 0,
          openBase: async () => {
            this.#openBases++;
            return {
              at: this.#last(),
              timeMs: this.#time.wallMs(),
              digest: Promise.resolve({ revision: 1, compactRevision: -1, hash: 0 }),
              path: join(this.#directory, 'db'),
              sizeBytes: 10,
              close: async () => {
                this.#openBases--;
              },
            };
          },
        },
        verifier: undefined,
        recent,
        isFork,
        clock: this.#time,
        scheduler: this.#time,
        logger: SILENT_LOGGER,
        metrics: createArchiveMetrics(new MetricRegistry()),
      },
      OPTIONS,
    );
    return { recent, archiver };
  }
}

function text(entry: Entry): string {
  return `${entry.term} ${entry.index} ${utf8Text(entry.data)}`;
}
