// Goal: the keys of a lease travel between members in etcd's bytes, a slice per turn. Method:
// compare with the generated code, count turns. A failure means a stall, or a wrong answer.

import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { encodeLeaseInternalResponse } from '../../../../lib/proto/gen/lease.ts';
import { createResponseHeader } from '../../../../lib/proto/gen/rpc.ts';
import { DecodeError } from '../../../../lib/proto/reader.ts';
import {
  decodeLeaseTimes,
  encodeLeaseTimes,
  LEASE_KEYS_PER_TURN,
} from '../../../../server/cluster/transport/lease-times.ts';

async function turnsOf(work: Promise<unknown>): Promise<number> {
  let turns = 0;
  while ((await Promise.race([work, nextTurn('turn')])) === 'turn') turns++;
  return turns;
}

it.each([0, 4])('writes and reads %i full slices of keys in as many turns', async (slices) => {
  const keys = Array.from({ length: slices * LEASE_KEYS_PER_TURN + 1 }, (_, i) =>
    Buffer.from(`${i}`),
  );
  const times = { id: -7n, ttl: 5, grantedTtl: 9, keys };
  const bytes = encodeLeaseInternalResponse({
    leaseTimeToLiveResponse: { header: createResponseHeader(), ...times },
  });
  expect(await turnsOf(encodeLeaseTimes(times))).toBeGreaterThanOrEqual(slices - 1);
  expect(await turnsOf(decodeLeaseTimes(bytes))).toBeGreaterThanOrEqual(slices - 1);
  for (const one of [times, await decodeLeaseTimes(bytes)]) {
    expect(one && Buffer.compare(await encodeLeaseTimes(one), bytes)).toBe(0);
  }
  await expect(decodeLeaseTimes(bytes.subarray(0, -1))).rejects.toThrow(DecodeError);
  expect(await decodeLeaseTimes(new Uint8Array(0))).toBeUndefined();
});
