// Goal: what the API server refuses of a backup shows in its condition. Method: rounds against a
// port that refuses every act. A failure means a backup that never comes, without a word why.
import { expect, it } from 'vitest';
import type { EtcdBackup } from '../../../operator/api/etcd-backup.ts';
import { API_VERSION } from '../../../operator/api/etcd-cluster.ts';
import { backupMetrics } from '../../../operator/cli/backup-metrics.ts';
import { type BackupPort, runBackupRound } from '../../../operator/controller/backup-round.ts';
import { KubeError } from '../../../operator/kube/kube-error.ts';
import { exampleCluster } from '../../support/cluster-examples.ts';
import { StepClock } from './step-clock.ts';

it('a backup whose Pod is refused says so, fails after its attempts, and is counted', async () => {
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
  const { signal } = new AbortController();
  for (const seconds of [0, 1, 16, 17, 50, 100]) {
    const ports = { backups, clock: new StepClock(seconds * 1000), agentImage: 'agent' };
    const signals = { stopping: signal, ending: signal };
    await runBackupRound(ports, { namespace: 'db', name: 'main' }, signals);
  }
  expect(versions.slice(1).map(({ status }) => status?.conditions?.slice(0, 1))).toMatchObject([
    [{ status: 'False', reason: 'WriteRefused', message: 'attempt 1: exceeded quota' }],
    [{ status: 'False', reason: 'WriteRefused', message: 'attempt 2: exceeded quota' }],
    [{ status: 'False', reason: 'AttemptsExhausted', message: 'attempt 3: exceeded quota' }],
  ]);
  expect(
    backupMetrics(versions.slice(-1)).flatMap((metric) => metric.print().split('\n')),
  ).toContain('etcd_ts_backup_failures{namespace="default",name="main"} 1');
});
