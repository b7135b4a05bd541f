// Composes what a member without a leader does for Go clients.

import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { REQUEST_TIMEOUT_BASE_MS } from '../../node/limits.ts';
import { type RedirectDeps, Redirects } from '../../rpc/redirects.ts';
import { RepeatedCalls } from '../../rpc/repeated-calls.ts';
import type { Parts } from '../parts/member-parts.ts';

export interface OutageHelp {
  readonly repeated: RepeatedCalls;
  /** Undefined with --redirect-when-cut-off=false. */
  readonly redirects: Redirects | undefined;
}

export function createOutageHelp(
  member: Parts<'node' | 'access' | 'host' | 'config' | 'raft'>,
): OutageHelp {
  const { node, access, host, config, raft } = member;
  const shared: RedirectDeps = {
    absence: () => node.contact.absence(),
    awaitsToken: (call) => access.awaitedIndexOf(call) > 0,
    clock: SYSTEM_CLOCK,
  };
  const repeated = new RepeatedCalls({
    ...shared,
    mayRedirect: config.redirectWhenCutOff,
    voterCount: () => raft.confState().voters.length,
    heartbeatMs: config.heartbeatIntervalMs,
    requestTimeoutMs: REQUEST_TIMEOUT_BASE_MS + 2 * config.electionTimeoutMs,
  });
  const redirects = config.redirectWhenCutOff ? new Redirects(shared) : undefined;
  host.scheduler.every(config.heartbeatIntervalMs, () => {
    repeated.tick();
    redirects?.tick();
  });
  return { repeated, redirects };
}
