// Goal: an operator whose cache lags does not enable authentication that is no longer requested.
// A failure means an operator that is shut out of a cluster in plain text.
import { expect, it } from 'vitest';
import { execute } from '../../../operator/controller/execution.ts';
import { KubeError } from '../../../operator/kube/kube-error.ts';
import { normal } from '../../../operator/model/action.ts';

it.each([
  ['1', ['enable']],
  ['2', []],
])('with the cached version 1 and the stored version %s, members get %j', async (stored, calls) => {
  const { signal } = new AbortController();
  const made: string[] = [];
  const ports = {
    clock: { nowMs: () => 0, deadline: () => signal },
    member: { perform: async (_, { change }) => void made.push(change.call) },
    kube: {
      recordEvent: () => {},
      perform: async ({ metadata }) => {
        if (metadata.resourceVersion !== stored) throw new KubeError('conflict');
      },
    },
  };
  await execute(ports, {
    cluster: { metadata: { name: 'main', resourceVersion: '1' } },
    endpoints: [],
    actions: [{ kind: 'changeAuth', change: { call: 'enable' }, event: normal('AuthEnabled', '') }],
    outcomes: new Map(),
    signals: { stopping: signal, ending: signal, awaitMembers: (asked) => asked },
  });
  expect(made).toEqual(calls);
});
