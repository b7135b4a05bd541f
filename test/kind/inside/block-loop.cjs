// Preloaded into a member: once the file `block` is in its data directory, the event loop blocks as
// it does on a hung disk.
const { existsSync, rmSync } = require('node:fs');
const { isMainThread } = require('node:worker_threads');

const FILE = '/var/lib/etcd/block';
// Tools and the health check inherit NODE_OPTIONS in a container.
const isMember = isMainThread && [process.pid, process.ppid].includes(1);

setInterval(() => {
  if (!isMember || !existsSync(FILE)) return;
  rmSync(FILE);
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
}, 200).unref();
