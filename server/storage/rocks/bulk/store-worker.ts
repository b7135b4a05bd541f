// The worker thread of store-thread.ts: it attaches to open databases and runs the tasks it is
// sent.

import { parentPort, workerData } from 'node:worker_threads';
import { at, must } from '../../../../lib/base/assert.ts';
import { messageOf } from '../../../../lib/base/message-of.ts';
import { lowerPriority } from '../../../../lib/process/priority.ts';
import { Generation } from '../generations/generation.ts';
import { loadNativeCrc } from '../native-crc.ts';
import { StoreTasks } from './store-tasks.ts';
import { type GenerationHandle, runTask, type TaskCall, type TaskReply } from './store-thread.ts';

/**
 * Added to a bulk thread's nice value, giving it about a third of the event loop's CPU share under
 * contention.
 */
const THREAD_PRIORITY = 5;

const port = must(parentPort, 'this is a thread');
const handles: readonly GenerationHandle[] = workerData;
const generations = handles.map((one) => Generation.attach(one.handle, one.path, one.flushBytes));
// A thread is terminated instead of aborted.
const tasks = new StoreTasks(at(generations, 0), at(generations, 1), new AbortController().signal);
let running: Promise<unknown> = Promise.resolve();
let isYielding = false;

loadNativeCrc();
port.on('message', (call: TaskCall) => {
  // The main event loop waits for these two.
  if (call.name !== 'ping' && call.name !== 'openView') yieldToOthers();
  // After a failure, all later tasks fail with it.
  running = running.then(async () => {
    const output = await runTask(tasks, call);
    port.postMessage({ output } satisfies TaskReply, buffersIn(output));
  });
  running.catch((error: unknown) =>
    port.postMessage({ error: messageOf(error) } satisfies TaskReply),
  );
});

/** Lowers this thread's priority so that requests win under CPU contention. */
function yieldToOthers(): void {
  // Elsewhere it would be the priority of the whole process.
  if (isYielding || process.platform !== 'linux') return;
  isYielding = true;
  lowerPriority(0, THREAD_PRIORITY);
}

/** Returned buffers are transferred, not copied. */
function buffersIn(value: unknown): ArrayBuffer[] {
  if (ArrayBuffer.isView(value)) return value.buffer instanceof ArrayBuffer ? [value.buffer] : [];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(buffersIn) : [];
}
