// Runs before every test file.

import * as fc from 'fast-check';
import { expect } from 'vitest';
import { seedOr } from './seeds.ts';

// test/sim/mutants.slow.test.ts runs other tests on a server with a deliberate error.
const mutant = process.env['MUTANT'];
if (mutant !== undefined) (await import('../sim/mutants.ts')).putIn(mutant);

// Every property test gets the same seed, so that `npm test` cannot fail by chance.
fc.configureGlobal({ seed: seedOr(1) });

// Vitest compares bytes one at a time, which takes seconds for a megabyte. This only confirms what
// is equal; everything else is left to Vitest.
function areSameBytes(a: unknown, b: unknown): true | undefined {
  if (!(a instanceof Uint8Array && b instanceof Uint8Array)) return undefined;
  return (a.constructor === b.constructor && Buffer.compare(a, b) === 0) || undefined;
}

// Once for each worker: testers add up.
const ADDED = Symbol.for('etcd-ts.areSameBytes');
if (!(ADDED in globalThis)) expect.addEqualityTesters([areSameBytes]);
Reflect.set(globalThis, ADDED, true);
