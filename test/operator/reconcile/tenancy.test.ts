// The operator's decisions about limits, quotas and the audit log.

import { expect, it } from 'vitest';
import { parseYaml } from '../../../lib/yaml/yaml.ts';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import { validateUser } from '../../../operator/api/etcd-user.ts';
import { planTenancy, releaseQuotas } from '../../../operator/reconcile/users/tenancy.ts';
import { tenancyEnv } from '../../../operator/specs/tenancy.ts';
import { AuditPolicy } from '../../../server/rpc/audit/audit-policy.ts';

const NO_LIMITS = { requestsPerSecond: 0, bytesPerSecond: 0, watchers: 0, leases: 0 };
const RECORDED = { quotas: [{ prefix: '/a/' }] };
const userOf = (spec, status = {}, metadata = {}) => ({
  metadata: { name: 'ada', ...metadata },
  spec: { clusterName: 'main', permissions: [{ prefix: '/a/' }], ...spec },
  status,
});
const plan = (user, quotas = {}, others = []) =>
  planTenancy({
    user,
    all: [user, ...others],
    account: { tenancy: { limits: NO_LIMITS, quotas: new Map(Object.entries(quotas)), usage: {} } },
  });

it('records a prefix before it sets the quota, and forgets it after removing the quota', () => {
  const spec = { quotas: [{ prefix: '/a/', maxBytes: '1Ki' }] };
  const set = {
    '/a/': { maxBytes: 1024, maxKeys: 0, usedBytes: 5, usedKeys: 1 },
    '/manual/': { maxKeys: 1 },
  };
  expect(plan(userOf(spec))).toMatchObject({ calls: [], status: RECORDED, isRecorded: false });
  expect(plan(userOf(spec, RECORDED)).calls).toMatchObject([{ quota: { maxBytes: 1024 } }]);
  expect(plan(userOf(spec, RECORDED), set)).toMatchObject({
    calls: [],
    status: { quotas: [{ usedBytes: 5 }] },
  });
  expect(plan(userOf({}, RECORDED), set)).toMatchObject({
    calls: [{ quota: { maxBytes: 0 } }],
    status: RECORDED,
  });
  expect(plan(userOf({}, RECORDED)).status.quotas).toEqual([]);
});

it('applies the lowest quota of a shared prefix, and the remaining one after a deletion', () => {
  const [low, high] = [1, 9].map((maxKeys) =>
    userOf({ quotas: [{ prefix: '/a/', maxKeys }] }, RECORDED),
  );
  expect(plan(high, {}, [low]).calls).toMatchObject([{ quota: { maxKeys: 1 } }]);
  const user = userOf(low.spec, RECORDED, { deletionTimestamp: 'now' });
  expect(releaseQuotas({ user, all: [user, high] })).toMatchObject([{ quota: { maxKeys: 9 } }]);
});

it.each([{ prefix: '/b/', maxKeys: 1 }, { prefix: '/a/' }, { prefix: '/a/', maxBytes: '0' }])(
  'refuses the quota %j',
  (quota) => {
    expect(validateUser(userOf({ quotas: [quota] }))).toHaveLength(1);
  },
);

it('passes an audit policy that Kubernetes does not expand', () => {
  const [, , { value }] = tenancyEnv({
    spec: resolveSpec({ audit: { enabled: true, rules: [{ users: ['$(HOME)'] }] } }),
  });
  expect(value).not.toContain('$');
  expect(new AuditPolicy(parseYaml(value)).selects('$(HOME)', { kind: 'read', ranges: [] })).toBe(
    true,
  );
});

it('passes every field of spec.audit as a member reads it', () => {
  const users = ['010', 'true', 'null', 'a: #b', '"\\', '监控'];
  const rules = [
    { users, log: false },
    { kinds: ['read'], prefixes: ['/a'], log: true },
  ];
  const [, , { value }] = tenancyEnv({
    spec: resolveSpec({ audit: { enabled: true, whenFull: 'refuse', rules } }),
  });
  const policy = new AuditPolicy(parseYaml(value));
  const read = { kind: 'read', ranges: [{ key: Buffer.from('/a') }] };
  expect([...users, 'ada'].filter((user) => policy.selects(user, read))).toEqual(['ada']);
  expect(policy.whenFull).toBe('refuse');
});
