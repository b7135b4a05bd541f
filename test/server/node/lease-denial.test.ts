// A lease whose keys change during the check of a user's rights is checked key by key. A failure
// means that the user's last denied range shows it the key of another.
import { expect, it } from 'vitest';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { RequestAccess } from '../../../server/apply/request-access.ts';
import { LeaseRights } from '../../../server/node/lease/lease-rights.ts';

it.each(['read', 'write'])("refuses to %s another user's lease, and reports no key", (right) => {
  const nothing = { covers: () => false };
  const rights = { isRoot: false, read: nothing, write: nothing };
  const lessor = {
    has: () => true,
    attachedTo: () => 1,
    // Its answer when the keys have changed.
    countOutside: () => [].values(),
    readPart: (_id, _part, keys) => void keys.push(utf8Bytes('/other/secret')),
  };
  const rules = new RequestAccess({ isEnabled: true, revision: 1, rightsOf: () => rights }, lessor);
  const seen: string[] = [];
  rules.onDenied = () => seen.push('a key');
  const leases = new LeaseRights({ lessor, rules, clock: { monotonicMs: () => 0 }, scheduler: {} });
  leases.check({ name: 'ada', revision: 1 }, [1n], right, (refusal) => seen.push(refusal.code));
  expect(seen).toEqual(['permissionDenied']);
});
