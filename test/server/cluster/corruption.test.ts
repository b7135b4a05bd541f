// Goal: only a member that a quorum disagrees with gets other data, and not again and again.
// Method: hashes and times by hand. A failure means good data replaced by bad, or a broken machine
// that nobody hears of.
import { describe, expect, it } from 'vitest';
import { isOwnOfQuorum, type PeerHash } from '../../../server/cluster/corruption.ts';
import {
  MemberRecovery,
  RECOVERIES_MAX,
  RECOVERY_SPAN_MS,
} from '../../../server/cluster/member-recovery.ts';

const OWN = { hash: 7, revision: 10, compactRevision: 3 };

function peer(id: bigint, hash: number | undefined, compactRevision = 3): PeerHash {
  if (hash === undefined) return { id, answer: undefined };
  return { id, answer: { hash, compactRevision, revision: 10, hashRevision: 10 } };
}

describe('the data of the leader', () => {
  const voters = [1n, 2n, 3n];

  it.each([
    ['one other has it', [peer(2n, 7), peer(3n, 8)], true],
    ['nobody else has it', [peer(2n, 8), peer(3n, 8)], false],
    ['every member has its own', [peer(2n, 8), peer(3n, 9)], false],
    ['the others are silent', [peer(2n, undefined), peer(3n, undefined)], false],
    ['the other one was compacted differently', [peer(2n, 7, 2), peer(3n, 8)], false],
    ['only learners have it', [peer(2n, 8), peer(4n, 7), peer(5n, 7)], false],
  ])('is that of a quorum or not: %s', (_name, peers, expected) => {
    expect(isOwnOfQuorum(OWN, peers, voters)).toBe(expected);
  });

  it('is that of a quorum in a cluster of one, and needs three of four', () => {
    expect(isOwnOfQuorum(OWN, [], [1n])).toBe(true);
    const peers = [peer(2n, 7), peer(3n, 8), peer(4n, 8)];
    expect(isOwnOfQuorum(OWN, peers, [1n, 2n, 3n, 4n])).toBe(false);
  });
});

describe('recovery', () => {
  it('is tried a few times a day, for each member', () => {
    const recovery = new MemberRecovery();
    for (let i = 0; i < RECOVERIES_MAX; i++) {
      expect(recovery.isAllowed(2n, i)).toBe(true);
      recovery.begun(2n, i);
    }
    expect(recovery.isAllowed(2n, RECOVERIES_MAX)).toBe(false);
    expect(recovery.isAllowed(3n, RECOVERIES_MAX)).toBe(true);
    expect(recovery.isAllowed(2n, RECOVERY_SPAN_MS)).toBe(true);
  });

  it('is told once', () => {
    const recovery = new MemberRecovery();
    expect(recovery.isDone(2n)).toBe(false);
    recovery.begun(2n, 0);
    expect(recovery.isDone(2n)).toBe(true);
    expect(recovery.isDone(2n)).toBe(false);
  });
});
