// Goal: a memory limit that is too small is reported once for each change of the spec. Method:
// limits as people write them. A failure means silence before an OOM kill, or endless events.

import { expect, it } from 'vitest';
import type { EtcdCluster } from '../../../operator/api/etcd-cluster.ts';
import { noteMemoryLimit } from '../../../operator/reconcile/status/memory-limit.ts';

function notesOf(memory: string | number | undefined, observedGeneration = 1) {
  const spec = { resources: { limits: memory === undefined ? {} : { memory } } };
  const cluster = { metadata: { name: 'a', generation: 2 }, spec, status: { observedGeneration } };
  return noteMemoryLimit(cluster as unknown as EtcdCluster);
}

it.each(['128Mi', '256M', '0.2Gi', '1e8', 100_000_000])('warns of %s', (memory) => {
  const message = expect.stringContaining(`is ${memory}, and a member under load needs 256Mi`);
  expect(notesOf(memory)).toMatchObject([{ event: { reason: 'MemoryLimitTooSmall', message } }]);
  expect(notesOf(memory, 2)).toEqual([]);
});

it.each(['256Mi', '1G', '8Gi', '1e9', '0', undefined])('accepts %s', (memory) => {
  expect(notesOf(memory)).toEqual([]);
});

it('counts a volume in memory', () => {
  const spec = {
    resources: { limits: { memory: '512Mi' } },
    storage: { medium: 'Memory', size: '512Mi' },
  };
  const notes = noteMemoryLimit({ metadata: { generation: 1 }, spec } as unknown as EtcdCluster);
  expect(JSON.stringify(notes)).toContain('768Mi or more with its volume in memory');
});
