// Goal: a node counts as having room only if the scheduler would agree, and few requests are made
// to find out. Method: a stand-in for the API server. A failure means a member that moves to a
// fuller zone, or a voter that stays down beside a free node.
import { expect, it, onTestFinished, vi } from 'vitest';
import { KubeError } from '../../../operator/kube/kube-error.ts';
import { SUSPECT_NODE_AGE_MS } from '../../../operator/kube/limits.ts';
import { NODES_EXAMINED_MAX, NodeReader } from '../../../operator/kube/node-reader.ts';

const { signal } = new AbortController();
const FULL = '0/5 nodes are available: 1 Insufficient cpu.';

const cpu = (amount: string) => ({ resources: { requests: { cpu: amount } } });
const sidecar = (amount: string) => ({ ...cpu(amount), restartPolicy: 'Always' });

function nodeOf(name: string, zone = 'a', spec = {}) {
  const conditions = [{ type: 'Ready', status: 'True' }];
  return {
    metadata: { name, labels: { 'topology.kubernetes.io/zone': zone } },
    spec,
    status: { conditions, allocatable: { cpu: '1', memory: '1Gi', pods: '3' } },
  };
}

/** One member runs in zone b. Another waits, and requests 300m and 512Mi. */
function setUp(listPods: () => unknown, items = [nodeOf('spare')], problem = FULL) {
  const asked: string[] = [];
  const reader = new NodeReader({
    get: async ({ name }) => nodeOf(name, 'b'),
    firstPage: async ({ plural }, { fieldSelector }) => {
      if (plural === 'nodes') return { items };
      asked.push(fieldSelector);
      return listPods();
    },
  });
  const containers = [{ resources: { requests: { cpu: '300m', memory: '512Mi' } } }];
  const pods = [
    { spec: { nodeName: 'used' }, status: { ready: true } },
    { spec: { containers }, status: { unschedulable: true, problem } },
  ];
  const withRoom = async () => {
    const { nodes } = await reader.observe(
      { cluster: { metadata: {} }, members: [], pods },
      signal,
    );
    return [...nodes].filter(([, { mayBeFull }]) => !mayBeFull).map(([name]) => name);
  };
  return { asked, withRoom };
}

it.each([
  [true, { containers: [cpu('100m'), cpu('0.6')] }],
  [false, { containers: [cpu('100m'), cpu('601m')] }],
  [false, { containers: [{ resources: { requests: { memory: '513Mi' } } }] }],
  [true, { containers: [{ resources: { requests: { 'example.com/gpu': '1' } } }] }],
  [true, { initContainers: [cpu('700m'), cpu('700m')], containers: [cpu('700m')] }],
  [false, { initContainers: [cpu('800m')], containers: [cpu('100m')] }],
  [false, { initContainers: [sidecar('400m')], containers: [cpu('400m')] }],
  [false, { initContainers: [sidecar('400m'), cpu('400m')] }],
  [true, { initContainers: [cpu('400m'), sidecar('400m')] }],
  [true, { ...cpu('700m'), containers: [cpu('400m')] }],
  [false, { ...cpu('800m'), containers: [cpu('400m')] }],
  [false, { overhead: { cpu: '100m' }, containers: [cpu('700m')] }],
])('finds room: %s, beside %j', async (hasRoom, spec) => {
  expect(await setUp(() => ({ items: [{ spec }] })).withRoom()).toEqual(hasRoom ? ['spare'] : []);
});

const shrinking = {
  spec: { containers: [{ name: 'app', ...cpu('100m') }] },
  status: { containerStatuses: [{ name: 'app', ...cpu('800m') }] },
};

it.each([
  ['too many Pods', () => ({ items: [{}, {}, {}] })],
  ['a Pod that has not shrunk yet', () => ({ items: [shrinking] })],
  ['an incomplete list', () => ({ items: [], metadata: { continue: 'more' } })],
  ['a refusal', () => Promise.reject(new KubeError('no', { status: 403 }))],
])('finds no room with %s', async (_name, listPods) => {
  expect(await setUp(listPods).withRoom()).toEqual([]);
});

it.each([
  ['Infeasible', ['spare']],
  ['Deferred', []],
])('beside a Pod whose growth is %s, finds room on %j', async (reason, nodes) => {
  const spec = { containers: [{ name: 'app', ...cpu('8') }] };
  const status = {
    conditions: [{ type: 'PodResizePending', status: 'True', reason }],
    containerStatuses: [{ name: 'app', ...cpu('100m') }],
  };
  expect(await setUp(() => ({ items: [{ spec, status }] })).withRoom()).toEqual(nodes);
});

it('reads no Pods unless the scheduler counts full nodes', async () => {
  const { asked, withRoom } = setUp(() => ({}), undefined, '0/5 nodes are available.');
  expect([await withRoom(), asked]).toEqual([[], []]);
});

it('examines a few open nodes, the emptiest zone first, and keeps the result briefly', async () => {
  const crowd = Array.from({ length: 20 }, (_, index) => nodeOf(`node${index}`, 'b'));
  const tainted = nodeOf('tainted', 'a', { taints: [{ key: 'gpu', effect: 'NoSchedule' }] });
  const { asked, withRoom } = setUp(() => ({}), [...crowd, tainted, nodeOf('spare')]);
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  await withRoom();
  expect(await withRoom()).toEqual(['node0', 'node1', 'node2', 'node3', 'spare']);
  expect(asked).toHaveLength(NODES_EXAMINED_MAX);
  expect(asked[0]).toBe('spec.nodeName=spare,status.phase!=Succeeded,status.phase!=Failed');
  clock.mockReturnValue(SUSPECT_NODE_AGE_MS);
  await withRoom();
  expect(asked).toHaveLength(2 * NODES_EXAMINED_MAX);
});
