// What clients do to members under a memory limit. Each step checks its result.

import { deepStrictEqual, ok, strictEqual } from 'node:assert';
import { createCipheriv } from 'node:crypto';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { compareRange, compareValue, type EtcdClient, GrpcStatus } from '../../../client/index.ts';
import { listBesideDeletion } from './large-responses.ts';
import { connect, type LimitedMember } from './limited-member.ts';

const SIZES = [100, 1_400_000, 3_000, 1_000_000, 100, 40_000, 1_400_000, 300_000];
const SIZE_BYTES_MEAN = SIZES.reduce((a, b) => a + b) / SIZES.length;
const WRITERS = 12;
const PATIENCE_MS = 400_000;
const PREFIX = { prefix: true };
/** RocksDB cannot compress it. */
const NOISE = createCipheriv('aes-128-ctr', Buffer.alloc(16), Buffer.alloc(16)).update(
  Buffer.alloc(2_000_000),
);

const keyOf = (n: number) => `/data/${String(n).padStart(6, '0')}`;
const bytesOf = (n: number) => NOISE.subarray(n, n + (SIZES[n % SIZES.length] ?? 0));

export class Workload {
  readonly #client: EtcdClient;
  readonly #voters: readonly LimitedMember[];
  readonly #keyCount: number;
  #firstRevision = 1;

  constructor(voters: readonly LimitedMember[], storeBytes: number) {
    this.#client = connect(voters);
    this.#voters = voters;
    this.#keyCount = Math.ceil(storeBytes / SIZE_BYTES_MEAN);
  }

  async fill(): Promise<void> {
    await patiently(
      () => this.#client.tenants.setQuota('/data/', { maxKeys: this.#keyCount }),
      /./,
    );
    await this.write(this.#keyCount);
  }

  /** As fast as the members take it. */
  async write(count: number): Promise<void> {
    let next = 0;
    await times(WRITERS, async () => {
      for (let n = next++; n < Math.min(count, this.#keyCount); n = next++) {
        await patiently(() => this.#client.kv.put(keyOf(n), bytesOf(n)));
      }
    });
  }

  /** Runs beside all other steps, and never resolves. */
  async trickle(): Promise<void> {
    for (let n = 0; ; n++) {
      const value = bytesOf(n % 25 === 0 ? n % SIZES.length : 0);
      await patiently(() => this.#client.kv.put(`/trickle/${n % 50}`, value));
      await sleep(100);
    }
  }

  /** One watcher of everything and three of one key each, from the oldest revision. */
  async replay(member: LimitedMember): Promise<void> {
    await times(4, async (n) => {
      await using client = connect([member]);
      const [key, prefix] = n === 0 ? ['/data/', true] : [keyOf(n), false];
      const { header } = await patiently(() => client.kv.put(keyOf(n), bytesOf(n)));
      const options = { prefix, prevKv: true, startRevision: this.#firstRevision };
      const seen = new Set<string>();
      for await (const { events } of client.watches.open(key, options)) {
        for (const { kv } of events) seen.add(checked(kv));
        if (events.some(({ kv }) => kv?.modRevision === header?.revision)) break;
      }
      ok(seen.size >= (prefix && this.#firstRevision === 1 ? this.#keyCount : 1));
    });
  }

  async read(member: LimitedMember): Promise<void> {
    await using client = connect([member]);
    const { kv } = client;
    await times(8, async () => {
      await using own = connect([member]);
      const page = await patiently(() => own.kv.get('/data/', { ...PREFIX, limit: 32 }));
      strictEqual(page.kvs.map(checked).length, 32);
    });
    const all = Array.from({ length: this.#keyCount }, (_, n) => bytesOf(n));
    const sorted = await patiently(() =>
      kv.get('/data/', { ...PREFIX, sortTarget: 'value', sortOrder: 'ascend', limit: 1 }),
    );
    ok(all.sort(Buffer.compare)[0]?.equals(sorted.kvs[0]?.value ?? NOISE));
    const compare = [compareRange(compareValue('/data/', '!=', ''), PREFIX)];
    ok((await patiently(() => kv.txn({ compare }))).succeeded);
    await patiently(async () => {
      let count = 0;
      for await (const { kvs } of kv.getStream('/data/', PREFIX)) count += kvs.map(checked).length;
      strictEqual(count, this.#keyCount);
    });
  }

  /** Writes the deleted keys again afterwards. */
  async listAndDelete(member: LimitedMember): Promise<void> {
    await this.#revision();
    await listBesideDeletion(member, { count: this.#keyCount, keyOf, checked });
    await this.write(Math.floor(this.#keyCount / 2));
    this.#firstRevision = await this.#revision();
  }

  async backUp({ url }: LimitedMember): Promise<void> {
    await patiently(async () => {
      let sizeBytes = 0;
      for await (const { blob } of this.#client.maintenance.snapshot({ endpoint: url })) {
        sizeBytes += blob.length;
      }
      ok(sizeBytes > (this.#keyCount - SIZES.length) * SIZE_BYTES_MEAN);
    });
  }

  async scrub({ url }: LimitedMember): Promise<void> {
    strictEqual((await patiently(() => this.#client.maintenance.scrub(url))).findings.length, 0);
  }

  async join(learner: LimitedMember): Promise<void> {
    const { cluster } = this.#client;
    const added = await patiently(() => cluster.memberAdd([learner.peerUrl], { isLearner: true }));
    learner.start([...this.#voters, learner], 'existing');
    await using client = connect([learner]);
    const options = { serializable: true, revision: await this.#revision() };
    const { kvs } = await patiently(() => client.kv.get(keyOf(1), options), /future revision/);
    checked(kvs[0]);
    await learner.kill();
    await patiently(() => cluster.memberRemove(added.member?.id ?? 0n));
    rmSync(learner.dataDir, { recursive: true });
  }

  /** Kills a member in a burst of writes. */
  async restart(member: LimitedMember): Promise<void> {
    const [early, late] = [this.write(24), this.write(64)];
    await early;
    await member.kill();
    member.start(this.#voters, 'existing');
    await late;
    await this.compareHashes(this.#voters);
  }

  async shrink({ url }: LimitedMember): Promise<void> {
    this.#firstRevision = await this.#revision();
    await patiently(() => this.#client.kv.compact(this.#firstRevision, { physical: true }));
    await patiently(() => this.#client.maintenance.defragment(url));
  }

  async compareHashes(members: readonly LimitedMember[]): Promise<void> {
    const revision = await this.#revision();
    const hashes: number[] = [];
    for (const { url } of members) {
      const hashed = () => this.#client.maintenance.hashKv(url, revision);
      hashes.push((await patiently(hashed, /future revision/)).hash);
    }
    deepStrictEqual([...new Set(hashes)], hashes.slice(0, 1));
  }

  async #revision(): Promise<number> {
    return (await patiently(() => this.#client.kv.put('/mark', ''))).header?.revision ?? 0;
  }
}

function checked(kv: { readonly key: Uint8Array; readonly value: Uint8Array } | undefined): string {
  const key = Buffer.from(kv?.key ?? []).toString();
  ok(kv && bytesOf(Number(key.slice('/data/'.length))).equals(kv.value), `the value of ${key}`);
  return key;
}

function times(count: number, task: (n: number) => Promise<void>): Promise<unknown> {
  return Promise.all(Array.from({ length: count }, (_, n) => task(n)));
}

/** Repeats a call while the cluster is unavailable or says that it is busy. */
async function patiently<T>(
  call: () => Promise<T>,
  expected = /too many|proposal dropped/,
): Promise<T> {
  for (const endMs = Date.now() + PATIENCE_MS; ; await sleep(200)) {
    try {
      return await call();
    } catch (error) {
      const { status } = error as { status?: number };
      const isAway = status === GrpcStatus.unavailable || status === GrpcStatus.deadlineExceeded;
      if (Date.now() > endMs || !(isAway || expected.test(String(error)))) throw error;
    }
  }
}
