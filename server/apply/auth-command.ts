// Applies commands for users, roles and authentication. Permissions were checked earlier. etcd:
// server/etcdserver/apply/backend.go, auth.go.

import type { AuthStore } from '../auth/auth-store.ts';
import type { AuthAnswer } from '../auth/types.ts';
import type { AuthCommand, Command } from './command.ts';

/** Whether the command requires the root role. */
export function isAdminCommand({ kind }: Command): boolean {
  return ADMIN_KINDS.has(kind);
}

const ADMIN_KINDS: ReadonlySet<string> = new Set<Command['kind']>([
  'tenantChange',
  'authEnable',
  'authDisable',
  'authUserAdd',
  'authUserDelete',
  'authUserChangePassword',
  'authUserGrantRole',
  'authUserRevokeRole',
  'authUserList',
  'authRoleAdd',
  'authRoleDelete',
  'authRoleGrantPermission',
  'authRoleRevokePermission',
  'authRoleList',
]);

export function isAuthCommand(command: Command): command is AuthCommand {
  return command.kind.startsWith('auth');
}

const CHANGED: AuthAnswer = { kind: 'changed' };

/** `index` is that of the previous applied entry. Throws EtcdError before changing anything. */
export function applyAuth(auth: AuthStore, command: AuthCommand, index: number): AuthAnswer {
  switch (command.kind) {
    case 'authEnable':
      auth.enable();
      return CHANGED;
    case 'authDisable':
      auth.disable();
      return CHANGED;
    case 'authStatus':
      return { kind: 'status', isEnabled: auth.isEnabled, authRevision: auth.revision };
    case 'authenticate': {
      const { name, simpleToken } = command.request;
      return { kind: 'token', token: auth.authenticate(name, simpleToken, index) };
    }
    case 'authUserGet':
      return { kind: 'names', names: auth.rolesOf(command.request.name) };
    case 'authUserList':
      return { kind: 'names', names: auth.userNames() };
    case 'authRoleGet':
      return { kind: 'permissions', permissions: auth.permissionsOf(command.request.role) };
    case 'authRoleList':
      return { kind: 'names', names: auth.roleNames() };
    default:
      changeAccounts(auth, command);
      return CHANGED;
  }
}

/** Commands that add, change or delete a user or a role. */
type AccountCommand = Exclude<
  AuthCommand,
  {
    kind:
      | 'authEnable'
      | 'authDisable'
      | 'authStatus'
      | 'authenticate'
      | 'authUserGet'
      | 'authUserList'
      | 'authRoleGet'
      | 'authRoleList';
  }
>;

function changeAccounts(auth: AuthStore, { kind, request }: AccountCommand): void {
  switch (kind) {
    case 'authUserAdd':
      auth.addUser(request.name, request, request.options);
      break;
    case 'authUserDelete':
      auth.deleteUser(request.name);
      break;
    case 'authUserChangePassword':
      auth.changePassword(request.name, request);
      break;
    case 'authUserGrantRole':
      auth.grantRole(request.user, request.role);
      break;
    case 'authUserRevokeRole':
      auth.revokeRole(request.name, request.role);
      break;
    case 'authRoleAdd':
      auth.addRole(request.name);
      break;
    case 'authRoleDelete':
      auth.deleteRole(request.role);
      break;
    case 'authRoleGrantPermission':
      auth.grantPermission(request.name, request.perm);
      break;
    case 'authRoleRevokePermission':
      auth.revokePermission(request.role, request);
  }
}
