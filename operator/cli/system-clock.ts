// The real clock and timers for the controller.
import { SYSTEM_TIMERS } from '../../lib/process/system-timers.ts';
import type { ControllerClock } from '../controller/ports.ts';

export const SYSTEM_CLOCK: ControllerClock = {
  nowMs: () => Date.now(),
  after: SYSTEM_TIMERS.after,
  deadline: (delayMs) => AbortSignal.timeout(delayMs),
};
