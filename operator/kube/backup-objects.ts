// Implements the BackupPort of operator/controller: reads a cluster's backup objects from the
// caches, and writes their changes, statuses and events.

import type { EtcdBackup, EtcdBackupSchedule } from '../api/etcd-backup.ts';
import type { EventText } from '../model/action.ts';
import type { BackupAct, ObservedBackups } from '../model/backups.ts';
import type { ClusterKey } from '../model/observed.ts';
import type { EventRecorder } from './event-recorder.ts';
import { unlessThere } from './kube-error.ts';
import type { ObjectStore } from './object-store.ts';
import { refOf } from './object-writer.ts';

export class BackupObjects {
  readonly #store: ObjectStore;
  readonly #events: EventRecorder;

  constructor(store: ObjectStore, events: EventRecorder) {
    this.#store = store;
    this.#events = events;
  }

  observe({ namespace, name }: ClusterKey): Omit<ObservedBackups, 'timetables' | 'agentImage'> {
    const { caches } = this.#store;
    const cluster = caches.EtcdCluster.get(namespace, name);
    return {
      ...(cluster === undefined ? {} : { cluster }),
      backups: caches.EtcdBackup.ofCluster(namespace, name),
      schedules: caches.EtcdBackupSchedule.ofCluster(namespace, name),
      pods: caches.Pod.ofCluster(namespace, name).filter(({ metadata }) =>
        metadata.ownerReferences?.some(({ kind }) => kind === 'EtcdBackup'),
      ),
    };
  }

  async perform(namespace: string, act: BackupAct, signal: AbortSignal): Promise<void> {
    const writer = this.#store.writer(signal);
    switch (act.kind) {
      case 'createBackup':
        await writer.create(act.backup).catch(unlessThere);
        return;
      case 'createAgent':
        await writer.createAgent(act.pod).catch(unlessThere);
        return;
      case 'deleteAgent':
        return await writer.delete('Pod', { namespace, name: act.name, uid: act.uid });
      case 'deleteBackup':
        return await writer.delete('EtcdBackup', { namespace, name: act.name, uid: act.uid });
    }
  }

  async writeStatus(object: EtcdBackup | EtcdBackupSchedule, signal: AbortSignal): Promise<void> {
    await this.#store.writer(signal).replaceStatus(object);
  }

  recordEvent(subject: EtcdBackup | EtcdBackupSchedule, event: EventText): void {
    const { apiVersion, kind, metadata } = subject;
    this.#events.record({ apiVersion, kind, ...refOf(metadata) }, event);
  }
}
