// Reads the servers' CPU time and memory from /proc.

import { readdirSync, readFileSync } from 'node:fs';

/** Clock ticks per second of /proc/<pid>/stat; Linux has shown 100 on every machine for decades. */
const TICKS_PER_SECOND = 100;

export interface Usage {
  /** User and system time of all the processes together. */
  readonly cpuSeconds: number;
  /** CPU time of the main threads only, which is the event loop in our server. */
  readonly mainThreadSeconds: number;
  /** Largest resident size so far, summed. */
  readonly peakRssBytes: number;
  readonly rssBytes: number;
}

export function usageOf(pids: readonly number[]): Usage {
  let cpuSeconds = 0;
  let mainThreadSeconds = 0;
  let peakRssBytes = 0;
  let rssBytes = 0;
  for (const pid of pids) {
    cpuSeconds += cpuSecondsIn(`/proc/${pid}/stat`);
    mainThreadSeconds += cpuSecondsIn(`/proc/${pid}/task/${pid}/stat`);
    const status = readFileSync(`/proc/${pid}/status`, 'latin1');
    peakRssBytes += numberIn(status, 'VmHWM') * 1024;
    rssBytes += numberIn(status, 'VmRSS') * 1024;
  }
  return { cpuSeconds, mainThreadSeconds, peakRssBytes, rssBytes };
}

/**
 * Returns a function that gives the processor seconds since this call, finer than a tick. The
 * scheduler's counters vanish with their threads, so the ticks count where the two disagree.
 */
export function startCpuClock(pids: readonly number[]): () => number {
  const clocks = pids.map((pid) => {
    const stat = `/proc/${pid}/stat`;
    const [coarseStart, fineStart] = [cpuSecondsIn(stat), threadSecondsOf(pid)];
    return (): number => {
      const [coarse, fine] = [cpuSecondsIn(stat) - coarseStart, threadSecondsOf(pid) - fineStart];
      // User and system time are each rounded down to a tick.
      return fine > 0 && Math.abs(fine - coarse) <= 2 / TICKS_PER_SECOND ? fine : coarse;
    };
  });
  return () => clocks.reduce((sum, clock) => sum + clock(), 0);
}

function threadSecondsOf(pid: number): number {
  let sumNs = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    try {
      sumNs += Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1'), 10);
    } catch {
      // The thread has ended, or the kernel has no such counters.
    }
  }
  return sumNs / 1e9;
}

export interface Memory {
  /** Heaps and stacks, which the kernel cannot drop. */
  readonly anonymousBytes: number;
  /** Resident pages of files: programs, and the database that etcd maps. */
  readonly mappedBytes: number;
}

/** The mean of the processes. */
export function memoryOfEach(pids: readonly number[]): Memory {
  const statuses = pids.map((pid) => readFileSync(`/proc/${pid}/status`, 'latin1'));
  const meanBytes = (name: string): number =>
    statuses.reduce((sum, status) => sum + 1024 * numberIn(status, name), 0) / pids.length;
  return { anonymousBytes: meanBytes('RssAnon'), mappedBytes: meanBytes('RssFile') };
}

/** Bytes that the processes have sent towards a disk so far. */
export function writtenBytesOf(pids: readonly number[]): number {
  const counts = pids.map((pid) => readFileSync(`/proc/${pid}/io`, 'latin1'));
  return counts.reduce((sum, text) => sum + numberIn(text, 'write_bytes'), 0);
}

function cpuSecondsIn(file: string): number {
  const stat = readFileSync(file, 'latin1');
  // The name, in parentheses, may hold anything; the fields after it are numbers. utime and stime
  // are 14 and 15.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND;
}

function numberIn(status: string, name: string): number {
  const line = status.split('\n').find((text) => text.startsWith(`${name}:`));
  return Number.parseInt(line?.slice(name.length + 1) ?? '0', 10);
}
