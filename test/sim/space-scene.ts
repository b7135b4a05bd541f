// Plays one row of space-outcomes.txt: a member has little free space. It follows, unless it is
// alone.

import { utf8Bytes } from '../../lib/base/bytes.ts';
import { wait } from '../../lib/process/scheduler.ts';
import {
  createDeleteRangeRequest,
  createPutRequest,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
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
/** The free space, in reserves, of a member that is short but has no reason to step back. */
const SHORT_LEVEL = 0.9;

/** What the member misses while it is cut off. Entries take 0.06 reserves. */
export const BACKLOGS: Record<string, (scene: SpaceScene) => unknown> = {
  nothing: () => undefined,
  entries: (scene) => scene.putValues(6, (i) => `missed/${i}`),
  snapshot: async (scene) => {
    for (let i = 0; i < 2 * KEPT_ENTRIES; i++) scene.put('s', NOTHING);
    await scene.run(1);
  },
};

/** What happens meanwhile. Writers send 0.8 reserves; `overflows` adds and deletes 1.2. */
const LOADS: Record<string, (scene: SpaceScene) => unknown> = {
  idle: () => undefined,
  grows: (scene) => scene.putValues(80, (i) => `new/${i}`),
  compacts: async (scene) => {
    for (let round = 0; round < 40; round++) {
      await scene.putValues(2, () => 'key/0');
      await scene.compact();
    }
  },
  deletes: (scene) => scene.deletePrefix('key/'),
  overflows: async (scene) => {
    await scene.putValues(120, (i) => `new/${i}`);
    await scene.deletePrefix('new/');
  },
  'gets 0.9': (scene) => scene.leaveFree(SHORT_LEVEL),
};

export interface SpaceRow {
  readonly members: number;
  /** The data in use at the start, in reserves. Removing deleted records needs 1.5 times that. */
  readonly data: number;
  /** The free space in reserves. */
  readonly level: number;
  readonly backlog: string;
  readonly load: string;
  /** What becomes of the other follower of three, or of the leader of two. */
  readonly second: 'up' | 'down' | 'short' | 'none';
}

export interface SpaceOutcome {
  /** Whether these work in the end, on the member that led at the start. */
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
  readonly #row: SpaceRow;
  #first: Machine;
  #full: Machine | undefined;

  constructor(quotaMode: 'in-use' | 'size', row: SpaceRow) {
    const { members } = row;
    this.#row = row;
    this.#world = new SimWorld({
      ...drawScenario({ seed: 1, ticks: 0, members, mild: true }),
      ...{ syncMaxUs: 2000, snapshotCount: KEPT_ENTRIES, catchupEntries: KEPT_ENTRIES },
      ...{ walSegmentBytes: 32 * 1024, maxWalFiles: 1, compactionBatchLimit: 1000 },
      ...{ quotaMode, quotaBytes: 2 ** 30, scrubIntervalMs: 0, commitIntervalMs: 100 },
      volumeBytes: new Array(members).fill(4 * RESERVE_BYTES),
    });
    this.#clients = new Clients(this.#world);
  }

  async play(): Promise<SpaceOutcome> {
    const row = this.#row;
    const { machines } = this.#world;
    for (const machine of machines) machine.boot();
    await this.run(3);
    this.#first = this.#world.leader.machine;
    const followers = machines.filter((machine) => machine !== this.#first);
    this.#full = followers.pop() ?? this.#first;
    const second = followers.pop() ?? this.#first;
    for (const { store } of [this.#full, second]) store.rewriteMs = 200;
    await this.putValues(Math.round((row.data * RESERVE_BYTES) / VALUE.length), (i) => `key/${i}`);
    await this.#fill(this.#full, row.level);

    this.#cutOff(true);
    await BACKLOGS[row.backlog](this);
    this.#cutOff(false);
    await this.run(2);
    if (row.second === 'down') second.crash('kill');
    if (row.second === 'short') await this.#fill(second, SHORT_LEVEL);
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
      for (const machine of this.#world.machines) {
        if (machine.isUp && machine.volume.freeBytes < 0) machine.crash('kill');
      }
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

  /** Deletes keys and compacts their history, as the manual advises. */
  async deletePrefix(prefix: string): Promise<void> {
    const range = { key: utf8Bytes(prefix), rangeEnd: utf8Bytes(`${prefix}~`) };
    const raw = encodeDeleteRangeRequest(createDeleteRangeRequest(range));
    this.#clients.write('delete', this.#first, PayloadField.deleteRange, raw, () => undefined);
    await this.run(1);
    await this.compact();
  }

  /** The other program on the full member's disk takes or returns space. */
  leaveFree(level: number): void {
    this.#full.volume.fill(level);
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

  async #fill({ volume }: Machine, level: number): Promise<void> {
    // Old log goes first, so that its deletion frees nothing later.
    for (const step of [1.4, level]) {
      volume.fill(step);
      await this.run(2);
    }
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
