// Goal: the store of a stopped member can be read by tools, and its directory stays as it was, byte
// by byte. Method: a store whose content is in tables and in logs, read and written through the
// temporary directory. A failure means that looking at a member's data changes it, or shows
// something else than the member had.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { utf8Bytes } from '../../../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../../../lib/base/logger.ts';
import { SYNCED_FILE } from '../../../../server/storage/rocks/generations/synced-logs.ts';
import { openStoppedStore } from '../../../../server/storage/rocks/offline/stopped-store.ts';
import { RocksBackend } from '../../../../server/storage/rocks/rocks-backend.ts';
import { contentOf } from './store-content.ts';
import { openStore, temporaryDirectory } from './temporary-store.ts';

const WRITER = fileURLToPath(new URL('./writing-process.ts', import.meta.url));
/** Files come and go under one attempt in ten, a whole generation under one in fifty. */
const ATTEMPTS = 100;

/** A closed store with tables, of a first process, and logs, of a second one. */
async function closedStore(): Promise<{ directory: string; content: string[] }> {
  const directory = await temporaryDirectory();
  let content: string[] = [];
  for (let process = 0; process < 2; process++) {
    const store = await openStore(directory);
    for (let main = 0; main < 50; main++) {
      store.putRevision(2 + process * 50 + main, 0, false, utf8Bytes(`value ${main}`));
      store.put('meta', utf8Bytes('index'), utf8Bytes(String(main)));
      store.commit();
    }
    content = contentOf(store);
    await store.close();
  }
  return { directory, content };
}

/** Every file below a directory: its inode and its bytes. */
async function filesOf(directory: string): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  for (const name of await readdir(directory, { recursive: true })) {
    const file = path.join(directory, name);
    const { ino, mode } = await stat(file);
    const bytes = (await stat(file)).isFile() ? await readFile(file, 'base64') : '';
    files.set(name, `${ino} ${mode} ${bytes}`);
  }
  return files;
}

describe('the store of a stopped member', () => {
  it('is read as it was, and stays as it was', async () => {
    const { directory, content } = await closedStore();
    const before = await filesOf(directory);
    const temporary = await temporaryDirectory();
    const options = { directory, logger: SILENT_LOGGER, temporaryDirectory: temporary };
    const opened = await openStoppedStore(options);
    expect(contentOf(opened.store)).toEqual(content);
    // Even what is written and removed there: a defragmentation replaces every file.
    opened.store.putRevision(1000, 0, false, utf8Bytes('new'));
    opened.store.commit();
    await opened.store.defragment();
    await opened.close();
    expect(await filesOf(directory)).toEqual(before);
    expect(await readdir(temporary)).toEqual([]);
    expect(contentOf(await openStore(directory))).toEqual(content);
  });

  it('with a damaged log is read up to the damage, and stays as it was', async () => {
    const { directory } = await closedStore();
    const names = await readdir(directory, { recursive: true });
    const log = path.join(directory, names.sort().findLast((name) => name.endsWith('.log')) ?? '');
    const bytes = await readFile(log);
    await writeFile(log, bytes.fill(0xff, bytes.length >> 1, (bytes.length >> 1) + 8));
    // Damage in what was synced is refused.
    await rm(path.join(path.dirname(log), SYNCED_FILE));
    const before = await filesOf(directory);
    const opened = await openStoppedStore({ directory, logger: SILENT_LOGGER });
    const content = contentOf(opened.store);
    await opened.close();
    expect(await filesOf(directory)).toEqual(before);
    expect(content).toEqual(contentOf(await openStore(directory)));
  });

  it('that could be either of two is an error, and nothing is left', async () => {
    const { directory } = await closedStore();
    await rm(path.join(directory, 'CURRENT'));
    await mkdir(path.join(directory, '00000000000000ff'));
    const temporary = await temporaryDirectory();
    const options = { directory, logger: SILENT_LOGGER, temporaryDirectory: temporary };
    await expect(openStoppedStore(options)).rejects.toMatchObject({ failure: 'unreadable' });
    expect(await readdir(temporary)).toEqual([]);
  });
});

describe.each([
  ['a tool', openStoppedStore],
  ['a second member', RocksBackend.open],
])('the store of a running member is refused to %s', (_, open) => {
  it.each(['write', 'defragment'])('which goes on to %s', async (mode) => {
    const directory = await temporaryDirectory();
    const writer = spawn(process.execPath, [WRITER, directory, mode], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const exited = once(writer, 'close');
    let lastOutput = '';
    writer.stdout.on('data', (chunk) => {
      lastOutput = String(chunk).slice(-300);
    });
    try {
      await once(writer.stdout, 'data');
      for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        await expect(open({ directory, logger: SILENT_LOGGER })).rejects.toMatchObject({
          failure: 'locked',
          message: `data directory ${directory} is used by another process`,
        });
      }
      await Promise.race([once(writer.stdout, 'data'), exited]);
      expect(writer.exitCode ?? writer.signalCode, lastOutput).toBeNull();
    } finally {
      writer.kill('SIGKILL');
      await exited;
    }
  });
});
