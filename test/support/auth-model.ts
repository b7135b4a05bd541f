// A simple model of users, roles and permissions, with plain maps and no caches. Tests compare the
// real store with it.

import { utf8Text } from '../../lib/base/bytes.ts';
import type { Permission } from '../../lib/proto/gen/auth.ts';
import type { Command } from '../../server/apply/command.ts';
import type { Identity } from '../../server/auth/types.ts';

interface Grant {
  type: number;
  readonly key: string;
  readonly end: string;
}

/** Answers `done`, or the code of the refusal. */
export class AuthModel {
  isEnabled = false;
  revision = 1;
  readonly users: Map<string, Set<string>> = new Map();
  readonly roles: Map<string, Grant[]> = new Map();
  /** Every key that there may be. */
  readonly #keys: readonly string[];

  constructor(keys: readonly string[]) {
    this.#keys = keys;
  }

  apply(command: Command, { name, revision }: Identity): string {
    if (!this.isEnabled) return this.#run(command);
    switch (command.kind) {
      case 'put':
      case 'range':
      case 'deleteRange': {
        if (revision === 0) return 'userEmpty';
        if (revision < this.revision) return 'authOldRevision';
        const type = command.kind === 'range' ? 0 : 1;
        const end = command.kind === 'put' ? '' : utf8Text(command.request.rangeEnd);
        return this.#may(name, type, utf8Text(command.request.key), end)
          ? 'done'
          : 'permissionDenied';
      }
      case 'authStatus':
        return 'done';
      case 'authUserGet':
        return command.request.name === name ? this.#run(command) : this.#asRoot(command, name);
      case 'authRoleGet':
        return this.users.get(name)?.has(command.request.role)
          ? this.#run(command)
          : this.#asRoot(command, name);
      default:
        return this.#asRoot(command, name);
    }
  }

  #asRoot(command: Command, name: string): string {
    if (name === '') return 'userEmpty';
    if (!this.users.has(name)) return 'userNotFound';
    return this.users.get(name)?.has('root') ? this.#run(command) : 'permissionDenied';
  }

  #may(name: string, type: number, key: string, end: string): boolean {
    const roles = this.users.get(name);
    if (roles === undefined) return false;
    if (roles.has('root')) return true;
    const grants = [...roles].flatMap((role) => this.roles.get(role) ?? []);
    const fitting = grants.filter((grant) => grant.type === type || grant.type === 2);
    // Keys beyond all those of this world are only in ranges without an end.
    if (end === '\0' && !fitting.some((grant) => grant.end === '\0')) return false;
    const isOdd = end !== '\0' && end <= key;
    return this.#keys
      .filter((one) => holds(key, isOdd ? '' : end, one))
      .every((one) => fitting.some((grant) => holds(grant.key, grant.end, one)));
  }

  #changed(): string {
    this.revision++;
    return 'done';
  }

  #run(command: Command): string {
    const { users, roles } = this;
    switch (command.kind) {
      case 'authEnable':
        if (this.isEnabled) return 'done';
        if (!users.has('root')) return 'rootUserNotExist';
        if (!users.get('root')?.has('root')) return 'rootRoleNotExist';
        this.isEnabled = true;
        return 'done';
      case 'authDisable':
        if (!this.isEnabled) return 'done';
        this.isEnabled = false;
        return this.#changed();
      case 'authUserAdd':
        if (users.has(command.request.name)) return 'userAlreadyExist';
        users.set(command.request.name, new Set());
        return this.#changed();
      case 'authUserDelete':
        if (this.isEnabled && command.request.name === 'root') return 'invalidAuthMgmt';
        return users.delete(command.request.name) ? this.#changed() : 'userNotFound';
      case 'authUserGet':
      case 'authUserChangePassword':
        if (!users.has(command.request.name)) return 'userNotFound';
        return command.kind === 'authUserGet' ? 'done' : this.#changed();
      case 'authUserGrantRole': {
        const { user, role } = command.request;
        if (!users.has(user)) return 'userNotFound';
        if (role !== 'root' && !roles.has(role)) return 'roleNotFound';
        if (users.get(user)?.has(role)) return 'done';
        users.get(user)?.add(role);
        return this.#changed();
      }
      case 'authUserRevokeRole': {
        const { name, role } = command.request;
        if (this.isEnabled && name === 'root' && role === 'root') return 'invalidAuthMgmt';
        if (!users.has(name)) return 'userNotFound';
        return users.get(name)?.delete(role) ? this.#changed() : 'roleNotGranted';
      }
      case 'authRoleAdd':
        if (roles.has(command.request.name)) return 'roleAlreadyExist';
        roles.set(command.request.name, []);
        return this.#changed();
      case 'authRoleDelete':
        if (this.isEnabled && command.request.role === 'root') return 'invalidAuthMgmt';
        if (!roles.delete(command.request.role)) return 'roleNotFound';
        for (const held of users.values()) held.delete(command.request.role);
        return this.#changed();
      case 'authRoleGet':
        return roles.has(command.request.role) ? 'done' : 'roleNotFound';
      case 'authRoleGrantPermission':
        return this.#grant(command.request.name, command.request.perm as Permission);
      case 'authRoleRevokePermission': {
        const grants = roles.get(command.request.role);
        if (grants === undefined) return 'roleNotFound';
        const key = utf8Text(command.request.key);
        const end = utf8Text(command.request.rangeEnd);
        const kept = grants.filter((grant) => grant.key !== key || grant.end !== end);
        if (kept.length === grants.length) return 'permissionNotGranted';
        roles.set(command.request.role, kept);
        return this.#changed();
      }
      default:
        return 'done';
    }
  }

  #grant(role: string, permission: Permission): string {
    const key = utf8Text(permission.key);
    const end = utf8Text(permission.rangeEnd);
    if (key === '' || (end !== '' && end !== '\0' && end <= key)) return 'invalidAuthMgmt';
    const grants = this.roles.get(role);
    if (grants === undefined) return 'roleNotFound';
    // The first with that key, if it is for the same range; else one more, behind its equals.
    const first = grants.find((grant) => grant.key === key);
    if (first?.end === end) first.type = permission.permType;
    else grants.push({ type: permission.permType, key, end });
    return this.#changed();
  }
}

function holds(key: string, end: string, one: string): boolean {
  if (end === '') return one === key;
  return one >= key && (end === '\0' || one < end);
}
