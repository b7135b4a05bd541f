// Goal: a base that cannot be restored is found before it is needed, and finding out never costs
// the member its disk or its memory. Method: a real member archives and verifies; copies of its
// archive are damaged and given to the real process. A failure means a backup that is trusted
// wrongly.
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { snapshotName } from '../../../server/archive/names.ts';
import {
  ProcessVerifier,
  type ProcessVerifierDeps,
} from '../../../server/archive/process-verifier.ts';
import type { Verdict } from '../../../server/archive/verify-base.ts';
import { ServerProcess } from '../../support/server-process.ts';

let folder: string;
let server: ServerProcess;
/** Of the base's record. */
let name: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-ts-verify-'));
  const archive = join(folder, 'archive');
  const url = pathToFileURL(archive).href;
  server = await ServerProcess.start(['--archive-url', url, '--archive-interval', '100ms']);
  await vi.waitFor(() => expect(server.output).toContain('verified a base'), 240_000);
  await server.kill();
  const names = readdirSync(archive, { recursive: true, encoding: 'utf8' });
  name = names.find((each) => each.endsWith('.json') && !each.includes('/head/')) ?? '';
});

afterAll(async () => {
  await server.remove();
  rmSync(folder, { recursive: true, force: true });
});

/** `damage` gets the path of the record in a copy of the archive. */
async function verify(
  damage: (record: string) => void,
  deps: Partial<ProcessVerifierDeps> = {},
): Promise<Verdict> {
  const copy = mkdtempSync(join(folder, 'copy-'));
  cpSync(join(folder, 'archive'), copy, { recursive: true });
  damage(join(copy, name));
  const directory = `${copy}.tmp`;
  const verdict = await new ProcessVerifier({
    url: pathToFileURL(copy).href,
    store: {},
    directory,
    nodeArgs: [],
    memoryLimitBytes: 0,
    indexBytes: () => 0,
    databaseBytes: () => 1e9,
    freeBytes: async () => 1e10,
    ...deps,
  }).verify(name);
  expect(existsSync(directory)).toBe(false);
  return verdict;
}

it('leaves nothing in the data directory', () => {
  expect(readdirSync(join(server.dataDir, 'member')).sort()).toEqual(['rocks', 'snap', 'wal']);
});

it.each<[string, (record: string) => void]>([
  [
    'sha256',
    (record) =>
      writeFileSync(snapshotName(record), readFileSync(snapshotName(record)).fill(7, 9000, 9001)),
  ],
  [
    'HashKV',
    (record) =>
      writeFileSync(record, readFileSync(record, 'utf8').replace(/"hash":\d+/, '"hash":1')),
  ],
  ['missing', (record) => rmSync(snapshotName(record))],
])('finds a damaged base: %s', async (words, damage) => {
  expect(await verify(damage)).toEqual({ kind: 'damaged', reason: expect.stringContaining(words) });
});

it.each<[string, Partial<ProcessVerifierDeps>]>([
  ['the memory limit is', { memoryLimitBytes: 1e8 }],
  ['the memory limit is', { memoryLimitBytes: 4e9, indexBytes: () => 4e9 }],
  ['the disk has 1900000000 bytes', { freeBytes: async () => 1.9e9 }],
  [
    'the disk has 0 bytes',
    { freeBytes: vi.fn().mockResolvedValueOnce(1e10).mockResolvedValue(-5) },
  ],
  ['its process ended with 9', { nodeArgs: ['--no-such-option'] }],
])('does not blame the base for a process that cannot run: %s', async (words, deps) => {
  const verdict = await verify(() => undefined, deps);
  expect(verdict).toEqual({ kind: 'unknown', reason: expect.stringContaining(words) });
});
