// The life of one cluster with several features on together: create, scale from 1 to 3, roll,
// replace a member, back up, restore to a copy, restore in place, restore to a time. A writer and a
// watcher run throughout, and every key is checked on every voter after each step.

import { deepStrictEqual, match, notStrictEqual, rejects, strictEqual } from 'node:assert';
import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '../../../lib/base/message-of.ts';
import { type Json, listAt, recordAt } from '../../../operator/kube/decode.ts';
import { until } from '../../support/until.ts';
import { awaitArchived } from './apply-example.ts';
import type { Combination } from './combinations.ts';
import { awaitKeys } from './encryption.ts';
import { Features } from './features.ts';
import { type Access, checkKeys, connect, endpointsOf, type Keys, Traffic } from './traffic.ts';
import { nameOf, ours, STEP_MS, type Workspace } from './workspace.ts';

const MAIN = 'main';
const BACKUP = 'nightly';
/** From 2 MiB on the S3 client uploads in another way. */
const LARGE_VALUES = 3;
const LARGE_BYTES = 1_000_000;
/** A leader dates an entry when it learns of its commit, a moment after the client does. */
const MARGIN_MS = 1_000;

export async function runLifeCycle(space: Workspace, combination: Combination): Promise<string> {
  const life = new LifeCycle(space, combination, await Features.prepare(space, combination));
  const steps = {
    create: () => life.create(),
    scale: () => life.scale(),
    roll: () => life.roll(),
    replace: () => life.replace(),
    'back up': () => life.backUp(),
    copy: () => life.restoreToCopy(),
    'in place': () => life.restoreInPlace(),
    'to a time': () => life.restoreToTime(),
  };
  const took: string[] = [];
  try {
    for (const [name, step] of Object.entries(steps)) {
      const sinceMs = performance.now();
      await step()
        .then(() => life.check())
        .catch((cause: unknown) => {
          throw new Error(`${name}: ${messageOf(cause)}`, { cause });
        });
      took.push(`${name} ${((performance.now() - sinceMs) / 1000).toFixed(0)} s`);
    }
  } finally {
    await life.stop();
  }
  return took.join(', ');
}

class LifeCycle {
  readonly #space: Workspace;
  readonly #combination: Combination;
  readonly #features: Features;
  #running: { readonly access: Access; readonly traffic: Traffic } | undefined;
  /** What the last restore brought back. */
  #restored: Keys = new Map();
  #backupRevision = 0;

  constructor(space: Workspace, combination: Combination, features: Features) {
    this.#space = space;
    this.#combination = combination;
    this.#features = features;
  }

  async create(): Promise<void> {
    const space = this.#space;
    const encryption = await this.#features.nextKey();
    const archive = this.#combination.archive
      ? {
          archive: {
            ...(await this.#features.bucket('etcd-archive')),
            ...encryption,
            interval: '1s',
          },
        }
      : {};
    await space.apply([
      ours('EtcdCluster', MAIN, { ...(await this.#features.specOf(MAIN)), ...archive }),
    ]);
    await space.ready(MAIN);
    const { client } = await this.#startTraffic();
    for (let index = 0; index < LARGE_VALUES; index++) {
      await client.kv.put(`large/${index}`, randomBytes(LARGE_BYTES));
    }
  }

  async scale(): Promise<void> {
    await this.#space.kubectl('scale', `etcdcluster/${MAIN}`, '--replicas=3');
    strictEqual((await this.#space.ready(MAIN))['readyReplicas'], 3);
  }

  /** Also rotates the key of an encrypted archive. */
  async roll(): Promise<void> {
    const before = await this.#pods();
    const archive = await this.#features.nextKey();
    const isRotated = this.#combination.archive && this.#combination.age;
    const spec = { options: { snapshotCount: 500 }, ...(isRotated ? { archive } : {}) };
    await this.#space.rig.kube.patch(this.#space.path('EtcdCluster', MAIN), { spec });
    await this.#space.ready(MAIN);
    const after = await this.#pods();
    deepStrictEqual([...after.keys()], [...before.keys()]);
    for (const [name, uid] of after) notStrictEqual(uid, before.get(name));
    if (isRotated) await awaitKeys(this.#space, this.#features.recipients);
  }

  /** The leader, so that the archive changes hands too. */
  async replace(): Promise<void> {
    const leader = String((await this.#space.ready(MAIN))['leader']);
    await this.#space.kubectl('delete', 'etcdmember', leader, '--timeout=4m');
    const isReplaced = async (): Promise<boolean> => {
      const names = listAt(await this.#space.ready(MAIN), 'members').map(({ name }) => name);
      return names.length === 3 && !names.includes(leader);
    };
    await until(`${leader} is replaced`, isReplaced, STEP_MS);
  }

  async backUp(): Promise<void> {
    const before = Math.max(...this.#keys().values());
    const bucket = await this.#features.bucket('etcd-backups');
    const encryption = this.#combination.age
      ? { recipients: this.#features.recipients.slice(-1) }
      : undefined;
    const { revision, recipients } = await this.#space.backUp(BACKUP, {
      clusterName: MAIN,
      bucket,
      encryption,
    });
    deepStrictEqual(recipients, encryption?.recipients);
    this.#backupRevision = Number(revision);
    if (!(this.#backupRevision >= before)) throw new Error(`it has ${revision} of ${before}`);
  }

  async restoreToCopy(): Promise<void> {
    const bootstrap = { restore: { backupName: BACKUP } };
    const spec = { ...(await this.#features.specOf('copy')), bootstrap };
    await this.#space.apply([ours('EtcdCluster', 'copy', spec)]);
    await this.#space.ready('copy');
    const access = await this.#features.accessTo('copy');
    await checkKeys(access, ...this.#split(this.#backupRevision));
    await this.#checkLocked(access);
    await this.#space.kubectl('delete', 'etcdcluster', 'copy', '--wait=false');
  }

  async restoreInPlace(): Promise<void> {
    await this.#checkRefused('no-such-backup', /no-such-backup/);
    const [kept, dropped] = this.#split(this.#backupRevision);
    await this.#restore(BACKUP, kept, dropped);
  }

  async restoreToTime(): Promise<void> {
    if (!this.#combination.archive) return await this.#checkRefused('--to-time=latest', /archive/);
    const kept = this.#keys();
    await pause(MARGIN_MS);
    const time = new Date().toISOString();
    await pause(MARGIN_MS);
    // One that was under way may have been committed before the time.
    await this.#now.traffic.check();
    const unsure = this.#keys();
    await this.#now.traffic.check();
    await awaitArchived(this.#space, MAIN, new Date().toISOString());
    const dropped = new Map([...this.#keys()].filter(([key]) => !unsure.has(key)));
    await this.#restore(`--to-time=${time}`, kept, dropped);
  }

  /** After every step. */
  async check(): Promise<void> {
    const { access, traffic } = this.#now;
    await traffic.check();
    await checkKeys(access, this.#keys());
    await this.#checkLocked(access);
    if (this.#combination.archive) await this.#space.condition('EtcdCluster', MAIN, 'Archived');
  }

  async stop(): Promise<void> {
    await this.#running?.traffic.stop();
  }

  get #now(): { readonly access: Access; readonly traffic: Traffic } {
    if (this.#running === undefined) throw new Error('there is no cluster yet');
    return this.#running;
  }

  async #startTraffic(): Promise<Traffic> {
    const access = await this.#features.accessTo(MAIN);
    this.#running = { access, traffic: await Traffic.start(access) };
    return this.#running.traffic;
  }

  #keys(): Keys {
    return new Map([...this.#restored, ...this.#now.traffic.acknowledged]);
  }

  /** The keys up to a revision, and those after it. */
  #split(revision: number): readonly [Keys, Keys] {
    const keys = [...this.#keys()];
    return [
      new Map(keys.filter(([, at]) => at <= revision)),
      new Map(keys.filter(([, at]) => at > revision)),
    ];
  }

  /** UIDs by name. */
  async #pods(): Promise<ReadonlyMap<string, unknown>> {
    const pods = await this.#space.voters(MAIN);
    return new Map(pods.map((pod) => [nameOf(pod), recordAt(pod, 'metadata')['uid']]));
  }

  /** The plugin waits for the restore: when it returns, the cluster is the restored one. */
  async #restore(source: string, kept: Keys, dropped: Keys): Promise<void> {
    const before = await this.#space.ready(MAIN);
    const newest = Math.max(...this.#keys().values());
    const { code, stdout, stderr } = await this.#space.plugin('restore', MAIN, source, '--yes');
    strictEqual(code, 0, `${stdout}${stderr}`);
    await this.stop();
    const after: Json = await this.#space.ready(MAIN);
    notStrictEqual(after['clusterID'], before['clusterID']);
    strictEqual(after['readyReplicas'], 3);
    await checkKeys(this.#now.access, kept, dropped);
    this.#restored = kept;
    const { client } = await this.#startTraffic();
    // A client that resumes at a revision of the old cluster has to notice, and list again.
    await rejects(client.kv.get('any', { revision: newest }), /compacted/);
  }

  /** A restore that cannot succeed stops no member. */
  async #checkRefused(source: string, reason: RegExp): Promise<void> {
    const before = await this.#pods();
    const { code, stderr } = await this.#space.plugin('restore', MAIN, source, '--yes');
    notStrictEqual(code, 0);
    match(stderr, reason);
    await this.#space.ready(MAIN);
    deepStrictEqual(await this.#pods(), before);
  }

  /** With authentication on, a client without a password or a certificate is refused. */
  async #checkLocked(access: Access): Promise<void> {
    if (this.#combination.auth === 'none') return;
    const { space, cluster, tls } = access;
    const { cert: _, key: __, ...anonymous } = tls ?? {};
    const stranger = { space, cluster, ...(tls === undefined ? {} : { tls: anonymous }) };
    await space.condition('EtcdCluster', cluster, 'Authenticated');
    const client = connect(stranger, await endpointsOf(access));
    try {
      await rejects(client.kv.get('any', { signal: AbortSignal.timeout(MARGIN_MS) }));
    } finally {
      client.close();
    }
  }
}
