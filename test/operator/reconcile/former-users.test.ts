// Goal: earlier data serves no user whose EtcdUser is gone, and a mark alone ends no JWT.
// Method: single decisions of the planner. A failure means a revoked password that works again, or
// programs that lose their tokens in an upgrade of the operator.
import { expect, it } from 'vitest';
import { USER_FINALIZER } from '../../../operator/api/etcd-user.ts';
import {
  ANNOTATION_ADOPTED_FROM,
  LABEL_CLUSTER_UID,
  LABEL_ROLE,
} from '../../../operator/api/labels.ts';
import { changeUsernames, entryOf } from '../../../operator/api/usernames.ts';
import { wantedExtras } from '../../../operator/reconcile/users/extra-keys.ts';
import { removeFormerUsers } from '../../../operator/reconcile/users/former-users.ts';
import { planUser } from '../../../operator/reconcile/users/plan.ts';

const AUTH = { auth: { enabled: true, rootSecretRef: { name: 'root' } } };
const RESTORE = { bootstrap: { restore: { backupName: 'last' } } };
const MARKED = { kind: 'known', names: ['ada', 'bob'] };
const ADA = { metadata: { name: 'ada' }, spec: { permissions: [{ prefix: '/a' }] } };
const REFUSED = { kind: 'refused', message: 'permission denied' };
const ADOPTED = {
  metadata: {
    labels: { [LABEL_CLUSTER_UID]: 'u' },
    annotations: { [ANNOTATION_ADOPTED_FROM]: 'old' },
  },
};

function stepOf(spec, seen = {}) {
  const cluster = { metadata: { name: 'main', uid: 'u' }, spec };
  const observed = {
    cluster,
    pods: [],
    claims: [],
    secrets: new Map(),
    logins: new Map(),
    users: [ADA],
    markedUsers: MARKED,
    ...seen,
  };
  return removeFormerUsers({ cluster, observed });
}

it.each([
  ['a backup', RESTORE, {}],
  ['adopted volumes', {}, { claims: [ADOPTED] }],
])('removes a user without an EtcdUser from %s, and its mark last', (_name, spec, seen) => {
  expect(stepOf(spec, seen).actions.map(({ change }) => change)).toEqual([
    { call: 'userDelete', user: 'bob' },
    { call: 'roleDelete', role: 'bob' },
    { call: 'roleDelete', role: 'etcd-ts.io/user/bob' },
  ]);
});

/** The first user that is deleted, or else the new record. */
function withRecord(record: string, names) {
  const authority = { kind: 'present', isOwn: true, usernames: record.split(' ') };
  const secrets = new Map([['main-client-ca', authority]]);
  const step = stepOf(RESTORE, { secrets, markedUsers: { kind: 'known', names } });
  const [action] = step?.actions ?? [];
  return action?.change?.user ?? (action && changeUsernames(authority.usernames, action).join(' '));
}

const [FIRST, SECOND, THIRD] = ['ada', 'ada~2', 'ada~3'].map((name) => entryOf(ADA, name));

it.each([
  ['removes a user that has not returned yet', `${FIRST} bob*1f`, ['ada', 'bob'], 'bob'],
  ['leaves the name of such a user in the record', `${FIRST} bob~2*1f`, ['ada'], undefined],
  ['keeps the name of one that returns with other permissions', 'ada*1f', ['ada'], FIRST],
  ['keeps one with a suffix that was applied again', SECOND, ['ada~2'], undefined],
  ['removes its predecessor from an older backup', SECOND, ['ada'], 'ada'],
  ['removes a deleted one although a new one has its name', 'ada~2#9', ['ada'], 'ada'],
  ['learns a suffix from a backup', 'bob~2', ['ada~3'], `bob~2 ${THIRD}`],
])('%s', (_name, record, names, expected) => {
  expect(withRecord(record, names)).toBe(expected);
});

it('waits for the record of usernames', () => {
  const secrets = new Map([['main-client-ca', { kind: 'unknown', message: 'timeout' }]]);
  const step = stepOf({ ...RESTORE, ...AUTH, tls: { client: { auto: true } } }, { secrets });
  expect([step.actions, step.message]).toEqual([[], 'reading the Secret main-client-ca']);
});

it('leaves a new cluster alone, and one that serves but has lost its status', () => {
  const pods = [{ metadata: { labels: { [LABEL_ROLE]: 'voter' } } }];
  expect([stepOf(AUTH), stepOf(RESTORE, { pods })]).toEqual([undefined, undefined]);
});

it.each([
  [AUTH, { kind: 'unknown', message: 'deadline exceeded' }, 'Creating'],
  [AUTH, REFUSED, 'LoginRefused'],
  [{}, REFUSED, undefined],
])('with %j and users that are %j, waits as %s', (spec, markedUsers, reason) => {
  expect(stepOf({ ...RESTORE, ...spec }, { markedUsers })?.reason).toBe(reason);
});

it.each([
  [[], true, ['roleAdd'], 'UserReady'],
  [['--auth-token=jwt,priv-key=/key'], true, [], 'UserReady'],
  [['--auth-token=jwt,priv-key=/key'], false, ['roleAdd', 'userPassword'], 'UserPending'],
])('an unmarked user under %j that is let in (%s) gets %j', (extraArgs, isLetIn, calls, reason) => {
  const cluster = { metadata: { name: 'main' }, spec: { ...AUTH, options: { extraArgs } } };
  const user = {
    metadata: { name: 'ada', finalizers: [USER_FINALIZER] },
    spec: { clusterName: 'main' },
    status: { username: 'ada' },
  };
  const account = { roles: ['ada'], permissions: [], isLetIn, isMarked: false };
  const extras = { ...wantedExtras(user, cluster), absent: [] };
  const secret = { kind: 'present', isOwn: true, username: 'ada', hasPassword: true, extras };
  const { acts, status } = planUser({ cluster, user, all: [user], secret, account }, 0);
  expect(acts.map(({ change }) => change?.call)).toEqual(calls);
  expect(status.conditions[0].reason).toBe(reason);
});

it.each([
  [999, ['old~2#9', 'young~2#11', 'ada~2#100']],
  [1000, ['young~2#11', 'ada~2#100']],
])('a record of more than %i entries keeps %j', (count, kept) => {
  const others = Array.from({ length: count - 2 }, (_, index) => `user-${index}*1f`);
  const retired = { name: 'ada', nowMs: 10 * 86_400_000, endMs: 100 * 86_400_000 };
  const record = [...others, 'old~2#9', 'young~2#11', FIRST];
  expect(changeUsernames(record, { entries: [], retired })).toEqual([...others, ...kept]);
});
