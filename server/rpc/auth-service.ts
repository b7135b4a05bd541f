// The Auth service. Requests for users, roles and enabling authentication are proposed with the
// caller's identity. Login is in authenticate.ts. etcd: server/etcdserver/api/v3rpc/auth.go and
// v3_server.go.

import { EtcdError } from '../../lib/base/errors.ts';
import {
  decodeAuthUserAddRequest,
  decodeAuthUserChangePasswordRequest,
  encodeAuthDisableResponse,
  encodeAuthEnableResponse,
  encodeAuthRoleAddResponse,
  encodeAuthRoleDeleteResponse,
  encodeAuthRoleGetResponse,
  encodeAuthRoleGrantPermissionResponse,
  encodeAuthRoleListResponse,
  encodeAuthRoleRevokePermissionResponse,
  encodeAuthStatusResponse,
  encodeAuthUserAddRequest,
  encodeAuthUserAddResponse,
  encodeAuthUserChangePasswordRequest,
  encodeAuthUserChangePasswordResponse,
  encodeAuthUserDeleteResponse,
  encodeAuthUserGetResponse,
  encodeAuthUserGrantRoleResponse,
  encodeAuthUserListResponse,
  encodeAuthUserRevokeRoleResponse,
  type ResponseHeader,
} from '../../lib/proto/gen/rpc.ts';
import { PayloadField, type PayloadFieldNumber } from '../../lib/proto/payload-field.ts';
import type { AuthResult } from '../apply/result.ts';
import type { AuthAnswer } from '../auth/types.ts';
import { requireAdmin, unlessOutdated } from './access.ts';
import { type AuthenticateDeps, authenticate, passwordClient } from './authenticate.ts';
import type { GrpcMethod, ServiceTable, UnaryCall } from './grpc/types.ts';
import { failCall, unary } from './status.ts';

/** Encodes an apply result as a response. */
type Encode = (header: ResponseHeader, answer: AuthAnswer) => Uint8Array;

export function createAuthService(deps: AuthenticateDeps): ServiceTable {
  const through = (field: PayloadFieldNumber, encode: Encode): GrpcMethod => ({
    kind: 'unary',
    handle: (call) => propose(deps, call, { field, raw: call.message, encode }),
  });
  return {
    '/etcdserverpb.Auth/AuthEnable': through(
      PayloadField.authEnable,
      changed(encodeAuthEnableResponse),
    ),
    '/etcdserverpb.Auth/AuthDisable': through(
      PayloadField.authDisable,
      changed(encodeAuthDisableResponse),
    ),
    '/etcdserverpb.Auth/AuthStatus': through(PayloadField.authStatus, encodeStatus),
    '/etcdserverpb.Auth/Authenticate': unary((call) => authenticate(deps, call)),
    ...userMethods(deps, through),
    ...roleMethods(through),
  };
}

type Through = (field: PayloadFieldNumber, encode: Encode) => GrpcMethod;

function userMethods(deps: AuthenticateDeps, through: Through): ServiceTable {
  return {
    '/etcdserverpb.Auth/UserAdd': unary((call) => addUser(deps, call)),
    '/etcdserverpb.Auth/UserGet': through(PayloadField.authUserGet, (header, answer) =>
      encodeAuthUserGetResponse({ header, roles: namesOf(answer) }),
    ),
    '/etcdserverpb.Auth/UserList': through(PayloadField.authUserList, (header, answer) =>
      encodeAuthUserListResponse({ header, users: namesOf(answer) }),
    ),
    '/etcdserverpb.Auth/UserDelete': through(
      PayloadField.authUserDelete,
      changed(encodeAuthUserDeleteResponse),
    ),
    '/etcdserverpb.Auth/UserChangePassword': unary((call) => changePassword(deps, call)),
    '/etcdserverpb.Auth/UserGrantRole': through(
      PayloadField.authUserGrantRole,
      changed(encodeAuthUserGrantRoleResponse),
    ),
    '/etcdserverpb.Auth/UserRevokeRole': through(
      PayloadField.authUserRevokeRole,
      changed(encodeAuthUserRevokeRoleResponse),
    ),
  };
}

function roleMethods(through: Through): ServiceTable {
  return {
    '/etcdserverpb.Auth/RoleAdd': through(
      PayloadField.authRoleAdd,
      changed(encodeAuthRoleAddResponse),
    ),
    '/etcdserverpb.Auth/RoleGet': through(PayloadField.authRoleGet, encodeRole),
    '/etcdserverpb.Auth/RoleList': through(PayloadField.authRoleList, (header, answer) =>
      encodeAuthRoleListResponse({ header, roles: namesOf(answer) }),
    ),
    '/etcdserverpb.Auth/RoleDelete': through(
      PayloadField.authRoleDelete,
      changed(encodeAuthRoleDeleteResponse),
    ),
    '/etcdserverpb.Auth/RoleGrantPermission': through(
      PayloadField.authRoleGrantPermission,
      changed(encodeAuthRoleGrantPermissionResponse),
    ),
    '/etcdserverpb.Auth/RoleRevokePermission': through(
      PayloadField.authRoleRevokePermission,
      changed(encodeAuthRoleRevokePermissionResponse),
    ),
  };
}

interface AuthRequest {
  readonly field: PayloadFieldNumber;
  readonly raw: Uint8Array;
  readonly encode: Encode;
  /** The error for a request that was applied without its effect. */
  readonly failure?: () => EtcdError | undefined;
}

function propose(
  { proposer, access, header }: AuthenticateDeps,
  call: UnaryCall,
  { field, raw, encode, failure }: AuthRequest,
): void {
  try {
    const caller = access.identityOf(call);
    const identity = field === PayloadField.authStatus ? caller : unlessOutdated(access, caller);
    const proposal = proposer.prepare(field, raw, identity);
    proposer.submit(proposal, {
      caller: call,
      onOutcome: (outcome) => {
        const error = outcome instanceof EtcdError ? outcome : failure?.();
        if (error !== undefined) {
          failCall(call, error);
          return;
        }
        // An auth request always produces an AuthResult.
        const { answer, revision } = outcome as AuthResult;
        call.respondBytes(encode(header.header(revision), answer));
      },
    });
  } catch (error) {
    failCall(call, error);
  }
}

/** Hashes before proposing, so that all members store the same hash and the log has no password. */
function addUser(deps: AuthenticateDeps, call: UnaryCall): void {
  const { name, password, options } = decodeAuthUserAddRequest(call.message);
  const add = (hashedPassword: string): void => {
    const raw = encodeAuthUserAddRequest({ name, password: '', options, hashedPassword });
    const encode = changed(encodeAuthUserAddResponse);
    propose(deps, call, { field: PayloadField.authUserAdd, raw, encode });
  };
  if (options?.noPassword === true) add('');
  else hashThen(deps, call, password, add);
}

/** etcd: with an empty password, the client's hashedPassword is passed on unchanged. */
function changePassword(deps: AuthenticateDeps, call: UnaryCall): void {
  const request = decodeAuthUserChangePasswordRequest(call.message);
  const { name, password } = request;
  // etcd drops the password of such a user and reports success. Only the answer may differ, and
  // only after the apply does this member know the user for certain.
  const failure = (): EtcdError | undefined =>
    password + request.hashedPassword !== '' && deps.users.hasNoPassword(name)
      ? new EtcdError('noPasswordUser')
      : undefined;
  const change = (hashedPassword: string): void => {
    const raw = encodeAuthUserChangePasswordRequest({ name, password: '', hashedPassword });
    const encode = changed(encodeAuthUserChangePasswordResponse);
    propose(deps, call, { field: PayloadField.authUserChangePassword, raw, encode, failure });
  };
  if (password === '') change(request.hashedPassword);
  else hashThen(deps, call, password, change);
}

/** etcd hashes first and checks permission afterwards. We hash only for authorized callers. */
function hashThen(
  { access, passwords }: AuthenticateDeps,
  call: UnaryCall,
  password: string,
  use: (hashedPassword: string) => void,
): void {
  passwords.checkLength(password);
  requireAdmin(access, call);
  passwords.hash(passwordClient(call), password, (result) => {
    if (typeof result !== 'string') failCall(call, result);
    else if (!call.finished) use(Buffer.from(result).toString('base64'));
  });
}

function changed(encode: (response: { header: ResponseHeader }) => Uint8Array): Encode {
  return (header) => encode({ header });
}

function namesOf(answer: AuthAnswer): string[] {
  return answer.kind === 'names' ? [...answer.names] : [];
}

const encodeStatus: Encode = (header, answer) => {
  const { isEnabled: enabled, authRevision } =
    answer.kind === 'status' ? answer : { isEnabled: false, authRevision: 0 };
  return encodeAuthStatusResponse({ header, enabled, authRevision });
};

const encodeRole: Encode = (header, answer) => {
  const perm = answer.kind === 'permissions' ? [...answer.permissions] : [];
  return encodeAuthRoleGetResponse({ header, perm });
};
