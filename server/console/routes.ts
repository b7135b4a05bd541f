// The handlers of the paths below /api/. All are read-only.

import type { KeyBytesResponse } from '../../lib/proto/gen/top.ts';
import type { AuthStore } from '../auth/auth-store.ts';
import type { TenantReports } from '../rpc/tenants/tenant-reports.ts';
import { createAccountRoutes, fullQuotas } from './accounts.ts';
import type { Api, BusyKeys, Session } from './api.ts';
import { readChanges } from './changes.ts';
import {
  binary,
  clientQueryOf,
  historyQueryOf,
  hotQueryOf,
  integer,
  markOf,
  searchQueryOf,
  sizeQueryOf,
  texts,
  treeOf,
  treePageOf,
} from './fields.ts';
import { measureHistory } from './history-sizes.ts';
import { binaryOf } from './intervals.ts';
import { readHistory } from './key-history.ts';
import type { KeyTraffic } from './key-traffic.ts';
import { findRow, readOutline, readRows } from './key-tree.ts';
import { type LeaseDeps, leaseTimes, listLeases } from './leases.ts';
import { LEASES_MAX } from './limits.ts';
import type { Monitor } from './monitor.ts';
import { measurePrefixes } from './prefix-sizes.ts';
import { search } from './search.ts';
import type { TopService } from './top-service.ts';
import type { Viewer } from './viewer.ts';

export interface RouteDeps extends LeaseDeps {
  readonly memberName: string;
  readonly auth: AuthStore;
  readonly traffic: KeyTraffic;
  readonly countClients: TopService['countClients'];
  readonly reports: TenantReports;
  readonly monitor: Monitor;
  readonly writeLimits: Pick<Session, 'txnOpsMax' | 'requestBytesMax'>;
}

export type Route<Response> = (viewer: Viewer, request: unknown) => Response | Promise<Response>;

export type Routes = { readonly [Path in keyof Api]: Route<Api[Path][1]> };

export function createRoutes(deps: RouteDeps): Routes {
  const { scanner } = deps;
  return {
    session: ({ signal: _, ...account }) => ({
      ...account,
      ...deps.writeLimits,
      health: deps.monitor.health(),
      fullQuotas: fullQuotas(deps.reports, account.user),
      member: deps.memberName,
      revision: scanner.store.revision,
      firstRevision: Math.max(scanner.store.compactRevision, 1),
    }),
    members: () => deps.monitor.cluster(),
    'metric-history': () => deps.monitor.metrics.points,
    search: (viewer, request) => search(scanner, viewer, searchQueryOf(request)),
    history: (viewer, request) =>
      readHistory(scanner, viewer, binary(request, 'key'), integer(request, 'upTo', 0)),
    outline: (viewer, request) => readOutline(scanner, viewer, treeOf(request)),
    rows: (viewer, request) => readRows(scanner, viewer, treePageOf(request)),
    'row-of': (viewer, request) =>
      findRow(
        scanner,
        viewer,
        { ...treeOf(request), from: markOf(request) },
        binary(request, 'key'),
      ),
    changes: (viewer, request) =>
      readChanges(scanner, viewer, {
        prefix: binary(request, 'prefix'),
        from: integer(request, 'from', 1),
        to: integer(request, 'to', 1),
      }),
    leases: (viewer, request) => listLeases(deps, viewer, binary(request, 'prefix')),
    'lease-times': (_, request) => leaseTimes(deps.leases, texts(request, 'ids', LEASES_MAX)),
    'hot-keys': async (viewer, request) =>
      busyKeys(await deps.traffic.weigh(viewer, hotQueryOf(request), true)),
    clients: (viewer, request) => deps.countClients(viewer, clientQueryOf(request)),
    sizes: (viewer, request) => measurePrefixes(scanner, viewer, sizeQueryOf(request)),
    'history-sizes': (viewer, request) => measureHistory(scanner, viewer, historyQueryOf(request)),
    ...createAccountRoutes(deps),
  };
}

function busyKeys({ prefixes, keys, timeUs }: KeyBytesResponse): BusyKeys {
  const rows = [...prefixes, ...keys].map((row, i) => ({
    ...row,
    key: binaryOf(row.key),
    isPrefix: i < prefixes.length,
  }));
  return { rows: rows.sort((a, b) => b.timeUs - a.timeUs), timeUs };
}
