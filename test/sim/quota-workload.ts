// An administrator who sets, changes and removes quotas on nested prefixes of the clients' keys.

import { encodeTenantChange } from '../../lib/proto/gen/tenants.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import type { Clients } from './client.ts';
import { bytesOf } from './kv-workload.ts';
import { pick } from './scenario.ts';

const PREFIXES = ['key', 'key0', 'key00', 'key001', 'key01', 'key02'];

export function startQuotas(clients: Clients): void {
  const { world, prng } = clients;
  world.queue.after(prng.below(2_000_000), () => {
    if (clients.isStopped) return;
    const maxKeys = prng.chance(0.5) ? prng.between(1, world.scenario.keys) : 0;
    const maxBytes = prng.chance(0.5) ? prng.between(1, 10 * world.scenario.keys) : 0;
    const quota = { prefix: bytesOf(pick(prng, PREFIXES)), maxKeys, maxBytes };
    const raw = encodeTenantChange({ limits: undefined, quota });
    clients.write('quota', clients.anyMachine(), PayloadField.tenantChange, raw, () =>
      startQuotas(clients),
    );
  });
}
