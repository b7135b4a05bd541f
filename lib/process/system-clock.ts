// The system clock: a member's only source of time.

import { performance } from 'node:perf_hooks';
import type { Clock } from '../base/clock.ts';

/** Taken before a test's fake timers replace it. */
const wallMs = Date.now;

export const SYSTEM_CLOCK: Clock = {
  wallMs,
  monotonicMs: () => performance.now(),
};
