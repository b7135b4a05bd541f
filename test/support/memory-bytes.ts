// Measures the memory that the live objects and buffers of this process use.

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

setFlagsFromString('--expose_gc');
const collectGarbage: unknown = runInNewContext('gc');

export function memoryBytes(): number {
  // More than once: buffers found to be garbage are counted out by the next collection only.
  for (let i = 0; i < 3; i++) if (typeof collectGarbage === 'function') collectGarbage();
  const { arrayBuffers, heapUsed } = process.memoryUsage();
  return arrayBuffers + heapUsed;
}
