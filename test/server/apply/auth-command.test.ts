// Goal: requests about users, roles and authentication are applied as in etcd: who may ask, what
// comes of it, what is answered. Method: encoded entries, as a log has them, applied one after the
// other. A failure means members that disagree about who may do what.
import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import {
  createInternalRaftRequest,
  encodeInternalRaftRequest,
  type InternalRaftRequest,
} from '../../../lib/proto/gen/raft-internal.ts';
import { createAuthUserAddRequest } from '../../../lib/proto/gen/rpc.ts';
import { decodeCommand, readIdentity } from '../../../server/apply/command.ts';
import { ApplyWorld } from '../../support/apply-harness.ts';
import { permissionOf } from '../../support/auth-harness.ts';

/** What an entry gives that `username` asked for: the code of its refusal, or its answer. */
function apply(
  { applier, auth }: ApplyWorld,
  request: Partial<InternalRaftRequest>,
  username = '',
): unknown {
  const authRevision = username === '' ? 0 : auth.revision;
  const header = { id: 1n, username, authRevision };
  const data = encodeInternalRaftRequest(createInternalRaftRequest({ ...request, header }));
  const outcome = applier.apply(decodeCommand(data), true, readIdentity(data));
  if (isEtcdError(outcome)) return outcome.code;
  return outcome.kind === 'auth' ? outcome.answer : outcome;
}

const CHANGED = { kind: 'changed' };
const STRANGER = 'stranger';

/** Authentication is on; besides root there is alice, with the role "readers". */
function guarded(): ApplyWorld {
  const world = new ApplyWorld();
  for (const name of ['root', 'alice']) {
    const hashedPassword = btoa(`hash of ${name}`);
    const authUserAdd = createAuthUserAddRequest({ name, hashedPassword });
    expect(apply(world, { authUserAdd })).toEqual(CHANGED);
  }
  expect(apply(world, { authUserGrantRole: { user: 'root', role: 'root' } })).toEqual(CHANGED);
  expect(apply(world, { authRoleAdd: { name: 'readers' } })).toEqual(CHANGED);
  const perm = permissionOf('read', 'a', 'b');
  expect(apply(world, { authRoleGrantPermission: { name: 'readers', perm } })).toEqual(CHANGED);
  expect(apply(world, { authUserGrantRole: { user: 'alice', role: 'readers' } })).toEqual(CHANGED);
  expect(apply(world, { authEnable: {} })).toEqual(CHANGED);
  return world;
}

describe('requests about users and roles', () => {
  it('are for root alone, once authentication is on', () => {
    const world = guarded();
    const requests: Partial<InternalRaftRequest>[] = [
      { authEnable: {} },
      { authDisable: {} },
      { authUserAdd: createAuthUserAddRequest({ name: 'bob' }) },
      { authUserDelete: { name: 'alice' } },
      { authUserChangePassword: { name: 'alice', password: '', hashedPassword: '' } },
      { authUserGrantRole: { user: 'alice', role: 'root' } },
      { authUserRevokeRole: { name: 'alice', role: 'readers' } },
      { authUserList: {} },
      { authRoleAdd: { name: 'writers' } },
      { authRoleDelete: { role: 'readers' } },
      { authRoleGrantPermission: { name: 'readers', perm: permissionOf('write', 'a') } },
      { authRoleRevokePermission: { role: 'readers', ...permissionOf('read', 'a', 'b') } },
      { authRoleList: {} },
    ];
    const before = world.auth.revision;
    for (const request of requests) {
      expect(apply(world, request)).toBe('userEmpty');
      expect(apply(world, request, STRANGER)).toBe('userNotFound');
      expect(apply(world, request, 'alice')).toBe('permissionDenied');
    }
    expect(world.auth.revision).toBe(before);
  });

  it('do not mind how old the identity of root is', () => {
    const world = guarded();
    const request = createInternalRaftRequest({ authUserList: {} });
    const command = decodeCommand(encodeInternalRaftRequest(request));
    const outcome = world.done(command, { name: 'root', revision: 1 });
    expect(outcome).toMatchObject({ kind: 'auth', answer: { names: ['alice', 'root'] } });
  });

  it('tell users of themselves and of the roles they have', () => {
    const world = guarded();
    const ofUser = (name: string, username: string): unknown =>
      apply(world, { authUserGet: { name } }, username);
    expect(ofUser('alice', 'alice')).toEqual({ kind: 'names', names: ['readers'] });
    expect(ofUser('alice', 'root')).toEqual({ kind: 'names', names: ['readers'] });
    expect(ofUser('root', 'alice')).toBe('permissionDenied');
    expect(ofUser('alice', '')).toBe('userEmpty');
    expect(ofUser('alice', STRANGER)).toBe('userNotFound');
    expect(ofUser(STRANGER, STRANGER)).toBe('userNotFound');
    const ofRole = (role: string, username: string): unknown =>
      apply(world, { authRoleGet: { role } }, username);
    const permissions = [permissionOf('read', 'a', 'b')];
    expect(ofRole('readers', 'alice')).toEqual({ kind: 'permissions', permissions });
    expect(ofRole('readers', 'root')).toEqual({ kind: 'permissions', permissions });
    expect(ofRole('root', 'alice')).toBe('permissionDenied');
    expect(ofRole('root', 'root')).toBe('roleNotFound');
    expect(ofRole('readers', '')).toBe('userEmpty');
  });

  it('say whether authentication is on, to everybody', () => {
    const world = guarded();
    const authRevision = world.auth.revision;
    const isOn = { kind: 'status', isEnabled: true, authRevision };
    expect(apply(world, { authStatus: {} })).toEqual(isOn);
    expect(apply(world, { authDisable: {} }, 'root')).toEqual(CHANGED);
    const isOff = { kind: 'status', isEnabled: false, authRevision: authRevision + 1 };
    expect(apply(world, { authStatus: {} })).toEqual(isOff);
  });

  it('give a token that holds the index of the entry before', () => {
    const world = guarded();
    const authenticate = { name: 'alice', password: '', simpleToken: 'abcdefghijklmnop' };
    expect(apply(world, { authenticate })).toEqual({ kind: 'token', token: 'abcdefghijklmnop.7' });
    expect(apply(world, { authenticate: { ...authenticate, name: STRANGER } })).toBe('authFailed');
    apply(world, { authDisable: {} }, 'root');
    expect(apply(world, { authenticate })).toBe('authNotEnabled');
  });

  it('need nobody while authentication is off', () => {
    const world = new ApplyWorld();
    expect(apply(world, { authUserList: {} }, STRANGER)).toEqual({ kind: 'names', names: [] });
    expect(apply(world, { authDisable: {} })).toEqual(CHANGED);
    expect(apply(world, { authEnable: {} })).toBe('rootUserNotExist');
    expect(world.backend.get('auth', utf8Bytes('authEnabled'))).toBeUndefined();
  });
});
