// Goal: the suite on nodes leaves out no pair of features and no example. Method: its lists are
// compared with all pairs, and with the files. A failure means something we ship goes untested.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from '../../support/paths.ts';
import { COMBINATIONS } from './combinations.ts';
import { findExamples } from './examples.ts';

it('the list of combinations has every pair of settings that can exist', () => {
  const settings = Object.entries({
    auth: ['none', 'password', 'certificate'],
    tls: ['none', 'auto', 'secret'],
    archive: [false, true],
    quota: [false, true],
    age: [false, true],
    store: ['s3', 'azure'],
  }).flatMap(([name, values]) => values.map((value) => ({ name, value })));
  const missing = settings.flatMap((a) =>
    settings
      .filter((b) => a.name < b.name)
      .filter((b) =>
        COMBINATIONS.every(
          (each) => Reflect.get(each, a.name) !== a.value || Reflect.get(each, b.name) !== b.value,
        ),
      )
      .map((b) => `${a.name} ${a.value}, ${b.name} ${b.value}`),
  );
  expect(missing).toEqual(['auth certificate, tls none']);
});

it('finds every sample, and complete examples in the pages', () => {
  const examples = findExamples();
  const names = examples.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(readdirSync(join(ROOT, 'manifests/samples'))));
  const kinds = examples
    .filter(({ file }) => file.startsWith('docs/'))
    .flatMap(({ objects }) => objects.map(({ kind }) => kind));
  expect(kinds).toEqual(expect.arrayContaining(['EtcdCluster', 'EtcdBackup', 'EtcdUser']));
});
