// Goal: what the API server refuses of a backup shows in its condition. Method: rounds against a
// port that refuses every act. A failure means a backup that never comes, without a word why.
import { expect, it } from 'vitest';
import type { EtcdBackup } from '../../../operator/api/etcd-backup.ts';
import { API_VERSION } from '../../../operator/api/etcd-cluster.ts';
import { type BackupPort, runBackupRound } from '../../../operator/controller/backup-round.ts';
import { KubeError } from '../../../operator/kube/kube-error.ts';
import { exampleCluster } from '../../support/cluster-examples.ts';
import { StepClock } from './step-clock.ts';

it('a backup whose Pod is refused says so, once', async () => {
  const conditions = [
    { type: 'Available', status: 'True', reason: '', message: '', lastTransitionTime: '' },
  ] as const;
  const cluster = { ...exampleCluster({}), status: { endpoints: ['http://a:2379'], conditions } };
  const versions: EtcdBackup[] = [
    {
      apiVersion: API_VERSION,
      kind: 'EtcdBackup',
      metadata: { name: 'one', uid: 'b' },
      spec: { clusterName: 'main', bucket: { volume: { claimName: 'backups' } } },
    },
  ];
  const backups: BackupPort = {
    observe: () => ({ cluster, backups: versions.slice(-1), schedules: [], pods: [] }),
    perform: () => Promise.reject(new KubeError('exceeded quota', { status: 403 })),
    writeStatus: async (object) => {
      if (object.kind === 'EtcdBackup') versions.push(object);
    },
    recordEvent: () => undefined,
  };
  const ports = { backups, clock: new StepClock(0), agentImage: 'agent' };
  const { signal } = new AbortController();
  for (let round = 0; round < 3; round++) {
    const signals = { stopping: signal, ending: signal };
    const result = await runBackupRound(ports, { namespace: 'db', name: 'main' }, signals);
    expect(result.kind).toBe('failed');
  }
  expect(versions.slice(1).map(({ status }) => status?.conditions)).toMatchObject([
    [{ type: 'Complete', status: 'False', reason: 'WriteRefused', message: 'exceeded quota' }],
  ]);
});
