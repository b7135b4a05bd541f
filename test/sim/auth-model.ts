// The reference for users and roles: what the log makes of them, and which requests they refuse.
// Like model.ts it shares nothing with the server. Keys are Latin-1 texts.

import { PermissionType } from '../../lib/proto/gen/auth.ts';
import type { Command } from '../../server/apply/command.ts';
import type { Identity } from '../../server/auth/types.ts';

/** Thrown for what etcd refuses. The message is the code of the error. */
export class Refusal extends Error {}

export type Right = 'read' | 'write';

interface Grant {
  readonly key: string;
  /** Exclusive. */
  readonly end: string;
  readonly type: number;
}

const text = (bytes: Uint8Array): string => String.fromCharCode(...bytes);
const endOf = (key: Uint8Array, end: Uint8Array): string =>
  end.length === 0 ? `${text(key)}\0` : text(end) === '\0' ? '\uffff' : text(end);

/** Immutable, so that the model can keep the state after every entry. */
export class AuthModel {
  isEnabled = false;
  revision = 1;
  users: ReadonlyMap<string, readonly string[]> = new Map();
  roles: ReadonlyMap<string, readonly Grant[]> = new Map();

  may(user: string, right: Right, key: Uint8Array, rangeEnd: Uint8Array): boolean {
    const roles = this.users.get(user) ?? [];
    const grants = roles
      .flatMap((role) => this.roles.get(role) ?? [])
      .filter(({ type }) => type === PermissionType.readwrite || type === PermissionType[right]);
    let from: string | undefined = text(key);
    while (from !== undefined && from < endOf(key, rangeEnd)) {
      from = grants.find((grant) => grant.key <= from && from < grant.end)?.end;
    }
    return roles.includes('root') || from !== undefined;
  }

  /** Throws Refusal. `keysOf` lists the keys of a lease. */
  check(who: Identity | undefined, command: Command, keysOf: (lease: bigint) => string[]): void {
    if (!this.isEnabled) return;
    const { name = '', revision = 0 } = who ?? {};
    const isRoot = this.users.get(name)?.includes('root') === true;
    const need = (right: Right, { key, rangeEnd = new Uint8Array() }): void => {
      if (revision === 0) throw new Refusal('userEmpty');
      if (revision < this.revision) throw new Refusal('authOldRevision');
      if (!this.may(name, right, key, rangeEnd)) throw new Refusal('permissionDenied');
    };
    const needLease = (id: bigint): void => {
      for (const key of isRoot ? [] : keysOf(id))
        need('write', { key: Buffer.from(key, 'latin1') });
    };
    const needWrite = (request): void => {
      need('write', request);
      needLease(request.lease ?? 0n);
      if (request.prevKv) need('read', request);
    };
    const { kind, request } = command;
    if (kind === 'put' || kind === 'deleteRange') needWrite(request);
    else if (kind === 'leaseRevoke') needLease(request.id);
    else if (kind === 'txn') {
      for (const compare of request.compare) need('read', compare);
      for (const op of [...request.success, ...request.failure]) {
        if (op.requestRange === undefined) needWrite(op.requestPut ?? op.requestDeleteRange);
        else need('read', op.requestRange);
      }
    } else if (!isRoot && (kind.startsWith('auth') || kind === 'tenantChange')) {
      const known = this.users.has(name) ? 'permissionDenied' : 'userNotFound';
      throw new Refusal(name === '' ? 'userEmpty' : known);
    }
  }

  /** The state after a command. Throws Refusal. */
  after({ kind, request }: Command): AuthModel {
    const { users, roles, isEnabled } = this;
    const rolesOf = (user: string) => users.get(user) ?? refuse('userNotFound');
    const grantsOf = (role: string) => roles.get(role) ?? refuse('roleNotFound');
    const withUser = (user: string, list: readonly string[]): AuthModel =>
      this.#next({ users: new Map(users).set(user, list) });
    const withRole = (role: string, list: readonly Grant[]): AuthModel =>
      this.#next({ roles: new Map(roles).set(role, list) });
    switch (kind) {
      case 'authEnable':
        if (!users.has('root')) refuse('rootUserNotExist');
        if (!rolesOf('root').includes('root')) refuse('rootRoleNotExist');
        return this.#next({ isEnabled: true, revision: this.revision });
      case 'authDisable':
        return isEnabled ? this.#next({ isEnabled: false }) : this;
      case 'authUserAdd':
        return users.has(request.name) ? refuse('userAlreadyExist') : withUser(request.name, []);
      case 'authUserDelete':
        rolesOf(request.name);
        return this.#next({ users: new Map([...users].filter(([name]) => name !== request.name)) });
      case 'authUserGrantRole': {
        const own = rolesOf(request.user);
        if (request.role !== 'root') grantsOf(request.role);
        return own.includes(request.role) ? this : withUser(request.user, [...own, request.role]);
      }
      case 'authUserRevokeRole': {
        const own = rolesOf(request.name);
        if (!own.includes(request.role)) refuse('roleNotGranted');
        return withUser(
          request.name,
          own.filter((role) => role !== request.role),
        );
      }
      case 'authRoleAdd':
        return roles.has(request.name) ? refuse('roleAlreadyExist') : withRole(request.name, []);
      case 'authRoleDelete':
        grantsOf(request.role);
        return this.#next({
          roles: new Map([...roles].filter(([name]) => name !== request.role)),
          users: new Map(
            [...users].map(([name, own]) => [name, own.filter((r) => r !== request.role)]),
          ),
        });
      case 'authRoleGrantPermission': {
        const { key, rangeEnd, permType: type } = request.perm;
        const others = grantsOf(request.name).filter((grant) => grant.key !== text(key));
        return withRole(request.name, [
          ...others,
          { key: text(key), end: endOf(key, rangeEnd), type },
        ]);
      }
      default:
        return this;
    }
  }

  #next(changes: Partial<AuthModel>): AuthModel {
    return Object.assign(new AuthModel(), this, { revision: this.revision + 1 }, changes);
  }
}

function refuse(code: string): never {
  throw new Refusal(code);
}
