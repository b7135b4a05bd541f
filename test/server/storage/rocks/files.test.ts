// Goal: the newest files are found without reading an unchanged directory again. A failure means a
// large store that spends its processor time on listings, or a new table that nobody syncs.
import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { NewestFiles } from '../../../../server/storage/rocks/files.ts';
import { temporaryDirectory } from './temporary-store.ts';

const NOW_SECONDS = 1000.5;

it.each([
  ['keeps the names while the time of the directory stays', 900.5, 900.5, ['10.sst', '9.sst']],
  ['sees a later change', 900.5, 901.5, ['11.sst', '10.sst']],
  ['sees a change after the clock was set back', 900.5, 800.5, ['11.sst', '10.sst']],
  ['sees a second change in the same tick', NOW_SECONDS, NOW_SECONDS, ['11.sst', '10.sst']],
  ['sees a change where times are whole seconds', 1000, 1000, ['11.sst', '10.sst']],
])('%s', async (_, firstSeconds, secondSeconds, expected) => {
  const directory = await temporaryDirectory();
  const now = vi.spyOn(Date, 'now').mockReturnValue(1000 * NOW_SECONDS);
  onTestFinished(() => now.mockRestore());
  const create = (names, seconds) => {
    for (const name of names) writeFileSync(join(directory, name), '');
    utimesSync(directory, seconds, seconds);
  };
  const newest = new NewestFiles(directory, /sst$/, 2);
  create(['8.sst', '9.sst', '10.sst', '12.log'], firstSeconds);
  expect(await newest.names()).toEqual(['10.sst', '9.sst']);
  create(['11.sst'], secondSeconds);
  expect(await newest.names()).toEqual(expected);
});
