// Goal: ten times the crowd makes no single operation dearer. Method: each axis of a table is run
// at N and 10 N, and counts its work, such as records read or entries proposed. A failure means
// that a request, a timer or a change of role does work for each watcher, lease, version or user.
//
// To add an axis, give it a row in the file of its subject, or add a file to AXES. See the row fail
// on the code that had the fault.
import { expect, it } from 'vitest';
import type { Axis } from './axis.ts';
import { LEASE_AXES } from './leases.ts';
import { PROXY_AXES } from './proxy.ts';
import { USER_AXES } from './users.ts';
import { WATCHER_AXES } from './watchers.ts';

const AXES: readonly Axis[] = [...WATCHER_AXES, ...LEASE_AXES, ...USER_AXES, ...PROXY_AXES];

for (const { name, n, cost } of AXES) {
  it(name, async () => {
    const small = await cost(n);
    const large = await cost(10 * n);
    expect(small, 'the row counts something').toBeGreaterThan(0);
    expect(large, `${small} at ${n}, and ${large} at ${10 * n}`).toBeLessThanOrEqual(2 * small);
  });
}
