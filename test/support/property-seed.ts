// Gives every property test the same seed, so that `npm test` cannot fail by chance.
// PROPERTY_SEED=N runs other inputs; .ci/run does that in a step of its own.
import fc from 'fast-check';

const seed = Number(process.env['PROPERTY_SEED'] ?? '1');
if (!Number.isSafeInteger(seed)) throw new Error('PROPERTY_SEED must be an integer');
fc.configureGlobal({ seed });
