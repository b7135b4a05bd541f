// Handles logins. The password is verified locally, and the token is replicated so that every
// member learns it. etcd: server/etcdserver/v3_server.go Authenticate.

import { createHash } from 'node:crypto';
import { EtcdError, GrpcStatus, isEtcdError } from '../../lib/base/errors.ts';
import { addressOwner } from '../../lib/base/fair-share.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { messageOf, shorten } from '../../lib/base/message-of.ts';
import { encodeInternalAuthenticateRequest } from '../../lib/proto/gen/raft-internal.ts';
import { decodeAuthenticateRequest, encodeAuthenticateResponse } from '../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import type { AuthResult } from '../apply/result.ts';
import type { Identity, PasswordSource, StoredPassword } from '../auth/types.ts';
import type { Proposer } from '../node/api.ts';
import type { CallAccess } from './access.ts';
import type { GrpcPeer, UnaryCall } from './grpc/types.ts';
import { isClientV3 } from './redirects.ts';
import type { RepeatedCalls } from './repeated-calls.ts';
import type { ResponseHeaderWriter } from './response-header.ts';
import { failCall } from './status.ts';

/** Maximum password checks per login when users keep changing. Each takes 0.1 s. */
const LOGIN_TRIES_MAX = 10;

/**
 * The part of a password check that counts as its call's work. Writes count only part of their cost
 * too, and an occasional login must not outrank a flood of them.
 */
const PASSWORD_WORK_FRACTION = 1 / 4;

/** The client of a password job. Clients with the same name share a queue. */
export interface PasswordClient {
  readonly name: string;
  readonly user?: string;
  readonly finished: boolean;
  addWork?(tookMs: number): void;
}

/** Asynchronous password hashing, off the event loop. */
export interface PasswordWork {
  /** Throws for a password that is too long to be set. */
  checkLength(password: string): void;
  hash(client: PasswordClient, password: string, done: (result: string | Error) => void): void;
  verify(
    client: PasswordClient,
    question: { readonly password: string; readonly hash: string },
    done: (result: boolean | Error) => void,
  ): void;
}

export interface TokenIssuer {
  holderOf(token: string, revision: number): Identity | undefined;
  /** The secret to replicate for a new token. */
  newSecret(): string;
  issue(
    login: { readonly name: string; readonly revision: number; readonly assigned: string },
    done: (result: string | Error) => void,
  ): void;
}

export interface AuthenticateDeps {
  readonly proposer: Proposer;
  readonly access: CallAccess;
  readonly header: ResponseHeaderWriter;
  readonly passwords: PasswordWork;
  readonly users: PasswordSource;
  readonly tokens: TokenIssuer;
  readonly logger: Logger;
  readonly repeated?: RepeatedCalls;
}

/** A digest of each connection's last kept login, which clientv3 repeats with every redirect. */
const KEPT_LOGINS: WeakMap<GrpcPeer, string> = new WeakMap();

export function authenticate(deps: AuthenticateDeps, call: UnaryCall): void {
  const { name, password } = decodeAuthenticateRequest(call.message);
  const login = new LoginCall(deps, call, name, password);
  if (login.beginWait()) return;
  deps.proposer.readIndex({
    caller: call,
    // etcd: read.go waits for a lagging member without a timeout.
    isPatient: isClientV3(call),
    onReadable: (error) => {
      if (error === undefined) login.check();
      else login.fail(error);
    },
  });
}

class LoginCall {
  readonly #deps: AuthenticateDeps;
  readonly #call: UnaryCall;
  readonly #name: string;
  readonly #password: string;
  #tryCount = 0;

  constructor(deps: AuthenticateDeps, call: UnaryCall, name: string, password: string) {
    this.#deps = deps;
    this.#call = call;
    this.#name = name;
    this.#password = password;
  }

  /** Notes that the login waits for a leader. Returns true if it is answered without one. */
  beginWait(): boolean {
    return this.#deps.repeated?.addLogin(this.#call, () => this.#answerHere()) === true;
  }

  /**
   * clientv3 repeats no login after an error of etcd's, and closes the watches that needed it. So
   * errors that will pass are replaced.
   */
  fail(error: EtcdError): void {
    const isPassing = error.status === GrpcStatus.unavailable || error.code === 'tooManyRequests';
    if (!isPassing || this.#deps.repeated?.endLogin(this.#call) !== true)
      failCall(this.#call, error);
  }

  check(): void {
    this.#tryCount++;
    this.#deps.repeated?.removeLogin(this.#call);
    try {
      const stored = this.#deps.users.passwordOf(this.#name);
      const question = { password: this.#password, hash: stored.hash };
      this.#deps.passwords.verify(passwordClient(this.#call, this.#name), question, (result) => {
        if (result === true) this.#propose(stored);
        else if (isEtcdError(result)) this.fail(result);
        else this.#refuse(result === false ? new EtcdError('authFailed') : result);
      });
    } catch (error) {
      this.#refuse(error);
    }
  }

  /**
   * Answers without a leader, in a way that grants nothing new: with the token that the call
   * carries, or that none is needed. Returns false if that is not a valid token of this user.
   */
  #answerHere(): boolean {
    const { access, tokens, users, passwords, header } = this.#deps;
    const { revision, isEnabled } = access.rules;
    const call = this.#call;
    const token = call.metadata('token');
    if (token === undefined) {
      if (!isEnabled) failCall(call, new EtcdError('authNotEnabled'));
      return !isEnabled;
    }
    const holder = isEnabled ? tokens.holderOf(token, revision) : undefined;
    if (holder?.name !== this.#name || holder.revision !== revision) return false;
    const digest = createHash('sha256').update(`${token} ${this.#password}`).digest('base64');
    const respond = (): void => {
      KEPT_LOGINS.set(call.peer, digest);
      call.respondBytes(encodeAuthenticateResponse({ header: header.header(0), token }));
    };
    if (KEPT_LOGINS.get(call.peer) === digest) {
      respond();
      return true;
    }
    try {
      const question = { password: this.#password, hash: users.passwordOf(this.#name).hash };
      passwords.verify(passwordClient(call, this.#name), question, (result) => {
        if (result === true) respond();
        else if (isEtcdError(result)) this.fail(result);
        // The password may have changed on the other members, so it is not known to be wrong.
        else failCall(call, new EtcdError('timeout'));
      });
    } catch (error) {
      // A JWT may name a user that has no password.
      this.#refuse(error);
    }
    return true;
  }

  #refuse(error: unknown): void {
    if (!isEtcdError(error) || error.code !== 'authNotEnabled') {
      const fields = { user: shorten(this.#name), error: messageOf(error) };
      this.#deps.logger.warn('invalid authentication was requested', fields);
    }
    failCall(this.#call, error);
  }

  /** The entry's header has no user, because the caller is not logged in yet. */
  #propose(stored: StoredPassword): void {
    if (this.#call.finished || this.beginWait()) return;
    const { proposer, tokens } = this.#deps;
    const raw = encodeInternalAuthenticateRequest({
      name: this.#name,
      password: '',
      simpleToken: tokens.newSecret(),
    });
    proposer.submit(proposer.prepare(PayloadField.authenticate, raw), {
      onOutcome: (outcome) => {
        if (outcome instanceof EtcdError) this.fail(outcome);
        // A login always produces an AuthResult.
        else this.#onAssigned(stored, outcome as AuthResult);
      },
    });
  }

  /** The password may have been changed while it was checked. */
  #onAssigned(
    { revision: checkedRevision }: StoredPassword,
    { answer, revision }: AuthResult,
  ): void {
    const { access, tokens, header } = this.#deps;
    const authRevision = access.rules.revision;
    if (authRevision !== checkedRevision) {
      if (this.#tryCount < LOGIN_TRIES_MAX) this.check();
      else failCall(this.#call, new EtcdError('authOldRevision'));
      return;
    }
    const assigned = answer.kind === 'token' ? answer.token : '';
    tokens.issue({ name: this.#name, revision: authRevision, assigned }, (token) => {
      if (typeof token !== 'string') failCall(this.#call, token);
      else {
        const response = { header: header.header(revision), token };
        this.#call.respondBytes(encodeAuthenticateResponse(response));
      }
    });
  }
}

/** Password jobs are scheduled fairly between client addresses. */
export function passwordClient(call: UnaryCall, user = ''): PasswordClient {
  return {
    name: addressOwner(call.peer.remoteAddress),
    user,
    addWork: (tookMs) => call.addWork(PASSWORD_WORK_FRACTION * tookMs),
    get finished() {
      return call.finished;
    },
  };
}
