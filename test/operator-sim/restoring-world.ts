// The model with backups in it: Pods that fetch them, the container that restores before a first
// member, and the old cluster that an abort returns to. It holds the rule that no member is stopped
// for a restore whose data is not verified, and the rule that no revision is used twice.

import { bumpedRevision } from '../../ctl/utl/revision-bump.ts';
import type { Prng } from '../../lib/base/prng.ts';
import { USED_VOLUME } from '../../lib/base/used-volume.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import type { EtcdBackup } from '../../operator/api/etcd-backup.ts';
import { API_VERSION, type EtcdClusterStatus } from '../../operator/api/etcd-cluster.ts';
import type { Pod, PodStatus } from '../../operator/api/kube-objects.ts';
import { ANNOTATION_RESTORE } from '../../operator/api/labels.ts';
import type { ListedMember, Observed, RestoreProgress } from '../../operator/model/observed.ts';
import { Violation } from './etcd-model.ts';
import { reconcile } from './history.ts';
import { World } from './world.ts';

const HASH = 7;
const BACKUP_REVISION = 15;
const WRITES_PER_SECOND = 1_000;

export const BACKUP: EtcdBackup = {
  apiVersion: API_VERSION,
  kind: 'EtcdBackup',
  metadata: { name: 'last' },
  spec: { clusterName: 'main', bucket: { volume: { claimName: 'backups' } } },
  status: { phase: 'Succeeded', file: 'x.db', sha256: 'ab' },
};

type Fetch = 'succeeds' | 'findsData' | 'saysNothing' | 'fails' | 'runs' | 'waits';

const FETCHES: Readonly<Record<Fetch, PodStatus>> = {
  succeeds: { phase: 'Succeeded', ready: false, agentExitCode: 0 },
  findsData: { phase: 'Failed', ready: false, agentExitCode: 1, report: USED_VOLUME },
  saysNothing: { phase: 'Succeeded', ready: false, report: '' },
  fails: { phase: 'Failed', ready: false, agentExitCode: 1, report: 'there is no backup x.db' },
  runs: { phase: 'Running', ready: false },
  waits: { phase: 'Pending', ready: false, problem: 'Unschedulable: 0/7 nodes' },
};

interface OldCluster {
  readonly clusterId: string | undefined;
  readonly list: readonly ListedMember[];
  readonly acknowledged: number;
}

export class RestoringWorld extends World {
  backup: EtcdBackup | undefined = BACKUP;
  /** Of the keys that the first member has. */
  hash: number | 'compacted' = HASH;
  /** While it is set the container that restores has not ended. */
  progress: RestoreProgress | 'busy' | undefined = undefined;
  /** What the Pod of a restore in place does. */
  fetch: Fetch = 'succeeds';
  /** Members whose volumes such a Pod has filled. */
  readonly #verified: Set<string> = new Set();
  #old: OldCluster | undefined = undefined;
  /** How far the clock of the containers that restore is behind. */
  clockBehindMs = 0;
  /** By first member: the revision that was written to its volume. */
  readonly #restored: Map<string, number> = new Map();
  /** The cluster that has had clients last, and the highest revision that they have seen. */
  #served: { readonly clusterID?: string; readonly revision: number } = { revision: 0 };

  constructor(prng: Prng, isFromBackup: boolean = true) {
    const bootstrap = { restore: { backupName: 'last', bumpRevision: 0 } };
    super({ replicas: 3, version: '3.7.0', ...(isFromBackup ? { bootstrap } : {}) }, prng);
  }

  get status(): EtcdClusterStatus {
    return this.api.cluster?.status ?? {};
  }

  /** The model has one etcd cluster at a time: the old one is set aside while its ID is gone. */
  override pass(stepMs: number): void {
    const { etcd } = this;
    const { restoring, clusterID } = this.status;
    if (restoring?.phase === 'Stopping' && !this.#verified.has(restoring.member ?? '')) {
      throw new Violation('members are stopped for data that is not verified');
    }
    if (restoring === undefined) this.#old = undefined;
    else if (clusterID === undefined && etcd.processes.size === 0) {
      const { clusterId, list, acknowledged } = etcd;
      this.#old ??= { clusterId, list: [...list], acknowledged };
      etcd.acknowledged = 0;
      if (restoring.aborted === true && this.api.pods.size === 0) this.#bringBack(this.#old);
      else if (restoring.phase === 'Clearing') etcd.list.length = 0;
    }
    super.pass(stepMs);
    this.#serve(stepMs);
  }

  #serve(stepMs: number): void {
    const { clusterID, restored } = this.status;
    if (clusterID === undefined) return;
    const seen = this.#served.revision;
    const isNew = clusterID !== this.#served.clusterID;
    const revision = isNew ? (restored?.revision ?? BACKUP_REVISION) : seen;
    if (isNew && revision <= seen) throw new Violation(`revision ${revision} follows ${seen}`);
    this.#served = { clusterID, revision: revision + (WRITES_PER_SECOND * stepMs) / 1_000 };
  }

  /** The last words of the container that restores. It leaves data that it finds as it is. */
  #reportOf(pod: unknown): string {
    const flag = (name: string): string | undefined =>
      new RegExp(`"--${name}=([^"]+)`).exec(JSON.stringify(pod))?.[1];
    const [time, member = '', bump] = ['to-time', 'member', 'bump-revision'].map(flag);
    const file = /"args":\["restore","([^"]+)/.exec(JSON.stringify(pod))?.[1];
    const moment = time === 'latest' ? 'the end of the archive' : `the archive at ${time}`;
    const seenRevision = Number(flag('seen-revision') ?? 0);
    const clock = { wallMs: this.nowMs - this.clockBehindMs, seenRevision };
    const revision =
      this.#restored.get(member) ??
      bumpedRevision(BACKUP_REVISION, bump === 'auto' ? clock : Number(bump));
    this.#restored.set(member, revision);
    return JSON.stringify({ name: time === undefined ? file : moment, revision, hash: HASH });
  }

  #told(pod: Pod): Pod {
    const hasRun = this.etcd.processes.has(pod.metadata.name) && isRestoring(pod);
    if (pod.status === undefined || !hasRun) return pod;
    return { ...pod, status: { ...pod.status, report: this.#reportOf(pod) } };
  }

  #bringBack({ clusterId, list, acknowledged }: OldCluster): void {
    Object.assign(this.etcd, { clusterId, acknowledged });
    this.etcd.list.splice(0, this.etcd.list.length, ...list);
  }

  override observe(ageRounds: number): Observed | undefined {
    const plain = super.observe(ageRounds);
    if (plain === undefined) return undefined;
    const { revision } = this.#served;
    const statuses = new Map(
      [...plain.statuses].map(([name, answer]) => [name, { ...answer, revision }] as const),
    );
    const seen = { ...plain, statuses, restorePods: this.#restorePods() };
    const { metadata, status } = seen.cluster;
    const isAgain = metadata.annotations?.[ANNOTATION_RESTORE] ?? status?.restoring;
    if (isAgain === undefined && status?.clusterID !== undefined) return seen;
    const { backup, hash, progress } = this;
    if (progress !== undefined) {
      const reported = progress === 'busy' ? {} : { progress };
      return { ...seen, restoring: { agentImage: 'agent', backup: BACKUP, ...reported } };
    }
    const isUp = [...seen.statuses.values()].some(({ kind }) => kind === 'answered');
    return {
      ...seen,
      pods: seen.pods.map((pod) => this.#told(pod)),
      restoring: {
        agentImage: 'agent',
        ...(backup === undefined ? {} : { backup }),
        ...(isUp ? { hash } : {}),
      },
    };
  }

  #restorePods(): readonly Pod[] {
    return [...this.api.agents.values()].map((pod) => {
      if (this.fetch === 'succeeds') this.#verified.add(pod.metadata.name.replace('-restore', ''));
      // A Pod of a member has more; the planner reads what is here.
      return {
        ...pod,
        status: { report: this.#reportOf(pod), ...FETCHES[this.fetch] },
      } as unknown as Pod;
    });
  }

  rounds(count: number, trace: string[]): void {
    for (let round = 0; round < count; round++) {
      this.pass(5_000);
      const diesAfter = this.prng.chance(0.2) ? { diesAfter: this.prng.below(3) } : {};
      reconcile(this, trace, { interference: { failureChance: 0, ...diesAfter }, ageRounds: 0 });
    }
  }

  /** Round by round, so that it stops at the first one in which `isThere` holds. */
  until(isThere: () => boolean, trace: string[]): void {
    for (let round = 0; !isThere(); round++) {
      if (round > 1_000) throw new Violation(`not reached:\n${trace.slice(-40).join('\n')}`);
      this.rounds(1, trace);
    }
  }

  request(value: string = 'last'): void {
    const { cluster } = this.api;
    if (cluster === undefined) return;
    const annotations = { ...cluster.metadata.annotations, [ANNOTATION_RESTORE]: value };
    this.api.cluster = this.api.touch({
      ...cluster,
      metadata: { ...cluster.metadata, annotations },
    });
  }

  /** Requests, and runs until the annotation is gone. Returns the refusal, if there is one. */
  ask(value: string, trace: string[]): string | undefined {
    this.request(value);
    const annotation = (): unknown => this.api.cluster?.metadata.annotations?.[ANNOTATION_RESTORE];
    this.until(() => annotation() === undefined, trace);
    return this.status.restoreRequest?.refusal;
  }

  reason(): string | undefined {
    return findCondition(this.status.conditions, 'Progressing')?.reason;
  }
}

export function isRestoring({ spec }: Pod): boolean {
  return (spec.initContainers ?? []).some(({ name }) => name === 'backup');
}
