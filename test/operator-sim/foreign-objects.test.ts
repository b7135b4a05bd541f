// Goal: Secrets and volumes of others that have a name or the labels of a cluster's are neither
// used, overwritten nor deleted. Method: a cluster is born in the model, and the planner is shown
// it with one object of somebody else. A failure means rights for a stranger, or their data lost.
import { expect, it } from 'vitest';
import { must } from '../../lib/base/assert.ts';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import type { EtcdClusterSpec } from '../../operator/api/etcd-cluster.ts';
import type { ObservedRequest } from '../../operator/model/cert-manager.ts';
import type { Observed } from '../../operator/model/observed.ts';
import type { PresentSecret } from '../../operator/model/secrets.ts';
import { plan } from '../../operator/reconcile/plan.ts';
import { settle } from './history.ts';
import { AUTH_SPEC } from './users.ts';
import { World } from './world.ts';

const AUTO_TLS: EtcdClusterSpec = { tls: { client: { auto: true } } };

function born(spec: EtcdClusterSpec): { readonly seen: Observed; readonly nowMs: number } {
  const world = new World({ replicas: 3, version: '3.7.0', ...spec }, new Prng(1));
  settle(world, []);
  return { seen: must(world.observe(0), 'the cluster is there'), nowMs: world.nowMs };
}

function foreign({ secrets }: Observed, name: string): PresentSecret {
  const secret = secrets.get(name);
  if (secret?.kind !== 'present') throw new Error(`${name} is missing`);
  return { ...secret, isOwn: false };
}

it("the password in a foreign Secret does not become that of the operator's user", () => {
  const { seen, nowMs } = born(AUTH_SPEC);
  const logins = new Map(seen.logins).set('main-operator-user', { kind: 'present', isOwn: false });
  const auth = { kind: 'known', isEnabled: false, accounts: new Map() } as const;
  const { actions, status } = plan({ ...seen, logins, auth }, nowMs);
  expect(actions).toEqual([]);
  expect(findCondition(status.conditions, 'Authenticated')?.reason).toBe('NameTaken');
});

it('a foreign authority signs nothing', () => {
  const { seen, nowMs } = born(AUTO_TLS);
  const secrets = new Map(seen.secrets)
    .set('main-client-ca', foreign(seen, 'main-client-ca'))
    .set('main-client-tls', { kind: 'missing' });
  const { actions, status } = plan({ ...seen, secrets }, nowMs);
  expect(actions).toEqual([]);
  expect(findCondition(status.conditions, 'Secured')?.reason).toBe('NameTaken');
});

it.each<[string, ObservedRequest, { cluster?: string }, string[]]>([
  ['a foreign Secret is left alone', { kind: 'missing' }, {}, []],
  ['a foreign Certificate is not used', { kind: 'present', isOwn: false, problem: '' }, {}, []],
  [
    'the Secret of an earlier Certificate of ours is used',
    { kind: 'missing' },
    { cluster: 'main' },
    ['applyCertificate', 'issueCertificate'],
  ],
])('with cert-manager, %s', (_what, request, label, kinds) => {
  const { seen, nowMs } = born(AUTO_TLS);
  const client = { certManager: { issuerRef: { name: 'issuer' } } };
  const tls = { ...seen.cluster.spec.tls, client };
  const cluster = { ...seen.cluster, spec: { ...seen.cluster.spec, tls } };
  const secrets = new Map(seen.secrets)
    .set('main-server-issued', { ...foreign(seen, 'main-server-tls'), ...label })
    .set('main-server-tls', { kind: 'missing' });
  const requests = new Map([['main-server-issued', request]]);
  const { actions } = plan({ ...seen, cluster, secrets, requests }, nowMs);
  expect(actions.map(({ kind }) => kind).filter((kind) => kind.endsWith('Certificate'))).toEqual(
    kinds,
  );
});

it.each(['my-copy', 'data-copy'])("%s, a copy of a member's claim, is never deleted", (name) => {
  const { seen, nowMs } = born({ storage: { retention: { whenDeleted: 'Delete' } } });
  const first = must(seen.claims[0], 'a member has a claim');
  const claims = [...seen.claims, { ...first, metadata: { ...first.metadata, name, uid: 'copy' } }];
  expect(plan({ ...seen, claims }, nowMs).actions).toEqual([]);
  const metadata = { ...seen.cluster.metadata, deletionTimestamp: '2027-01-01T00:00:00Z' };
  const { actions } = plan(
    { ...seen, cluster: { ...seen.cluster, metadata }, pods: [], claims },
    nowMs,
  );
  expect(actions).toMatchObject(seen.claims.map((claim) => ({ name: claim.metadata.name })));
});
