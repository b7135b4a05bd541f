// Goal: a member publishes itself until it is heard, the leader raises the cluster version as far
// as all members go, and compacts by itself. Method: a whole node over memory, stepped time. A
// failure means a member that never becomes ready or a cluster that stays at an old version.
import { describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { createMessage } from '../../../lib/proto/gen/raft.ts';
import { createAutoCompactor } from '../../../server/node/duties/auto-compactor.ts';
import {
  ClusterDuties,
  type ClusterDutiesDeps,
} from '../../../server/node/duties/cluster-duties.ts';
import { MessageType } from '../../../server/raft/types.ts';
import { NodeWorld } from '../../support/node-harness.ts';

function dutiesOf(world: NodeWorld, more: Partial<ClusterDutiesDeps> = {}): ClusterDuties {
  return new ClusterDuties({
    node: world.node,
    memberId: 1n,
    name: 'm1',
    clientUrls: ['http://127.0.0.1:2379'],
    serverMinorVersion: '3.7.0',
    clusterVersion: () => world.told.findLast((text) => text.startsWith('version'))?.slice(8),
    downgradeTarget: () => undefined,
    downgradeCheckMs: 5000,
    othersVersions: (done) => done([]),
    revision: () => world.store.revision,
    compactor: undefined,
    clock: world.time,
    scheduler: world.time,
    logger: SILENT_LOGGER,
    ...more,
  });
}

function versionsOf(world: NodeWorld): string[] {
  return world.told.filter((text) => text.startsWith('version'));
}

describe('publishing', () => {
  it('is done when the log has it', () => {
    const world = new NodeWorld().start();
    let isPublished = false;
    dutiesOf(world).start(() => {
      isPublished = true;
    });
    expect(isPublished).toBe(false);
    world.time.settle();
    expect(isPublished).toBe(true);
    expect(world.told).toContain('attributes 1');
  });

  it('is tried again for as long as there is no leader, and not after the stop', () => {
    const world = new NodeWorld({ voters: [1n, 2n] }).start();
    const duties = dutiesOf(world);
    let isPublished = false;
    duties.start(() => {
      isPublished = true;
    });
    world.time.advance(8000);
    expect(world.node.pendingProposals).toBe(1);
    world.time.advance(8000);
    expect(world.node.pendingProposals).toBe(1);
    duties.stop();
    world.time.advance(8000);
    expect(world.node.pendingProposals).toBe(0);
    expect(isPublished).toBe(false);
  });

  it.each(['confirmPublished', 'stop'] as const)(
    'is repeated each second while a leader does not answer, until %s',
    (end) => {
      const world = new NodeWorld({ voters: [1n, 2n] }).start();
      const follow = (seconds: number): number => {
        for (let i = 0; i < 10 * seconds; i++) {
          world.node.step(
            createMessage({ type: MessageType.heartbeat, from: 2n, to: 1n, term: 1 }),
          );
          world.time.advance(100);
        }
        const proposals = world.sent.filter(({ type }) => type === MessageType.prop);
        return proposals.flatMap(({ entries }) => entries).length;
      };
      const duties = dutiesOf(world);
      duties.start(() => undefined);
      expect([follow(1.5), follow(1), follow(1)]).toEqual([1, 2, 3]);
      duties[end]();
      expect(follow(10)).toBe(3);
    },
  );
});

describe('the cluster version', () => {
  it('of a member alone is its own', () => {
    const world = new NodeWorld().start();
    const duties = dutiesOf(world);
    duties.start(() => undefined);
    world.time.advance(4000);
    world.time.advance(8000);
    expect(versionsOf(world)).toEqual(['version 3.7.0']);
  });

  it('is the lowest, never falls, and begins at 3.0 when somebody does not answer', () => {
    const world = new NodeWorld().start();
    let others: string | undefined;
    const duties = dutiesOf(world, {
      othersVersions: (done) => done(others === undefined ? undefined : ['3.9.0', others]),
    });
    for (const next of [undefined, '3.5.0', undefined, '3.6.0', '3.5.0', '3.8.0', '3.7.0']) {
      others = next;
      duties.monitorVersion();
      world.time.settle();
    }
    expect(versionsOf(world)).toEqual([
      'version 3.0.0',
      'version 3.5.0',
      'version 3.6.0',
      'version 3.7.0',
    ]);
  });

  it('is asked for until it is that of the leader, and no longer', () => {
    const world = new NodeWorld().start();
    const answers = ['3.6.0', '3.6.0', '3.7.0', 'unused'];
    const duties = dutiesOf(world, { othersVersions: (done) => done(answers.splice(0, 1)) });
    for (let i = 0; i < 5; i++) {
      duties.monitorVersion();
      world.time.settle();
    }
    expect(versionsOf(world)).toEqual(['version 3.6.0', 'version 3.7.0']);
    expect(answers).toEqual(['unused']);
  });

  it('is the leader to decide, one question at a time', () => {
    const follower = new NodeWorld({ voters: [1n, 2n] }).start();
    dutiesOf(follower).monitorVersion();
    expect(follower.node.pendingProposals).toBe(0);
    const world = new NodeWorld().start();
    let questions = 0;
    const duties = dutiesOf(world, {
      othersVersions: () => {
        questions++;
      },
    });
    duties.monitorVersion();
    duties.monitorVersion();
    expect(questions).toBe(1);
  });
});

describe('a downgrade', () => {
  /** A leader of 3.7 in a cluster of 3.7, asked to go to `target`. */
  function downgrading(target: string, more: Partial<ClusterDutiesDeps> = {}): NodeWorld {
    const world = new NodeWorld().start();
    const duties = dutiesOf(world, more);
    duties.monitorVersion();
    world.time.settle();
    const lowering = dutiesOf(world, { downgradeTarget: () => target, ...more });
    lowering.start(() => undefined);
    world.time.advance(12_000);
    lowering.stop();
    return world;
  }

  it('lowers the version by one, and ends when all members run it', () => {
    const world = downgrading('3.6.0');
    expect(versionsOf(world)).toEqual(['version 3.7.0', 'version 3.6.0']);
    expect(world.told).not.toContain('downgrade off');
    const others = { othersVersions: (done: (all: string[]) => void) => done(['3.6.0', '3.6.0']) };
    expect(downgrading('3.6.0', others).told).not.toContain('downgrade off');
    const replaced = downgrading('3.6.0', { ...others, serverMinorVersion: '3.6.0' });
    expect(replaced.told).toContain('downgrade off');
  });

  it.each(['3.5.0', '3.8.0', '2.7.0'])('to %s changes nothing', (target) => {
    expect(versionsOf(downgrading(target))).toEqual(['version 3.7.0']);
  });

  it('waits for members that do not answer', () => {
    let isAsked = false;
    const world = downgrading('3.6.0', {
      othersVersions: (done) => {
        done(isAsked ? undefined : ['3.7.0']);
        isAsked = true;
      },
    });
    expect(versionsOf(world)).toEqual(['version 3.7.0']);
  });
});

describe('automatic compaction', () => {
  it('goes through the log, at the revision of one retention ago', () => {
    const world = new NodeWorld().start();
    const retention = 600_000;
    const compactor = createAutoCompactor(
      { mode: 'periodic', retention },
      world.time.monotonicMs(),
    );
    for (let i = 0; i < 5; i++) world.put('a');
    world.time.settle();
    dutiesOf(world, { compactor }).start(() => undefined);
    for (let i = 0; i < 5; i++) world.put('a');
    world.time.advance(retention - 1);
    expect(world.store.compactRevision).toBe(-1);
    world.time.advance(1);
    expect(world.store.compactRevision).toBe(6);
    world.time.advance(retention);
    expect(world.store.compactRevision).toBe(11);
    world.time.advance(3 * retention);
    expect(world.store.compactRevision).toBe(11);
  });
});
