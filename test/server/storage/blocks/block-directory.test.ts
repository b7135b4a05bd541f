// Goal: the directory lists what an array lists, and so do its saved pages with the blocks after
// them. Method: seeded appends and replacements over many pages, with a restart now and then. A
// failure means records that cannot be found, at once or after a restart.

import { expect, it } from 'vitest';
import { Prng } from '../../../../lib/base/prng.ts';
import { BlockDirectory, PAGE_ENTRIES } from '../../../../server/storage/blocks/block-directory.ts';
import { EntryList } from '../../../../server/storage/blocks/entry-list.ts';

function listed(directory) {
  const entries = [];
  directory.walk(0, 0, (entry) => entries.push(entry) > 0);
  return entries;
}

function restarted(saved, model) {
  const ids = [...saved.keys()].sort((a, b) => a - b);
  const directory = new BlockDirectory(
    ids.map((id) => ({ id, entries: new EntryList(saved.get(id).slice()) })),
  );
  const tail = model.filter(({ lastMain }) => lastMain > (directory.last?.lastMain ?? 0));
  expect(tail.length).toBeLessThan(PAGE_ENTRIES);
  for (const entry of tail) directory.append(entry);
  return directory;
}

it.each([1, 2, 3])('equals an array, seed %i', (seed) => {
  const random = new Prng(seed);
  const saved = new Map();
  const model = [];
  let directory = new BlockDirectory([]);
  let main = 2 ** 40;
  let pagesMax = 0;
  for (let step = 0; step < 200; step++) {
    for (let count = random.below(step < 100 ? 200 : 20); count >= 0; count--, main += 2) {
      const sizes = { count: 2, payloadBytes: 100, crc: random.below(2 ** 30) };
      model.push({ firstMain: main, firstSub: 0, lastMain: main + 1, lastSub: 7, ...sizes });
      directory.append(model.at(-1));
    }
    const start = random.below(model.length);
    const removed = model.slice(start, start + 1 + random.below(300));
    const keepEach = 1 + random.below(50);
    const added = removed
      .filter(() => random.below(keepEach) === 0)
      .map((one) => ({ ...one, crc: step }));
    directory.replace(removed, added);
    model.splice(start, removed.length, ...added);
    directory.saveChanges(({ id, entries }) => {
      if (entries.length === 0) saved.delete(id);
      else saved.set(id, entries.bytes.slice());
    });
    pagesMax = Math.max(pagesMax, saved.size);
    if (random.below(4) === 0) directory = restarted(saved, model);
    expect(JSON.stringify(listed(directory))).toBe(JSON.stringify(model));
    if (model.length === 0) continue;
    const i = random.below(model.length);
    expect(directory.from(model[i].lastMain, 7)).toEqual(model[i]);
    expect(directory.from(model[i].lastMain, 8)).toEqual(model[i + 1]);
    expect(directory.before(model[i])).toEqual(model[i - 1]);
  }
  expect(pagesMax).toBeGreaterThan(4);
});
