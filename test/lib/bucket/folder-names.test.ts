// Goal: a large folder is listed whole and in order. Method: more files than one batch holds, and
// random names through the packing. A failure means an archive that seems to have gaps.
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { FolderBucket } from '../../../lib/bucket/folder-bucket.ts';
import { SORT_BATCH_NAMES } from '../../../lib/bucket/limits.ts';
import { packNames, unpackNames } from '../../../lib/bucket/packed-names.ts';
import { namesOf } from '../../../server/archive/bucket-bytes.ts';

it('unpacks the names that were packed', async () => {
  const name = fc.tuple(fc.nat(400), fc.string()).map(([count, end]) => 'a'.repeat(count) + end);
  await fc.assert(
    fc.property(fc.array(name), (names) => {
      expect([...unpackNames(packNames(names))]).toEqual(names);
    }),
  );
});

it('merges batches and subfolders in the order of the whole names', async () => {
  const root = mkdtempSync(join(tmpdir(), 'folder-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'a/1'), { recursive: true });
  const many = Array.from({ length: 2 * SORT_BATCH_NAMES + 9 }, (_, i) => `a/${i}.log`);
  const names = [...many, 'a/1/x', 'a-b', 'a0'].sort();
  for (const name of [...names, 'a/.hidden']) writeFileSync(join(root, name), '1');
  for (const prefix of ['', 'a/1', 'a/1/', 'none/']) {
    expect(await namesOf(new FolderBucket(root), prefix)).toEqual(
      names.filter((name) => name.startsWith(prefix)),
    );
  }
});

it('finds the successor of a file that is replaced during the listing', async () => {
  const root = mkdtempSync(join(tmpdir(), 'folder-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  writeFileSync(join(root, 'old'), '1');
  // It is asked about a name after the name was read, and before the file is looked up.
  const bucket = new FolderBucket(root, (name) => {
    if (name === 'old') renameSync(join(root, 'old'), join(root, 'new'));
    return false;
  });
  expect(await namesOf(bucket, '')).toEqual(['new']);
});
