// A wildcard must not cover a name that its CA excludes. Debian's Go etcd is older than this rule
// of Go's, so the table of certificates cannot have these rows.
import { expect, it } from 'vitest';
import { refusalOf } from '../../../server/member/sockets/trial-handshake.ts';
import { type Made, makeCa, makeLeaf } from '../../support/certificates.ts';

const pemOf = (all: readonly Made[]): Buffer => Buffer.from(all.map(({ cert }) => cert).join(''));

function verdicts(chain: readonly [Made, ...Made[]], ...trusted: readonly Made[]) {
  const trial = { cert: pemOf(chain), key: Buffer.from(chain[0].key), ca: pemOf(trusted) };
  return Promise.all([refusalOf(trial, 'server'), refusalOf(trial, 'client')]);
}

const REFUSED = Array(2).fill(expect.stringMatching(/covers secret.etcd.test, which its CA/));
const ACCEPTED = [undefined, undefined];
const WILDCARD = { names: ['*.Etcd.test'] };
const EXCLUDING = { permitted: ['test'], excluded: ['other.test', 'SECRET.etcd.test'] };

it('refuses it under a root, under a sent CA, and beside a reissue without the exclusion', async () => {
  const [root, plain] = [makeCa(undefined, EXCLUDING), makeCa()];
  const [middle, reissue] = [makeCa(plain, EXCLUDING), makeCa(undefined, { reissues: root })];
  expect(await verdicts([makeLeaf(root, WILDCARD)], root)).toEqual(REFUSED);
  expect(await verdicts([makeLeaf(middle, WILDCARD), middle], plain)).toEqual(REFUSED);
  expect(await verdicts([makeLeaf(root, WILDCARD), reissue], root)).toEqual(REFUSED);
});

it.each([
  [{ excluded: ['a.secret.etcd.test', '.secret.etcd.test'] }],
  [{ permitted: ['etcd.test', 'secret.etcd.test'] }],
])('accepts it under %j', async (shape) => {
  const root = makeCa(undefined, shape);
  expect(await verdicts([makeLeaf(root, WILDCARD)], root)).toEqual(ACCEPTED);
});

it('ignores the exclusions of another trusted CA', async () => {
  const [root, other] = [makeCa(), makeCa(undefined, EXCLUDING)];
  expect(await verdicts([makeLeaf(root, WILDCARD)], other, root)).toEqual(ACCEPTED);
});
