// Goal: an archive has no gap after a kill, also when a raft snapshot was taken since it was last
// written. Method: a real member whose archive stands still while it takes snapshots. A failure
// means moments that cannot be restored.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ServerProcess } from '../../support/server-process.ts';

const PATIENCE_MS = 120_000;

it('goes on with its chain, which ends before the snapshot that the member starts from', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-archive-'));
  const flags = ['--archive-url', pathToFileURL(folder).href, '--archive-verify=false'];
  const server = await ServerProcess.prepare([...flags, '--snapshot-count', '20']);
  onTestFinished(async () => {
    await server.remove();
    rmSync(folder, { recursive: true });
  });
  const logged = (text: string | RegExp): Promise<void> =>
    vi.waitFor(() => expect(server.output).toMatch(text), PATIENCE_MS);

  await server.restart({ ETCD_ARCHIVE_INTERVAL: '100ms' });
  await logged('wrote a base');
  await server.restart({ ETCD_ARCHIVE_INTERVAL: '1h' });
  for (let i = 0; i < 30; i++) {
    await fetch(`http://${server.endpoint}/v3/kv/put`, { method: 'POST', body: '{"key":"aw=="}' });
  }
  await logged('saved snapshot to disk');
  await server.restart({ ETCD_ARCHIVE_INTERVAL: '100ms' });

  await logged(/continuing the archive|starting a new chain/);
  expect(server.output).not.toContain('starting a new chain');
});
