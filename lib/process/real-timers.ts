// The timers that a test's fake timers do not reach. Those replace the globals, and some the
// exports of node:timers, too; a member inside that test has to go on, so it keeps the originals.
import timers from 'node:timers';
import promises from 'node:timers/promises';

export const setTimeout: typeof timers.setTimeout = timers.setTimeout;
export const clearTimeout: typeof timers.clearTimeout = timers.clearTimeout;
export const setInterval: typeof timers.setInterval = timers.setInterval;
export const clearInterval: typeof timers.clearInterval = timers.clearInterval;
export const setImmediate: typeof timers.setImmediate = timers.setImmediate;
export const sleep: typeof promises.setTimeout = promises.setTimeout;
export const nextTurn: typeof promises.setImmediate = promises.setImmediate;
