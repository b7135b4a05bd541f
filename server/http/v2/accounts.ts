// Manages v2 users and roles, which are independent of those of v3. They are stored under /2, which
// /v2/keys cannot reach. etcd: server/etcdserver/api/v2auth/auth.go.

import { JsonFormatError } from '../../../lib/base/json.ts';
import { createRequest, type Request } from '../../../lib/proto/gen/etcdserver.ts';
import { V2AuthError } from '../../v2/auth-error.ts';
import { V2Code, type V2Refusal } from '../../v2/errors.ts';
import type { V2Event } from '../../v2/event.ts';
import {
  changedRole,
  GUEST,
  GUEST_ROLE,
  ROOT,
  ROOT_ROLE,
  readRole,
  roleJson,
  type V2Role,
} from '../../v2/roles.ts';
import type { V2Outcome, V2Store } from '../../v2/store.ts';
import { changedUser, readUser, userJson, type V2User, withRootRole } from '../../v2/users.ts';
import type { V2Ports } from './ports.ts';
import { quorumRead, writeThroughLog } from './requests.ts';

const PREFIX = '/2';

/** A store error that has no equivalent auth error. */
export class RefusalError extends Error {
  override readonly name: string = 'RefusalError';
  readonly refusal: V2Refusal;

  constructor(refusal: V2Refusal) {
    super(refusal.cause);
    this.refusal = refusal;
  }
}

type AccountPorts = Pick<V2Ports, 'store' | 'proposer' | 'passwords' | 'logger'>;

export class Accounts {
  readonly #ports: AccountPorts;
  #hasDirectories = false;

  constructor(ports: AccountPorts) {
    this.#ports = ports;
  }

  /** Whether authentication is enabled. */
  get isEnabled(): boolean {
    return isV2AuthEnabled(this.#ports.store);
  }

  // ---- users

  userNames(): readonly string[] {
    return this.#namesIn('users');
  }

  /** Throws V2AuthError when there is none. */
  user(name: string): V2User {
    return withRootRole(readUser(recordOf(this.#read('users', name))));
  }

  /** Creates a user, or changes the password of one. */
  async putUser(request: V2User): Promise<{ readonly user: V2User; readonly isNew: boolean }> {
    const known = await this.#userOfAll(request.name).catch(() => undefined);
    if (known !== undefined) return { user: await this.changeUser(request), isNew: false };
    return { user: await this.createUser(request), isNew: true };
  }

  async createUser(request: V2User): Promise<V2User> {
    const { name, password } = request;
    if (password === '') {
      throw new V2AuthError(400, `Cannot create user ${name} with an empty password`);
    }
    const user = { ...withRootRole(request), password: await this.#ports.passwords.hash(password) };
    await this.#write('users', name, userJson(user), false);
    this.#ports.logger.info('created a user', { 'user-name': name });
    return user;
  }

  async changeUser(request: V2User): Promise<V2User> {
    const { name, password } = request;
    const user = await this.#userOfAll(name);
    const hash = password === '' ? undefined : await this.#ports.passwords.hash(password);
    const changed = changedUser(user, request, hash);
    if (userJson(changed) === userJson(user)) {
      const hint = 'Use grant/revoke/password to update the user.';
      throw new V2AuthError(400, `User not updated. ${hint}`);
    }
    await this.#write('users', name, userJson(changed), true);
    this.#ports.logger.info('updated a user', { 'user-name': name });
    return changed;
  }

  async deleteUser(name: string): Promise<void> {
    if (name === ROOT && this.isEnabled) {
      throw new V2AuthError(403, 'Cannot delete root user while auth is enabled.');
    }
    await this.#delete('users', name, `User ${name} does not exist`);
    this.#ports.logger.info('deleted a user', { 'user-name': name });
  }

  async #userOfAll(name: string): Promise<V2User> {
    return withRootRole(readUser(recordOf(await this.#readOfAll('users', name))));
  }

  // ---- roles

  roleNames(): readonly string[] {
    return [ROOT, ...this.#namesIn('roles')].sort();
  }

  /** Throws V2AuthError when there is none. */
  role(name: string): V2Role {
    return name === ROOT ? ROOT_ROLE : readRole(recordOf(this.#read('roles', name)));
  }

  async createRole(role: V2Role): Promise<void> {
    refuseRoot(role.name);
    await this.#write('roles', role.name, roleJson(role), false);
    this.#ports.logger.info('created a new role', { 'role-name': role.name });
  }

  async changeRole(request: V2Role): Promise<V2Role> {
    const { name } = request;
    refuseRoot(name);
    const role = readRole(recordOf(await this.#readOfAll('roles', name)));
    const changed = changedRole(role, request);
    if (roleJson(changed) === roleJson(role)) {
      throw new V2AuthError(400, 'Role not updated. Use grant/revoke to update the role.');
    }
    await this.#write('roles', name, roleJson(changed), true);
    this.#ports.logger.info('updated a new role', { 'role-name': name });
    return changed;
  }

  async deleteRole(name: string): Promise<void> {
    refuseRoot(name);
    await this.#delete('roles', name, `Role ${name} doesn't exist.`);
    this.#ports.logger.info('delete a new role', { 'role-name': name });
  }

  // ---- enabling and disabling

  async enable(): Promise<void> {
    if (this.isEnabled) throw new V2AuthError(409, 'already enabled');
    const root = await this.#userOfAll(ROOT).catch(() => undefined);
    if (root === undefined) {
      throw new V2AuthError(409, 'No root user available, please create one');
    }
    const guest = await this.#readOfAll('roles', GUEST).catch(() => undefined);
    if (guest === undefined) await this.createRole(GUEST_ROLE);
    await this.#switch(true);
  }

  async disable(): Promise<void> {
    if (!this.isEnabled) throw new V2AuthError(409, 'already disabled');
    await this.#switch(false);
  }

  async #switch(isOn: boolean): Promise<void> {
    await this.#makeDirectories();
    await this.#put({ path: `${PREFIX}/enabled`, val: String(isOn), prevExist: true });
    this.#ports.logger.info(isOn ? 'enabled auth' : 'disabled auth');
  }

  // ---- records

  #namesIn(kind: Kind): readonly string[] {
    const outcome = this.#ports.store.get(`${PREFIX}/${kind}`, false);
    if (outcome.kind === 'refused') return [];
    return (outcome.node.children ?? []).map(({ name }) => name).sort();
  }

  #read(kind: Kind, name: string): V2Event {
    return found(this.#ports.store.get(pathOf(kind, name), false), kind, name);
  }

  async #readOfAll(kind: Kind, name: string): Promise<V2Event> {
    const path = pathOf(kind, name);
    const outcome = await new Promise<V2Outcome>((resolve) =>
      quorumRead(this.#ports, { path, recursive: false }, resolve),
    );
    return found(outcome, kind, name);
  }

  async #write(kind: Kind, name: string, val: string, prevExist: boolean): Promise<void> {
    await this.#makeDirectories();
    try {
      await this.#put({ path: pathOf(kind, name), val, prevExist });
    } catch (error) {
      if (!isRefusal(error, V2Code.nodeExists)) throw error;
      throw new V2AuthError(409, `${WORD[kind]} ${name} already exists.`);
    }
  }

  async #delete(kind: Kind, name: string, missing: string): Promise<void> {
    await this.#makeDirectories();
    try {
      await this.#do({ method: 'DELETE', path: pathOf(kind, name), prevExist: true });
    } catch (error) {
      if (!isRefusal(error, V2Code.keyNotFound)) throw error;
      throw new V2AuthError(404, missing);
    }
  }

  /** Runs before the first write. Another request may have created the directories already. */
  async #makeDirectories(): Promise<void> {
    if (this.#hasDirectories) return;
    const paths = ['', '/users', '/roles'].map((path) => ({ path: `${PREFIX}${path}`, dir: true }));
    for (const fields of [...paths, { path: `${PREFIX}/enabled`, val: 'false' }]) {
      try {
        await this.#put({ ...fields, prevExist: false });
      } catch (error) {
        if (!isRefusal(error, V2Code.nodeExists)) throw error;
      }
    }
    this.#hasDirectories = true;
  }

  #put(fields: Partial<Request>): Promise<void> {
    return this.#do({ method: 'PUT', ...fields });
  }

  async #do(fields: Partial<Request>): Promise<void> {
    const outcome = await new Promise<V2Outcome>((resolve) =>
      writeThroughLog(this.#ports, createRequest(fields), resolve),
    );
    if (outcome.kind === 'refused') throw new RefusalError(outcome);
  }
}

type Kind = 'users' | 'roles';

const WORD: Readonly<Record<Kind, string>> = { users: 'User', roles: 'Role' };

/**
 * The path of a record. Names also come from certificates and logins, so they are validated: etcd
 * follows "../../1/key" to a key that anyone can write.
 */
function pathOf(kind: Kind, name: string): string {
  if (name === '' || name === '.' || name === '..' || name.includes('/')) throw missing(kind, name);
  return `${PREFIX}/${kind}/${name}`;
}

function found(outcome: V2Outcome, kind: Kind, name: string): V2Event {
  if (outcome.kind === 'event') return outcome;
  throw outcome.code === V2Code.keyNotFound ? missing(kind, name) : new RefusalError(outcome);
}

function missing(kind: Kind, name: string): V2AuthError {
  return new V2AuthError(404, `${WORD[kind]} ${name} does not exist.`);
}

function refuseRoot(name: string): void {
  if (name === ROOT) throw new V2AuthError(403, `Cannot modify role ${name}: is root role.`);
}

function isRefusal(error: unknown, code: number): boolean {
  return error instanceof RefusalError && error.refusal.code === code;
}

/** Throws JsonFormatError. */
function recordOf({ node }: V2Event): unknown {
  try {
    return JSON.parse(node.record.value ?? '');
  } catch (cause) {
    throw new JsonFormatError('a record of the v2 API is not JSON', { cause });
  }
}

export function isV2AuthEnabled(store: V2Store): boolean {
  const outcome = store.get(`${PREFIX}/enabled`, false);
  return outcome.kind === 'event' && outcome.node.record.value === 'true';
}
