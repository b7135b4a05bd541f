// Manages users and roles, and enables or disables authentication.
import { type Permission, PermissionType } from '../lib/proto/gen/auth.ts';
import {
  type AuthDisableResponse,
  type AuthEnableResponse,
  type AuthRoleAddResponse,
  type AuthRoleDeleteResponse,
  type AuthRoleGetResponse,
  type AuthRoleGrantPermissionResponse,
  type AuthRoleListResponse,
  type AuthRoleRevokePermissionResponse,
  type AuthStatusResponse,
  type AuthUserAddResponse,
  type AuthUserChangePasswordResponse,
  type AuthUserDeleteResponse,
  type AuthUserGetResponse,
  type AuthUserGrantRoleResponse,
  type AuthUserListResponse,
  type AuthUserRevokeRoleResponse,
  decodeAuthDisableResponse,
  decodeAuthEnableResponse,
  decodeAuthRoleAddResponse,
  decodeAuthRoleDeleteResponse,
  decodeAuthRoleGetResponse,
  decodeAuthRoleGrantPermissionResponse,
  decodeAuthRoleListResponse,
  decodeAuthRoleRevokePermissionResponse,
  decodeAuthStatusResponse,
  decodeAuthUserAddResponse,
  decodeAuthUserChangePasswordResponse,
  decodeAuthUserDeleteResponse,
  decodeAuthUserGetResponse,
  decodeAuthUserGrantRoleResponse,
  decodeAuthUserListResponse,
  decodeAuthUserRevokeRoleResponse,
  encodeAuthDisableRequest,
  encodeAuthEnableRequest,
  encodeAuthRoleAddRequest,
  encodeAuthRoleDeleteRequest,
  encodeAuthRoleGetRequest,
  encodeAuthRoleGrantPermissionRequest,
  encodeAuthRoleListRequest,
  encodeAuthRoleRevokePermissionRequest,
  encodeAuthStatusRequest,
  encodeAuthUserAddRequest,
  encodeAuthUserChangePasswordRequest,
  encodeAuthUserDeleteRequest,
  encodeAuthUserGetRequest,
  encodeAuthUserGrantRoleRequest,
  encodeAuthUserListRequest,
  encodeAuthUserRevokeRoleRequest,
} from '../lib/proto/gen/rpc.ts';
import { check, checkOptions, oneOf, STRING } from './arguments.ts';
import type { Caller } from './caller.ts';
import { type KeyRangeOptions, keyRange } from './key-range.ts';
import { type BytesLike, type CallOptions, reading, writing } from './method.ts';
import { RANGE_OPTIONS } from './option-shapes.ts';

const SERVICE = '/etcdserverpb.Auth';
const ENABLE = writing(`${SERVICE}/AuthEnable`, encodeAuthEnableRequest, decodeAuthEnableResponse);
const DISABLE = writing(
  `${SERVICE}/AuthDisable`,
  encodeAuthDisableRequest,
  decodeAuthDisableResponse,
);
const STATUS = reading(`${SERVICE}/AuthStatus`, encodeAuthStatusRequest, decodeAuthStatusResponse);
const USER_ADD = writing(`${SERVICE}/UserAdd`, encodeAuthUserAddRequest, decodeAuthUserAddResponse);
const USER_GET = reading(`${SERVICE}/UserGet`, encodeAuthUserGetRequest, decodeAuthUserGetResponse);
const USER_LIST = reading(
  `${SERVICE}/UserList`,
  encodeAuthUserListRequest,
  decodeAuthUserListResponse,
);
const USER_DELETE = writing(
  `${SERVICE}/UserDelete`,
  encodeAuthUserDeleteRequest,
  decodeAuthUserDeleteResponse,
);
const USER_PASSWORD = writing(
  `${SERVICE}/UserChangePassword`,
  encodeAuthUserChangePasswordRequest,
  decodeAuthUserChangePasswordResponse,
);
const USER_GRANT = writing(
  `${SERVICE}/UserGrantRole`,
  encodeAuthUserGrantRoleRequest,
  decodeAuthUserGrantRoleResponse,
);
const USER_REVOKE = writing(
  `${SERVICE}/UserRevokeRole`,
  encodeAuthUserRevokeRoleRequest,
  decodeAuthUserRevokeRoleResponse,
);
const ROLE_ADD = writing(`${SERVICE}/RoleAdd`, encodeAuthRoleAddRequest, decodeAuthRoleAddResponse);
const ROLE_GET = reading(`${SERVICE}/RoleGet`, encodeAuthRoleGetRequest, decodeAuthRoleGetResponse);
const ROLE_LIST = reading(
  `${SERVICE}/RoleList`,
  encodeAuthRoleListRequest,
  decodeAuthRoleListResponse,
);
const ROLE_DELETE = writing(
  `${SERVICE}/RoleDelete`,
  encodeAuthRoleDeleteRequest,
  decodeAuthRoleDeleteResponse,
);
const ROLE_GRANT = writing(
  `${SERVICE}/RoleGrantPermission`,
  encodeAuthRoleGrantPermissionRequest,
  decodeAuthRoleGrantPermissionResponse,
);
const ROLE_REVOKE = writing(
  `${SERVICE}/RoleRevokePermission`,
  encodeAuthRoleRevokePermissionRequest,
  decodeAuthRoleRevokePermissionResponse,
);

/** What a role may do with a range of keys. */
export interface RolePermission extends KeyRangeOptions {
  readonly key: BytesLike;
  readonly type: keyof typeof PermissionType;
}

/**
 * Manages users and roles: `client.auth`. With authentication enabled, changes need the role root,
 * and throw EtcdError `permissionDenied` otherwise.
 */
export class Auth {
  readonly #caller: Caller;

  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /**
   * Enables authentication. Requires a user named root with the root role.
   * @throws EtcdError `rootUserNotExist`, `rootRoleNotExist`.
   * @example
   * ```ts
   * await client.auth.enable();
   * ```
   */
  enable(options: CallOptions = {}): Promise<AuthEnableResponse> {
    return this.#caller.unary(ENABLE, {}, options);
  }

  /**
   * Disables authentication; users and roles are kept.
   * @example
   * ```ts
   * await client.auth.disable();
   * ```
   */
  disable(options: CallOptions = {}): Promise<AuthDisableResponse> {
    return this.#caller.unary(DISABLE, {}, options);
  }

  /**
   * Reports whether authentication is enabled.
   * @example
   * ```ts
   * const { enabled } = await client.auth.status();
   * ```
   */
  status(options: CallOptions = {}): Promise<AuthStatusResponse> {
    return this.#caller.unary(STATUS, {}, options);
  }

  /**
   * Adds a user. A user without a password can authenticate only with a client certificate.
   * @throws EtcdError `userAlreadyExist`.
   * @example
   * ```ts
   * await client.auth.userAdd('app', password);
   * ```
   */
  async userAdd(
    name: string,
    password: string | undefined,
    options: CallOptions = {},
  ): Promise<AuthUserAddResponse> {
    if (password !== undefined) check('password', password, STRING);
    check('name', name, STRING);
    return this.#caller.unary(
      USER_ADD,
      {
        name,
        password: password ?? '',
        options: { noPassword: password === undefined },
        hashedPassword: '',
      },
      options,
    );
  }

  /**
   * Returns the roles of a user.
   * @throws EtcdError `userNotFound`.
   * @example
   * ```ts
   * const { roles } = await client.auth.userGet('app');
   * ```
   */
  async userGet(name: string, options: CallOptions = {}): Promise<AuthUserGetResponse> {
    check('name', name, STRING);
    return this.#caller.unary(USER_GET, { name }, options);
  }

  /**
   * Lists the names of all users.
   * @example
   * ```ts
   * const { users } = await client.auth.userList();
   * ```
   */
  userList(options: CallOptions = {}): Promise<AuthUserListResponse> {
    return this.#caller.unary(USER_LIST, {}, options);
  }

  /**
   * Deletes a user.
   * @throws EtcdError `userNotFound`.
   * @example
   * ```ts
   * await client.auth.userDelete('app');
   * ```
   */
  async userDelete(name: string, options: CallOptions = {}): Promise<AuthUserDeleteResponse> {
    check('name', name, STRING);
    return this.#caller.unary(USER_DELETE, { name }, options);
  }

  /**
   * Changes the password of a user.
   * @throws EtcdError `userNotFound`.
   * @example
   * ```ts
   * await client.auth.userChangePassword('app', password);
   * ```
   */
  async userChangePassword(
    name: string,
    password: string,
    options: CallOptions = {},
  ): Promise<AuthUserChangePasswordResponse> {
    check('name', name, STRING);
    check('password', password, STRING);
    return this.#caller.unary(USER_PASSWORD, { name, password, hashedPassword: '' }, options);
  }

  /**
   * Grants a role to a user.
   * @throws EtcdError `userNotFound`, `roleNotFound`.
   * @example
   * ```ts
   * await client.auth.userGrantRole('app', 'reader');
   * ```
   */
  async userGrantRole(
    user: string,
    role: string,
    options: CallOptions = {},
  ): Promise<AuthUserGrantRoleResponse> {
    check('user', user, STRING);
    check('role', role, STRING);
    return this.#caller.unary(USER_GRANT, { user, role }, options);
  }

  /**
   * Revokes a role from a user.
   * @throws EtcdError `userNotFound`, `roleNotGranted`.
   * @example
   * ```ts
   * await client.auth.userRevokeRole('app', 'reader');
   * ```
   */
  async userRevokeRole(
    name: string,
    role: string,
    options: CallOptions = {},
  ): Promise<AuthUserRevokeRoleResponse> {
    check('name', name, STRING);
    check('role', role, STRING);
    return this.#caller.unary(USER_REVOKE, { name, role }, options);
  }

  /**
   * Adds a role without permissions.
   * @throws EtcdError `roleAlreadyExist`.
   * @example
   * ```ts
   * await client.auth.roleAdd('reader');
   * ```
   */
  async roleAdd(name: string, options: CallOptions = {}): Promise<AuthRoleAddResponse> {
    check('name', name, STRING);
    return this.#caller.unary(ROLE_ADD, { name }, options);
  }

  /**
   * Returns the permissions of a role.
   * @throws EtcdError `roleNotFound`.
   * @example
   * ```ts
   * const { perm } = await client.auth.roleGet('reader');
   * ```
   */
  async roleGet(role: string, options: CallOptions = {}): Promise<AuthRoleGetResponse> {
    check('role', role, STRING);
    return this.#caller.unary(ROLE_GET, { role }, options);
  }

  /**
   * Lists the names of all roles.
   * @example
   * ```ts
   * const { roles } = await client.auth.roleList();
   * ```
   */
  roleList(options: CallOptions = {}): Promise<AuthRoleListResponse> {
    return this.#caller.unary(ROLE_LIST, {}, options);
  }

  /**
   * Deletes a role, and revokes it from its users.
   * @throws EtcdError `roleNotFound`.
   * @example
   * ```ts
   * await client.auth.roleDelete('reader');
   * ```
   */
  async roleDelete(role: string, options: CallOptions = {}): Promise<AuthRoleDeleteResponse> {
    check('role', role, STRING);
    return this.#caller.unary(ROLE_DELETE, { role }, options);
  }

  /**
   * Grants a role access to a key or a range.
   * @throws EtcdError `roleNotFound`.
   * @example
   * ```ts
   * await client.auth.roleGrantPermission('reader', { key: 'a/', prefix: true, type: 'read' });
   * ```
   */
  async roleGrantPermission(
    name: string,
    permission: RolePermission,
    options: CallOptions = {},
  ): Promise<AuthRoleGrantPermissionResponse> {
    check('name', name, STRING);
    checkOptions(permission, RANGE_OPTIONS, 'permission');
    check('permission.type', permission.type, oneOf(Object.keys(PermissionType)));
    return this.#caller.unary(ROLE_GRANT, { name, perm: permissionOf(permission) }, options);
  }

  /**
   * Revokes the permission for exactly this range.
   * @throws EtcdError `roleNotFound`, `permissionNotGranted`.
   * @example
   * ```ts
   * await client.auth.roleRevokePermission('reader', { key: 'a/', prefix: true });
   * ```
   */
  async roleRevokePermission(
    role: string,
    permission: KeyRangeOptions & { readonly key: BytesLike },
    options: CallOptions = {},
  ): Promise<AuthRoleRevokePermissionResponse> {
    check('role', role, STRING);
    checkOptions(permission, RANGE_OPTIONS, 'permission');
    return this.#caller.unary(
      ROLE_REVOKE,
      { role, ...keyRange(permission.key, permission) },
      options,
    );
  }
}

function permissionOf(permission: RolePermission): Permission {
  return { permType: PermissionType[permission.type], ...keyRange(permission.key, permission) };
}
