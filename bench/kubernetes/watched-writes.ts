// Patches objects through the API server at a fixed rate, and watches for the event of each write.

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../lib/base/message-of.ts';
import { printErrorLine } from '../../lib/process/output.ts';
import { pace } from '../load/paced.ts';
import type { ApiClient, WatchEvent } from './api-client.ts';
import { figuresOf, lacksEvent, type Write, type WriteFigures } from './write-figures.ts';

/** An event that has not come this long after the last response counts as missed. */
const EVENT_MS_MAX = 15_000;
const POLL_MS = 100;
const LABEL = 'write';

export interface WriteLoad {
  readonly collection: string;
  readonly perSecond: number;
  /** See `pace`. */
  readonly phase?: number;
  /** The object that the write with this number changes. */
  readonly nameOf: (number: number) => string;
}

/** Writes until `work` has ended, and then waits for the remaining responses and events. */
export async function writeDuring(
  api: ApiClient,
  { collection, perSecond, phase, nameOf }: WriteLoad,
  work: () => Promise<unknown>,
): Promise<WriteFigures> {
  const writes = new Map<string, Write>();
  const requests: Promise<void>[] = [];
  const send = async (number: number, dueMs: number): Promise<void> => {
    const id = randomUUID();
    const write: Write = { dueMs };
    writes.set(id, write);
    try {
      const patch = { metadata: { labels: { [LABEL]: id } } };
      await api.request('PATCH', `${collection}/${nameOf(number)}`, patch);
      write.acknowledgedMs = performance.now();
    } catch (error) {
      write.error = messageOf(error);
    }
  };
  const version = await api.versionOf(collection);
  const over = new AbortController();
  const watching = follow(api, collection, version, over.signal, (id) => {
    const write = writes.get(id);
    if (write !== undefined) write.eventMs ??= performance.now();
  });
  let isWorkDone = false;
  try {
    const worked = work().finally(() => {
      isWorkDone = true;
    });
    const start = (number: number, dueMs: number): void => void requests.push(send(number, dueMs));
    await Promise.all([worked, pace(perSecond, () => isWorkDone, start, phase)]);
    await Promise.all(requests);
    const endMs = performance.now() + EVENT_MS_MAX;
    while ([...writes.values()].some(lacksEvent) && performance.now() < endMs) await sleep(POLL_MS);
  } finally {
    over.abort();
  }
  const figures = figuresOf([...writes.values()], await watching);
  if (figures.problem !== undefined) printErrorLine(`  ${figures.problem}`);
  return figures;
}

/**
 * Watches until `signal`, and returns how often the watch ended before. Like an informer, it
 * resumes where it was, or at the present if the API server refuses that.
 */
async function follow(
  api: ApiClient,
  collection: string,
  firstVersion: string,
  signal: AbortSignal,
  onWrite: (id: string) => void,
): Promise<number> {
  let version: string | undefined = firstVersion;
  const onEvent = ({ type, object: { metadata } }: WatchEvent): void => {
    version = type === 'ERROR' ? undefined : metadata.resourceVersion;
    onWrite(metadata.labels?.[LABEL] ?? '');
  };
  let endedCount = 0;
  while (!signal.aborted) {
    if (version === undefined) {
      version = await api.versionOf(collection).catch(() => sleep(POLL_MS, undefined));
      continue;
    }
    await api.watch(collection, version, signal, onEvent);
    if (signal.aborted) break;
    endedCount++;
    await sleep(POLL_MS);
  }
  return endedCount;
}
