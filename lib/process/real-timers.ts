// Timers that a test's fake timers do not affect. Fake timers replace the globals, and sometimes
// the exports of node:timers. A member inside such a test must keep running, so it uses the
// originals.
import timers from 'node:timers';
import promises from 'node:timers/promises';

export const setTimeout: typeof timers.setTimeout = timers.setTimeout;
export const clearTimeout: typeof timers.clearTimeout = timers.clearTimeout;
export const setInterval: typeof timers.setInterval = timers.setInterval;
export const clearInterval: typeof timers.clearInterval = timers.clearInterval;
export const setImmediate: typeof timers.setImmediate = timers.setImmediate;
export const sleep: typeof promises.setTimeout = promises.setTimeout;
export const nextTurn: typeof promises.setImmediate = promises.setImmediate;
