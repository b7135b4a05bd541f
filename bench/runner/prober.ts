// Measures a server's responsiveness from outside: `node dist/bench/runner/prober.js ENDPOINT
// SECONDS`. It reads a missing key a hundred times per second and does nothing else, because other
// work would inflate the latencies. Prints a ProbeReport as one line of JSON.

import { constants, setPriority } from 'node:os';
import { messageOf } from '../../lib/base/message-of.ts';
import { printErrorLine, printLine } from '../../lib/process/output.ts';
import { Connection } from '../load/connection.ts';
import { probeRead } from './admin.ts';

const PROBE_MS = 10;

export interface ProbeReport {
  readonly answers: number;
  /** The highest latency. Probes are sent on schedule, even while earlier ones are pending. */
  readonly worstMs: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  /** This process's worst timer delay. It is included in `worstMs` if the two coincide. */
  readonly lateMs: number;
}

async function probe(connection: Connection, seconds: number): Promise<ProbeReport> {
  const answersMs: number[] = [];
  const pending = new Set<Promise<void>>();
  let lateMs = 0;
  let dueAt = performance.now();
  const endAt = dueAt + 1000 * seconds;
  while (dueAt < endAt) {
    dueAt += PROBE_MS;
    const waitMs = Math.max(0, dueAt - performance.now());
    await sleep(waitMs);
    const sentAt = performance.now();
    if (waitMs > 0) lateMs = Math.max(lateMs, sentAt - dueAt);
    // Do not count our own timer delay against the server.
    dueAt = Math.max(dueAt, sentAt - PROBE_MS);
    const answer = probeRead(connection).then(() => {
      answersMs.push(performance.now() - sentAt);
      pending.delete(answer);
    });
    pending.add(answer);
  }
  await Promise.all(pending);
  answersMs.sort((a, b) => a - b);
  return {
    answers: answersMs.length,
    worstMs: answersMs.at(-1) ?? 0,
    p99Ms: answersMs[Math.floor(0.99 * answersMs.length)] ?? 0,
    p999Ms: answersMs[Math.floor(0.999 * answersMs.length)] ?? 0,
    lateMs,
  };
}

/** On an overloaded machine, responses would otherwise sit unread while other processes run. */
function askForPriority(): void {
  try {
    setPriority(constants.priority.PRIORITY_HIGHEST);
  } catch {
    // This needs privileges. The report includes the process's own delay anyway.
  }
}

function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, milliseconds);
  });
}

async function main([endpoint = '', seconds = '0']: readonly string[]): Promise<void> {
  askForPriority();
  const connection = await Connection.open(endpoint);
  const report = await probe(connection, Number(seconds));
  printLine(JSON.stringify(report));
  connection.close();
}

main(process.argv.slice(2)).catch((error: unknown) => {
  printErrorLine(messageOf(error));
  process.exit(1);
});
