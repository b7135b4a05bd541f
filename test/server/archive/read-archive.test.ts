// Goal: a restore beside a leader that writes never believes a head whose segments it has not seen.
// Method: the leader finishes a round right after each of the reader's listings in turn. A failure
// means a restore that silently lacks the last writes before its time.
import { expect, it } from 'vitest';
import { chainName, headName, segmentName } from '../../../server/archive/names.ts';
import { readArchive } from '../../../server/archive/read-archive.ts';
import { encodeHead } from '../../../server/archive/records.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';

const WRITER = { clusterId: 1n, memberId: 1n };

function writeRound({ files }: MemoryBucket, index: number): void {
  const [chain, last] = [chainName(0), { index, term: 1, crc: 0 }];
  const bases = { baseMs: 0, logBytes: 0, unverified: '', verifiedMs: 0 };
  files.set(segmentName(WRITER, chain, index, last), new Uint8Array());
  files.set(headName(WRITER, index), encodeHead({ chain, last, completeMs: index, ...bases }));
  files.delete(headName(WRITER, index - 1));
}

it.each([1, 2, 3])(
  'has the segments of its head, with a round after listing %i',
  async (number) => {
    const bucket = new MemoryBucket();
    writeRound(bucket, 1);
    const list = bucket.list.bind(bucket);
    let listings = 0;
    bucket.list = async function* (prefix) {
      try {
        yield* list(prefix);
      } finally {
        if (++listings === number) writeRound(bucket, 2);
      }
    };
    const { chains, head } = await readArchive(bucket);
    expect(chains[0]?.segments.map(({ last }) => last.index)).toContain(head?.last.index);
  },
);

it('lists all files only once', async () => {
  const bucket = new MemoryBucket();
  for (let index = 1; index <= 100; index++) writeRound(bucket, index);
  const list = bucket.list.bind(bucket);
  let listed = 0;
  bucket.list = async function* (prefix) {
    for await (const file of list(prefix)) {
      listed++;
      yield file;
    }
  };
  await readArchive(bucket);
  expect(listed).toBeLessThan(110);
});

it('refuses an archive of several clusters', async () => {
  const bucket = new MemoryBucket();
  writeRound(bucket, 1);
  const last = { index: 1, term: 1, crc: 0 };
  bucket.files.set(
    segmentName({ ...WRITER, clusterId: 2n }, chainName(0), 1, last),
    new Uint8Array(),
  );
  await expect(readArchive(bucket)).rejects.toThrow(/several clusters.*1 \(.*\), 0*2 \(/);
});
