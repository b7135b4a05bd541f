// The gRPC service behind `etcdctl top`, and the scanner and counters that it shares with the page.

import { GrpcStatus } from '../../lib/base/errors.ts';
import type { LongWork } from '../../lib/process/long-work.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import {
  type ClientsResponse,
  type DatabaseSize,
  decodeClientsRequest,
  decodeHistoryRequest,
  decodeHotKeysRequest,
  decodePrefixSizesRequest,
  encodeClientsResponse,
  encodeHistoryResponse,
  encodeHotKeysResponse,
  encodeKeyBytesResponse,
  encodePrefixSizesResponse,
  type HistorySize,
} from '../../lib/proto/gen/top.ts';
import type { AuthStore } from '../auth/auth-store.ts';
import type { Lessor } from '../lease/lessor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { CallAccess } from '../rpc/access.ts';
import type { ServiceTable, UnaryCall } from '../rpc/grpc/types.ts';
import type { ClientQuery, HistoryRow, PrefixSize, SizeQuery } from './api.ts';
import { type ClientDeps, countClients } from './client-traffic.ts';
import { Counts } from './counts.ts';
import { clientQueryOf, FieldError, historyQueryOf, hotQueryOf, sizeQueryOf } from './fields.ts';
import { measureHistory } from './history-sizes.ts';
import { binaryOf, bytesOf } from './intervals.ts';
import { KeyTraffic } from './key-traffic.ts';
import { LEASE_RECORD_BYTES } from './limits.ts';
import { measurePrefixes } from './prefix-sizes.ts';
import { Scanner } from './scanner.ts';
import { asViewer, type Viewer } from './viewer.ts';

export interface TopDeps extends ClientDeps {
  readonly store: MvccStore;
  readonly lessor: Pick<Lessor, 'count'> & ClientDeps['lessor'];
  readonly auth: AuthStore;
  readonly access: CallAccess & ClientDeps['access'];
  readonly kv: ServiceTable;
  readonly scans: LongWork;
  readonly scheduler: Scheduler;
}

/** Each method responds to the call, or rejects with the error to fail it with. */
export class TopService {
  readonly scanner: Scanner;
  readonly traffic: KeyTraffic;
  readonly #deps: TopDeps;
  readonly #counts: Counts;

  constructor(deps: TopDeps) {
    this.scanner = new Scanner(deps.store, deps.scans);
    this.#counts = new Counts(deps.scheduler);
    this.traffic = new KeyTraffic(deps.kv, deps.grpc, this.#counts);
    this.#deps = deps;
  }

  hotKeys(call: UnaryCall, message: Uint8Array): Promise<void> {
    return this.#answer(call, async (viewer) => {
      const request = decodeHotKeysRequest(message);
      const query = hotQueryOf({ ...request, prefix: binaryOf(request.prefix) });
      const hot = await this.traffic.count(viewer, query);
      const keys = hot.keys.map((row) => ({ ...row, key: bytesOf(row.key) }));
      return encodeHotKeysResponse({ ...hot, keys });
    });
  }

  prefixSizes(call: UnaryCall, message: Uint8Array): Promise<void> {
    return this.#answer(call, async (viewer) => {
      const { prefix, separator, ...rest } = decodePrefixSizesRequest(message);
      const query = sizeQueryOf({
        ...rest,
        prefix: binaryOf(prefix),
        separator: binaryOf(separator),
      });
      const sizes = await measurePrefixes(this.scanner, viewer, query);
      const sent = (rows: readonly PrefixSize[]) =>
        rows.map((row) => ({ ...row, prefix: bytesOf(row.prefix) }));
      return encodePrefixSizesResponse({
        ...sizes,
        prefixes: sent(sizes.prefixes),
        expanded: sent(sizes.expanded),
        database: this.#databaseSize(viewer, query),
      });
    });
  }

  keyBytes(call: UnaryCall, message: Uint8Array): Promise<void> {
    return this.#answer(call, async (viewer) => {
      const request = decodeHotKeysRequest(message);
      const query = hotQueryOf({ ...request, prefix: binaryOf(request.prefix) });
      return encodeKeyBytesResponse(await this.traffic.weigh(viewer, query, request.byTime));
    });
  }

  history(call: UnaryCall, message: Uint8Array): Promise<void> {
    return this.#answer(call, async (viewer) => {
      const { prefix, separator, ...rest } = decodeHistoryRequest(message);
      const query = historyQueryOf({
        ...rest,
        prefix: binaryOf(prefix),
        separator: binaryOf(separator),
      });
      const { prefixes, keys, expanded, ...total } = await measureHistory(
        this.scanner,
        viewer,
        query,
      );
      const sent = (row: HistoryRow): HistorySize => ({ ...row, name: bytesOf(row.name) });
      return encodeHistoryResponse({
        prefixes: prefixes.map(sent),
        keys: keys.map(sent),
        ...total,
        expanded: expanded.map(sent),
        database: this.#databaseSize(viewer, query),
      });
    });
  }

  clients(call: UnaryCall, message: Uint8Array): Promise<void> {
    return this.#answer(call, async (viewer) => {
      const query = clientQueryOf(decodeClientsRequest(message));
      return encodeClientsResponse(await this.countClients(viewer, query));
    });
  }

  readonly countClients = (viewer: Viewer, query: ClientQuery): Promise<ClientsResponse> =>
    countClients(this.#deps, this.#counts, viewer, query);

  /** It can be compared only with a scan of all keys. */
  #databaseSize({ isAdmin }: Viewer, { prefix }: SizeQuery): DatabaseSize | undefined {
    if (!isAdmin || prefix !== '') return undefined;
    const { store, lessor } = this.#deps;
    return {
      sizeBytes: store.backend.sizeBytes(),
      inUseBytes: store.backend.sizeInUseBytes(),
      leases: lessor.count,
      leaseBytes: lessor.count * LEASE_RECORD_BYTES,
    };
  }

  async #answer(call: UnaryCall, work: (viewer: Viewer) => Promise<Uint8Array>): Promise<void> {
    if (call.finished) return;
    const { auth, access } = this.#deps;
    const gone = new AbortController();
    call.listener = { onCancelled: () => gone.abort() };
    try {
      call.respondBytes(await asViewer(auth, access.identityOf(call), gone.signal, work));
    } catch (error) {
      if (!(error instanceof FieldError)) throw error;
      call.fail(GrpcStatus.invalidArgument, error.message);
    }
  }
}
