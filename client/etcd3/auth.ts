// Users and roles as objects. They hold only a name, and every method calls the server.
import type { CallOptions } from '@grpc/grpc-js';
import type { AuthClient, Permission } from './gen/rpc.ts';
import { Range, rangeFields } from './range.ts';

/** A permission on a range of keys. */
export interface IPermissionResult {
  permission: keyof typeof Permission;
  range: Range;
}

/** A permission on a range or on one key. */
export type IPermissionRequest =
  IPermissionResult | { permission: keyof typeof Permission; key: Buffer | string };

/** `await client.role('reader').create()`. Other methods throw EtcdRoleNotFoundError until then. */
export class Role {
  readonly name: string;
  readonly #auth: AuthClient;

  constructor(auth: AuthClient, name: string) {
    this.name = name;
    this.#auth = auth;
  }

  /** Adds the role. Throws EtcdRoleExistsError. */
  async create(options?: CallOptions): Promise<this> {
    await this.#auth.roleAdd({ name: this.name }, options);
    return this;
  }

  /** Deletes the role. */
  async delete(options?: CallOptions): Promise<this> {
    await this.#auth.roleDelete({ role: this.name }, options);
    return this;
  }

  /** Grants permissions, one call each. */
  async grant(
    permissions: IPermissionRequest | IPermissionRequest[],
    options?: CallOptions,
  ): Promise<this> {
    for (const one of [permissions].flat()) {
      const perm = { permType: one.permission, ...keysOf(one) };
      await this.#auth.roleGrantPermission({ name: this.name, perm }, options);
    }
    return this;
  }

  /** Revokes the permissions on exactly these keys, one call each. */
  async revoke(
    permissions: IPermissionRequest | IPermissionRequest[],
    options?: CallOptions,
  ): Promise<this> {
    for (const one of [permissions].flat()) {
      await this.#auth.roleRevokePermission({ role: this.name, ...keysOf(one) }, options);
    }
    return this;
  }

  /** Lists the permissions of the role. */
  async permissions(options?: CallOptions): Promise<IPermissionResult[]> {
    const { perm } = await this.#auth.roleGet({ role: this.name }, options);
    return perm.map(({ permType, key, range_end }) => ({
      permission: permType,
      range: new Range(key, range_end),
    }));
  }

  /** Grants the role to a user. */
  async addUser(user: string | User, options?: CallOptions): Promise<this> {
    await this.#auth.userGrantRole({ user: nameOf(user), role: this.name }, options);
    return this;
  }

  /** Revokes the role from a user. Throws EtcdRoleNotGrantedError. */
  async removeUser(user: string | User, options?: CallOptions): Promise<this> {
    await this.#auth.userRevokeRole({ name: nameOf(user), role: this.name }, options);
    return this;
  }
}

/** `await client.user('ann').create('pw')`. Other methods throw EtcdUserNotFoundError until then. */
export class User {
  readonly name: string;
  readonly #auth: AuthClient;

  constructor(auth: AuthClient, name: string) {
    this.name = name;
    this.#auth = auth;
  }

  /** Adds the user. Throws EtcdUserExistsError. */
  async create(password: string, options?: CallOptions): Promise<this> {
    await this.#auth.userAdd({ name: this.name, password }, options);
    return this;
  }

  /** Deletes the user. */
  async delete(options?: CallOptions): Promise<this> {
    await this.#auth.userDelete({ name: this.name }, options);
    return this;
  }

  /** Changes the password. */
  async setPassword(password: string, options?: CallOptions): Promise<this> {
    await this.#auth.userChangePassword({ name: this.name, password }, options);
    return this;
  }

  /** Lists the roles of the user. */
  async roles(options?: CallOptions): Promise<Role[]> {
    const { roles } = await this.#auth.userGet({ name: this.name }, options);
    return roles.map((name) => new Role(this.#auth, name));
  }

  /** Grants a role. */
  async addRole(role: string | Role, options?: CallOptions): Promise<this> {
    await this.#auth.userGrantRole({ user: this.name, role: nameOf(role) }, options);
    return this;
  }

  /** Revokes a role. Throws EtcdRoleNotGrantedError. */
  async removeRole(role: string | Role, options?: CallOptions): Promise<this> {
    await this.#auth.userRevokeRole({ name: this.name, role: nameOf(role) }, options);
    return this;
  }
}

function nameOf(named: string | Role | User): string {
  return typeof named === 'string' ? named : named.name;
}

function keysOf(permission: IPermissionRequest): { key: Buffer; range_end: Buffer } {
  return rangeFields('key' in permission ? permission.key : permission.range);
}
