// Runs one fault on three supervised members of one kind, and measures what their clients see.

import { randomBytes } from 'node:crypto';
import { EtcdClient } from '../../client/index.ts';
import { Prng } from '../../lib/base/prng.ts';
import { fillColdData, renew } from '../cluster/disk-rig.ts';
import { TestCluster } from '../support/cluster.ts';
import type { Kind, TestMember } from '../support/cluster-member.ts';
import { Inconclusive, inTime, invariant } from '../support/failure.ts';
import { PeerNetwork } from '../support/peer-network.ts';
import { delay, retried } from '../support/until.ts';
import { type Fault, type Scene, VOLUME } from './table.ts';
import type { Figures } from './verdict.ts';

const FAULT_MS = 15_000;
/** The time that the cluster gets to serve again without help. */
const RECOVERY_MS = 40_000;
const LEASE_SECONDS = 5;
const PUT_EVERY_MS = 50;
const GET_EVERY_MS = 250;
const RENEW_EVERY_MS = 1000;
const REQUEST = { timeoutMs: 5000 };
const RENEW_TIMEOUT_MS = 2000;

export function measure(kind: Kind, fault: Fault, role: string): Promise<Figures> {
  const network = new PeerNetwork(new Prng(1));
  const options = {
    ...{ size: 3, kind, hasFaultyDisk: true, isSupervised: true },
    ...(fault.needs === 'network' ? { network } : {}),
    ...(fault.needs === 'volume' ? VOLUME : {}),
    ...fault.cluster,
  };
  return TestCluster.run(options, async (cluster) => {
    if (fault.needs === 'cold data') await fillColdData(cluster);
    const [leader, follower, third] = await cluster.leaderFirst();
    const [target, second] = role === 'follower' ? [follower, leader] : [leader, follower];
    const end = new AbortController();
    // The leader has no fault in the rows of a follower.
    const [other, healthy] = second === leader ? [third, leader] : [second, third];
    const scene = { target, second: other, third: healthy, network, signal: end.signal };
    const load = new Load(cluster);
    try {
      await load.start(scene, role === 'follower' ? other : healthy).catch((cause) => {
        throw new Inconclusive(`set-up: ${cause}`, { cause });
      });
      const started = fault.start(scene);
      const reads = fault.needs === 'cold data' ? [target, other].map(readColdData) : [];
      await delay(FAULT_MS);
      end.abort();
      await Promise.allSettled([started, ...reads]);
      for (const { disk } of cluster.members) disk.heal();
      network.heal();
      if (fault.needs === 'volume') target.volume.leaveFree(VOLUME.volumeBytes);
      // Go etcd reads its store through mmap, where no error can be injected.
      const isHit = reads.length === 0 || kind === 'etcd' || target.disk.injectedErrors > 0;
      inTime(isHit, `no read of ${kind} failed`);
      return await load.finish();
    } finally {
      end.abort();
      load.close();
    }
  });
}

function readColdData({ client }: TestMember): Promise<unknown> {
  return client.kv.get('cold', { prefix: true, ...REQUEST }).catch(() => undefined);
}

/** Writes and reads at a fixed rate over all endpoints, three live leases and a dead one. */
class Load {
  readonly #cluster: TestCluster;
  readonly #client: EtcdClient;
  readonly #timers: NodeJS.Timeout[] = [];
  readonly #outcomes: Promise<boolean>[] = [];
  readonly #acknowledged = new Set<string>();
  readonly #writtenMs: number[] = [];
  #isCounting = true;
  #deadlineMs = 0;
  #goneMs = Number.POSITIVE_INFINITY;

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
    this.#client = new EtcdClient({ endpoints: cluster.endpoints });
  }

  /** `witness` is a follower that is asked whether the dead lease has ended. */
  async start({ target, third }: Scene, witness: TestMember): Promise<void> {
    for (const member of this.#cluster.members) {
      const id = await this.#leaseOf(`live/${member.name}`);
      // A holder stays with its member, and leaves only the faulty one when a renewal fails.
      let asked = member;
      this.#every(RENEW_EVERY_MS, () =>
        renew(asked, id, RENEW_TIMEOUT_MS).catch((error) => {
          if (asked !== target) throw error;
          asked = third;
          return renew(asked, id, RENEW_TIMEOUT_MS);
        }),
      );
    }
    const dead = await this.#leaseOf('dead');
    await retried('a read', () => witness.client.kv.get('dead'));
    await renew(third, dead, REQUEST.timeoutMs);
    this.#deadlineMs = performance.now() + LEASE_SECONDS * 1000;
    this.#writtenMs.push(performance.now());
    this.#every(PUT_EVERY_MS, () => this.#put());
    this.#every(GET_EVERY_MS, () => this.#client.kv.get('live/a', REQUEST));
    const look = async ({ client }: TestMember) => {
      const { kvs } = await client.kv.get('dead', { serializable: true, timeoutMs: 1000 });
      if (kvs.length === 0) this.#goneMs = Math.min(this.#goneMs, performance.now());
    };
    const lookAtBoth = () => void Promise.allSettled([witness, third].map(look));
    this.#timers.push(setInterval(lookAtBoth, GET_EVERY_MS));
  }

  /** Requests count only while the fault lasts. The pause and the leases count until recovery. */
  async finish(): Promise<Figures> {
    this.#isCounting = false;
    const endMs = performance.now() + RECOVERY_MS;
    const holdsInTime = (look: () => Promise<unknown>) =>
      retried('recovery', look, endMs - performance.now()).then(
        () => true,
        () => false,
      );
    const { members } = this.#cluster;
    const serves = async ({ client }: TestMember) => {
      await client.kv.put('recovered', '', { timeoutMs: 1000 });
      await client.kv.get('cold', { prefix: true, timeoutMs: 2000 });
    };
    const isRecovered = await holdsInTime(() => Promise.all(members.map(serves)));
    await holdsInTime(async () => inTime(Number.isFinite(this.#goneMs), 'the dead lease is there'));
    // A lease that has run out is revoked within half a second.
    await delay(1000);
    const times = [...this.#writtenMs, performance.now()];
    const keys = await this.#keys(isRecovered);
    const outcomes = await Promise.all(this.#outcomes);
    return {
      pauseSeconds: Math.max(...times.slice(1).map((ms, i) => ms - times[i])) / 1000,
      failedPercent: (100 * outcomes.filter((isOk) => !isOk).length) / outcomes.length,
      leasesLost: members.filter(({ name }) => !keys.has(`live/${name}`)).length,
      lateSeconds: Math.max(this.#goneMs - this.#deadlineMs, 0) / 1000,
      needsPerson: isRecovered ? 0 : 1,
    };
  }

  close(): void {
    for (const timer of this.#timers) clearInterval(timer);
    this.#client.close();
  }

  /** Every acknowledged write must be there, whatever the figures are. */
  async #keys(isRecovered: boolean): Promise<ReadonlySet<string>> {
    const acknowledged = [...this.#acknowledged];
    const options = { prefix: true, keysOnly: true, serializable: !isRecovered, ...REQUEST };
    const read = retried('the keys', () => this.#client.kv.get('', options), 10_000);
    const { kvs } = await (isRecovered ? read : read.catch(() => ({ kvs: [] })));
    const keys = new Set(kvs.map(({ key }) => String(Buffer.from(key))));
    const lost = acknowledged.filter((key) => !keys.has(key));
    invariant(!isRecovered || lost.length === 0, `acknowledged writes are lost: ${lost}`);
    return keys;
  }

  async #leaseOf(key: string): Promise<bigint> {
    const { id } = await this.#client.leases.grant(LEASE_SECONDS);
    await this.#client.kv.put(key, '', { lease: id });
    return id;
  }

  async #put(): Promise<void> {
    const key = `put/${randomBytes(6).toString('hex')}`;
    await this.#client.kv.put(key, randomBytes(1000), REQUEST);
    this.#acknowledged.add(key);
    this.#writtenMs.push(performance.now());
  }

  #every(intervalMs: number, request: () => Promise<unknown>): void {
    const send = () => {
      const outcome = request().then(
        () => true,
        () => false,
      );
      if (this.#isCounting) this.#outcomes.push(outcome);
    };
    this.#timers.push(setInterval(send, intervalMs));
  }
}
