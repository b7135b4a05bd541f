// The console's banner names the disk when that is what is full, and the quota otherwise.

import { expect, it } from 'vitest';
import { storage } from '../../../console/member-notices.ts';

const member = (name, isDiskNearlyFull) => ({
  ...{ id: name, name, role: 'follower', clientUrls: [], alarms: [] },
  status: { version: '', sizeBytes: 10, quotaBytes: 1000, report: { isDiskNearlyFull } },
});

it.each([
  [true, [], /^warn A disk is nearly full .*on: a\. Free space on the volume/],
  [true, ['a'], /^bad Alarm NOSPACE.*on: a\. Free space on the volume[^;]*$/],
  [false, ['a'], /^bad Alarm NOSPACE.*--quota-backend-bytes/],
  [true, ['b'], /on: a\..*Now: b .*--quota-backend-bytes/],
])('with a full disk %s and alarms of %j', (isFull, ids, text) => {
  const alarms = ids.map((memberId) => ({ name: 'NOSPACE', memberId }));
  const notices = storage({ members: [member('a', isFull), member('b', false)], alarms });
  expect(notices.flatMap(Object.values).join(' ')).toMatch(text);
});
