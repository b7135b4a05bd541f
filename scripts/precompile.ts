// Compiles the server's bundle ahead of time. V8 otherwise compiles each function at its first
// call, which slows down a member's start and its first request of each kind.
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { messageOf } from '../lib/base/message-of.ts';
import { printErrorLine } from '../lib/process/output.ts';

/** The server's V8 flag; bin/etcd has the reason. V8 refuses a cache made under other flags. */
export const SERVER_V8_FLAG = '--max-semi-space-size=16';

/**
 * Writes the code caches for the Node.js binary `node` into `target`. A failure is only reported,
 * because the server works without them.
 */
export function precompileServer(node: string, bundle: string, target: string): void {
  const writer = fileURLToPath(new URL('./write-code-caches.js', import.meta.url));
  try {
    // The seed of V8's hashes shows in the cache, and builds are to be reproducible.
    execFileSync(node, [SERVER_V8_FLAG, '--predictable', writer, bundle, target], {
      env: { ...process.env, NODE_OPTIONS: '' },
      stdio: 'pipe',
    });
  } catch (error) {
    printErrorLine(`the server is not precompiled, and starts more slowly: ${messageOf(error)}`);
  }
}
