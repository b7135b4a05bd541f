// Serves /v2/auth: users, roles, and enabling or disabling authentication. etcd:
// server/etcdserver/api/v2http/client_auth.go.

import { utf8Text } from '../../../lib/base/bytes.ts';
import { goJsonString } from '../../../lib/base/json.ts';
import { V2AuthError } from '../../v2/auth-error.ts';
import { V2Code } from '../../v2/errors.ts';
import { allowsNothing, readRole, roleJson } from '../../v2/roles.ts';
import { readUser, userJson } from '../../v2/users.ts';
import { NOT_FOUND, type Respond } from '../responses.ts';
import type { HttpRequest, HttpResponse } from '../types.ts';
import type { V2Access } from './access.ts';
import { type Accounts, RefusalError } from './accounts.ts';
import type { V2Ports } from './ports.ts';
import {
  jsonResponse,
  messageResponse,
  NO_ACCESS,
  notAllowed,
  refusalResponse,
} from './responses.ts';

export const AUTH_PATH = '/v2/auth';

const DONE: HttpResponse = {
  status: 200,
  headers: { 'Content-Type': 'application/json' },
  body: '',
};

export class AuthRoute {
  readonly #accounts: Accounts;
  readonly #access: V2Access;
  readonly #ports: Pick<V2Ports, 'clusterId' | 'logger'>;

  constructor(accounts: Accounts, access: V2Access, ports: Pick<V2Ports, 'clusterId' | 'logger'>) {
    this.#accounts = accounts;
    this.#access = access;
    this.#ports = ports;
  }

  handle(http: HttpRequest, respond: Respond): void {
    this.#answer(http).then(respond, (error: unknown) => respond(this.#failure(error)));
  }

  async #answer(http: HttpRequest): Promise<HttpResponse> {
    const [kind, name, ...more] = http.path
      .slice(AUTH_PATH.length + 1)
      .replace(/\/$/, '')
      .split('/');
    if (kind === 'enable' && name === undefined) return await this.#enable(http);
    if (kind !== 'users' && kind !== 'roles') return NOT_FOUND;
    if (more.length > 0) return messageResponse(400, 'Invalid path');
    const methods = name === undefined ? ['GET'] : ['GET', 'PUT', 'DELETE'];
    if (!methods.includes(http.method)) return notAllowed(methods);
    if (!(await this.#access.isRoot(http))) return NO_ACCESS;
    const response = name === undefined ? this.#list(kind) : await this.#one(http, kind, name);
    return this.#withClusterId(response);
  }

  async #enable(http: HttpRequest): Promise<HttpResponse> {
    const methods = ['GET', 'PUT', 'DELETE'];
    if (!methods.includes(http.method)) return notAllowed(methods);
    if (!(await this.#access.isRootOrReads(http))) return NO_ACCESS;
    if (http.method === 'GET') {
      return this.#withClusterId(jsonResponse(200, `{"enabled":${this.#accounts.isEnabled}}`));
    }
    if (http.method === 'PUT') await this.#accounts.enable();
    else await this.#accounts.disable();
    return this.#withClusterId(DONE);
  }

  #list(kind: 'users' | 'roles'): HttpResponse {
    const accounts = this.#accounts;
    const records =
      kind === 'users'
        ? accounts.userNames().map((name) => this.#userWithRoles(name, false))
        : accounts.roleNames().map((name) => roleJson(accounts.role(name)));
    const list = records.length === 0 ? 'null' : `[${records.join(',')}]`;
    return jsonResponse(200, `{"${kind}":${list}}`);
  }

  async #one(http: HttpRequest, kind: 'users' | 'roles', name: string): Promise<HttpResponse> {
    const accounts = this.#accounts;
    if (http.method === 'PUT') {
      return kind === 'users' ? await this.#putUser(http, name) : await this.#putRole(http, name);
    }
    if (http.method === 'GET') {
      const isUser = kind === 'users';
      return jsonResponse(
        200,
        isUser ? this.#userWithRoles(name, true) : roleJson(accounts.role(name)),
      );
    }
    if (kind === 'users') await accounts.deleteUser(name);
    else await accounts.deleteRole(name);
    return DONE;
  }

  /** With `isStrict`, a deleted role is an error. */
  #userWithRoles(name: string, isStrict: boolean): string {
    const user = this.#accounts.user(name);
    const known = new Set(this.#accounts.roleNames());
    const shown = (user.roles ?? []).filter((role) => isStrict || known.has(role));
    const roles = shown.map((role) => roleJson(this.#accounts.role(role)));
    const field = roles.length === 0 ? '' : `,"roles":[${roles.join(',')}]`;
    return `{"user":${goJsonString(user.name)}${field}}`;
  }

  async #putUser(http: HttpRequest, name: string): Promise<HttpResponse> {
    const request = readBody(http, readUser);
    if (request.name !== name) throw mismatch('User JSON name does not match the name in the URL');
    const hasRoles = (request.roles ?? []).length > 0;
    const changesRoles = (request.grant ?? []).length + (request.revoke ?? []).length > 0;
    if (changesRoles && hasRoles) {
      throw mismatch('User JSON contains both roles and grant/revoke');
    }
    if (changesRoles) return userResponse(200, await this.#accounts.changeUser(request));
    if (hasRoles) return userResponse(200, await this.#accounts.createUser(request));
    const { user, isNew } = await this.#accounts.putUser(request);
    return userResponse(isNew ? 201 : 200, user);
  }

  async #putRole(http: HttpRequest, name: string): Promise<HttpResponse> {
    const request = readBody(http, readRole);
    if (request.name !== name) throw mismatch('Role JSON name does not match the name in the URL');
    if (allowsNothing(request.grant) && allowsNothing(request.revoke)) {
      await this.#accounts.createRole(request);
      return jsonResponse(201, roleJson(request));
    }
    if (!allowsNothing(request.permissions)) {
      throw mismatch('Role JSON contains both permissions and grant/revoke');
    }
    return jsonResponse(200, roleJson(await this.#accounts.changeRole(request)));
  }

  #withClusterId(response: HttpResponse): HttpResponse {
    const headers = { ...response.headers, 'X-Etcd-Cluster-Id': this.#ports.clusterId };
    return { ...response, headers };
  }

  #failure(error: unknown): HttpResponse {
    if (error instanceof V2AuthError) {
      return this.#withClusterId(messageResponse(error.status, error.message));
    }
    if (error instanceof BodyError) {
      return this.#withClusterId(messageResponse(400, error.message));
    }
    if (error instanceof RefusalError && error.refusal.code !== V2Code.raftInternal) {
      return refusalResponse(error.refusal, this.#ports.clusterId);
    }
    this.#ports.logger.warn('unexpected v2 response error', {
      'internal-server-error': String(error),
    });
    return this.#withClusterId(messageResponse(500, 'Internal Server Error'));
  }
}

class BodyError extends Error {
  override readonly name: string = 'BodyError';
}

function mismatch(message: string): BodyError {
  return new BodyError(message);
}

function readBody<Record>({ body }: HttpRequest, read: (value: unknown) => Record): Record {
  try {
    return read(JSON.parse(utf8Text(body)));
  } catch (cause) {
    throw new BodyError('Invalid JSON in request body.', { cause });
  }
}

/** Omits the password. */
function userResponse(status: number, user: Parameters<typeof userJson>[0]): HttpResponse {
  return jsonResponse(status, userJson({ ...user, password: '' }));
}
