// Bases without a disk: the snapshot in the bucket is a ticket for a copy of a simulated store,
// from which the server's own replay goes on.

import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { BaseError } from '../../server/archive/archive-error.ts';
import type { BaseSource } from '../../server/archive/base-writer.ts';
import { readBytes } from '../../server/archive/bucket-bytes.ts';
import { snapshotName } from '../../server/archive/names.ts';
import type { Base } from '../../server/archive/records.ts';
import { Replay } from '../../server/archive/replay.ts';
import type { ReplaySource } from '../../server/archive/replay-run.ts';
import { SimBackend, StoreDisk } from './sim-backend.ts';
import type { StoreImage } from './store-image.ts';

const TICKET_BYTES = 8;

export class BaseShelf {
  readonly #images: StoreImage[] = [];

  /** `image` must not change afterwards. */
  open(image: StoreImage, { at, timeMs, digest }: Base): BaseSource {
    const ticket = utf8Bytes(String(this.#images.push(image) - 1).padStart(TICKET_BYTES, '0'));
    return {
      ...{ at, timeMs, digest: Promise.resolve(digest), path: '', sizeBytes: ticket.length },
      read: async function* () {
        yield ticket;
      },
      close: () => Promise.resolve(),
    };
  }

  source(bucket: Bucket): ReplaySource<SimBackend> {
    return {
      bucket,
      withBase: async ({ name, base }, use) => {
        const snapshot = snapshotName(name);
        if ((await bucket.find(snapshot)) === undefined)
          throw new BaseError(`${snapshot} is missing`);
        const ticket = (await readBytes(bucket, snapshot)).subarray(0, TICKET_BYTES);
        const image = this.#images[Number(utf8Text(ticket))];
        if (image === undefined) throw new BaseError(`${snapshot} is damaged`);
        const backend = backendOf(image);
        const replay = new Replay(backend);
        replay.checkBase(base);
        return await use(replay, backend);
      },
    };
  }
}

/** A store of its own with this content. */
export function backendOf(image: StoreImage): SimBackend {
  const disk = new StoreDisk();
  disk.replace(image);
  return new SimBackend(disk);
}
