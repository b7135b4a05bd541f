// Runs before every test file.
import fc from 'fast-check';
import { expect } from 'vitest';

// Every property test gets the same seed, so that `npm test` cannot fail by chance.
// PROPERTY_SEED=N gives other inputs; .ci/run does that in a step of its own.
const seed = Number(process.env['PROPERTY_SEED'] ?? '1');
if (!Number.isSafeInteger(seed)) throw new Error('PROPERTY_SEED must be an integer');
fc.configureGlobal({ seed });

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
