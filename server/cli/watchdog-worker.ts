// The thread of watchdog.ts. When the event loop is blocked, it logs that, disconnects the clients
// so that they move to other members, and finally ends the process. A loop that is only short of
// processor time is left alone: it still answers, and reconnecting clients would add to its load.

import { write } from 'node:fs';
import { workerData } from 'node:worker_threads';
import { disconnectClients } from '../../lib/process/accepted-sockets.ts';
import { exitNow } from '../../lib/process/end-process.ts';
import { setInterval, setTimeout } from '../../lib/process/real-timers.ts';
import { isShortOfProcessor } from '../../lib/process/thread-states.ts';
import { WATCHDOG_BEAT_MS } from './limits.ts';
import type { WatchdogOrder } from './watchdog.ts';

const order: WatchdogOrder = workerData;
let lastBeat = 0;
/** Counted in checks, so that time in which the whole process was frozen does not count. */
let silentMs = 0;
let starvedMs = 0;

setInterval(() => {
  const beat = Atomics.load(order.beats, 0);
  if (beat !== lastBeat) {
    lastBeat = beat;
    silentMs = 0;
    starvedMs = 0;
  } else if (isShortOfProcessor()) onStarved();
  else onSilent();
}, WATCHDOG_BEAT_MS);

function onStarved(): void {
  starvedMs += WATCHDOG_BEAT_MS;
  if (hasJustPassed(starvedMs, order.blockedMs)) {
    log('warn', 'the event loop is busy or gets too little processor time');
  }
}

function onSilent(): void {
  silentMs += WATCHDOG_BEAT_MS;
  Atomics.add(order.silentMs, 0, WATCHDOG_BEAT_MS);
  if (hasJustPassed(silentMs, order.blockedMs)) onBlocked();
  if (order.exitMs > 0 && hasJustPassed(silentMs, order.exitMs)) {
    log('fatal', 'the disk is stalled for longer than --disk-stall-timeout; exiting');
    setTimeout(() => exitNow(1), WATCHDOG_BEAT_MS);
  }
}

function hasJustPassed(spanMs: number, limitMs: number): boolean {
  return spanMs >= limitMs && spanMs < limitMs + WATCHDOG_BEAT_MS;
}

function onBlocked(): void {
  log('error', 'the event loop is blocked, probably because the disk is stalled');
  try {
    if (Atomics.load(order.mayDisconnect, 0) === 1) disconnectClients(order.clientPorts);
  } catch {
    // Without the C library, clients move after their own timeouts.
  }
}

/** Does not wait: standard error may be a file on the same disk. */
function log(level: string, msg: string): void {
  const ts = new Date().toISOString();
  const line = {
    level,
    ts,
    caller: 'cli/watchdog-worker.ts',
    msg,
    took: `${silentMs + starvedMs}ms`,
  };
  write(2, `${JSON.stringify(line)}\n`, () => undefined);
}
