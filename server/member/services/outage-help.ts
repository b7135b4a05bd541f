// Composes what a member without a leader does for Go clients.

import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import { REQUEST_TIMEOUT_BASE_MS } from '../../node/limits.ts';
import { Redirects } from '../../rpc/redirects.ts';
import { StrandedLogins } from '../../rpc/stranded-logins.ts';
import type { Parts } from '../parts/member-parts.ts';

export interface OutageHelp {
  readonly stranded: StrandedLogins;
  /** Undefined with --redirect-when-cut-off=false. */
  readonly redirects: Redirects | undefined;
}

export function createOutageHelp(
  member: Parts<'node' | 'access' | 'host' | 'config' | 'lessor' | 'raft'>,
): OutageHelp {
  const { node, access, host, config, lessor, raft } = member;
  const shared = {
    absence: () => node.contact.absence(),
    clock: SYSTEM_CLOCK,
    requestTimeoutMs: REQUEST_TIMEOUT_BASE_MS + 2 * config.electionTimeoutMs,
    leaseTtlSeconds: (id: bigint) => lessor.grantedTtlSeconds(id),
    voterCount: () => raft.confState().voters.length,
  };
  const stranded = new StrandedLogins(shared);
  if (!config.redirectWhenCutOff) return { stranded, redirects: undefined };
  const redirects = new Redirects({
    ...shared,
    awaitsToken: (call) => access.awaitedIndexOf(call) > 0,
    isStranded: (call) => stranded.isStranded(call),
    isAuthEnabled: () => access.rules.isEnabled,
    heartbeatMs: config.heartbeatIntervalMs,
  });
  host.scheduler.every(config.heartbeatIntervalMs, () => redirects.tick());
  return { stranded, redirects };
}
