// Fills disks and the quota while there is trouble, and deletes the data again in the calm. Nobody
// disarms an alarm or defragments, so the proof after each trouble shows that writes resume by
// themselves once the data in use fits.

import { utf8Bytes } from '../../lib/base/bytes.ts';
import {
  createDeleteRangeRequest,
  createPutRequest,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodePutRequest,
} from '../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import { SPACE_POLL_MS } from '../../server/member/components/limits.ts';
import type { Clients } from './client.ts';
import { pick } from './scenario.ts';
import { electionTimeoutMs } from './sim-process.ts';
import type { SimVolume } from './sim-volume.ts';
import type { SimWorld } from './sim-world.ts';

const POLL_US = 100_000;
const VALUE = new Uint8Array(4000);
const HOARD = { key: utf8Bytes('hoard/'), rangeEnd: utf8Bytes('hoard0') };

export function startSpaceWorkload(clients: Clients): void {
  const { world, prng } = clients;
  let count = 0;
  const repeat = (pauseUs: number, work: (next: () => void) => void): void => {
    if (!clients.isStopped) world.queue.after(pauseUs, () => work(() => repeat(pauseUs, work)));
  };
  const write = (what: string, field, raw: Uint8Array, next: () => void): void =>
    clients.write(what, clients.anyMachine(), field, raw, next);
  // Small writes in the calm move the log on, as in any cluster that is used.
  for (let writers = 0; writers < 3; writers++) {
    repeat(30_000, (next) => {
      const [key, value] = world.isTrouble ? [`hoard/${count++}`, VALUE] : ['small', utf8Bytes('')];
      const raw = encodePutRequest(createPutRequest({ key: utf8Bytes(key), value }));
      write('hoard', PayloadField.put, raw, next);
    });
  }
  // The next try does not wait: this one times out at a member without room to catch up.
  repeat(5 * POLL_US, (next) => {
    const compact = (): void => {
      const raw = encodeCompactionRequest({ revision: world.model.revision, physical: false });
      write('cleanup', PayloadField.compaction, raw, () => undefined);
    };
    const raw = encodeDeleteRangeRequest(createDeleteRangeRequest(HOARD));
    if (world.isTrouble) compact();
    else write('cleanup', PayloadField.deleteRange, raw, compact);
    next();
  });
  // These writers take three reserves a second, far more than on any real disk. A member that had
  // plenty of room therefore gets the time to look once before the rest goes.
  const fill = (volume: SimVolume, level: number): void => {
    if (volume.freeBytes > 2 * volume.reserveBytes) volume.fill(2);
    world.queue.after(SPACE_POLL_MS * 1250, () => world.isTrouble && volume.fill(level));
  };
  repeat(POLL_US, (next) => {
    const { volume } = clients.anyMachine();
    if (!world.isTrouble) for (const machine of world.machines) machine.volume.ballastBytes = 0;
    else if (prng.chance(0.05)) fill(volume, pick(prng, [0.3, 0.4, 0.9, 1.2, 4]));
    next();
  });
  checkSpace(world, (what) => clients.count(what));
}

/**
 * No member fills its disk. And NOSPACE does not last while the quota and the disks of a quorum
 * have room, because the cluster would then do better with the other members dead.
 */
export function checkSpace(world: SimWorld, count: (what: string) => void = () => undefined): void {
  const { queue, scenario, model } = world;
  const limitUs = (10_000 + 20 * electionTimeoutMs(scenario)) * 1000;
  let neededUs = 0;
  const look = (): void => {
    queue.after(POLL_US, look);
    const members = world.presentMachines;
    for (const { volume, process, number } of members) {
      if (volume.freeBytes < 0) world.fail(`m${number} has filled its disk`, undefined);
      if (process?.parts?.disk.space === 'out') count('stepped back');
    }
    const roomy = members.filter(
      ({ volume, process }) =>
        volume.freeBytes >= 1.25 * volume.reserveBytes &&
        process?.parts?.disk.isHealthy === true &&
        process.parts.backend.sizeInUseBytes() < 0.9 * scenario.quotaBytes,
    );
    const isNeedless = model.hasNoSpace && !world.isTrouble && 2 * roomy.length > members.length;
    if (!isNeedless) neededUs = queue.nowUs;
    else if (queue.nowUs - neededUs > limitUs) world.fail('NOSPACE lasts without need', undefined);
  };
  look();
}
