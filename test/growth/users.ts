// The axes of users and roles.
import { expect } from 'vitest';
import { EMPTY_BYTES, utf8Bytes } from '../../lib/base/bytes.ts';
import { Passwords } from '../../server/identity/passwords.ts';
import { AuthWorld, permissionOf } from '../support/auth-harness.ts';
import { type Axis, Work } from './axis.ts';

export const USER_AXES: readonly Axis[] = [
  {
    name: 'permissions read for a user after a change of a role, by its users and permissions',
    n: 100,
    cost: (n) => {
      const world = new AuthWorld();
      const { store } = world;
      store.addRole('shared');
      for (let i = 0; i < n; i++) {
        world.addUser(`user${i}`, permissionOf('readWrite', `home${i}`));
        store.grantRole(`user${i}`, 'shared');
        store.grantPermission('shared', permissionOf('read', `inbox${i}`));
      }
      const work = new Work();
      for (const permission of store.permissionsOf('shared')) work.touches(permission, 'key');
      for (let i = 0; i < n; i++)
        expect(store.rightsOf(`user${i}`).read.covers(utf8Bytes('inbox0'), EMPTY_BYTES)).toBe(true);
      return work.count / n;
    },
  },
  {
    name: 'password checks, by the clients of one user that log in together',
    n: 500,
    cost: async (n) => {
      let checks = 0;
      const bcrypt = { compare: async () => ++checks > 0 };
      const passwords = new Passwords({ cost: 4, threadCount: 2 }, async () => bcrypt);
      const logIn = (_, i) =>
        new Promise((done) =>
          passwords.verify({ name: `${i}` }, { password: 'p', hash: 'h' }, done),
        );
      expect(await Promise.all(Array.from({ length: n }, logIn))).toEqual(Array(n).fill(true));
      return checks;
    },
  },
];
