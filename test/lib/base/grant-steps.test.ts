// Goal: a grant leaves exactly the wanted rights on its range, and no right that stays lapses, even
// if it is interrupted and repeated. Method: random lists in a model of etcd's grant and revoke.
// A failure means that a role keeps a right, or that its watches end without need.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Grant, type GrantStep, grantSteps } from '../../../lib/base/grant-steps.ts';

const grant = fc.record({
  key: fc.constant('a'),
  rangeEnd: fc.constantFrom('', 'b', '\0'),
  permType: fc.constantFrom(0, 1, 2),
});

function apply(held: readonly Grant[], { action, ...step }: GrantStep): Grant[] {
  const isSame = (each?: Grant) => each?.key === step.key && each.rangeEnd === step.rangeEnd;
  if (action === 'revoke') return held.filter((each) => !isSame(each));
  const first = held.find(({ key }) => key === step.key);
  return isSame(first) ? held.map((each) => (each === first ? step : each)) : [...held, step];
}

/** As "TYPE KEY", for some keys in and around the ranges. */
function rightsOf(held: readonly Grant[]): string[] {
  return held.flatMap(({ key, rangeEnd, permType }) =>
    ['a', 'a\0', 'a(temporary)', 'az', 'b']
      .filter((k) => k === key || (k > key && (rangeEnd === '\0' || k < rangeEnd)))
      .flatMap((k) => (permType === 2 ? [0, 1] : [permType]).map((type) => `${type} ${k}`)),
  );
}

it('changes only the rights that differ, also after an interruption', async () => {
  await fc.assert(
    fc.property(fc.array(grant, { maxLength: 4 }), grant, fc.nat(6), (before, wanted, cut) => {
      const others = before.filter(({ rangeEnd }) => rangeEnd !== wanted.rangeEnd);
      const [old, goal] = [rightsOf(before), rightsOf([...others, wanted])];
      const own = rightsOf(before.filter((each) => !others.includes(each)));
      const staying = rightsOf([wanted]).filter((right) => own.includes(right));
      let held = before;
      for (const count of [cut, undefined]) {
        for (const step of grantSteps(held, wanted).slice(0, count)) {
          held = apply(held, step);
          expect(rightsOf(held)).toEqual(expect.arrayContaining(staying));
          expect([...old, ...goal]).toEqual(expect.arrayContaining(rightsOf(held)));
        }
      }
      expect(new Set(rightsOf(held))).toEqual(new Set(goal));
      const ranges = (all: readonly Grant[]) => new Set(all.map((g) => `${g.key} ${g.rangeEnd}`));
      expect(ranges(held)).toEqual(ranges([...others, wanted]));
    }),
    { numRuns: 2000 },
  );
});

it('revokes nothing for a repeated or wider grant, or one that etcd replaces', () => {
  const single = { key: 'a', rangeEnd: '', permType: 0 };
  const prefix = (permType: number) => ({ key: 'a', rangeEnd: 'b', permType });
  for (const [held, wanted] of [
    [[single, prefix(0)], prefix(0)],
    [[single, prefix(0)], prefix(2)],
    [[prefix(2), single], prefix(0)],
  ] as const) {
    expect(grantSteps(held, wanted)).toEqual([{ ...wanted, action: 'grant' }]);
  }
});
