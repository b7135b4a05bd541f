// Goal: no token and no clear password reaches the archive, and a replay does not miss them.
// Method: entries of every kind that carries a secret, as we and Go members write them. A failure
// means that reading a backup is enough to log in, or that a restore has other users.
import { expect, it } from 'vitest';
import { crc32c } from '../../../lib/base/crc32c.ts';
import { createRequest, encodeRequest } from '../../../lib/proto/gen/etcdserver.ts';
import { isMarked } from '../../../server/archive/entry-mark.ts';
import { redact } from '../../../server/archive/redact.ts';
import { Replay } from '../../../server/archive/replay.ts';
import type { Entry } from '../../../server/raft/types.ts';
import { backendOf } from '../../sim/base-shelf.ts';
import { StoreImage } from '../../sim/store-image.ts';
import { ArchiveWorld, commandOf, LEASES } from './archive-world.ts';

const header = { id: 7n, username: 'root', authRevision: 4 };
const user = (name: string, hashedPassword: string) =>
  ({ name, password: 'SECRET', hashedPassword, options: undefined }) as const;
const v2 = createRequest({ method: 'PUT', path: '/2/users/a', val: 'SECRET', prevValue: 'SECRET' });

const COMMANDS: readonly Uint8Array[] = [
  commandOf({ authUserAdd: user('root', btoa('hash')) }),
  commandOf({ authUserAdd: user('old', '') }),
  commandOf({ authUserGrantRole: { user: 'root', role: 'root' } }),
  commandOf({ authEnable: {} }),
  commandOf({ authenticate: { name: 'root', password: 'SECRET', simpleToken: 'SECRET' } }),
  commandOf({ header, authUserChangePassword: user('root', btoa('next')) }),
  // Without the header's user it is refused.
  commandOf({ authUserChangePassword: user('old', btoa('refused')) }),
  commandOf({ v2 }),
  encodeRequest(v2),
  encodeRequest(createRequest({ method: 'PUT', path: '/0/version', val: '3.5.0' })),
];
const ENTRIES = COMMANDS.map((data, i): Entry => ({ type: 0, term: 1, index: i + 1, data }));

it('keeps secrets out of the bucket', async () => {
  const world = await ArchiveWorld.start();
  for (const data of COMMANDS) world.commit(data);
  await world.round();
  const text = Buffer.concat([...world.bucket.files.values()]).toString('latin1');
  expect(text).toContain(btoa('next'));
  expect(text).not.toContain('SECRET');
  expect(await world.restore()).toBe(world.state);
});

it('changes nothing that a replay stores', () => {
  const [whole, redacted] = [ENTRIES, ENTRIES.map(redact)].map((entries) => {
    const backend = backendOf(new StoreImage());
    new Replay(backend).apply(entries, LEASES, Number.MAX_SAFE_INTEGER);
    return (['auth', 'authUsers', 'cluster'] as const).map((name) => backend.entries(name));
  });
  expect(redacted).toEqual(whole);
  expect(Buffer.concat(redacted?.flat(2) ?? []).toString()).toMatch(/next.*3\.5\.0/s);
});

it('still knows a login that a head of format 2 names with its token', () => {
  const login = ENTRIES[4] as Entry;
  const mark = { index: login.index, term: 1, crc: crc32c(0, login.data) };
  expect(isMarked(redact(login), mark)).toBe(true);
  expect(isMarked(redact(login), { ...mark, commandCrc: mark.crc })).toBe(false);
});
