// Goal: an embedded member keeps its data, and releases everything however it ends. Method: members
// in this process, started again on the same ports. A failure means a leak in somebody's program.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { ConfigError, type ServerFlags, startServer } from '../../../server/embed/index.ts';
import { EntryType } from '../../../server/raft/types.ts';
import { RocksBackend } from '../../../server/storage/rocks/rocks-backend.ts';
import { Wal } from '../../../server/storage/wal/wal.ts';
import { freePort } from '../../support/free-ports.ts';
import { PATIENT } from '../../support/server-process.ts';

async function newFlags(others = ''): Promise<ServerFlags> {
  const client = `http://127.0.0.1:${await freePort()}`;
  const peer = `http://127.0.0.1:${await freePort()}`;
  return {
    'listen-client-urls': client,
    'advertise-client-urls': client,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
    'initial-cluster': `default=${peer}${others}`,
  };
}

// First: the closed client of another test may still set a timer.
it('writes to disk under fake timers', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcd-ts-embed-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const flags = { ...(await newFlags()), 'data-dir': directory };
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  await using server = await startServer({ flags });
  expect(vi.getTimerCount()).toBe(0);
  await using client = new EtcdClient({ endpoints: server.clientUrls, ...PATIENT });
  await client.kv.put('a', '');
});

it('ends alone when its store fails, and starts again with all that it acknowledged', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcd-ts-embed-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const flags = { ...(await newFlags()), 'data-dir': directory };
  const handlers = process.listenerCount('SIGTERM');
  await using first = await startServer({ flags });
  expect(process.listenerCount('SIGTERM')).toBe(handlers);
  await expect(startServer({ flags })).rejects.toThrow('in use');
  await using client = new EtcdClient({ endpoints: first.clientUrls, ...PATIENT });
  await client.kv.put('a', '');
  const failure = new Error('the disk is gone');
  vi.spyOn(RocksBackend.prototype, 'putRevision').mockImplementationOnce(() => {
    throw failure;
  });
  await expect(client.kv.put('b', '')).rejects.toThrow();
  expect((await first.closed)?.message).toContain(failure.message);
  await using second = await startServer({ flags });
  expect((await client.kv.get('a')).count).toBe(1);
  await second.stop();
  expect(await second.closed).toBeUndefined();
});

// As etcd does: skipping it could leave this member with another quorum than the others have.
it('refuses every start, and names the entry, if a committed configuration change is garbage', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcd-ts-embed-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const flags = { ...(await newFlags()), 'data-dir': directory };
  await (await startServer({ flags })).stop();
  const { wal, hardState, entries } = Wal.open(
    join(directory, 'member/wal'),
    { index: 0, term: 0 },
    { onFatal: (error) => expect.unreachable(error.message) },
  );
  const index = entries.length + 1;
  const entry = {
    type: EntryType.confChange,
    term: hardState.term,
    index,
    data: Uint8Array.of(255),
  };
  wal.append([entry], { ...hardState, commit: index }, true);
  await new Promise<void>((done) => wal.close(done));
  for (let round = 0; round < 2; round++) {
    await expect(startServer({ flags })).rejects.toThrow(
      `entry ${index} of the log cannot be applied`,
    );
  }
});

it('cancels a start that waits for a quorum, and frees its ports', async () => {
  const flags = await newFlags(`,absent=http://127.0.0.1:${await freePort()}`);
  for (let round = 0; round < 2; round++) {
    const abort = new AbortController();
    const info = (message: string): void => {
      if (message.includes('election tick advance')) abort.abort(new Error('enough'));
    };
    const logger = { ...SILENT_LOGGER, info };
    await expect(
      startServer({ flags, storage: 'memory', logger, signal: abort.signal }),
    ).rejects.toThrow('enough');
  }
});

it('refuses flags that are wrong or do not apply', async () => {
  await expect(startServer({ flags: { 'max-txn-ops': 'many' } })).rejects.toThrow(ConfigError);
  await expect(startServer({ flags: { 'config-file': 'x' } })).rejects.toThrow('does not apply');
});
