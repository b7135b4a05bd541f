// Serves /v2/keys: local reads, writes through the Raft log, and watches. etcd:
// server/etcdserver/api/v2http/client.go.

import { addressOwner, FairShare, type Owner } from '../../../lib/base/fair-share.ts';
import { LongWork } from '../../../lib/process/long-work.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { Request } from '../../../lib/proto/gen/etcdserver.ts';
import type { Caller } from '../../node/propose/proposals.ts';
import { refuse, V2Code, type V2Refusal } from '../../v2/errors.ts';
import { isCreation, type V2Event } from '../../v2/event.ts';
import { eventJson } from '../../v2/event-json.ts';
import type { V2Outcome } from '../../v2/store.ts';
import { CallGate } from '../gateway/call-gate.ts';
import type { Respond } from '../responses.ts';
import type { HttpRequest, HttpResponse } from '../types.ts';
import type { V2Access } from './access.ts';
import { KEYS_PATH, type KeyRequest, readKeyRequest } from './key-request.ts';
import type { V2Ports } from './ports.ts';
import { quorumRead, raftRefusal, writeThroughLog } from './requests.ts';
import { notAllowed, refusalResponse } from './responses.ts';
import { textBody } from './sliced-body.ts';
import { WatchBody } from './watch-body.ts';

/** Watches per member. Each holds a connection and about 2 KB. */
export const WATCHERS_MAX = 10_000;

/**
 * Concurrent v2 writes when authentication is enabled. Together with the users' writes, this stays
 * below the lag at which all writes are rejected.
 */
export const SHARED_WRITES_MAX = 512;

/** Writes queued for one of those slots. */
export const WAITING_WRITES_MAX = 4096;

/** Time spent serializing long responses per turn. The rest continues in the next turn. */
const SLICE_MS = 5;

const METHODS = ['HEAD', 'GET', 'PUT', 'POST', 'DELETE'];

export class KeysRoute {
  readonly #ports: V2Ports;
  readonly #access: V2Access;
  readonly #bodies: LongWork;
  readonly #watchers: FairShare = new FairShare(WATCHERS_MAX);
  readonly #writes: CallGate = new CallGate(SHARED_WRITES_MAX, WAITING_WRITES_MAX);

  constructor(ports: V2Ports, access: V2Access) {
    this.#ports = ports;
    this.#access = access;
    this.#bodies = new LongWork({ clock: SYSTEM_CLOCK, scheduler: ports.scheduler }, SLICE_MS);
    this.#writes.serve();
  }

  handle(http: HttpRequest, respond: Respond): void {
    if (!METHODS.includes(http.method)) {
      respond(notAllowed(METHODS));
      return;
    }
    const asked = readKeyRequest(http, this.#ports.nowNs());
    if (asked.kind === 'refused') {
      respond(this.#refusal(asked));
      return;
    }
    const caller = { finished: false };
    if (http.exchange !== undefined) {
      http.exchange.onGone = () => {
        caller.finished = true;
      };
    }
    const owner = addressOwner(http.remoteAddress ?? '');
    if (!this.#access.isNeeded) {
      this.#do(asked, respond, caller, this.#ports.hasV3Users?.() === true ? owner : undefined);
      return;
    }
    const key = http.path.slice(KEYS_PATH.length);
    void this.#access.mayUse(http, key, asked.request.recursive).then((isAllowed) => {
      if (caller.finished) return;
      if (isAllowed) this.#do(asked, respond, caller, owner);
      else respond(this.#refusal(refuse(V2Code.unauthorized, 'Insufficient credentials', 0)));
    });
  }

  #do(asked: KeyRequest, respond: Respond, caller: Caller, owner: Owner): void {
    const { request } = asked;
    const answer = (outcome: V2Outcome): void => respond(this.#answer(outcome, asked));
    if (request.method === 'GET' || request.method === 'HEAD') {
      if (request.wait) respond(this.#watch(request, owner));
      else if (request.quorum && request.method === 'GET') quorumRead(this.#ports, request, answer);
      else answer(this.#read(request));
    } else if (owner === undefined) {
      writeThroughLog(this.#ports, request, answer, caller);
    } else {
      this.#writeInTurn(request, answer, caller, owner);
    }
  }

  #writeInTurn(
    request: Request,
    answer: (outcome: V2Outcome) => void,
    caller: Caller,
    owner: string,
  ): void {
    const done = (outcome: V2Outcome): void => {
      // Writes that are refused at once would otherwise begin each other recursively.
      this.#ports.scheduler.soon(() => this.#writes.leave(write));
      answer(outcome);
    };
    const write = { owner, begin: () => writeThroughLog(this.#ports, request, done, caller) };
    if (!this.#writes.enter(write)) answer(raftRefusal(`${owner} has too many writes waiting`));
  }

  #read({ path, recursive }: Request): V2Outcome {
    return this.#ports.store.get(path, recursive);
  }

  #watch({ path, recursive, stream, since }: Request, owner: Owner): HttpResponse {
    const { store } = this.#ports;
    if (store.watcherCount >= WATCHERS_MAX || !this.#watchers.fits(owner)) {
      return this.#refusal(raftRefusal(`more than ${WATCHERS_MAX} requests wait for changes`));
    }
    const body = new WatchBody(stream);
    const asked = { path, isRecursive: recursive, isStream: stream, sinceIndex: since };
    const watch = store.watch(asked, body);
    if (watch.kind === 'refused') return this.#refusal(watch);
    let isOpen = true;
    this.#watchers.add(owner, 1);
    body.begin(watch.past, () => {
      if (!isOpen) return;
      isOpen = false;
      this.#watchers.release(owner);
      watch.cancel();
    });
    return { status: 200, headers: this.#headers(watch.index), body };
  }

  #answer(outcome: V2Outcome, { request, isBrief }: KeyRequest): HttpResponse {
    if (outcome.kind === 'refused') return this.#refusal(outcome);
    const isWrite = outcome.action !== 'get' && !outcome.action.toLowerCase().includes('delete');
    const pieces = isBrief && isWrite ? briefJson(outcome) : eventJson(outcome, request.sorted);
    return {
      status: isCreation(outcome) ? 201 : 200,
      headers: this.#headers(outcome.index),
      body: textBody(pieces, this.#bodies),
    };
  }

  #refusal(refusal: V2Refusal): HttpResponse {
    return refusalResponse(refusal, this.#ports.clusterId);
  }

  #headers(index: number): Readonly<Record<string, string>> {
    const { term, commitIndex } = this.#ports.raftView();
    return {
      'Content-Type': 'application/json',
      'X-Etcd-Cluster-Id': this.#ports.clusterId,
      'X-Etcd-Index': String(index),
      'X-Raft-Index': String(commitIndex),
      'X-Raft-Term': String(term),
    };
  }
}

function* briefJson({ action }: V2Event): Generator<string> {
  yield `{"action":"${action}"}\n`;
}
