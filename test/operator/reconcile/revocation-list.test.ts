// Goal: no member is swapped to a Go etcd that cannot read its revocation list. Method: a simulated
// cluster at rest, with another image in its spec. A failure means members that refuse every
// client.

import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { findCondition } from '../../../operator/api/conditions.ts';
import { plan } from '../../../operator/reconcile/plan.ts';
import { settle } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';

it.each([
  ['coreos/etcd', ['list'], true],
  ['coreos/etcd', ['another'], false],
  ['mirror/etcd-ts', ['list'], false],
])('a change to %s with PEM under %j waits: %j', (repository, pemLists, waits) => {
  const client = { auto: true, crlSecretRef: { name: 'pki', key: 'list' } };
  const world = new World({ replicas: 1, tls: { client } }, new Prng(1));
  settle(world, []);
  const seen = structuredClone(world.observe(0));
  seen.cluster.spec.image = { repository };
  const secrets = new Map(seen.secrets).set('pki', { kind: 'present', pemLists });
  const { status } = plan({ ...seen, secrets }, world.nowMs);
  const { reason, message } = findCondition(status.conditions, 'Progressing');
  expect([reason === 'SecretInvalid', message.includes('-outform DER')]).toEqual([waits, waits]);
});
