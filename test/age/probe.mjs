// Loaded into a program with --import. Reports what the process holds after a garbage collection,
// to whoever sends a word to the socket AGE_PROBES/<pid>. Needs Linux with glibc.

import { createHook } from 'node:async_hooks';
import { readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { createServer, Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { isMainThread } from 'node:worker_threads';

const { write } = Socket.prototype;
const planted = [];
const LEAKS = {
  heap: () => new Array(256).fill(0.5),
  native: () => Buffer.alloc(8192),
  timers: () => setInterval(() => undefined, 3_600_000),
};

// Workers and the archive's verification inherit the flag.
if (isMainThread && !process.argv[1]?.includes('verify-base')) serve();

function serve() {
  setFlagsFromString(`--expose-gc ${process.env['AGE_V8_FLAGS'] ?? ''}`);
  const [collect, countTimers, mallocBytes] = [runInNewContext('gc'), trackTimers(), loadMalloc()];
  const answer = async (socket, leak) => {
    plant(leak);
    // Finalizers run between collections, and free more.
    for (let i = 0; i < 3; i++, await pause(10)) {
      countTimers();
      collect();
    }
    const spaces = getHeapSpaceStatistics().filter((s) => /^(old|large)/.test(s.space_name));
    const held = {
      heap: spaces.reduce((sum, space) => sum + space.space_used_size, 0),
      native: mallocBytes(),
      descriptors: readdirSync('/proc/self/fd').length,
      threads: readdirSync('/proc/self/task').length,
      timers: countTimers(),
    };
    socket.end(JSON.stringify(held));
  };
  createServer((socket) => socket.once('data', (leak) => void answer(socket, String(leak))))
    .listen(`${process.env['AGE_PROBES']}/${process.pid}`)
    .unref();
}

/** From now on each write to a socket leaks this resource. Any other word ends the leak. */
function plant(resource) {
  Socket.prototype.write = function writeAndLeak(...args) {
    if (resource in LEAKS) planted.push(LEAKS[resource]());
    return write.apply(this, args);
  };
}

/** Node.js itself reports only the timers that keep the process alive. */
function trackTimers() {
  const timers = new Set();
  let pruneAt = 0;
  const count = () => {
    for (const timer of timers) if (timer._destroyed) timers.delete(timer);
    pruneAt = 2 * timers.size + 100;
    return timers.size;
  };
  const init = (_id, type, _trigger, timer) => {
    if (type === 'Timeout' && timers.add(timer).size > pruneAt) count();
  };
  createHook({ init }).enable();
  return count;
}

/** The bytes in use, including buffers. Resident memory would also count what is free again. */
function loadMalloc() {
  const koffi = createRequire(import.meta.url)('koffi');
  const fields = 'arena ordblks smblks hblks hblkhd usmblks fsmblks uordblks fordblks keepcost';
  const info = koffi.struct(Object.fromEntries(fields.split(' ').map((name) => [name, 'size_t'])));
  const mallinfo = koffi.load(null).func('mallinfo2', info, []);
  return () => {
    const { uordblks, hblkhd } = mallinfo();
    return Number(uordblks) + Number(hblkhd);
  };
}
