// Goal: the operator learns health and zone of the Nodes of its members, and does without them
// where it may not. Method: a stand-in for the API server. A failure means a member that
// is never replaced, or a request for each Pod in each round.
import { expect, it } from 'vitest';
import type { Pod } from '../../../operator/api/kube-objects.ts';
import type { KubeApi } from '../../../operator/kube/kube-api.ts';
import { KubeError } from '../../../operator/kube/kube-error.ts';
import { NodeReader } from '../../../operator/kube/node-reader.ts';
import type { Place } from '../../../operator/kube/resource.ts';

const { signal } = new AbortController();

function podOn(nodeName: string): Pod {
  return { spec: { nodeName }, status: { ready: true } } as Pod;
}

function objectsOf(pods: readonly Pod[], members = []) {
  return { cluster: { metadata: {} }, members, pods };
}

function readerOf(answer: (name: string) => unknown, asked: string[] = []): NodeReader {
  const get = async ({ name = '' }: Place): Promise<unknown> => {
    asked.push(name);
    return answer(name);
  };
  const firstPage = async (): Promise<unknown> => answer('');
  return new NodeReader({ get, firstPage } as unknown as KubeApi);
}

it('reads each Node once', async () => {
  const asked: string[] = [];
  const reader = readerOf(
    (name) => ({
      metadata: { labels: name === 'a' ? { 'topology.kubernetes.io/zone': 'east' } : {} },
      status: { conditions: [{ type: 'Ready', status: name === 'a' ? 'True' : 'Unknown' }] },
    }),
    asked,
  );
  const { nodes } = await reader.observe(objectsOf(['a', 'a', 'b'].map(podOn)), signal);
  expect(Object.fromEntries(nodes)).toMatchObject({
    a: { isReady: true, zone: 'east' },
    b: { isReady: false },
  });
  await reader.observe(objectsOf([podOn('a')]), signal);
  expect(asked).toEqual(['a', 'b']);
});

it.each([
  [403, 1],
  [404, 1],
  [500, 2],
])('takes status %i for no answer, not for a lost node', async (status, requests) => {
  const asked: string[] = [];
  const reader = readerOf(() => Promise.reject(new KubeError('no', { status })), asked);
  for (const _ of [1, 2]) {
    const { nodes, unreadNodes } = await reader.observe(objectsOf([podOn('a')]), signal);
    expect([nodes.size, unreadNodes]).toEqual([0, status === 500 ? ['a'] : []]);
  }
  expect(asked).toHaveLength(requests);
});

const items = [{ metadata: { name: 'b' } }];

it.each([
  ['all', () => ({ items }), ['b', 'a']],
  ['some', () => ({ items, metadata: { continue: 'more' } }), ['b', 'a']],
  [undefined, () => Promise.reject(new KubeError('no', { status: 403 })), ['a']],
])('reads the last Node of a waiting member, and lists %s others', async (listed, page, names) => {
  const reader = readerOf((name) => (name === '' ? page() : { spec: { unschedulable: true } }));
  const pending = { spec: {}, status: { unschedulable: true } };
  const objects = objectsOf([pending], [{ status: { nodeName: 'a' } }]);
  const { nodes, listedNodes } = await reader.observe(objects, signal);
  expect([listedNodes, [...nodes.keys()], nodes.get('a').isCordoned]).toEqual([
    listed,
    names,
    true,
  ]);
});

it.each([
  [[], 'all'],
  [[{ key: 'dedicated', operator: 'Exists' }], undefined],
])('on a tainted node with the tolerations %j, lists %s Nodes', async (tolerations, listed) => {
  const node = {
    spec: { taints: [{ key: 'dedicated', effect: 'NoSchedule' }] },
    status: { conditions: [{ type: 'Ready', status: 'True' }] },
  };
  const reader = readerOf((name) => (name === '' ? { items } : node));
  const objects = objectsOf([{ spec: { nodeName: 'a', tolerations }, status: { ready: true } }]);
  expect((await reader.observe(objects, signal)).listedNodes).toBe(listed);
});
