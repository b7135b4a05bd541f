// Runs phases, and reports their figures once the last event has arrived.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Emit } from '../runner/samples.ts';
import type { ControlPlane } from './control-plane.ts';
import { type DiskWork, diskWorkOf } from './disk-work.ts';
import { type MemberUsage, usageDuring } from './member-usage.ts';
import type { Phase } from './phase-meter.ts';

interface Measured {
  readonly phase: Phase;
  readonly usage: MemberUsage;
  /** Absent if the phase had no task, or its task failed. */
  readonly taskSeconds: number | undefined;
  /** The generator shares the processors with the members. */
  readonly generatorMsPerSecond: number;
  readonly diskPerSecond: (kind: keyof DiskWork) => number | undefined;
}

export class PhaseReport {
  readonly #plane: ControlPlane;
  readonly #measured: Measured[] = [];

  constructor(plane: ControlPlane) {
    this.#plane = plane;
  }

  /** A phase lasts `seconds`, or until its task has ended. A failed task is a failed call. */
  async run(name: string, seconds: number, task?: () => Promise<unknown>): Promise<Phase> {
    const phase = this.#plane.meter.begin(name);
    const before = process.cpuUsage();
    const diskBefore = diskWorkOf(this.#plane.cluster.directory);
    const timed = task?.().then(
      () => (performance.now() - phase.startMs) / 1000,
      () => void phase.failedCalls++,
    );
    const usage = await usageDuring(this.#plane.cluster, () =>
      Promise.all([timed, sleep(1000 * seconds)]),
    );
    const { user, system } = process.cpuUsage(before);
    const tookMs = performance.now() - phase.startMs;
    const diskAfter = diskWorkOf(this.#plane.cluster.directory);
    this.#measured.push({
      phase,
      usage,
      taskSeconds: await timed,
      generatorMsPerSecond: (user + system) / tookMs,
      diskPerSecond: (kind) =>
        diskBefore && diskAfter && (1000 * (diskAfter[kind] - diskBefore[kind])) / tookMs,
    });
    return phase;
  }

  emitTo(emit: Emit): void {
    for (const measured of this.#measured) {
      for (const [figure, value] of Object.entries(figuresOf(measured))) {
        if (value !== undefined) emit(`${measured.phase.name}: ${figure}`, value);
      }
    }
  }
}

function figuresOf(measured: Measured): Record<string, number | undefined> {
  const { phase, usage, taskSeconds, generatorMsPerSecond, diskPerSecond } = measured;
  const writtenBytes = diskPerSecond('writtenBytes');
  return {
    'duration of the task, s': taskSeconds,
    'failed calls': phase.failedCalls,
    'p50 of writes, ms': phase.percentileMs('writes', 0.5),
    'p99 of writes, ms': phase.percentileMs('writes', 0.99),
    'p99 of reads, ms': phase.percentileMs('reads', 0.99),
    'p99 of events, ms': phase.percentileMs('events', 0.99),
    'p99 of events after the answer, ms': phase.percentileMs('lags', 0.99),
    'latest event after the answer, ms': phase.percentileMs('lags', 1),
    'p99 of consistent lists, ms': phase.percentileMs('lists', 0.99),
    'consistent lists given up': phase.failedLists,
    'watches that were resumed': phase.endedWatches,
    'processor time, ms/s': usage.cpuMsPerSecond,
    'main thread running, %': 100 * usage.mainThreadShare,
    'event loop busy, %': usage.loopShare && 100 * usage.loopShare,
    'anonymous memory, MB': usage.anonymousBytes / 1e6,
    'resident memory, MB': usage.residentBytes / 1e6,
    'flushes of the disk, /s': diskPerSecond('flushes'),
    'writes to the disk, /s': diskPerSecond('writes'),
    'written to the disk, MB/s': writtenBytes && writtenBytes / 1e6,
    "the generator's processor time, ms/s": generatorMsPerSecond,
  };
}
