// Goal: the hash of a file does not depend on how many of its keys fit into memory. Method: a store
// with an unfinished compaction is written to a file, which is hashed in one part and in many. A
// failure means backups that are wrongly called damaged in a small Pod.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { withDatabase } from '../../ctl/utl/database-file.ts';
import { hashKv as hashFile } from '../../ctl/utl/hash-kv.ts';
import { KEY_BUCKET, META_BUCKET } from '../../ctl/utl/revision-record.ts';
import { STORE_READ_BYTES } from '../../lib/base/limits.ts';
import { RevisionKeyScratch } from '../../lib/base/revision-key.ts';
import { writeBboltFile } from '../../server/storage/bbolt/bbolt-writer.ts';
import { SimBackend } from '../sim/sim-backend.ts';
import { hashKv, openStore, put, remove } from '../support/mvcc-harness.ts';

it('hashes a file in parts as the store hashes itself, and reads it in small batches', async () => {
  const backend = new SimBackend();
  const store = openStore(backend);
  for (let i = 0; i < 900; i++) {
    put(store, `k${(i * 7) % 400}`, 'v'.repeat(10 * i));
    if (i % 10 === 0) remove(store, `k${i % 400}`);
  }
  store.scheduleCompaction(700);
  backend.commit();
  const folder = mkdtempSync(join(tmpdir(), 'hash-kv-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const records = backend.records().map(({ main, sub, tombstone, value }) => {
    return [new RevisionKeyScratch().encode(main, sub, tombstone), value] as const;
  });
  await writeBboltFile(join(folder, 'db'), [
    { name: KEY_BUCKET, batches: [records] },
    { name: META_BUCKET, batches: [backend.entries('meta')] },
  ]);
  await withDatabase(join(folder, 'db'), (reader) => {
    for (const revision of [0, 800]) {
      const hashes = [Infinity, 5000, 0].map((bytes) => hashFile(reader, revision, bytes).hash);
      expect(hashes).toEqual(Array(3).fill(hashKv(store, revision).hash));
    }
    for (const batch of reader.batches(KEY_BUCKET, 1000)) {
      expect(Buffer.concat(batch.flat()).length).toBeLessThan(1.1 * STORE_READ_BYTES);
    }
  });
});
