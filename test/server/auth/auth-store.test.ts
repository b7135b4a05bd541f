// Goal: users, roles and permissions change as in etcd, with its errors in its order, its revisions
// and its stored bytes. Method: a store over a backend in memory. A failure means a member whose
// users differ from the others', or somebody locked out.
import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { type EtcdErrorCode, isEtcdError } from '../../../lib/base/errors.ts';
import { AuthStore } from '../../../server/auth/auth-store.ts';
import { AuthWorld, NO_PASSWORD, permissionOf, ToldTokens } from '../../support/auth-harness.ts';

function codeOf(run: () => unknown): EtcdErrorCode | undefined {
  try {
    run();
    return undefined;
  } catch (error) {
    if (isEtcdError(error)) return error.code;
    throw error;
  }
}

describe('an auth store', () => {
  it('is at revision 1 when it is new, and stays where it was after a restart', () => {
    const { backend, store } = new AuthWorld();
    expect(store.revision).toBe(1);
    expect(backend.get('auth', utf8Bytes('authRevision'))).toEqual(
      Uint8Array.of(0, 0, 0, 0, 0, 0, 0, 1),
    );
    store.addUser('a', NO_PASSWORD, undefined);
    expect(new AuthStore(backend, new ToldTokens()).revision).toBe(2);
  });

  it('moves its revision by one with each change, and with nothing else', () => {
    const { store } = new AuthWorld();
    const moves = (run: () => unknown): number => {
      const before = store.revision;
      codeOf(run);
      return store.revision - before;
    };
    expect(moves(() => store.addUser('root', NO_PASSWORD, undefined))).toBe(1);
    expect(moves(() => store.addUser('root', NO_PASSWORD, undefined))).toBe(0);
    expect(moves(() => store.grantRole('root', 'root'))).toBe(1);
    expect(moves(() => store.grantRole('root', 'root'))).toBe(0);
    expect(moves(() => store.addRole('r'))).toBe(1);
    expect(moves(() => store.grantPermission('r', permissionOf('read', 'a')))).toBe(1);
    // The same again.
    expect(moves(() => store.grantPermission('r', permissionOf('read', 'a')))).toBe(1);
    expect(moves(() => store.enable())).toBe(0);
    expect(moves(() => store.authenticate('root', 'x', 1))).toBe(0);
    expect(moves(() => store.grantRole('root', 'r'))).toBe(1);
    expect(moves(() => store.changePassword('root', NO_PASSWORD))).toBe(1);
    expect(moves(() => store.revokePermission('r', permissionOf('read', 'b')))).toBe(0);
    expect(moves(() => store.revokePermission('r', permissionOf('read', 'a')))).toBe(1);
    expect(moves(() => store.deleteRole('r'))).toBe(1);
    expect(moves(() => store.disable())).toBe(1);
    expect(moves(() => store.disable())).toBe(0);
    expect(moves(() => store.revokeRole('root', 'root'))).toBe(1);
    expect(moves(() => store.deleteUser('root'))).toBe(1);
  });

  it('is enabled only with a user root that has the role root', () => {
    const { store, tokens } = new AuthWorld();
    expect(codeOf(() => store.enable())).toBe('rootUserNotExist');
    store.addUser('root', NO_PASSWORD, undefined);
    expect(codeOf(() => store.enable())).toBe('rootRoleNotExist');
    // No such role has to exist.
    store.grantRole('root', 'root');
    store.enable();
    store.enable();
    expect(store.isEnabled).toBe(true);
    expect(tokens.told).toEqual(['enable']);
  });

  it('keeps its root while it is enabled', () => {
    const world = new AuthWorld();
    const { store } = world;
    world.enable();
    store.addRole('root');
    expect(codeOf(() => store.deleteUser('root'))).toBe('invalidAuthMgmt');
    expect(codeOf(() => store.deleteRole('root'))).toBe('invalidAuthMgmt');
    expect(codeOf(() => store.revokeRole('root', 'root'))).toBe('invalidAuthMgmt');
    store.disable();
    store.revokeRole('root', 'root');
    store.deleteRole('root');
    store.deleteUser('root');
    expect(store.userNames()).toEqual([]);
  });

  it('refuses what there is not, or is already', () => {
    const { store } = new AuthWorld();
    expect(codeOf(() => store.addUser('', NO_PASSWORD, undefined))).toBe('userEmpty');
    expect(codeOf(() => store.deleteUser('a'))).toBe('userNotFound');
    expect(codeOf(() => store.changePassword('a', NO_PASSWORD))).toBe('userNotFound');
    expect(codeOf(() => store.grantRole('a', 'r'))).toBe('userNotFound');
    expect(codeOf(() => store.revokeRole('a', 'r'))).toBe('userNotFound');
    expect(codeOf(() => store.rolesOf('a'))).toBe('userNotFound');
    store.addUser('a', NO_PASSWORD, undefined);
    expect(codeOf(() => store.addUser('a', NO_PASSWORD, undefined))).toBe('userAlreadyExist');
    expect(codeOf(() => store.grantRole('a', 'r'))).toBe('roleNotFound');
    expect(codeOf(() => store.revokeRole('a', 'r'))).toBe('roleNotGranted');
    expect(codeOf(() => store.addRole(''))).toBe('roleEmpty');
    expect(codeOf(() => store.deleteRole('r'))).toBe('roleNotFound');
    expect(codeOf(() => store.permissionsOf('r'))).toBe('roleNotFound');
    expect(codeOf(() => store.permissionsOf('root'))).toBe('roleNotFound');
    expect(codeOf(() => store.grantPermission('r', undefined))).toBe('permissionNotGiven');
    expect(codeOf(() => store.grantPermission('r', permissionOf('read', '')))).toBe(
      'invalidAuthMgmt',
    );
    expect(codeOf(() => store.grantPermission('r', permissionOf('read', 'b', 'b')))).toBe(
      'invalidAuthMgmt',
    );
    expect(codeOf(() => store.grantPermission('r', permissionOf('read', 'b')))).toBe(
      'roleNotFound',
    );
    store.addRole('r');
    expect(codeOf(() => store.addRole('r'))).toBe('roleAlreadyExist');
    const range = permissionOf('read', 'a', 'c');
    store.grantPermission('r', range);
    // Part of a range is not taken out of it.
    expect(codeOf(() => store.revokePermission('r', permissionOf('read', 'a')))).toBe(
      'permissionNotGranted',
    );
    store.revokePermission('r', range);
    expect(store.permissionsOf('r')).toEqual([]);
  });

  it('lists users, roles and permissions in the order of their bytes', () => {
    const { store } = new AuthWorld();
    // In UTF-16 the last two are the other way round.
    const names = ['B', 'a', '\uff5e', '\u{1f600}'];
    for (const name of [...names].reverse()) {
      store.addUser(name, NO_PASSWORD, undefined);
      store.addRole(name);
      store.grantRole('\u{1f600}', name);
    }
    expect(store.userNames()).toEqual(names);
    expect(store.roleNames()).toEqual(names);
    expect(store.rolesOf('\u{1f600}')).toEqual(names);
  });

  it('takes a deleted role from everybody who had it', () => {
    const world = new AuthWorld();
    const { store, access } = world;
    world.enable();
    world.addUser('a', permissionOf('read', 'k'));
    store.addUser('b', NO_PASSWORD, undefined);
    store.grantRole('b', 'a');
    const key = utf8Bytes('k');
    const none = utf8Bytes('');
    const asB = (): EtcdErrorCode | undefined =>
      codeOf(() => access.checkRead({ name: 'b', revision: store.revision }, key, none));
    expect(asB()).toBeUndefined();
    store.deleteRole('a');
    expect(store.rolesOf('a')).toEqual([]);
    expect(asB()).toBe('permissionDenied');
    // A new role of that name is another one.
    store.addRole('a');
    store.grantPermission('a', permissionOf('read', 'k'));
    expect(asB()).toBe('permissionDenied');
  });

  it('knows a role root that may everything', () => {
    const { store } = new AuthWorld();
    store.addRole('root');
    store.grantPermission('root', permissionOf('read', 'a'));
    expect(store.permissionsOf('root')).toEqual([permissionOf('readWrite', '', '\0')]);
  });

  it('stores hashes as they come, and tells tokens of users that changed', () => {
    const world = new AuthWorld();
    const { store, tokens } = world;
    const hashedPassword = btoa('$2a$04$hash');
    store.addUser('a', { password: '', hashedPassword }, undefined);
    store.addUser('cert', { password: '', hashedPassword }, { noPassword: true });
    expect(codeOf(() => store.passwordOf('a'))).toBe('authNotEnabled');
    expect(codeOf(() => store.authenticate('a', 'x', 1))).toBe('authNotEnabled');
    world.enable();
    expect(store.passwordOf('a')).toEqual({ hash: '$2a$04$hash', revision: store.revision });
    expect(codeOf(() => store.passwordOf('nobody'))).toBe('authFailed');
    expect(codeOf(() => store.passwordOf('cert'))).toBe('noPasswordUser');
    expect(codeOf(() => store.authenticate('cert', 'x', 1))).toBe('authFailed');
    expect(store.authenticate('a', 'abc', 7)).toBe('abc.7');
    // No password is stored for a user that has none, but its tokens go.
    store.changePassword('cert', { password: '', hashedPassword });
    expect(codeOf(() => store.passwordOf('cert'))).toBe('noPasswordUser');
    store.deleteUser('a');
    store.disable();
    expect(tokens.told).toEqual(['enable', 'assign a', 'drop cert', 'drop a', 'disable']);
    const bad = { password: '', hashedPassword: 'no base64' };
    expect(codeOf(() => store.addUser('b', bad, undefined))).toBe('noPasswordUser');
  });

  it('starts over from a store that was replaced', () => {
    const world = new AuthWorld();
    world.enable();
    world.addUser('a', permissionOf('write', 'k'));
    const other = new AuthWorld();
    other.store.addUser('old', NO_PASSWORD, undefined);
    expect(other.store.rightsOf('old')?.isRoot).toBe(false);
    for (const bucket of ['auth', 'authUsers', 'authRoles'] as const) {
      for (const [key] of other.backend.entries(bucket)) other.backend.delete(bucket, key);
      for (const [key, value] of world.backend.entries(bucket)) {
        other.backend.put(bucket, key, value);
      }
    }
    other.store.restore();
    expect(other.store.isEnabled).toBe(true);
    expect(other.store.revision).toBe(world.store.revision);
    expect(other.store.rightsOf('old')).toBeUndefined();
    expect(other.store.rightsOf('a')?.write.covers(utf8Bytes('k'), utf8Bytes(''))).toBe(true);
    expect(other.tokens.told).toEqual(['enable']);
  });
});

describe('a large role', () => {
  it('gives its users each change at once, beside their own permissions', () => {
    const world = new AuthWorld();
    const { store } = world;
    world.addUser('ann', permissionOf('readWrite', 'a', 'b'));
    store.addRole('large');
    for (let i = 0; i < 50; i++) store.grantPermission('large', permissionOf('write', `k${i}`));
    store.grantRole('ann', 'large');
    const may = (key: string, end = ''): boolean[] => {
      const { read, write } = store.rightsOf('ann');
      return [read, write].map((ranges) => ranges.covers(utf8Bytes(key), utf8Bytes(end)));
    };
    expect([may('k7'), may('a', 'c')]).toEqual([
      [false, true],
      [false, false],
    ]);
    store.grantPermission('large', permissionOf('read', 'b', 'c'));
    store.revokePermission('large', permissionOf('write', 'k7'));
    expect([may('k7'), may('a', 'c')]).toEqual([
      [false, false],
      [true, false],
    ]);
    store.deleteRole('large');
    expect([may('k8'), may('a', 'b')]).toEqual([
      [false, false],
      [true, true],
    ]);
  });
});
