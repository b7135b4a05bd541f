// Goal: an EtcdUser gets what its cluster can give, and takes nothing from others. Method: single
// decisions of the planner. A failure means a tenant that sees, or loses, the keys of another.
import { describe, expect, it } from 'vitest';
import type { EtcdClusterSpec } from '../../../operator/api/etcd-cluster.ts';
import { type EtcdUser, validateUser } from '../../../operator/api/etcd-user.ts';
import { overlap, permissionsOf } from '../../../operator/reconcile/users/permissions.ts';
import { judgeUser, planUser, unavailable } from '../../../operator/reconcile/users/plan.ts';
import { exampleCluster } from '../../support/cluster-examples.ts';

function userOf(name: string, rest: Partial<EtcdUser['spec']> = {}): EtcdUser {
  return {
    apiVersion: 'etcd-ts.io/v1alpha1',
    kind: 'EtcdUser',
    metadata: { name, namespace: 'db', uid: `uid-${name}`, finalizers: ['etcd-ts.io/user'] },
    spec: { clusterName: 'main', ...rest },
    status: { username: rest.username ?? name },
  };
}

const hex = (text: string): string => Buffer.from(text).toString('hex');

describe('permissions', () => {
  it('are ranges of bytes, and add up', () => {
    expect(
      permissionsOf([
        { prefix: '/a/', access: 'read' },
        { prefix: '/a/', access: 'write' },
        { prefix: '' },
        { key: 'k', access: 'read' },
      ]),
    ).toEqual([
      { key: hex('/a/'), end: hex('/a0'), access: 'readwrite' },
      { key: '00', end: '00', access: 'readwrite' },
      { key: hex('k'), end: '', access: 'read' },
    ]);
  });

  it.each([
    ['/a/', '/a/b/', true],
    ['/a/', '/b/', false],
    ['', '/b/', true],
  ])('of %j and %j overlap: %s', (a, b, isSo) => {
    const [one, other] = permissionsOf([{ prefix: a }, { prefix: b }]);
    if (one === undefined || other === undefined) throw new Error('one is missing');
    expect([overlap(one, other), overlap(other, one)]).toEqual([isSo, isSo]);
  });
});

describe('a user', () => {
  it.each<[EtcdClusterSpec, string]>([
    [
      { tls: { client: { auto: true } } },
      `kubectl patch etcdcluster main -n db --type merge -p '{"spec":{"auth":{"enabled":true}}}'`,
    ],
    [
      { tls: { client: { auto: true, ignoreCommonName: true } } },
      `kubectl create secret generic main-root-password -n db --from-literal=password="$(openssl rand -hex 16)"; kubectl patch etcdcluster main -n db --type merge -p '{"spec":{"auth":{"enabled":true,"rootSecretRef":{"name":"main-root-password"}}}}'`,
    ],
  ])('gets nothing but a command from the cluster %j', (spec, command) => {
    const cluster = { spec, metadata: { name: 'main', namespace: 'db' } };
    const step = judgeUser({ user: userOf('a'), cluster, all: [] }, 0);
    expect(step?.acts).toEqual([]);
    expect(step?.status.conditions[0].message.split('run: ')[1]).toBe(command);
  });

  it('that is new waits until authentication is known to be on', () => {
    const condition = { type: 'Authenticated', status: 'Unknown', reason: 'NoContact' };
    const cluster = {
      ...exampleCluster({ tls: { client: { auto: true } }, auth: { enabled: true } }),
      status: { conditions: [condition] },
    };
    const user = { ...userOf('a'), status: {} };
    expect(judgeUser({ user, cluster, all: [user] }, 0)?.acts).toEqual([]);
  });

  it('loses a permission although its Secret is that of somebody else', () => {
    const user = userOf('a');
    const account = { roles: ['a'], permissions: permissionsOf([{ key: 'k' }]) };
    const seen = { user, cluster: exampleCluster({}), all: [user], account };
    const { acts } = planUser({ ...seen, secret: { kind: 'present', isOwn: false } }, 0);
    expect(acts).toMatchObject([{ change: { call: 'roleRevoke' } }]);
  });

  it('is never root, nor that of the operator', () => {
    for (const username of ['root', 'etcd-ts-operator']) {
      expect(validateUser(userOf('x', { username }))).toHaveLength(1);
    }
  });

  it('is that of one EtcdUser: who has it keeps it', () => {
    const cluster = exampleCluster({ auth: { enabled: true, rootSecretRef: { name: 'root' } } });
    const [holder, other] = [userOf('b'), { ...userOf('a', { username: 'b' }), status: {} }];
    const step = judgeUser({ user: other, cluster, all: [other, holder] }, 0);
    expect(step?.acts).toEqual([]);
    expect(step?.status.conditions?.[0]).toMatchObject({
      reason: 'UsernameTaken',
      message: 'b is the user of EtcdUser b',
    });
  });

  it('deletes nothing in etcd when it never got past a Secret of somebody else', () => {
    const cluster = exampleCluster({});
    const fresh = {
      ...userOf('a', { permissions: [{ prefix: '/' }], whenDeleted: 'Delete' }),
      status: {},
    };
    const secret = { kind: 'present', isOwn: false } as const;
    const { status } = planUser({ user: fresh, cluster, all: [fresh], secret, account: {} }, 0);
    expect(status.conditions?.[0]?.reason).toBe('SecretTaken');
    const user = { ...fresh, status, metadata: { ...fresh.metadata, deletionTimestamp: 'now' } };
    const step = judgeUser({ user, cluster, all: [user] }, 0);
    expect(step?.acts.map(({ kind }) => kind)).toEqual(['removeUserFinalizer']);
  });

  it('says so when the password of its Secret is unusable', () => {
    const user = userOf('a');
    const secret = { kind: 'present', isOwn: true, hasPassword: true, passwordProblem: 'too long' };
    const account = { roles: ['a'], permissions: [] };
    const step = planUser(
      { user, all: [user], secret: { ...secret, extras: { absent: [] } }, account },
      0,
    );
    expect(step.acts).toEqual([]);
    expect(step.status.conditions?.[0]?.reason).toBe('SecretInvalid');
  });

  it('that is deleted takes along its own keys, not those that another may see', () => {
    const gone = userOf('a', {
      permissions: [{ prefix: '/own/' }, { prefix: '/shared/' }, { key: 'k', access: 'read' }],
      whenDeleted: 'Delete',
    });
    const user = { ...gone, metadata: { ...gone.metadata, deletionTimestamp: 'now' } };
    const other = userOf('b', { permissions: [{ prefix: '/shared/b/', access: 'read' }] });
    const step = judgeUser({ user, cluster: exampleCluster({}), all: [user, other] }, 0);
    const said = step?.acts.map(({ event }) => event.message);
    expect(said).toEqual([
      'user a: deleted',
      'role a: deleted',
      'role etcd-ts.io/user/a: deleted',
      'deleted "/own/" to "/own0"',
      'user a: any certificate with this name is void',
      'the user a is gone from the cluster',
    ]);
  });
});

describe('the condition of a ready user', () => {
  const conditions = [{ type: 'Ready', status: 'True', reason: 'UserReady' }];
  const user = { ...userOf('a'), status: { username: 'a', conditions } };

  it.each([
    ['Unknown', 'NoContact', 5_000, undefined],
    ['Unknown', 'NoContact', 30_000, 'Unknown'],
    ['Unknown', 'ScaledToZero', 0, 'False'],
    ['False', 'LoginRefused', 0, 'False'],
  ])('with Authenticated=%s %s for %i ms turns %s', (status, reason, nowMs, turned) => {
    const lastTransitionTime = new Date(0).toISOString();
    const cluster = {
      ...exampleCluster({ auth: { enabled: true, rootSecretRef: { name: 'root' } } }),
      status: { conditions: [{ type: 'Authenticated', status, reason, lastTransitionTime }] },
    };
    const step = judgeUser({ user, cluster, all: [user] }, nowMs);
    expect(step?.status.conditions[0].status).toBe(turned);
  });

  it('turns Unknown if its own read fails, and False if a change fails', () => {
    const failed = (of, isUnread) => unavailable(of, { message: 'timeout', isUnread }, 0);
    const secret = { kind: 'unknown', message: 'timeout' };
    const statuses = [
      failed(user, true),
      planUser({ user, all: [user], secret }, 0).status,
      failed(user, false),
      failed(userOf('new'), true),
    ];
    expect(statuses.map((each) => each.conditions[0].status).join()).toBe(
      'Unknown,Unknown,False,False',
    );
  });
});
