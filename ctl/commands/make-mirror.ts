// Implements `etcdctl make-mirror`: copies existing keys to another cluster, then every change.
// etcd: make_mirror_command.go, client/v3/mirror.
import { setInterval } from 'node:timers';
import type { EtcdClient } from '../../client/client.ts';
import { deleteOp, putOp } from '../../client/op.ts';
import { rangePages } from '../../client/range-pages.ts';
import { concatBytes, utf8Bytes } from '../../lib/base/bytes.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSpec } from '../../lib/command-line/flag-set.ts';
import { Group } from '../../lib/command-line/groups.ts';
import { writeOut } from '../../lib/process/output.ts';
import type { RequestOp, WatchResponse } from '../../lib/proto/gen/rpc.ts';
import { boolFlag, intFlag, textFlag, uintFlag } from '../flag-specs.ts';
import {
  type ClientSettings,
  clientSettings,
  openClient,
  PATIENT,
  tlsOf,
  userCredentials,
  withPatientSession,
} from '../global-flags.ts';
import { MIRROR_COUNT_INTERVAL_MS } from '../limits.ts';
import { Progress } from '../progress.ts';
import { chooseOne } from './get.ts';
import { ResumeFile, readResumed } from './mirror-resume.ts';

/** Keys per range request. etcd: mirror.batchLimit. */
const PAGE_KEYS = 1_000;

const FLAGS: readonly FlagSpec[] = [
  textFlag('prefix', 'prefix of the keys to mirror'),
  textFlag(
    'resume-file',
    'file that stores the last mirrored revision; the next run continues there',
  ),
  intFlag('rev', 'start revision (0: all keys)'),
  uintFlag('max-txn-ops', 'maximum number of operations per transaction', 128),
  textFlag('dest-prefix', 'prefix of the keys in the destination cluster'),
  boolFlag('no-dest-prefix', 'store the keys without a prefix in the destination cluster'),
  textFlag('dest-cert', '--cert of the destination cluster'),
  textFlag('dest-key', '--key of the destination cluster'),
  textFlag('dest-cacert', '--cacert of the destination cluster'),
  boolFlag('dest-insecure-transport', '--insecure-transport of the destination cluster', true),
  textFlag('dest-user', '--user of the destination cluster'),
  textFlag('dest-password', '--password of the destination cluster'),
];

export const makeMirrorCommand: Command = {
  use: 'make-mirror [options] <destination>',
  short: 'Mirrors keys to another cluster',
  group: Group.utility,
  flags: FLAGS,
  run,
};

async function run(invocation: Invocation): Promise<void> {
  const { flags, args } = invocation;
  const [destination] = args;
  if (destination === undefined || args.length > 1) {
    throw badArgs('make-mirror takes one destination argument');
  }
  const destPrefix = flags.text('dest-prefix');
  if (flags.bool('no-dest-prefix') && destPrefix !== '') {
    throw chooseOne('dest-prefix', 'no-dest-prefix');
  }
  const resumeFile = flags.text('resume-file');
  if (resumeFile !== '' && flags.changed('rev')) throw chooseOne('resume-file', 'rev');
  await withPatientSession(invocation, async ({ client }) => {
    await using target = await openClient(await destinationSettings(invocation), [destination]);
    const mirror = new Mirror(invocation, client, target);
    using _timer = setInterval(() => writeOut(`${mirror.copiedCount}\n`), MIRROR_COUNT_INTERVAL_MS);
    await mirror.run();
  });
}

async function destinationSettings(invocation: Invocation): Promise<ClientSettings> {
  const { flags } = invocation;
  const user = flags.text('dest-user');
  const password = flags.text('dest-password');
  return {
    ...(await clientSettings(invocation)),
    ...PATIENT,
    tls: tlsOf(invocation, {
      cert: 'dest-cert',
      key: 'dest-key',
      ca: 'dest-cacert',
      insecure: 'dest-insecure-transport',
    }),
    credentials: await userCredentials(user, password, 'Destination Password: '),
  };
}

class Mirror {
  readonly #source: EtcdClient;
  readonly #target: EtcdClient;
  readonly #prefix: Uint8Array;
  readonly #targetPrefix: Uint8Array;
  readonly #startRevision: number;
  readonly #resumeFile: ResumeFile;
  readonly #opsMax: number;
  #copiedCount: number;

  constructor({ flags }: Invocation, source: EtcdClient, target: EtcdClient) {
    const prefix = flags.text('prefix');
    const given = flags.text('dest-prefix');
    const startRevision = Math.max(flags.int('rev') - 1, 0);
    // etcd: the prefix is kept by default only if the existing keys are copied. A resumed mirror
    // also started with that copy.
    const keepsPrefix = given === '' && !flags.bool('no-dest-prefix') && startRevision === 0;
    this.#resumeFile = new ResumeFile(flags.text('resume-file'));
    this.#source = source;
    this.#target = target;
    this.#prefix = utf8Bytes(prefix);
    this.#targetPrefix = utf8Bytes(keepsPrefix ? prefix : given);
    this.#startRevision =
      startRevision === 0 ? readResumed(flags.text('resume-file')) : startRevision;
    this.#opsMax = Math.max(flags.int('max-txn-ops'), 1);
    this.#copiedCount = 0;
  }

  get copiedCount(): number {
    return this.#copiedCount;
  }

  /** Runs until a failure. */
  async run(): Promise<void> {
    const revision = this.#startRevision === 0 ? await this.#copyAll() : this.#startRevision;
    this.#resumeFile.record(revision);
    await this.#resumeFile.flush();
    const watcher = this.#source.watches.open(this.#prefix, {
      prefix: true,
      startRevision: revision + 1,
    });
    try {
      for await (const batch of watcher) await this.#copyChanges(batch);
    } finally {
      await this.#resumeFile.flush();
    }
  }

  /** Copies the keys as they are at one revision, and returns it. */
  async #copyAll(): Promise<number> {
    using progress = new Progress('copying keys', 'keys');
    let revision = 0;
    for await (const page of rangePages(this.#source.kv, this.#prefix, { limit: PAGE_KEYS })) {
      if (revision === 0) progress.expect(page.count);
      revision ||= page.header?.revision ?? 0;
      for (const kv of page.kvs) {
        await this.#target.kv.put(this.#translated(kv.key), kv.value);
        this.#copiedCount++;
        progress.add(1);
      }
    }
    return revision;
  }

  /** Applies each revision in one transaction, unless it has too many operations. */
  async #copyChanges({ events }: WatchResponse): Promise<void> {
    let ops: RequestOp[] = [];
    let lastRevision = 0;
    for (const { type, kv } of events) {
      if (kv === undefined) continue;
      const nextRevision = kv.modRevision > lastRevision && lastRevision !== 0;
      if (nextRevision || ops.length === this.#opsMax) {
        await this.#commit(ops);
        ops = [];
      }
      lastRevision = kv.modRevision;
      const key = this.#translated(kv.key);
      ops.push(type === 0 ? putOp(key, kv.value) : deleteOp(key));
    }
    await this.#commit(ops);
    if (lastRevision > 0) this.#resumeFile.record(lastRevision);
  }

  async #commit(ops: readonly RequestOp[]): Promise<void> {
    if (ops.length === 0) return;
    await this.#target.kv.txn({ success: ops });
    this.#copiedCount += ops.length;
  }

  #translated(key: Uint8Array): Uint8Array {
    return concatBytes([this.#targetPrefix, key.subarray(this.#prefix.length)]);
  }
}
