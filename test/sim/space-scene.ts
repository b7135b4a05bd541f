// Plays one row of space-outcomes.txt: a follower of three has little free space, and gets no more.

import { utf8Bytes } from '../../lib/base/bytes.ts';
import { wait } from '../../lib/process/scheduler.ts';
import {
  createPutRequest,
  encodeCompactionRequest,
  encodePutRequest,
} from '../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import { Clients } from './client.ts';
import { drawScenario } from './scenario.ts';
import type { Machine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';

const RESERVE_BYTES = 1_000_000;
const VALUE = new Uint8Array(RESERVE_BYTES / 100);
const NOTHING = new Uint8Array(0);
const KEPT_ENTRIES = 150;
const STEP_SECONDS = 0.1;

/** What the member misses while it is cut off. Entries take 0.06 reserves, and the store 0.18. */
export const BACKLOGS: Record<string, (scene: SpaceScene) => unknown> = {
  nothing: () => undefined,
  entries: (scene) => scene.putValues(6, (i) => `missed/${i}`),
  snapshot: async (scene) => {
    for (let i = 0; i < 2 * KEPT_ENTRIES; i++) scene.put('s', NOTHING);
    await scene.run(1);
  },
};

/** Both kinds of writers send 0.8 reserves. */
export const LOADS: Record<string, (scene: SpaceScene) => unknown> = {
  idle: () => undefined,
  grows: (scene) => scene.putValues(80, (i) => `new/${i}`),
  compacts: async (scene) => {
    for (let round = 0; round < 40; round++) {
      await scene.putValues(2, () => 'key/0');
      await scene.compact();
    }
  },
};

export interface SpaceRow {
  /** The free space in reserves. */
  readonly level: number;
  readonly backlog: string;
  readonly load: string;
  readonly second: 'up' | 'down';
}

export interface SpaceOutcome {
  /** Whether these work in the end, on the member that has room and runs. */
  readonly reads: boolean;
  readonly writes: boolean;
  /** `behind`: it takes clients, but cannot answer a linearizable read. */
  readonly member: 'serves' | 'behind' | 'out' | 'exited';
  /** How often the member has rewritten its store. */
  readonly rewrites: number;
}

export class SpaceScene {
  readonly #world: SimWorld;
  readonly #clients: Clients;
  #first: Machine;
  #full: Machine | undefined;

  constructor(quotaMode: 'in-use' | 'size') {
    this.#world = new SimWorld({
      ...drawScenario({ seed: 1, ticks: 0, members: 3, mild: true }),
      ...{ syncMaxUs: 2000, snapshotCount: KEPT_ENTRIES, catchupEntries: KEPT_ENTRIES },
      ...{ walSegmentBytes: 32 * 1024, maxWalFiles: 1, compactionBatchLimit: 1000 },
      ...{ quotaMode, quotaBytes: 2 ** 30, scrubIntervalMs: 0, commitIntervalMs: 100 },
      volumeBytes: new Array(3).fill(4 * RESERVE_BYTES),
    });
    this.#clients = new Clients(this.#world);
  }

  async play(row: SpaceRow): Promise<SpaceOutcome> {
    const { machines } = this.#world;
    for (const machine of machines) machine.boot();
    await this.run(3);
    this.#first = this.#world.leader.machine;
    const [second, full] = machines.filter((machine) => machine !== this.#first);
    this.#full = full;
    full.store.rewriteMs = 200;
    await this.putValues(18, (i) => `key/${i}`);
    // Old log goes first, so that its deletion frees nothing later.
    for (const level of [1.4, row.level]) {
      full.volume.fill(level);
      await this.run(2);
    }

    this.#cutOff(true);
    await BACKLOGS[row.backlog](this);
    this.#cutOff(false);
    await this.run(2);
    if (row.second === 'down') second.crash('kill');
    await this.run(6);
    await LOADS[row.load](this);
    await this.run(4);
    return this.#probe();
  }

  /** The simulated disk refuses nothing, so a member that has overfilled it is ended here. */
  async run(seconds: number): Promise<void> {
    for (let step = 0; step < Math.round(seconds / STEP_SECONDS); step++) {
      await this.#world.run(STEP_SECONDS * 1e6);
      if (this.#world.failure !== undefined) throw this.#world.failure;
      if (this.#full?.isUp && this.#full.volume.freeBytes < 0) this.#full.crash('kill');
    }
  }

  put(key: string, value: Uint8Array, onDone?: () => void): void {
    const raw = encodePutRequest(createPutRequest({ key: utf8Bytes(key), value }));
    this.#clients.write('put', this.#first, PayloadField.put, raw, ({ kind }) => {
      if (kind === 'done') onDone?.();
    });
  }

  async putValues(count: number, keyOf: (i: number) => string): Promise<void> {
    for (let i = 0; i < count; i++) {
      this.put(keyOf(i), VALUE);
      await this.run(STEP_SECONDS);
    }
  }

  async compact(): Promise<void> {
    const raw = encodeCompactionRequest({ revision: this.#world.model.revision, physical: false });
    this.#clients.write('compact', this.#first, PayloadField.compaction, raw, () => undefined);
    await this.run(STEP_SECONDS);
  }

  /** The share of ten seconds for which the member is out, if every fifth measurement is slow. */
  async outShareWhileSlow(delayMs: number): Promise<number> {
    const { volume, process } = this.#full;
    let count = 0;
    volume.delay = () => wait(process.scheduler, count++ % 5 === 0 ? delayMs : 0);
    let outCount = 0;
    for (let i = 0; i < 1000; i++) {
      await this.#world.run(10_000);
      if (!process.takesClients) outCount++;
    }
    return outCount / 1000;
  }

  #cutOff(isCut: boolean): void {
    const { machines, network } = this.#world;
    for (const { id } of machines) {
      network.block(id, this.#full.id, isCut);
      network.block(this.#full.id, id, isCut);
    }
  }

  async #probe(): Promise<SpaceOutcome> {
    const full = this.#full;
    const readable = new Set<Machine>();
    for (const machine of [this.#first, full]) {
      const onReadable = (error) => error === undefined && readable.add(machine);
      const read = ({ node }) => node.readIndex({ onReadable });
      this.#clients.call('read', machine, read, () => undefined);
    }
    let writes = false;
    this.put('probe', NOTHING, () => (writes = true));
    await this.run(2);
    const running = full.process?.takesClients ? 'behind' : 'out';
    const member = readable.has(full) ? 'serves' : full.isUp ? running : 'exited';
    return { reads: readable.has(this.#first), writes, member, rewrites: full.store.rewriteCount };
  }
}
