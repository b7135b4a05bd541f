// Goal: users and roles are stored as etcd stores them, and read whatever bytes there are. Method:
// random records, the generated codec as a second opinion. A failure means members whose stores
// differ, or users that are gone after a takeover.
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import * as generated from '../../../lib/proto/gen/auth.ts';
import {
  AuthRecordError,
  decodeRole,
  decodeUser,
  encodeRole,
  encodeUser,
  type Role,
  type User,
} from '../../../server/auth/auth-record.ts';

const name = fc.string({ unit: 'grapheme', maxLength: 200 });
const bytes = fc.uint8Array({ maxLength: 300 });

const user: fc.Arbitrary<User> = fc.record({
  name,
  password: bytes,
  roles: fc.array(name, { maxLength: 5 }),
  options: fc.option(fc.record({ noPassword: fc.boolean() }), { nil: undefined }),
});

const role: fc.Arbitrary<Role> = fc.record({
  name,
  permissions: fc.array(fc.record({ permType: fc.nat(200), key: bytes, rangeEnd: bytes }), {
    maxLength: 5,
  }),
});

describe('stored users and roles', () => {
  it('have the bytes of the generated codec', () => {
    fc.assert(
      fc.property(user, (one) => {
        const stored = encodeUser(one);
        expect(stored).toEqual(
          new Uint8Array(generated.encodeUser({ ...one, name: utf8Bytes(one.name) })),
        );
        expect(decodeUser(stored)).toEqual(one);
      }),
    );
    fc.assert(
      fc.property(role, (one) => {
        const stored = encodeRole(one);
        const keyPermission = one.permissions;
        expect(stored).toEqual(
          new Uint8Array(generated.encodeRole({ name: utf8Bytes(one.name), keyPermission })),
        );
        expect(decodeRole(stored)).toEqual(one);
      }),
    );
  });

  it('are read or refused, whatever the bytes', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 40 }), (stored) => {
        for (const decode of [decodeUser, decodeRole]) {
          try {
            decode(stored);
          } catch (error) {
            expect(error).toBeInstanceOf(AuthRecordError);
          }
        }
      }),
    );
  });
});
