// The proxy's Watch service. Each client stream has its own watchers and IDs, backed by shared
// upstream watches. etcd: server/proxy/grpcproxy/watch.go, watcher.go.
import { TOKEN_REFUSALS } from '../../../client/caller.ts';
import type { CallFailure } from '../../../client/client-error.ts';
import type { KeySpace } from '../../../client/key-space.ts';
import { WatchCanceledError } from '../../../client/watch.ts';
import { concatBytes, EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { EtcdError, GrpcStatus, isEtcdError } from '../../../lib/base/errors.ts';
import { type Event, EventType } from '../../../lib/proto/gen/kv.ts';
import {
  createWatchResponse,
  decodeWatchRequest,
  encodeWatchResponse,
  FilterType,
  type ResponseHeader,
  type WatchCreateRequest,
  type WatchResponse,
} from '../../../lib/proto/gen/rpc.ts';
import type { BidiCall, BidiListener, ServiceTable } from '../../rpc/grpc/types.ts';
import type { Accounts } from './accounts.ts';
import type { LeaderProbe } from './leader-probe.ts';
import { encodeEvents, fragmentsOf, NO_WATCH_ID, type SharedBatch } from './shared-watch.ts';
import { failFrom, requiresLeader, tokenOf } from './upstream.ts';
import type { PlacedWatcher, WatchGroups } from './watch-groups.ts';

/**
 * Bytes queued for a watch client. Above this it leaves its shared watches, and resumes from the
 * same revision once the queue has drained.
 */
const WATCH_QUEUE_BYTES_MAX = 16 * 1024 * 1024;

/** The same limit as on a member. */
const WATCHERS_PER_STREAM_MAX = 1 << 20;

/** The events of a fragment, unless there is only one. Below the default size of any message. */
const WATCH_FRAGMENT_BYTES = 1024 * 1024;

export interface WatchProxyDeps {
  readonly groups: WatchGroups;
  readonly leader: LeaderProbe;
  readonly accounts: Accounts;
  readonly keySpace: KeySpace | undefined;
}

export function createWatchProxy(deps: WatchProxyDeps): ServiceTable {
  return {
    '/etcdserverpb.Watch/Watch': { kind: 'bidi', open: (call) => new WatchProxyCall(call, deps) },
  };
}

/** One client stream. */
class WatchProxyCall implements BidiListener {
  readonly #call: BidiCall;
  readonly #groups: WatchGroups;
  readonly #leader: LeaderProbe;
  readonly #keySpace: KeySpace | undefined;
  readonly #watchers: Map<bigint, ClientWatcher> = new Map();
  /** Watchers with an outstanding progress request. */
  readonly #behind: Set<ClientWatcher> = new Set();
  #nextId = 0n;
  #isHeld = false;
  #account = '';
  hasCreated = false;

  constructor(call: BidiCall, { groups, leader, accounts, keySpace }: WatchProxyDeps) {
    this.#call = call;
    this.#groups = groups;
    this.#keySpace = keySpace;
    this.#leader = leader;
    leader.start();
    call.pause();
    void this.#admit(accounts).then(() => call.resume());
  }

  onMessage(call: BidiCall, message: Uint8Array): void {
    try {
      const { createRequest, cancelRequest, progressRequest } = decodeWatchRequest(message);
      if (createRequest !== undefined) this.#create(createRequest);
      else if (cancelRequest !== undefined) this.#cancel(cancelRequest.watchId);
      else if (progressRequest !== undefined) this.#requestProgress();
    } catch (error) {
      failFrom(call, error);
      this.#close();
    }
  }

  onHalfClosed(_call: BidiCall): void {
    // etcd: watches continue after a half-close until the client ends the call.
  }

  onDrain(_call: BidiCall): void {
    if (!this.#isHeld) return;
    this.#isHeld = false;
    for (const watcher of this.#watchers.values()) void this.#groups.place(watcher);
  }

  onCancelled(_call: BidiCall): void {
    this.#close();
  }

  send(response: Partial<WatchResponse>, events: Uint8Array = EMPTY_BYTES): void {
    const head = encodeWatchResponse(createWatchResponse(response));
    this.#call.sendBytes(events.length === 0 ? head : concatBytes([head, events]));
    if (this.#isHeld || this.#call.queuedBytes <= WATCH_QUEUE_BYTES_MAX) return;
    // Detach a slow client so that it cannot delay others. It later resumes where it left off.
    this.#isHeld = true;
    for (const watcher of this.#watchers.values()) this.#groups.leave(watcher);
  }

  /** A watcher has seen everything up to the revision of `header`. */
  onProgress(watcher: ClientWatcher, header: ResponseHeader): void {
    if (!this.#behind.delete(watcher) || this.#behind.size > 0) return;
    // The shared watches may be on several upstream streams, so the hindmost sets the revision.
    const watchers = [...this.#watchers.values()];
    let { revision } = header;
    for (const { nextRevision } of watchers) {
      if (nextRevision > 0) revision = Math.min(revision, nextRevision - 1);
    }
    // Clients resume after that revision, so it must not precede an event that they have.
    if (revision > 0 && watchers.every(({ toldRevision }) => toldRevision <= revision)) {
      this.send({ header: { ...header, revision }, watchId: NO_WATCH_ID });
    } else for (const each of watchers) each.reportPosition();
  }

  /** A member accepted the token when the stream began, and no watcher runs on it yet. */
  get isStarting(): boolean {
    return this.#account !== '' && !this.hasCreated;
  }

  /** After this status a client logs in, and resumes its watches if it still may. */
  askForLogin(): void {
    // The client's point of resumption may be compacted by now.
    for (const watcher of this.#watchers.values()) {
      if (watcher.toldRevision < watcher.passedRevision) watcher.reportPosition();
    }
    this.#call.fail(GrpcStatus.unavailable, 'grpc-proxy: this stream has no valid token any more');
    this.#close();
  }

  remove(watcher: ClientWatcher): void {
    this.#watchers.delete(watcher.id);
    this.#behind.delete(watcher);
  }

  /** Ends the stream if it lacks a leader that it requires, and learns whose stream it is. */
  async #admit(accounts: Accounts): Promise<void> {
    const call = this.#call;
    const token = tokenOf(call);
    if (requiresLeader(call)) {
      await this.#leader.recheck();
      if (call.finished) return;
      this.#leader.listeners.add(this.#endWithoutLeader);
      this.#endWithoutLeader();
    }
    if (token !== '' && !call.finished) this.#account = await accounts.of(token);
  }

  readonly #endWithoutLeader = (): void => {
    if (!this.#leader.isLost) return;
    failFrom(this.#call, new EtcdError('noLeader'));
    this.#close();
  };

  #create(request: WatchCreateRequest): void {
    const { watchId } = request;
    if (watchId !== 0n && this.#watchers.has(watchId)) {
      this.#refuse('mvcc: duplicate watch ID provided on the WatchStream');
      return;
    }
    if (this.#watchers.size >= WATCHERS_PER_STREAM_MAX) {
      this.#refuse('mvcc: too many watchers on the WatchStream');
      return;
    }
    const range =
      this.#keySpace === undefined ? fromFirstKey(request) : this.#keySpace.range(request);
    const id = watchId === 0n ? this.#freeId() : watchId;
    const token = tokenOf(this.#call);
    const account = this.#account || `token ${token}`;
    const watcher = new ClientWatcher(this, id, { ...range, token, account });
    this.#watchers.set(id, watcher);
    if (!this.#isHeld) void this.#groups.place(watcher);
  }

  #freeId(): bigint {
    while (this.#watchers.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  #refuse(cancelReason: string): void {
    this.send({ watchId: NO_WATCH_ID, created: true, canceled: true, cancelReason });
  }

  #cancel(watchId: bigint): void {
    const watcher = this.#watchers.get(watchId);
    if (watcher === undefined) return;
    this.#end(watcher);
    this.send({ header: watcher.header, watchId, canceled: true });
  }

  #requestProgress(): void {
    this.#behind.clear();
    for (const watcher of this.#watchers.values()) this.#behind.add(watcher);
    for (const watcher of this.#watchers.values()) this.#groups.requestProgress(watcher);
  }

  #end(watcher: ClientWatcher): void {
    watcher.isClosed = true;
    this.remove(watcher);
    this.#groups.leave(watcher);
  }

  #close(): void {
    this.#leader.listeners.delete(this.#endWithoutLeader);
    for (const watcher of [...this.#watchers.values()]) this.#end(watcher);
  }
}

/** etcd: an empty key stands for the smallest one. */
function fromFirstKey(request: WatchCreateRequest): WatchCreateRequest {
  return request.key.length === 0 ? { ...request, key: new Uint8Array(1) } : request;
}

/** One watcher of a client stream. */
class ClientWatcher implements PlacedWatcher {
  readonly id: bigint;
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly token: string;
  readonly account: string;
  isClosed = false;
  /** The header of the last response. */
  header: ResponseHeader | undefined = undefined;
  /** The revision of the last event or progress of its shared watch; 0 before the first. */
  passedRevision = 0;
  /** The revision of the last event or progress that was sent for it; 0 before the first. */
  toldRevision = 0;
  readonly #stream: WatchProxyCall;
  readonly #request: WatchCreateRequest;
  #nextRevision: number;
  #isCreated = false;

  constructor(
    stream: WatchProxyCall,
    id: bigint,
    request: WatchCreateRequest & Pick<PlacedWatcher, 'token' | 'account'>,
  ) {
    this.#stream = stream;
    this.#request = request;
    this.id = id;
    this.key = request.key;
    this.rangeEnd = request.rangeEnd;
    this.token = request.token;
    this.account = request.account;
    this.#nextRevision = request.startRevision;
  }

  get nextRevision(): number {
    return this.#nextRevision;
  }

  created(header: ResponseHeader | undefined, startRevision: number): void {
    if (this.#nextRevision === 0) this.#nextRevision = startRevision;
    // A watcher may be placed more than once.
    if (this.#isCreated) return;
    this.#isCreated = true;
    this.#stream.hasCreated = true;
    this.#send(header, { created: true });
  }

  take(batch: SharedBatch): void {
    const { header, events } = batch;
    if (events.length === 0) {
      this.#takeProgress(header);
      return;
    }
    const { prevKv, fragment } = this.#request;
    const wanted = events.filter((event) => this.#wants(event));
    const reached = events.at(-1)?.kv?.modRevision ?? 0;
    if (reached < this.#nextRevision) return;
    this.#nextRevision = reached + 1;
    this.passedRevision = reached;
    if (wanted.length === 0) return;
    this.toldRevision = wanted.at(-1)?.kv?.modRevision ?? 0;
    const isAll = wanted.length === events.length;
    const encoded = isAll ? batch.encoded(prevKv) : encodeEvents(wanted, prevKv);
    if (!fragment || encoded.length <= WATCH_FRAGMENT_BYTES) {
      this.#send(header, {}, encoded);
      return;
    }
    const fragments = fragmentsOf(wanted, prevKv, WATCH_FRAGMENT_BYTES);
    for (const [i, part] of fragments.entries())
      this.#send(header, { fragment: i < fragments.length - 1 }, encodeEvents(part, prevKv));
  }

  /** A report of progress for this watcher alone. */
  reportPosition(): void {
    const { header, passedRevision: revision } = this;
    if (header === undefined || revision === 0) return;
    this.toldRevision = revision;
    this.#send({ ...header, revision }, {});
  }

  fail(failure: CallFailure): void {
    const reason = failure instanceof WatchCanceledError ? failure.reason : failure;
    const code = isEtcdError(reason) && TOKEN_REFUSALS.has(reason.code) ? reason.code : undefined;
    // Any change of users outdates a JWT, also while clientv3 resumes, which it then gives up.
    const isOvertaken = code === 'authOldRevision' && this.#stream.isStarting;
    if (isOvertaken || (this.#isCreated && code !== undefined)) {
      this.#stream.askForLogin();
      return;
    }
    this.isClosed = true;
    this.#stream.remove(this);
    const response = failure instanceof WatchCanceledError ? failure.response : undefined;
    this.#stream.send({
      header: response?.header ?? this.header,
      watchId: this.#isCreated ? this.id : NO_WATCH_ID,
      created: !this.#isCreated,
      canceled: true,
      compactRevision: response?.compactRevision ?? 0,
      cancelReason: response?.cancelReason ?? failure.message,
    });
  }

  #takeProgress(header: ResponseHeader | undefined): void {
    if (header === undefined || header.revision + 1 < this.#nextRevision) return;
    this.#nextRevision = header.revision + 1;
    this.passedRevision = header.revision;
    if (this.#request.progressNotify) {
      this.toldRevision = header.revision;
      this.#send(header, {});
    }
    this.#stream.onProgress(this, header);
  }

  #wants({ type, kv }: Event): boolean {
    if (kv === undefined || kv.modRevision < this.#nextRevision) return false;
    const filter = type === EventType.delete ? FilterType.nodelete : FilterType.noput;
    return !this.#request.filters.includes(filter);
  }

  #send(
    header: ResponseHeader | undefined,
    response: Partial<WatchResponse>,
    events?: Uint8Array,
  ): void {
    this.header = header;
    this.#stream.send({ ...response, header, watchId: this.id }, events);
  }
}
