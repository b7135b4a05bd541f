// A calm simulated cluster with some history, in which one member is made unwell.

import { utf8Bytes } from '../../lib/base/bytes.ts';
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

const VALUE = new Uint8Array(8000);
const WRITE_PAUSE_US = 250_000;

export class Scene {
  readonly world: SimWorld;
  unwell: Machine;
  /** Operations happen to this member, which leads if the unwell one does not. */
  other: Machine;
  /** Clients use this member. */
  witness: Machine;
  learner: Machine;
  /** When a write was last acknowledged, and the longest time without one. */
  readonly writes = { lastUs: 0, pauseUs: 0 };
  readonly #clients: Clients;

  constructor(seed: number, members: number) {
    this.world = new SimWorld({
      ...drawScenario({ seed, ticks: 0, members, mild: true }),
      ...{ syncMaxUs: 2000, snapshotCount: 10_000, catchupEntries: 5000, scrubIntervalMs: 5000 },
      ...{ walSegmentBytes: 32 * 1024, quotaBytes: 2 ** 30, priorities: [] },
      volumeBytes: new Array(members + 1).fill(4 * 2 ** 20),
    });
    this.#clients = new Clients(this.world);
  }

  async start(isLeaderUnwell: boolean, hasLearner: boolean): Promise<void> {
    const { world } = this;
    for (const machine of world.machines) machine.boot();
    await this.run(7);
    const { leader } = world;
    this.unwell = world.machines.find((one) => (one === leader.machine) === isLeaderUnwell);
    this.castOthers();
    const join = ({ member }) => {
      this.learner = world.addJoiner(member.id);
      world.queue.after(0, () => this.learner.boot());
    };
    if (hasLearner) leader.run(() => leader.parts.changes.add(['http://learner:2380'], true, join));
    await this.putReserves(0.15, (i) => `key/${i % 10}`);
    // Old log goes now, so that its deletion does not end a shortage later.
    this.unwell.volume.fill(1.4);
    this.#keepWriting();
    await this.run(2);
  }

  castOthers(): void {
    const { machines, leader } = this.world;
    const healthy = machines.filter((one) => one !== this.unwell && one !== this.learner);
    this.other = healthy.find((one) => one === leader?.machine) ?? healthy[0];
    this.witness = healthy.findLast((one) => one !== this.other);
  }

  async run(seconds: number): Promise<void> {
    await this.world.run(seconds * 1e6);
    if (this.world.failure !== undefined) throw this.world.failure;
  }

  /** Writes this share of a disk's reserve. */
  async putReserves(share: number, keyOf: (i: number) => string): Promise<void> {
    for (let i = 0; i * VALUE.length < share * this.witness.volume.reserveBytes; i++) {
      this.#put(keyOf(i), VALUE);
      await this.run(0.05);
    }
  }

  async compact(): Promise<boolean> {
    const raw = encodeCompactionRequest({ revision: this.world.model.revision, physical: false });
    let isDone = false;
    this.#clients.write('compact', this.witness, PayloadField.compaction, raw, ({ kind }) => {
      isDone = kind === 'done';
    });
    await this.run(3);
    return isDone;
  }

  #put(key: string, value: Uint8Array): void {
    const raw = encodePutRequest(createPutRequest({ key: utf8Bytes(key), value }));
    this.#clients.write('put', this.witness, PayloadField.put, raw, ({ kind }) => {
      if (kind === 'done') this.writes.lastUs = this.world.queue.nowUs;
    });
  }

  #keepWriting(): void {
    const { world, writes } = this;
    writes.pauseUs = Math.max(writes.pauseUs, world.queue.nowUs - writes.lastUs);
    if (this.unwell.volume.freeBytes < 0) world.fail('the member has filled its disk', undefined);
    this.#put('small', utf8Bytes(''));
    world.queue.after(WRITE_PAUSE_US, () => this.#keepWriting());
  }
}
