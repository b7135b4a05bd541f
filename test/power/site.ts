// A TestCluster whose members have loop disks, with the means to load it, cut its power and check
// it.

import { join } from 'node:path';
import type { EtcdClient } from '../../client/index.ts';
import { Prng } from '../../lib/base/prng.ts';
import { lastLines } from '../support/attempt.ts';
import { TestCluster } from '../support/cluster.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { invariant } from '../support/failure.ts';
import { type FileSystemName, LoopDisk, WRITEBACKS, type Writeback } from '../support/loop-disk.ts';
import { describe } from '../support/member-process.ts';
import { ROOT } from '../support/paths.ts';
import { run } from '../support/run.ts';
import { type Trip, Tripwire } from '../support/tripwire.ts';
import { delay, retried } from '../support/until.ts';
import { Ledger } from './ledger.ts';

/** Short elections, and frequent snapshots that release the log. */
const FLAGS = [
  '--heartbeat-interval=50',
  '--election-timeout=500',
  '--snapshot-count=100',
  '--snapshot-catchup-entries=20',
  '--bcrypt-cost=4',
];
const WRITERS = 3;
const RECOVERY_MS = 90_000;
/** Cutting off an unsynced end of a log is normal, and is not among these. */
const TAKEN_FOR_DAMAGE = /^.*"msg":"[^"]*(?:damaged|repair\w* the store|diverged).*$/m;

export interface SitePlan {
  readonly seed: number;
  readonly fileSystem: FileSystemName;
  readonly size: 1 | 3;
  /** On a shared disk, the syncs of the Raft log commit the journal and so hide missing ones. */
  readonly hasWalDisk: boolean;
  readonly args?: readonly string[];
  readonly peerScheme?: 'https';
  /** The paths whose syncs are left out in every program. */
  readonly skippedSyncs?: string;
  readonly onCut?: (scope: string) => void;
}

export interface Machine {
  readonly member: TestMember;
  readonly disks: readonly LoopDisk[];
  readonly dataDir: string;
  /** --data-dir, and --wal-dir if it has one. */
  readonly places: readonly string[];
  readonly tripwire: Tripwire;
}

export interface Moment {
  /** Of the first machine. If it is not reached in time, the cut comes anyway. */
  readonly trip?: Trip;
  readonly withinMs?: number;
  /** Begins when the tripwire is set. The cut comes at its end at the latest. */
  readonly work?: () => Promise<unknown>;
  readonly writeback?: Writeback;
}

export class Site {
  readonly cluster: TestCluster;
  readonly prng: Prng;
  readonly machines: Machine[] = [];
  ledger = new Ledger();
  /** Describes the cuts so far. */
  readonly cuts: string[] = [];
  readonly #plan: SitePlan;
  readonly #clients = new Set<EtcdClient>();
  readonly #writers: Promise<void>[] = [];

  private constructor(cluster: TestCluster, plan: SitePlan) {
    this.cluster = cluster;
    this.prng = new Prng(plan.seed);
    this.#plan = plan;
  }

  /** No member runs when `body` begins. */
  static run(plan: SitePlan, body: (site: Site) => Promise<unknown>): Promise<string> {
    return TestCluster.run({ args: [...FLAGS, ...(plan.args ?? [])] }, async (cluster) => {
      const site = new Site(cluster, plan);
      try {
        for (const name of 'abc'.slice(0, plan.size)) await site.#addMachine(name);
        await body(site);
        return `${site.cuts.length} cuts`;
      } catch (error) {
        if (error instanceof Error)
          error.stack += `\nlast cuts:\n${site.cuts.slice(-3).join('\n')}`;
        throw error;
      } finally {
        await site.#close();
      }
    });
  }

  get first(): Machine {
    return this.machines[0] as Machine;
  }

  /** All machines, or one of them. The first of the result is random. */
  chooseVictims(): readonly Machine[] {
    const one = this.machines[this.prng.below(this.machines.length)] as Machine;
    return this.prng.below(3) === 0 ? [one] : [one, ...this.machines.filter((m) => m !== one)];
  }

  /** Writes through the running members until `rest` or a cut. */
  load(valueBytes: number): void {
    for (let i = 0; i < WRITERS; i++) {
      const { running } = this.cluster;
      const client = (running[i % running.length] as TestMember).connect();
      this.#clients.add(client);
      const write = async (): Promise<void> => {
        while (this.#clients.has(client)) {
          await this.ledger.step(client, this.prng, valueBytes).catch(() => delay(20));
        }
      };
      this.#writers.push(write());
    }
  }

  async rest(): Promise<void> {
    for (const client of this.#clients) client.close();
    this.#clients.clear();
    await Promise.all(this.#writers.splice(0));
  }

  /** Returns when this many more writes are acknowledged, and leaves the load on. */
  async write(count: number, valueBytes = 60): Promise<void> {
    const goal = this.ledger.acknowledgedCount + count;
    this.load(valueBytes);
    const isDone = async (): Promise<void> => {
      this.#requireNoExit();
      if (this.ledger.acknowledgedCount < goal) throw new Error('not yet');
    };
    await retried(`${count} writes`, isDone, RECOVERY_MS);
  }

  /** Cuts the power of the victims at one moment. Their disks come back; their members do not. */
  async cut(victims: readonly Machine[], moment: Moment = {}): Promise<string> {
    const { tripwire } = victims[0] as Machine;
    const { trip, withinMs = 0, work } = moment;
    if (trip !== undefined) tripwire.arm({ ...trip, paths: `${this.cluster.root}/${trip.paths}` });
    let endMs = performance.now() + withinMs;
    const working = work?.().then(
      () => (endMs = 0),
      () => undefined,
    );
    while (performance.now() < endMs && tripwire.tripped === '') await delay(3);
    this.#requireNoExit();
    const { tripped } = tripwire;
    const writeback =
      moment.writeback ?? (WRITEBACKS[this.prng.below(WRITEBACKS.length)] as Writeback);
    this.cuts.push(`${victims.map((v) => v.member.name)}: ${tripped || 'any time'}, ${writeback}`);
    // No member may see its disk fail: a machine without power does nothing more.
    for (const { member } of victims) if (member.isRunning) member.process.signal('SIGSTOP');
    const disks = victims.flatMap((victim) => victim.disks);
    await Promise.all(disks.map((disk) => disk.powerOff(writeback, this.prng.below(2 ** 30))));
    await Promise.all([...victims.map(({ member }) => member.kill()), this.rest()]);
    tripwire.disarm();
    await working;
    await Promise.all(disks.map((disk) => disk.powerOn()));
    const isAll = victims.length === this.machines.length;
    this.#plan.onCut?.(
      this.#plan.size === 1 ? 'the only member' : `${isAll ? 'all' : 'one'} of three`,
    );
    return tripped;
  }

  /** Starts the members that do not run. Resolves when one of them serves. */
  async start(): Promise<void> {
    const stopped = this.cluster.members.filter(({ isRunning }) => !isRunning);
    const processes = await Promise.all(stopped.map((member) => this.cluster.launch(member)));
    if (stopped.length > 0) await Promise.race(processes.map((process) => process.ready()));
  }

  /** Starts what is down, with no other help. Every member must then have all that it owes. */
  async recover(): Promise<void> {
    await this.rest();
    await this.start().catch(() => undefined);
    await Promise.all(
      this.machines.map(({ member }) =>
        this.ask(member, (client) => this.ledger.check(client, member.name)),
      ),
    );
    if (this.machines.length > 1) await this.#compareHashes();
    for (const { member } of this.machines) {
      const line = TAKEN_FOR_DAMAGE.exec(member.log)?.[0];
      invariant(line === undefined, `${member.name} takes a cut for damage: ${line}`);
    }
  }

  /** Repeats a call on a new connection until it succeeds. */
  ask<T>(member: TestMember, call: (client: EtcdClient) => Promise<T>): Promise<T> {
    const attempt = async (): Promise<T> => {
      this.#requireNoExit();
      await member.process.ready().catch(() => undefined);
      this.#requireNoExit();
      const client = member.connect();
      return await call(client).finally(() => client.close());
    };
    return retried(`${member.name} answers`, attempt, RECOVERY_MS);
  }

  /** Runs a program of bin/ on a machine, and returns its output. It must succeed. */
  async tool(
    { tripwire }: Machine,
    [name, ...args]: readonly string[],
    input = '',
  ): Promise<string> {
    const env = { PATH: process.env['PATH'], ...tripwire.env };
    const { code, stdout, stderr } = await run(join(ROOT, `bin/${name}`), args, { env, input });
    invariant(code === 0, `${name} ${args.join(' ')} fails: ${stdout}${stderr}`);
    return stdout;
  }

  async #compareHashes(): Promise<void> {
    // The members' own clients would wait out their backoff.
    const { revision } = this.ledger;
    const hashes = await Promise.all(
      this.machines.map(({ member }) =>
        this.ask(member, (client) => client.maintenance.hashKv(member.url, revision)),
      ),
    ).catch(() => []);
    for (const one of hashes) {
      const peers = hashes.filter(({ compactRevision }) => compactRevision === one.compactRevision);
      invariant(
        peers.every(({ hash }) => hash === one.hash),
        `the hashes at ${revision} differ`,
      );
    }
  }

  #requireNoExit(): void {
    for (const { member } of this.machines) {
      for (const exit of member.exits) {
        invariant(false, `${member.name} ended with ${describe(exit)}\n${lastLines(member.log)}`);
      }
    }
  }

  async #addMachine(name: string): Promise<void> {
    const { fileSystem, hasWalDisk, skippedSyncs, peerScheme } = this.#plan;
    const base = join(this.cluster.root, name);
    const disks = [await LoopDisk.create(base, fileSystem)];
    if (hasWalDisk) disks.push(await LoopDisk.create(`${base}-log`, fileSystem));
    const dataDir = `${base}/data`;
    const places = [`--data-dir=${dataDir}`, ...(hasWalDisk ? [`--wal-dir=${base}-log/wal`] : [])];
    const tripwire = new Tripwire(`${base}.tripwire`);
    if (skippedSyncs !== undefined) tripwire.skipSyncs(skippedSyncs);
    const scheme = peerScheme === undefined ? {} : { peerScheme };
    const member = await this.cluster.create({ name, args: places, env: tripwire.env, ...scheme });
    this.machines.push({ member, disks, dataDir, places, tripwire });
  }

  async #close(): Promise<void> {
    await Promise.all([this.rest(), ...this.machines.map(({ member }) => member.kill())]);
    for (const disk of this.machines.flatMap(({ disks }) => disks)) await disk.unmount();
  }
}
