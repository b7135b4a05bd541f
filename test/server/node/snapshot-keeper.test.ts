// Goal: the log is cut only behind what is durable, one snapshot at a time, and a failing disk is
// fatal. Method: a store whose steps the test finishes one by one, and a raft that only counts. A
// failure means a log that cannot be replayed.

import { beforeEach, describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import {
  LOG_COMPACT_COPIES_MAX,
  LOG_COMPACT_STEP,
  LONE_CATCHUP_BYTES,
  LONE_CATCHUP_ENTRIES,
  SnapshotKeeper,
  STREAMED_LOG_BYTES_MAX,
} from '../../../server/node/duties/snapshot-keeper.ts';
import { MemoryLog } from '../../../server/raft/memory-log.ts';
import { ENTRY_MEMORY_BYTES, RawNode } from '../../../server/raft/raw-node.ts';
import { EMPTY_HARD_STATE } from '../../../server/raft/restart.ts';
import type { Entry } from '../../../server/raft/types.ts';
import { EMPTY_CONF_STATE } from '../../support/empty-conf-state.ts';
import { RaftCluster } from '../raft/cluster.ts';

const ENTRIES = 5000;

let raft: RawNode;
let steps: string[];
let fatal: string[];
/** Ends the step that is under way. */
let finish: (error?: Error) => void;
let keeper: SnapshotKeeper;

function renewRaft(voters: bigint[], data = new Uint8Array(0)): void {
  const entries = Array.from(
    { length: ENTRIES },
    (_, i): Entry => ({ type: 0, term: 1, index: i + 1, data }),
  );
  raft = new RawNode({ id: 1n, random: () => 0 }, new MemoryLog({ index: 0, term: 0 }, entries), {
    hardState: { ...EMPTY_HARD_STATE, term: 1, commit: ENTRIES },
    confState: { ...EMPTY_CONF_STATE, voters },
    applied: ENTRIES,
  });
}

function renewed(catchupEntries = 1000, options = {}): SnapshotKeeper {
  const step = (name: string): Promise<void> => {
    steps.push(name);
    return new Promise((resolve, reject) => {
      finish = (error) => (error === undefined ? resolve() : reject(error));
    });
  };
  return new SnapshotKeeper(
    {
      raft,
      logger: SILENT_LOGGER,
      capture: (index) => {
        steps.push(`capture ${index}`);
        return { confState: raft.confState(), data: new Uint8Array(0) };
      },
      store: {
        syncStore: () => step('sync'),
        saveFile: ({ metadata }) => step(`file ${metadata.index} ${metadata.term}`),
        saveRecord: ({ index }, done) => {
          steps.push(`record ${index}`);
          finish = () => done();
        },
        release: (index) => steps.push(`release ${index}`),
        purge: () => steps.push('purge'),
      },
    },
    { entriesPerSnapshot: 100, catchupEntries, lastIndex: 50, ...options },
    (error) => fatal.push(String(error)),
  );
}

beforeEach(() => {
  renewRaft([1n, 2n, 3n]);
  steps = [];
  fatal = [];
  keeper = renewed();
});

/** Lets what was resolved run on. */
async function settle(): Promise<void> {
  await new Promise((resolve) => setImmediate(resolve));
}

async function finishAll(): Promise<void> {
  for (let i = 0; i < 3; i++) {
    finish();
    await settle();
  }
}

describe('a snapshot', () => {
  it('comes after so many entries since the last one', () => {
    keeper.afterCommit(150, 1);
    expect(steps).toEqual([]);
    keeper.afterCommit(151, 1);
    expect(steps).toEqual(['capture 151', 'sync']);
  });

  it('takes one step after the other, and releases the log last', async () => {
    keeper.afterCommit(200, 3);
    const story = ['capture 200', 'sync'];
    for (const next of ['file 200 3', 'record 200']) {
      await settle();
      expect(steps).toEqual(story);
      finish();
      await settle();
      story.push(next);
    }
    expect(steps).toEqual(story);
    finish();
    await settle();
    expect(steps).toEqual([...story, 'release 200', 'purge']);
    expect(fatal).toEqual([]);
  });

  it('is made one at a time', async () => {
    keeper.afterCommit(200, 1);
    keeper.afterCommit(400, 1);
    expect(steps).toEqual(['capture 200', 'sync']);
    await finishAll();
    keeper.afterCommit(300, 1);
    expect(steps.at(-1)).toBe('purge');
    keeper.afterCommit(301, 1);
    expect(steps.at(-1)).toBe('sync');
  });

  it('from the leader counts as one, also while an older one is being saved', async () => {
    keeper.afterCommit(200, 1);
    keeper.recordSnapshot(900);
    await finishAll();
    keeper.afterCommit(1000, 1);
    expect(steps.at(-1)).toBe('purge');
    keeper.afterCommit(1001, 1);
    expect(steps.at(-1)).toBe('sync');
  });

  it.each([0, 1])('is fatal when step %i fails, and nothing is released', async (failing) => {
    keeper.afterCommit(200, 1);
    for (let i = 0; i < failing; i++) {
      finish();
      await settle();
    }
    finish(new Error('disk'));
    await settle();
    expect(fatal).toEqual(['Error: disk']);
    expect(steps.some((text) => text.startsWith('release'))).toBe(false);
    keeper.afterCommit(400, 1);
    expect(steps.filter((text) => text === 'sync')).toHaveLength(1);
  });
});

describe('the log in memory', () => {
  it('keeps what a member within the window needs, and goes in steps', () => {
    keeper.afterCommit(1000 + LOG_COMPACT_STEP, 1);
    expect(raft.firstIndex).toBe(1);
    keeper.afterCommit(1001 + LOG_COMPACT_STEP, 1);
    expect(raft.firstIndex).toBe(LOG_COMPACT_STEP + 2);
    keeper.afterCommit(1100 + LOG_COMPACT_STEP, 1);
    expect(raft.firstIndex).toBe(LOG_COMPACT_STEP + 2);
  });

  it('keeps no more than twice a small window', () => {
    keeper = renewed(10);
    for (let index = 2; index <= 500; index++) {
      keeper.afterCommit(index, 1);
      expect(raft.firstIndex).toBeGreaterThan(index - 21);
      expect(raft.firstIndex).toBeLessThanOrEqual(Math.max(1, index - 9));
    }
  });

  it('keeps less where there is no other member', () => {
    renewRaft([1n]);
    keeper = renewed();
    keeper.afterCommit(3000, 1);
    expect(raft.firstIndex).toBe(3000 - LONE_CATCHUP_ENTRIES + 1);
  });

  it.each([
    [[1n], 1, LONE_CATCHUP_BYTES / 10_000],
    [[1n, 2n], 1000, 1000],
  ])('of the voters %s keeps %i to %i large entries', (voters, least, most) => {
    renewRaft(voters, new Uint8Array(10_000));
    renewed().afterCommit(ENTRIES, 1);
    expect(raft.lastIndex + 1 - raft.firstIndex).toBeGreaterThanOrEqual(least);
    expect(raft.lastIndex + 1 - raft.firstIndex).toBeLessThanOrEqual(most);
  });

  it('stays while a snapshot is on its way to a member', () => {
    keeper.hold();
    keeper.afterCommit(3000, 1);
    expect(raft.firstIndex).toBe(1);
    keeper.release();
    keeper.afterCommit(3000, 1);
    expect(raft.firstIndex).toBe(2001);
  });
});

describe('the log in memory of a leader', () => {
  let cluster: RaftCluster;

  /**
   * A leader of three whose member 3 takes the log over, and has not heard of the last `count`
   * entries.
   */
  function leadWithLaggard(count: number, dataBytes: number): void {
    cluster = new RaftCluster({ voters: [1, 2, 3] });
    cluster.elect(1);
    cluster.propose(1, 'a');
    cluster.settle();
    cluster.cut.add('1>3');
    raft = cluster.get(1).node;
    append(count, dataBytes);
    keeper = renewed();
  }

  function append(count: number, dataBytes: number): void {
    const data = new Uint8Array(dataBytes);
    for (let i = 0; i < count; i++) raft.propose([data]);
    cluster.settle();
  }

  it('stays while a member takes it over entry by entry', () => {
    leadWithLaggard(4000, 1);
    const { firstIndex, streamedIndex, lastIndex } = raft;
    expect(streamedIndex).toBe(lastIndex - 4000);
    keeper.afterCommit(lastIndex, 2);
    expect(raft.firstIndex).toBe(firstIndex);
    raft.reportUnreachable(3n);
    expect(raft.streamedIndex).toBe(lastIndex);
    keeper.afterCommit(lastIndex, 2);
    expect(raft.firstIndex).toBe(lastIndex - 1000 + 1);
  });

  it('is not copied for a few entries that go', () => {
    leadWithLaggard(0, 1);
    cluster.cut.clear();
    append(1500, 1);
    cluster.cut.add('1>3');
    append(1500 * LOG_COMPACT_COPIES_MAX + 100, 1);
    keeper.afterCommit(raft.lastIndex, 2);
    expect(raft.firstIndex).toBe(1);
    keeper.afterCommit(raft.lastIndex - 1000, 2);
    expect(raft.firstIndex).toBe(raft.streamedIndex + 1);
  });

  it('does not grow without bounds for it', () => {
    leadWithLaggard(4000, 1);
    const { firstIndex } = raft;
    keeper.afterCommit(raft.lastIndex, 2);
    const count = 8;
    append(count, STREAMED_LOG_BYTES_MAX / count - 1000);
    keeper.afterCommit(raft.lastIndex, 2);
    expect(raft.firstIndex).toBe(firstIndex);
    append(1, 10_000);
    keeper.afterCommit(raft.lastIndex, 2);
    expect(raft.firstIndex).toBe(raft.lastIndex - 1000 + 1);
    // Cut off already, that member does not hold up anything any more.
    append(LOG_COMPACT_STEP + 1, 1);
    keeper.afterCommit(raft.lastIndex, 2);
    expect(raft.firstIndex).toBe(raft.lastIndex - 1000 + 1);
  });

  const memory = { raftLogBytes: 8e6, catchUpBytes: 16e6 };

  /** Appends and commits so many entries of 1 MB, one by one; returns the most that was held. */
  function appendLarge(count: number): number {
    let mostBytes = 0;
    for (let i = 0; i < count; i++) {
      append(1, 1e6);
      keeper.afterCommit(raft.lastIndex, 2, 1e6);
      mostBytes = Math.max(mostBytes, raft.logBytes);
    }
    return mostBytes;
  }

  it('is cut by bytes, also behind many small entries, and keeps what fits', () => {
    leadWithLaggard(900, 1);
    raft.reportUnreachable(3n);
    keeper = renewed(5000, { memory });
    expect(appendLarge(40)).toBeLessThanOrEqual(memory.raftLogBytes);
    expect(raft.logBytes).toBeGreaterThan(memory.raftLogBytes / 2);
  });

  it('grows by no more than its budget while a snapshot is sent', () => {
    leadWithLaggard(0, 1);
    raft.reportUnreachable(3n);
    keeper = renewed(5000, { memory });
    keeper.hold();
    const mostBytes = appendLarge(40);
    expect(mostBytes).toBeGreaterThan(memory.catchUpBytes);
    expect(mostBytes).toBeLessThanOrEqual(memory.raftLogBytes + memory.catchUpBytes);
  });

  it('takes a snapshot when a start would read more than the budget', () => {
    leadWithLaggard(0, 1);
    keeper = renewed(5000, { memory, lastIndex: 0 });
    appendLarge(7);
    expect(steps).toEqual([]);
    appendLarge(1);
    expect(steps).toEqual([`capture ${raft.lastIndex}`, 'sync']);
  });

  it('counts the memory of what it holds', () => {
    leadWithLaggard(1500, 10);
    const before = raft.logBytes;
    append(100, 1000);
    expect(raft.logBytes - before).toBe(100 * (1000 + ENTRY_MEMORY_BYTES));
    raft.compact(raft.lastIndex - 100);
    expect(raft.logBytes).toBe(100 * (1000 + ENTRY_MEMORY_BYTES));
  });
});

describe('the end', () => {
  it('comes between two steps, wherever the snapshot is', async () => {
    for (let done = 0; done < 3; done++) {
      steps.length = 0;
      keeper.afterCommit(1000 * (done + 1), 1);
      for (let i = 0; i < done; i++) {
        finish();
        await settle();
      }
      keeper.stop();
      const before = [...steps];
      finish();
      await settle();
      expect(steps).toEqual(before);
      keeper = renewed();
    }
  });

  it('is not the fault of the disk', async () => {
    keeper.afterCommit(200, 1);
    keeper.stop();
    finish(new Error('closed'));
    await settle();
    expect(fatal).toEqual([]);
    keeper.afterCommit(2000, 1);
    expect(steps).toEqual(['capture 200', 'sync']);
  });
});

it('keeps nothing for members that join once the version of the cluster has fallen', async () => {
  keeper.afterCommit(4000, 1);
  expect(raft.firstIndex).toBe(3001);
  await finishAll();
  steps = [];
  keeper.forgetHistory();
  // A member takes over a snapshot now, and asks for what is after it next.
  keeper.hold();
  keeper.afterCommit(4001, 1);
  expect(raft.firstIndex).toBe(3001);
  expect(steps).toEqual(['capture 4001', 'sync']);
  keeper.release();
  keeper.afterCommit(4002, 1);
  expect(raft.firstIndex).toBe(4003);
});
