// Goal: a listing has the same files in the same order on every store and mount. Method: one set of
// files under each order, kind of page and rule for prefixes, beside other people's files. A
// failure means that a restore may return old history, or that an archive stops.

import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Bucket, StoredFile } from '../../../lib/bucket/bucket.ts';
import { FolderBucket } from '../../../lib/bucket/folder-bucket.ts';
import { SORT_BATCH_NAMES, SORTED_FILES_PER_TURN } from '../../../lib/bucket/limits.ts';
import { openBucket } from '../../../lib/bucket/open-bucket.ts';
import { sortedByName } from '../../../lib/bucket/sorted-names.ts';
import { namesOf } from '../../../server/archive/bucket-bytes.ts';
import { readChains } from '../../../server/archive/listing.ts';
import { chainName, headName, segmentName } from '../../../server/archive/names.ts';
import { readPending } from '../../../server/archive/pending-chain.ts';
import { readArchive, readHead } from '../../../server/archive/read-archive.ts';
import { MemoryBucket } from '../../support/memory-bucket.ts';
import { S3Mock } from '../../support/s3-mock.ts';

const NAMES = ['a-b/x', 'a.db', 'a/1-x', 'a/1/x', 'a/10', 'a/2', 'a0', 'b/c/d'];
const PREFIXES = ['', 'a', 'a/', 'a/1', 'a/10', 'a/3', 'b/c', 'none/', 'none/x'];
const WRITER = { clusterId: 0xc1n, memberId: 1n };

const hash = (key: string): string => createHash('md5').update(key).digest('hex');
const by = (rank: (key: string) => string) => (keys: string[]) =>
  keys.sort((a, b) => (rank(a) < rank(b) ? -1 : 1));

const ORDERS: Readonly<Record<string, S3Mock['order']>> = {
  ascending: (keys) => keys.sort(),
  descending: (keys) => keys.sort().reverse(),
  hashed: by(hash),
  'folder by folder': by((key) => key.replaceAll('/', '\0')),
};

const PAGES: Readonly<Record<string, Partial<S3Mock>>> = {
  'one page': {},
  'pages of one key': { pageSize: 1 },
  'overlapping pages': { pageSize: 3, repeatsKeys: true },
  'pages without tokens': { pageSize: 3, pageEnd: (is) => `<IsTruncated>${is}</IsTruncated>` },
};

async function s3With(names: readonly string[], settings: Partial<S3Mock>) {
  const mock = Object.assign(await S3Mock.start(), settings);
  for (const [name, value] of Object.entries(mock.credentials)) vi.stubEnv(name, value);
  const keys = ['ours', 'ours/', 'ours/a/', 'ours2/a', ...names.map((name) => `ours/${name}`)];
  for (const key of keys) mock.objects.set(key, { bytes: Buffer.from(key), sha256: '' });
  const bucket = await openBucket(`s3://${mock.bucket}/ours`, { endpoint: mock.url });
  onTestFinished(async () => {
    bucket.close();
    vi.unstubAllEnvs();
    await mock.stop();
  });
  return { mock, bucket };
}

function folderWith(names: readonly string[]): string {
  const root = mkdtempSync(join(tmpdir(), 'listing-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const name of names) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), name);
  }
  return root;
}

async function expectListings(bucket: Bucket): Promise<void> {
  for (const prefix of PREFIXES) {
    const wanted = NAMES.filter((name) => name.startsWith(prefix));
    expect(await namesOf(bucket, prefix), `below "${prefix}"`).toEqual(wanted);
  }
}

describe.each(Object.entries(ORDERS))('S3 that lists %s', (_name, order) => {
  it.each(Object.entries(PAGES))('in %s', async (_pages, pages) => {
    await expectListings((await s3With(NAMES, { order, ...pages })).bucket);
  });

  it.each([400, 403, 501, 'nothing', 'folder'] as const)(
    'and answers a part of a name with %s',
    async (partialPrefix) => {
      await expectListings((await s3With(NAMES, { order, partialPrefix, pageSize: 4 })).bucket);
    },
  );

  it('yields the same heads and chains', async () => {
    const heads = Array.from({ length: 200 }, (_, round) => headName(WRITER, 3, round));
    const segments = heads.map((_, i) =>
      segmentName(WRITER, chainName(0), i + 1, { index: i + 1, term: 2 }),
    );
    const foreign = ['c1/head/Thumbs.db', 'c1/head/übrig', `${segments[9]}.md5`];
    const { bucket } = await s3With([...heads, ...segments, ...foreign], { order, pageSize: 90 });
    const plain = new MemoryBucket();
    for (const name of segments) plain.files.set(name, Buffer.from('x'));
    expect((await readHead(bucket, 'c1')).heads).toEqual(heads.slice(-64));
    expect(await readChains(bucket, '')).toEqual(await readChains(plain, ''));
  });
});

describe('S3', () => {
  it('is not asked for a whole folder if it takes a part of a name', async () => {
    const { mock, bucket } = await s3With(NAMES, {});
    await namesOf(bucket, 'a/3');
    const whole = mock.requests.filter(({ url }) => !url.searchParams.has('max-keys'));
    expect(whole.map(({ url }) => url.searchParams.get('prefix'))).toEqual(['ours/a/3']);
  });

  it('names the permission that a listing lacks', async () => {
    const { bucket } = await s3With(NAMES, { denied: new Set(['ListObjectsV2']) });
    await expect(namesOf(bucket, 'a/1')).rejects.toThrow('need s3:ListBucket');
  });

  it('is asked for no more pages once the reader of chains gives up', async () => {
    const { mock, bucket } = await s3With(NAMES, { pageSize: 2 });
    await expect(readChains(bucket, '', () => expect.fail('enough'))).rejects.toThrow('enough');
    expect(mock.requests).toHaveLength(1);
  });
});

describe('a folder', () => {
  it('is listed without what shares and desktops leave in it', async () => {
    const litter = ['.snapshot/hourly/a0', 'lost+found/#12', '@eaDir/a0/x', 'a/._10', 'a/10 (1)'];
    const root = folderWith([...NAMES, ...litter, 'a/übrig', '$RECYCLE.BIN/x', 'a/10~']);
    writeFileSync(join(root, 'a/reserved'), '');
    writeFileSync(Buffer.from(`${root}/a/\xff`, 'latin1'), 'x');
    symlinkSync('.', join(root, 'a/loop'));
    symlinkSync('gone', join(root, 'a/dangling'));
    await expectListings(new FolderBucket(root));
  });

  it('sorts files and folders as their whole names', async () => {
    const part = fc.stringMatching(/^a[-.0a]{0,2}$/);
    const tree = fc.uniqueArray(fc.tuple(part, fc.boolean()), { selector: ([name]) => name });
    const property = fc.property(tree, async (entries) => {
      const names = entries.map(([name, isFolder]) => (isFolder ? `${name}/x` : name));
      expect(await namesOf(new FolderBucket(folderWith(names)), '')).toEqual(names.sort());
    });
    await fc.assert(property);
  });

  it("is read as an archive without entering other people's folders", async () => {
    const segment = segmentName(WRITER, chainName(0), 1, { index: 1, term: 2 });
    const seen: string[] = [];
    const bucket = new FolderBucket(folderWith([segment, 'accounts/private', 'photos/private']));
    const without = bucket.without.bind(bucket);
    vi.spyOn(bucket, 'without').mockImplementation((isSkipped) =>
      without((part) => seen.push(part) > 0 && isSkipped(part)),
    );
    expect((await readArchive(bucket)).chains).toHaveLength(1);
    expect([seen.includes('photos'), seen.includes('private')]).toEqual([true, false]);
  });

  it("has no pending records among other people's files, which would be deleted", async () => {
    const bucket = new FolderBucket(folderWith(['c1/pending/Thumbs.db']));
    expect(await readPending(bucket, WRITER)).toEqual({ names: [], record: undefined });
  });
});

it('sorts many files with their sizes, and lets the event loop turn', async () => {
  const files = Array.from({ length: 3 * SORT_BATCH_NAMES + 9 }, (_, sizeBytes) => ({
    name: `${hash(String(sizeBytes))}${sizeBytes === 7 ? ' ü' : ''}`,
    sizeBytes,
  }));
  async function* twice(): AsyncGenerator<StoredFile> {
    yield* [...files, ...files];
  }
  const sorted: StoredFile[] = [];
  let countAtTurn = 0;
  setImmediate(() => {
    countAtTurn = sorted.length;
  });
  for await (const file of sortedByName(twice())) sorted.push(file);
  expect(sorted).toEqual(files.toSorted((a, b) => (a.name < b.name ? -1 : 1)));
  expect(countAtTurn).toBe(SORTED_FILES_PER_TURN);
});
