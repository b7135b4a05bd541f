// The journal and the sharing of simple tokens, and the pacing of refusals, with time that a test
// moves. A failure lets somebody in too long, throws somebody out, or writes without bound.
import { describe, expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { Refusals } from '../../../server/identity/refusals.ts';
import { SimpleTokens } from '../../../server/identity/simple-tokens.ts';
import { TokenJournal } from '../../../server/identity/token-journal.ts';
import { TokenSharing } from '../../../server/identity/token-sharing.ts';
import { SteppedTime } from '../../support/stepped-scheduler.ts';

async function pass(time: SteppedTime, spanMs: number, stepMs = 100): Promise<void> {
  for (let ms = 0; ms < spanMs; ms += stepMs) {
    time.advance(stepMs);
    await new Promise(setImmediate);
  }
}

function open(time: SteppedTime, ttlSeconds = 10, revision = 3, memoryBytes?: number) {
  const tokens = new SimpleTokens(ttlSeconds, time, memoryBytes);
  tokens.enable();
  const rules = { isEnabled: true, revision };
  const apply = (simpleToken: string, index = 7) =>
    tokens.assign({ name: 'ada', simpleToken, index, revision });
  return {
    deps: { tokens, rules, clock: time, scheduler: time },
    tokens,
    rules,
    apply,
    login: (simpleToken: string, index = 7) => {
      const assigned = apply(simpleToken, index);
      tokens.issue({ name: 'ada', revision, assigned }, () => undefined);
      return assigned;
    },
    knows: (token: string) => tokens.awaitedIndexOf(token) === 0,
  };
}

describe('the journal', () => {
  class File {
    text = '';
    isFull = false;
    writeCount = 0;
    read = async () => this.text;
    remove = () => this.replace('');
    append = (text: string) => this.replace(this.text + text);
    replace = async (text: string) => {
      this.writeCount++;
      if (this.isFull) throw new Error('no space left on device');
      this.text = text;
    };
  }

  async function start(
    time: SteppedTime,
    file: File,
    ttlSeconds = 10,
    revision = 3,
    { clusterId = 1n, applied = Math.max(3, revision), memoryBytes = undefined } = {},
  ) {
    const member = open(time, ttlSeconds, revision, memoryBytes);
    const warnings: string[] = [];
    const logger = { ...SILENT_LOGGER, warn: (text: string) => warnings.push(text) };
    const journal = new TokenJournal({ ...member.deps, clusterId, file, logger });
    await journal.load(true);
    member.rules.revision = applied;
    journal.start();
    return { ...member, journal, warnings };
  }

  it.each([
    ['the same settings', 10, 3, 5000, true],
    ['a store that has yet to apply a change', 10, 2, 5000, true],
    ['a store that has applied another change', 10, 4, 0, false],
    ['a downtime beyond the TTL', 10, 3, 10_000, false],
    ['the same with a longer TTL', 300, 3, 10_000, false],
    ['a shorter TTL', 4, 3, 5000, false],
  ])('after a crash, with %s', async (_, ttlSeconds, revision, downMs, isKnown) => {
    const [time, file] = [new SteppedTime(), new File()];
    const before = await start(time, file);
    await pass(time, 100);
    const token = before.login('a');
    await pass(time, 200);
    await before.journal.halt();
    file.text += '["ada","cut sho';
    time.advance(downMs);
    expect((await start(time, file, ttlSeconds, revision)).knows(token)).toBe(isKnown);
  });

  it.each([
    ['of another cluster', 0, 3, { clusterId: 2n }],
    ['that is ahead of the whole log', 0, 2, { applied: 2 }],
    ['from the future', 3_600_000, 3, {}],
  ])('%s is not used', async (_, aheadMs, revision, options) => {
    const [time, file] = [new SteppedTime(), new File()];
    time.advance(aheadMs);
    const before = await start(time, file);
    const token = before.login('a');
    await before.journal.stop();
    expect((await start(time, file)).knows(token)).toBe(true);
    expect((await start(new SteppedTime(), file, 10, revision, options)).knows(token)).toBe(false);
  });

  it('makes room with an idle token after a crash, not with the latest', async () => {
    const [time, file] = [new SteppedTime(), new File()];
    const restart = () => start(time, file, 3600, 3, { memoryBytes: 256 * 2 ** 20 });
    const before = await restart();
    const [idle] = Array.from({ length: 32_767 }, (_, at) => before.login(`a${at}`, 7 + at));
    await pass(time, 60_000, 1000);
    const latest = before.login('latest', 40_000);
    await pass(time, 1000);
    await before.journal.halt();
    const after = await restart();
    after.login('next', 40_001);
    expect([idle, latest].map((token) => after.knows(token))).toEqual([false, true]);
  });

  it("keeps a quiet user's token after a crash, beside another's loop of logins", async () => {
    const [time, file] = [new SteppedTime(), new File()];
    const restart = () => start(time, file, 3600, 3, { memoryBytes: 256 * 2 ** 20 });
    const before = await restart();
    const assigned = before.tokens.assign({ name: 'bo', simpleToken: 'b', index: 6, revision: 3 });
    before.tokens.issue({ name: 'bo', revision: 3, assigned }, () => undefined);
    for (let at = 0; at < 40_000; at++) {
      if (at % 10_000 === 0) await pass(time, 2000, 1000);
      before.login(`a${at}`, 7 + at);
    }
    await pass(time, 2000, 1000);
    await before.journal.halt();
    const after = await restart();
    expect([after.knows(assigned), after.tokens.count]).toEqual([true, 32_768]);
  });

  it('keeps a token ended, also when its login is applied again', async () => {
    const [time, file] = [new SteppedTime(), new File()];
    const before = await start(time, file);
    const token = before.login('a');
    await pass(time, 200);
    before.tokens.end(token);
    await pass(time, 200);
    await before.journal.halt();
    const after = await start(time, file);
    after.apply('a');
    expect(after.knows(token)).toBe(false);
  });

  it('keeps a login that only the log has shown, still for this member alone', async () => {
    const [time, file] = [new SteppedTime(), new File()];
    const before = await start(time, file);
    const token = before.apply('a');
    await before.journal.stop();
    const { knows, tokens } = await start(time, file);
    const [record] = tokens.records();
    expect([knows(token), record.isLocal]).toEqual([true, true]);
    // Its issuer says that it is older, and the start was no use of it.
    tokens.merge([{ ...record, idleMs: 9000, isLocal: false }], 0);
    time.advance(1001);
    expect(knows(token)).toBe(false);
  });

  it('follows a token in use with few writes, and stays small', async () => {
    const [time, file] = [new SteppedTime(), new File()];
    const { tokens, login, journal } = await start(time, file);
    const token = login('a');
    for (let second = 0; second < 9000; second++) {
      for (let i = 0; i < 10; i++) tokens.holderOf(token, 3);
      await pass(time, 1000, 1000);
    }
    expect(file.writeCount).toBeLessThan(9000 / 2);
    expect(file.text.length).toBeLessThan(110_000);
    await journal.halt();
    expect((await start(time, file)).knows(token)).toBe(true);
  });

  it('warns once of a full disk, and catches up afterwards', async () => {
    const [time, file] = [new SteppedTime(), new File()];
    file.isFull = true;
    const { login, warnings, journal } = await start(time, file, 300);
    const token = login('a');
    await pass(time, 20_000);
    expect([warnings.length, file.writeCount]).toEqual([1, 4]);
    file.isFull = false;
    await pass(time, 6000);
    await journal.halt();
    expect((await start(time, file, 300)).knows(token)).toBe(true);
  });
});

describe('sharing', () => {
  function pair(time: SteppedTime, isSilent = false) {
    const members = [open(time), open(time)].map((member, id) => ({
      ...member,
      sharing: new TokenSharing({
        ...member.deps,
        appliedIndex: () => 10,
        peerIds: () => [BigInt(1 - id)],
        ask: (peer, withinMs) =>
          new Promise((resolve) => {
            // The answer takes a while to arrive.
            const text = members[Number(peer)].sharing.answer(withinMs);
            if (!isSilent) time.after(100, () => resolve(text));
          }),
      }),
    }));
    for (const { sharing } of members) sharing.start();
    return members;
  }

  it('keeps a used token valid on both members, for one TTL after its last use', async () => {
    const time = new SteppedTime();
    const [a, b] = pair(time);
    await pass(time, 500);
    const [token] = [a.login('a'), b.apply('a')];
    for (let i = 0; i < 10; i++) {
      await pass(time, 3000);
      a.tokens.holderOf(token, 3);
    }
    await pass(time, 9500);
    expect([a.knows(token), b.knows(token)]).toEqual([true, true]);
    await pass(time, 600);
    expect([a.knows(token), b.knows(token)]).toEqual([false, false]);
  });

  it('ends a token on both members, although the other one goes on using it', async () => {
    const time = new SteppedTime();
    const [a, b] = pair(time);
    await pass(time, 500);
    const [token, other] = [a.login('a'), a.login('b'), b.apply('a'), b.apply('b')];
    await pass(time, 2500);
    a.tokens.end(token);
    for (let i = 0; i < 25; i++) {
      expect(a.knows(token)).toBe(false);
      b.tokens.holderOf(token, 3);
      await pass(time, 100);
    }
    expect([b.knows(token), a.knows(other), b.knows(other)]).toEqual([false, true, true]);
    await pass(time, 15_000);
    for (const { tokens } of [a, b]) tokens.sweep();
    expect([a.tokens.count, b.tokens.count]).toEqual([0, 0]);
  });

  it('takes nothing from a member that has not applied a revocation', async () => {
    const time = new SteppedTime();
    const [a, b] = pair(time);
    await pass(time, 500);
    const token = a.login('a');
    b.rules.revision++;
    a.tokens.holderOf(token, 3);
    await pass(time, 5000);
    expect(b.knows(token)).toBe(false);
  });

  it('does not spread a login that a lagging member has applied late', async () => {
    const time = new SteppedTime();
    const [a, b] = pair(time);
    await pass(time, 3000);
    const token = a.apply('a');
    a.tokens.holderOf(token, 3);
    await pass(time, 5000);
    b.tokens.onSnapshot();
    await pass(time, 200);
    expect([a.knows(token), b.knows(token)]).toEqual([true, false]);
  });

  it("keeps a login that a Go etcd has issued, although the peer's table lacks it", async () => {
    const time = new SteppedTime();
    const [a, b] = pair(time);
    await pass(time, 500);
    const token = a.apply('a');
    b.tokens.onSnapshot();
    b.apply('a');
    await pass(time, 200);
    expect(b.knows(token)).toBe(true);
  });

  it('after a snapshot, ends the logins that the peer has seen expire, and no later ones', async () => {
    const time = new SteppedTime();
    const [a, b] = pair(time);
    await pass(time, 500);
    const skipped = a.login('skipped', 1);
    b.tokens.onSnapshot();
    const tokens = [skipped, b.apply('expired', 9), b.apply('later', 10)];
    expect(tokens.map(b.knows)).toEqual([false, false, false]);
    await pass(time, 200);
    expect(tokens.map(b.knows)).toEqual([true, false, true]);
  });

  it('accepts the logins of the log when no peer answers', async () => {
    const time = new SteppedTime();
    const [a] = pair(time, true);
    const token = a.apply('a');
    await pass(time, 2000);
    expect([a.tokens.isCatchingUp, a.knows(token)]).toEqual([false, true]);
  });
});

it('keeps no more tokens than fit the memory limit, from logins or from a table', () => {
  const time = new SteppedTime();
  const [large, small] = [open(time), open(time, 10, 3, 256 * 2 ** 20)];
  for (let index = 0; index < 40_000; index++) large.login('t', index);
  small.tokens.merge(large.tokens.records(), 0);
  const newest = small.login('u', 40_000);
  expect([large.tokens.count, small.tokens.count]).toEqual([40_000, 32_768]);
  expect(small.knows(newest)).toBe(true);
});

it('makes room with an idle token, not with an older one that is in use', async () => {
  const time = new SteppedTime();
  const { tokens, login, knows } = open(time, 3600, 3, 256 * 2 ** 20);
  const [streaming, calling, idle] = ['a', 'b', 'c'].map((secret) => login(secret));
  tokens.keepAlive(streaming, { finished: false });
  for (let index = 3; index < 32_768; index++) login('t', index);
  await pass(time, 60_000, 60_000);
  tokens.sweep();
  tokens.holderOf(calling, 3);
  const restarted = open(time, 3600, 3, 256 * 2 ** 20);
  restarted.tokens.merge(tokens.records(), 0);
  for (const member of [{ login, knows }, restarted]) {
    member.login('u', 40_000);
    expect([streaming, calling, idle].map((token) => member.knows(token))).toEqual([
      true,
      true,
      false,
    ]);
  }
});

describe('an open stream', () => {
  it('keeps its token until a TTL after its end', () => {
    const time = new SteppedTime();
    const { tokens, login, knows } = open(time);
    const [token, stream] = [login('a'), { finished: false }];
    tokens.keepAlive(token, stream);
    time.advance(60_000);
    expect(knows(token)).toBe(true);
    tokens.sweep();
    stream.finished = true;
    time.advance(10_000);
    expect(knows(token)).toBe(true);
    time.advance(1);
    expect(knows(token)).toBe(false);
  });

  it('does not revive a token that has expired or was revoked', () => {
    const time = new SteppedTime();
    const { tokens, login, knows } = open(time);
    const expired = login('a');
    time.advance(10_001);
    const revoked = login('b');
    for (const token of [expired, revoked]) tokens.keepAlive(token, { finished: false });
    expect([expired, revoked].map(knows)).toEqual([false, true]);
    tokens.dropUser('ada');
    tokens.sweep();
    expect(knows(revoked)).toBe(false);
  });
});

describe('refusals', () => {
  /** The delays of calls that each follow `gapMs` after the last refusal. */
  function delays(count: number, gapMs: number, timeoutMs = Infinity): number[] {
    let nowMs = 0;
    const refusals = new Refusals(() => nowMs);
    return Array.from({ length: count }, () => {
      const delayMs = refusals.delayMsOf('t', nowMs + timeoutMs);
      nowMs += delayMs;
      refusals.noteRefused('t');
      expect(refusals.delayMsOf('other', Infinity)).toBe(0);
      nowMs += gapMs;
      return delayMs;
    });
  }

  it('slow a loop down to two calls a second, but answer before a deadline', () => {
    expect(delays(40, 1).at(-1)).toBe(500);
    expect(Math.max(...delays(40, 1, 200))).toBe(50);
  });

  it('keep no long tokens', () => {
    let nowMs = 0;
    const [refusals, token] = [new Refusals(() => nowMs++), 't'.repeat(60_000)];
    for (let i = 0; i < 40; i++) refusals.noteRefused(token);
    expect(refusals.delayMsOf(token, Infinity)).toBe(0);
  });

  it('delay neither a few retries, nor calls at once, nor a client that pauses', () => {
    expect(new Set([...delays(10, 1), ...delays(1000, 0), ...delays(50, 1000)])).toEqual(
      new Set([0]),
    );
  });
});
