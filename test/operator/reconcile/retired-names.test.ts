// Goal: the certificate of a deleted EtcdUser never names a later one, unless both were deleted and
// applied with their cluster. Method: single decisions of the planner. A failure means a former
// tenant that reads the keys of a new one.
import { expect, it } from 'vitest';
import { formatTime } from '../../../operator/api/time.ts';
import { judgeUser, planUser } from '../../../operator/reconcile/users/plan.ts';
import { buildUserCertificate } from '../../../operator/specs/user-certificate.ts';
import { exampleCluster } from '../../support/cluster-examples.ts';

const NOW_MS = Date.parse('2027-01-01T00:00:00Z');
const [PAST, FUTURE] = ['2026-12-01T00:00:00Z', '2027-03-01T00:00:00Z'];
const CLUSTER = exampleCluster({ auth: { enabled: true }, tls: { client: { auto: true } } });

function userOf(spec = {}, status = {}, metadata = {}) {
  const names = { name: 'app', namespace: 'db', finalizers: ['etcd-ts.io/user'] };
  return { metadata: { ...names, ...metadata }, spec: { clusterName: 'main', ...spec }, status };
}

function planned(user, retired: readonly string[] = [], secret = { kind: 'missing' }) {
  const account = { retired: retired.map((name) => `etcd-ts.io/retired/${name}`) };
  return planUser({ user, cluster: CLUSTER, all: [user], secret, account }, NOW_MS);
}

function leaving(ageMs: number, cluster, namedUntil?: string) {
  const deletionTimestamp = formatTime(NOW_MS - ageMs);
  const user = userOf({}, { username: 'app', namedUntil }, { deletionTimestamp });
  const { acts } = judgeUser({ user, cluster, all: [user] }, NOW_MS);
  return acts.map(({ kind, change }) => change?.role ?? change?.call ?? kind);
}

it('records the end of the longest certificate that has named the user', () => {
  const until = (commonName: string, end: string, namedUntil?: string) => {
    const certificate = { commonName, notAfterMs: Date.parse(end) };
    const secret = {
      kind: 'present',
      isOwn: true,
      certificate,
      trusted: [],
      extras: { absent: [] },
    };
    return planned(userOf({}, { username: 'app', namedUntil }), [], secret).status.namedUntil;
  };
  const found = [until('app', FUTURE), until('app', PAST, FUTURE), until('', FUTURE)];
  expect(found).toEqual([FUTURE, FUTURE, undefined]);
});

it('a deleted user loses its access at once, and its name only if the cluster stays', () => {
  const mark = `etcd-ts.io/retired/app/${FUTURE}`;
  expect(leaving(1000, CLUSTER, FUTURE)).toEqual(['userDelete']);
  expect(leaving(5000, CLUSTER, FUTURE)).toContain(mark);
  expect(leaving(5000, undefined, FUTURE)).toEqual(['removeUserFinalizer']);
  expect(leaving(1000, CLUSTER).join()).toMatch(/^userDelete,app,[^,]+,removeUserFinalizer$/);
});

it.each([
  [{}, [`apple/${FUTURE}`], 'app'],
  [{}, [`app/${FUTURE}`], 'app~2'],
  [{}, [`app/${FUTURE}`, `app~9/${PAST}`], 'app~10'],
  [{ username: 'app' }, [`app/${PAST}`, `app~2/${FUTURE}`], 'app'],
  [{ username: 'app' }, [`app/${FUTURE}`], 'UsernameRetired'],
  [{ passwordSecret: { name: 'mine' } }, [`app/${FUTURE}`], 'UsernameRetired'],
])('a new user with %j beside %j is %s', (spec, retired, expected) => {
  const { status } = planned(userOf(spec), retired);
  expect(status.username ?? status.conditions[0].reason).toBe(expected);
});

it('the suffix is in the certificate, and expired records but the last are deleted', () => {
  const { status, acts } = planned(userOf(), [`app/${PAST}`, `app~2/${PAST}`]);
  expect(buildUserCertificate(userOf({}, status)).commonName).toBe('app~3');
  expect(acts.map(({ change }) => change.role)).toEqual([`etcd-ts.io/retired/app/${PAST}`]);
});
