// Goal: `remove` does not leave a cluster paused without saying so. Method: the program gets a
// signal or an error at each of its three writes. A failure means a cluster that nobody heals.
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { PluginRig } from './plugin-rig.ts';

const MEMBERS = '/apis/etcd-ts.io/v1alpha1/namespaces/db/etcdmembers';

const rig = new PluginRig();
beforeAll(() => rig.start());
afterAll(() => rig.stop());
beforeEach(() => {
  rig.put({}, { replicas: 3, paused: false });
  const spec = { clusterName: 'main' };
  rig.api.put(MEMBERS, { kind: 'EtcdMember', metadata: { name: 'main-b' }, spec });
});

/** `onWrite` gets the number of each write, from 1, and may return a status that refuses it. */
async function remove(onWrite: (count: number) => number | undefined) {
  let count = 0;
  rig.api.holding = (request) => {
    const status = request.startsWith('GET') ? undefined : onWrite(++count);
    return status === undefined ? undefined : Promise.resolve(status);
  };
  const end = await rig.run('remove main-b');
  return { ...end, spec: rig.cluster?.['spec'], isKept: rig.api.objects.has(`${MEMBERS}/main-b`) };
}

it.each([
  ['SIGINT', 1],
  ['SIGINT', 2],
  ['SIGTERM', 1],
  ['SIGHUP', 2],
] as const)('finishes before it obeys %s during write %i', async (signal, at) => {
  const end = await remove((count) => void (count === at && rig.child?.kill(signal)));
  expect(end).toMatchObject({ spec: { replicas: 2, paused: false }, isKept: false });
  expect(end.lines).toEqual(['main-b is being removed; spec.replicas is 2']);
  expect(rig.child?.signalCode).toBe(signal);
});

it('obeys a signal that it learns of together with the last response', async () => {
  const end = await remove((count) => {
    if (count !== 3) return;
    rig.child.kill('SIGSTOP');
    rig.child.kill('SIGHUP');
    // The response is sent in this turn of the event loop.
    setImmediate(() => rig.child.kill('SIGCONT'));
  });
  expect(end).toMatchObject({ spec: { replicas: 2, paused: false }, isKept: false });
  expect(rig.child.signalCode).toBe('SIGHUP');
});

it.each([1, 2])('restores the spec when write %i times out after the pause', async (at) => {
  const end = await remove((count) => {
    if (count !== at) return undefined;
    rig.put({}, { replicas: 2, paused: true });
    return 504;
  });
  expect(end).toMatchObject({ code: 1, spec: { replicas: 3, paused: false }, isKept: true });
});

it.each([
  [2, '{"paused":false,"replicas":3}'],
  [3, '{"paused":false}'],
])('prints how to resume when the API server fails from write %i on', async (at, spec) => {
  const { code, errors } = await remove((count) => (count >= at ? 503 : undefined));
  expect(code).toBe(1);
  expect(errors).toContain('main may still be paused');
  expect(errors).toContain(`patch it with {"spec":${spec}}`);
});

it('does not warn of a pause that was refused', async () => {
  const { code, errors } = await remove(() => 403);
  expect([code, errors]).toEqual([1, expect.not.stringContaining('paused')]);
});

it.each([
  ['remove', 'abc', 'c', true],
  ['replace', 'abc', 'c', true],
  ['replace', 'abc', 'b', false],
  ['remove', 'abcde', 'c', false],
])('%s of b among %s, with %s short of space, warns: %s', async (verb, all, short, warns) => {
  const members = [...all].map((letter) => ({
    name: `main-${letter}`,
    role: letter === 'a' ? 'Leader' : 'Voter',
    healthy: true,
    ...(letter === short && { fitness: 'short' }),
  }));
  rig.api.holding = () => undefined;
  rig.put({ members }, { replicas: all.length });
  const { code, errors } = await rig.run(`${verb} main-b`);
  expect([code, rig.api.objects.has(`${MEMBERS}/main-b`)]).toEqual([0, false]);
  expect(errors).toMatch(warns ? /writes depend on main-c \(short of space\)/ : /^$/);
});
