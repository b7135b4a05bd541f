// Goal: each image gets only the variables that it knows. A failure means that `kubectl exec ...
// etcdctl` needs flags, or that an older image keeps the watches of deleted users.
import { expect, it } from 'vitest';
import { Prng } from '../../../lib/base/prng.ts';
import { settle } from '../../operator-sim/history.ts';
import { World } from '../../operator-sim/world.ts';

const [FILES, STREAMS] = ['ETCD_TS_MEMBER_TLS', 'ETCD_AUTH_END_REVOKED_STREAMS'];

it.each([
  [{}, [FILES]],
  [{ tls: { client: { enabled: false } } }, []],
  [{ image: { tag: 'v0.7.0' } }, [FILES, STREAMS]],
  [{ image: { repository: 'registry.example.com/etcd' } }, [STREAMS]],
])('members of %j get %j', (spec, names) => {
  const world = new World({ replicas: 1, ...spec }, new Prng(1));
  settle(world, []);
  const [{ env, volumeMounts }] = [...world.api.pods.values()][0].spec.containers;
  const found = env.filter(({ name }) => name === FILES || name === STREAMS);
  expect(found.map(({ name }) => name)).toEqual(names);
  if (names.includes(FILES))
    expect(volumeMounts.map(({ mountPath }) => mountPath)).toContain(found[0].value);
});
