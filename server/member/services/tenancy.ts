// Divides a member's budgets among its users, and warns of ways around them.

import { getHeapStatistics } from 'node:v8';
import { wantsClientCertificate } from '../../../lib/base/client-certificates.ts';
import type { ClientMemory, PoolLimits } from '../../../lib/base/client-memory.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import { FairShare, type Owner } from '../../../lib/base/fair-share.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { LOGIN_OWNER } from '../../http/gateway/call-gate.ts';
import { metadataOf, peerOf } from '../../http/gateway/call-request.ts';
import { fileDescriptorLimit } from '../../http/proc-files.ts';
import type { HttpRequest } from '../../http/types.ts';
import { isV2AuthEnabled } from '../../http/v2/accounts.ts';
import { tokenOf } from '../../identity/callers.ts';
import {
  LONG_WATCHED_BYTES_MAX,
  SHORT_WATCHED_BYTES_MAX,
  WATCHER_BYTES,
} from '../../mvcc/limits.ts';
import { callerOf } from '../../rpc/access.ts';
import { Admission, type NamedCall } from '../../rpc/tenants/admission.ts';
import { registerTenantMetrics } from '../../rpc/tenants/tenant-metrics.ts';
import { TenantReports } from '../../rpc/tenants/tenant-reports.ts';
import { WatchShare } from '../../rpc/tenants/watch-share.ts';
import type { WatchServiceDeps } from '../../rpc/watch-service.ts';
import { GRPC_OVERHEAD_BYTES, SHARED_FRACTION, WATCH_HEAP_FRACTION } from '../components/limits.ts';
import { findMemoryBudget } from '../components/memory-limit.ts';
import { timeOf } from '../parts/member-host.ts';
import type { Parts } from '../parts/member-parts.ts';
import { ConnectionShare } from '../sockets/connection-share.ts';

type Member = Parts<'host' | 'config' | 'auth' | 'v2' | 'node' | 'access' | 'registry'>;

export interface Tenancy {
  readonly admission: Admission;
  readonly connections: ConnectionShare;
  readonly reports: TenantReports;
  readonly openShare: NonNullable<WatchServiceDeps['openShare']>;
  readonly ownerOf: (request: HttpRequest) => Owner;
}

export function createTenancy(member: Member, memory: () => ClientMemory, logger: Logger): Tenancy {
  const { auth, access, config, registry } = member;
  const settings = member.node.applier.tenants;
  const filesMax = fileDescriptorLimit() ?? Number.POSITIVE_INFINITY;
  const connections = new ConnectionShare({ ...timeOf(member.host), auth, logger, filesMax });
  const admission = new Admission({
    onRootCall: connections.onRootCall,
    ...timeOf(member.host),
    auth,
    settings,
    memory,
    nameOf: access.nameOf,
    hasToken: (call) => tokenOf(call) !== undefined,
    queuedBytesMax: poolLimitsOf(config).requests,
  });
  const reports = new TenantReports(auth, settings, admission.users);
  member.node.applier.access.onDenied = (user, isWrite, key, rangeEnd) =>
    reports.noteDenial(user, { isWrite, key, rangeEnd, atMs: member.host.clock.wallMs() });
  registerTenantMetrics(registry, reports);
  const budgets = {
    memory: new FairShare(
      SHARED_FRACTION * WATCH_HEAP_FRACTION * getHeapStatistics().heap_size_limit,
    ),
    longKeys: new FairShare(SHARED_FRACTION * LONG_WATCHED_BYTES_MAX),
    watcherBytes: WATCHER_BYTES,
    shortKeyBytesMax: SHORT_WATCHED_BYTES_MAX,
  };
  return {
    admission,
    connections,
    reports,
    openShare: (call, stream) => new WatchShare(budgets, stream, () => admission.tenantOf(call)),
    ownerOf: (request) => {
      if (!auth.isEnabled) return undefined;
      const isLogin = request.path === '/v3/auth/authenticate';
      return isLogin ? LOGIN_OWNER : admission.tenantOf(asCall(request)).owner;
    },
  };
}

export function poolLimitsOf(config: Member['config']): Required<PoolLimits> {
  const budget = findMemoryBudget(config);
  const fewRequestsBytes = 4 * (config.maxRequestBytes + GRPC_OVERHEAD_BYTES);
  return {
    requests: Math.max(budget.requestBytes, fewRequestsBytes),
    uploads: budget.admittedRequestBytes,
    writes: budget.writeBytes,
    reads: budget.readBytes,
    responses:
      Math.min(config.maxPendingResponseBytes, budget.unreadResponseBytes) ||
      Number.POSITIVE_INFINITY,
  };
}

/** The credentials of an HTTP request, as the gateway passes them on. */
export function asCall(request: HttpRequest): NamedCall {
  const fields = metadataOf(request.headers);
  return { peer: peerOf(request), metadata: (name) => fields.find(([key]) => key === name)?.[1] };
}

/** Unlike the gateway, it accepts a certificate, since a scraper cannot log in. */
export function isRootRequest({ auth, access, config }: Member, request: HttpRequest): boolean {
  const call = asCall(request);
  const certified = config.clientTls.clientCertAuth ? (request.clientCommonName ?? '') : '';
  if (tokenOf(call) === undefined) return auth.rightsOf(certified)?.isRoot === true;
  const identity = callerOf(access, call);
  return (
    !isEtcdError(identity) && identity?.revision === auth.revision && access.rules.isAdmin(identity)
  );
}

export function warnOfBypasses({ auth, config, v2 }: Member, logger: Logger): void {
  if (!auth.isEnabled) return;
  const isEncrypted = config.listenPeerUrls.every(({ text }) => /^(?:https|unixs):/.test(text));
  if (!isEncrypted || !wantsClientCertificate(config.peerTls)) {
    logger.warn(
      'authentication is enabled, but the peer port requires no client certificate; anyone who reaches it bypasses all users',
    );
  }
  if (config.enableV2 && !isV2AuthEnabled(v2)) {
    logger.warn(
      'authentication is enabled, but the v2 API has no users of its own; anyone can read and write v2 keys',
    );
  }
}
