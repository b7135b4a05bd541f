// Goal: users and roles are stored as etcd stores them, and read whatever bytes there are. Method:
// worked examples and random records. A failure means members whose stores differ, or users that
// are gone after a takeover.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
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
  it('have the bytes of authpb.User and authpb.Role', () => {
    const options = { noPassword: false };
    const stored = encodeUser({ name: 'a', password: utf8Bytes('p'), roles: ['r', ''], options });
    expect(Buffer.from(stored).toString('hex')).toBe('0a01611201701a01721a002200');
    const permissions = [{ permType: 1, key: utf8Bytes('a'), rangeEnd: utf8Bytes('b') }];
    expect(Buffer.from(encodeRole({ name: 'r', permissions })).toString('hex')).toBe(
      '0a0172120808011201611a0162',
    );
  });

  it('are read back', async () => {
    await fc.assert(
      fc.property(user, (one) => void expect(decodeUser(encodeUser(one))).toEqual(one)),
    );
    await fc.assert(
      fc.property(role, (one) => void expect(decodeRole(encodeRole(one))).toEqual(one)),
    );
  });

  it('may name a role that is not UTF-8', () => {
    expect(decodeUser(new Uint8Array([0x1a, 0x01, 0xff])).roles).toEqual(['\ufffd']);
  });

  it('are read or refused, whatever the bytes', async () => {
    await fc.assert(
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
