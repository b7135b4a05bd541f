// Keeps a process in an election: after each loss it campaigns again with a new session.

import { setTimeout as wait } from 'node:timers/promises';
import { GrpcStatus } from '../../lib/base/errors.ts';
import { CLIENT, check, checkOptions, FUNCTION, SIGNAL, STRING, TTL } from '../arguments.ts';
import type { EtcdClient } from '../client.ts';
import { toCallFailure } from '../client-error.ts';
import { Election, type Leading } from '../election.ts';
import { RETRY_WAIT_MAX_MS, SESSION_TTL_SECONDS } from '../limits.ts';
import { Session } from '../session.ts';

/** How `runForLeader` campaigns, and when it stops. */
export interface RunForLeaderOptions {
  /** How long the leadership outlives a process that vanished, in seconds (default: 60). */
  readonly ttlSeconds?: number;
  /** Aborts the work, resigns, and stops campaigning. */
  readonly signal?: AbortSignal;
  /** Called with the reason of each lost leadership and each failed campaign. */
  readonly onError?: (error: unknown) => void;
}

/** Failures that another campaign would meet again. */
const PERMANENT: ReadonlySet<number> = new Set([
  GrpcStatus.invalidArgument,
  GrpcStatus.outOfRange,
  GrpcStatus.permissionDenied,
  GrpcStatus.unauthenticated,
]);

/**
 * Runs `work` whenever this process leads. After a loss it waits for `work` to end, and campaigns
 * again. Resolves when `work` returns while leading, `signal` is aborted or the client is closed.
 * @throws What `work` throws while leading; a refusal of the user or the permissions.
 * @example
 * ```ts
 * await runForLeader(client, 'scheduler', 'node-a', ({ signal }) => schedule(signal));
 * ```
 */
export async function runForLeader(
  client: EtcdClient,
  name: string,
  value: string,
  work: (leading: Leading) => unknown,
  options: RunForLeaderOptions = {},
): Promise<void> {
  check('client', client, CLIENT);
  check('name', name, STRING);
  check('value', value, STRING);
  check('work', work, FUNCTION);
  checkOptions(options, { ttlSeconds: TTL, signal: SIGNAL, onError: FUNCTION });
  const { ttlSeconds = SESSION_TTL_SECONDS } = options;
  const signal = options.signal ? AbortSignal.any([client.closed, options.signal]) : client.closed;
  let hasFinished = false;
  const term = async (leading: Leading): Promise<void> => {
    try {
      await work(leading);
    } finally {
      leading.signal.throwIfAborted();
      hasFinished = true;
    }
  };
  while (!signal.aborted) {
    let session: Session | undefined;
    try {
      session = await Session.open(client, { ttlSeconds, signal });
      return await new Election(session, name).lead(value, term, { signal });
    } catch (error) {
      if (hasFinished) throw error;
      if (signal.aborted) return;
      if (PERMANENT.has(toCallFailure(error).status)) throw error;
      options.onError?.(error);
    } finally {
      // A lease that cannot be revoked expires.
      await session?.close({ timeoutMs: RETRY_WAIT_MAX_MS }).catch(() => undefined);
    }
    await wait(RETRY_WAIT_MAX_MS, undefined, { signal }).catch(() => undefined);
  }
}
