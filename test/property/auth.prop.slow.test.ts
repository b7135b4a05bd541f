// Goal: whatever users, roles and rights go through, everybody may do what they were granted and
// nothing else, and all members agree. Method: random requests about users and keys, by random
// people with rights of random age, on the applier and on a model of plain maps; then the same on
// members that restart, that get their state from others and that apply in steps: their bytes must
// be equal. A failure means that somebody reads what others guard, or that members drift apart.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import { isEtcdError } from '../../lib/base/errors.ts';
import { createAuthUserAddRequest } from '../../lib/proto/gen/rpc.ts';
import type { Command } from '../../server/apply/command.ts';
import type { Identity } from '../../server/auth/types.ts';
import { ApplyWorld, deleteCommand, putCommand, rangeOf } from '../support/apply-harness.ts';
import { AuthModel } from '../support/auth-model.ts';

const LETTERS = ['a', 'b', 'c', 'd'];
/** Between two of them there is no key in this world but the one that follows a point. */
const KEYS = LETTERS.flatMap((letter) => [letter, `${letter}\0`]);

const key = fc.constantFrom(...LETTERS);
const end = fc.constantFrom('', '', 'b', 'c', 'd', 'e', '\0', 'a\0', 'b\0');
const user = fc.constantFrom('root', 'alice', 'bob');
const role = fc.constantFrom('root', 'r1', 'r2');
const perm = fc.record({
  permType: fc.integer({ min: 0, max: 2 }),
  key: key.map(utf8Bytes),
  rangeEnd: end.map(utf8Bytes),
});

const change: fc.Arbitrary<Command> = fc.oneof(
  user.map(
    (name): Command => ({
      kind: 'authUserAdd',
      request: createAuthUserAddRequest({ name, hashedPassword: btoa(name) }),
    }),
  ),
  fc.tuple(user, role).map(
    ([name, held]): Command => ({
      kind: 'authUserGrantRole',
      request: { user: name, role: held },
    }),
  ),
  fc.tuple(user, role).map(
    ([name, held]): Command => ({
      kind: 'authUserRevokeRole',
      request: { name, role: held },
    }),
  ),
  role.map((name): Command => ({ kind: 'authRoleAdd', request: { name } })),
  fc.tuple(role, perm).map(
    ([name, granted]): Command => ({
      kind: 'authRoleGrantPermission',
      request: { name, perm: granted },
    }),
  ),
  fc.tuple(role, perm).map(
    ([name, range]): Command => ({
      kind: 'authRoleRevokePermission',
      request: { role: name, key: range.key, rangeEnd: range.rangeEnd },
    }),
  ),
);

const rare: fc.Arbitrary<Command> = fc.oneof(
  user.map((name): Command => ({ kind: 'authUserDelete', request: { name } })),
  user.map(
    (name): Command => ({
      kind: 'authUserChangePassword',
      request: { name, password: '', hashedPassword: '' },
    }),
  ),
  role.map((name): Command => ({ kind: 'authRoleDelete', request: { role: name } })),
  fc.constant<Command>({ kind: 'authDisable', request: {} }),
);

const question: fc.Arbitrary<Command> = fc.oneof(
  key.map((one) => putCommand(one)),
  fc.tuple(key, end).map(([from, to]) => deleteCommand(from, to)),
  fc.tuple(key, end).map(([from, to]): Command => ({ kind: 'range', request: rangeOf(from, to) })),
  user.map((name): Command => ({ kind: 'authUserGet', request: { name } })),
  role.map((name): Command => ({ kind: 'authRoleGet', request: { role: name } })),
  fc.constantFrom<Command>(
    { kind: 'authUserList', request: {} },
    { kind: 'authRoleList', request: {} },
    { kind: 'authStatus', request: {} },
  ),
);

interface Step {
  readonly command: Command;
  readonly name: string;
  /** How many changes ago the identity was made. */
  readonly age: number;
  /** What happens to a member after it. */
  readonly pace: number;
}

const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.record({
    command: fc.oneof(
      { weight: 5, arbitrary: change },
      { weight: 1, arbitrary: rare },
      { weight: 1, arbitrary: fc.constant<Command>({ kind: 'authEnable', request: {} }) },
      { weight: 7, arbitrary: question },
    ),
    name: fc.constantFrom('root', 'root', 'root', 'alice', 'bob', 'eve', ''),
    age: fc.constantFrom(0, 0, 0, 0, 1, 99),
    pace: fc.integer({ min: 0, max: 5 }),
  }),
  { maxLength: 80 },
);

/** The way to a cluster that is guarded, so that few runs end before it. */
const BEGINNING: readonly Command[] = [
  { kind: 'authUserAdd', request: createAuthUserAddRequest({ name: 'root' }) },
  { kind: 'authUserAdd', request: createAuthUserAddRequest({ name: 'alice' }) },
  { kind: 'authRoleAdd', request: { name: 'r1' } },
  { kind: 'authUserGrantRole', request: { user: 'root', role: 'root' } },
  { kind: 'authUserGrantRole', request: { user: 'alice', role: 'r1' } },
  { kind: 'authEnable', request: {} },
];

function begun(): ApplyWorld {
  const world = new ApplyWorld();
  for (const command of BEGINNING) world.done(command);
  return world;
}

function identityOf({ name, age }: Step, revision: number): Identity {
  return { name, revision: age === 99 ? 0 : revision - age };
}

describe('users, roles and rights', () => {
  it('are what a model of plain maps says', async () => {
    await fc.assert(
      fc.property(steps, (all) => {
        const world = begun();
        const model = new AuthModel(KEYS);
        for (const command of BEGINNING) model.apply(command, { name: '', revision: 0 });
        for (const step of all) {
          const identity = identityOf(step, model.revision);
          const outcome = world.apply(step.command, identity);
          const answer = isEtcdError(outcome) ? outcome.code : 'done';
          expect(answer).toBe(model.apply(step.command, identity));
          expect(world.auth.revision).toBe(model.revision);
        }
        expect(world.auth.isEnabled).toBe(model.isEnabled);
        expect(world.auth.userNames()).toEqual([...model.users.keys()].sort());
        expect(world.auth.roleNames()).toEqual([...model.roles.keys()].sort());
      }),
      { numRuns: 200 },
    );
  });

  it('are the same on every member, also on one that restarts or starts from a snapshot', async () => {
    await fc.assert(
      fc.property(steps, (all) => {
        const first = begun();
        let second = begun();
        const outcomes: unknown[] = [];
        for (const step of all) {
          const identity = identityOf(step, first.auth.revision);
          outcomes.push(first.apply(step.command, identity));
          expect(second.apply(step.command, identity)).toEqual(outcomes.at(-1));
          if (step.pace > 1) continue;
          // Pace 0 is a restart; at pace 1 the store is replaced under the one who reads it.
          second.backend.commit();
          if (step.pace === 0) second = new ApplyWorld({ backend: second.backend.lost() });
          else second.auth.restore();
        }
        for (const bucket of ['auth', 'authUsers', 'authRoles'] as const) {
          expect(second.backend.entries(bucket)).toEqual(first.backend.entries(bucket));
        }
        expect(second.backend.records()).toEqual(first.backend.records());
      }),
      { numRuns: 200 },
    );
  });
});
