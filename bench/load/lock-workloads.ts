// The lock workload: each client acquires and releases its own lock.

import {
  createLockRequest,
  createUnlockRequest,
  decodeLockResponse,
  encodeLockRequest,
  encodeUnlockRequest,
} from '../../lib/proto/gen/lock.ts';
import { grantLease } from './lease-workloads.ts';
import { type LoadOptions, Path, type Task, type Workload } from './task.ts';

/** Lock, unlock: one operation. */
class LockTask implements Task {
  path: string = Path.lock;
  readonly isStream: boolean = false;
  readonly #lock: Uint8Array;
  #key: Uint8Array;

  constructor({ keys }: LoadOptions, client: number, lease: bigint) {
    const request = createLockRequest({ name: keys.make(client), lease });
    this.#lock = Uint8Array.from(encodeLockRequest(request));
    this.#key = new Uint8Array(0);
  }

  begin(): Uint8Array {
    this.path = Path.lock;
    return this.#lock;
  }

  take(bytes: Uint8Array, start: number, end: number): void {
    if (this.path !== Path.lock) return;
    this.#key = Uint8Array.from(decodeLockResponse(bytes, start, end).key);
  }

  next(): Uint8Array | undefined {
    if (this.path === Path.unlock) return undefined;
    this.path = Path.unlock;
    return encodeUnlockRequest(createUnlockRequest({ key: this.#key }));
  }
}

export const LOCK_WORKLOADS: readonly Workload[] = [
  {
    name: 'lock',
    about: 'take a lock that nobody else wants, give it back',
    needsKeys: false,
    createTask: async (options, client, connection) =>
      new LockTask(options, client, await grantLease(connection)),
  },
];
