// Unpacks what released builds wrote (test/fixtures/formats) into a folder that the test may
// change.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { onTestFinished } from 'vitest';

/** The folder is removed when the test ends. */
export function unpackFixture(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-fixture-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const file = resolve(import.meta.dirname, `../fixtures/formats/${name}.tar.gz`);
  execFileSync('tar', ['-xzf', file, '-C', folder]);
  return folder;
}

/** By release, as JSON: the objects of a running cluster, and the release's samples. */
export function releasedResources(): (readonly [release: string, text: string])[] {
  const folder = resolve(import.meta.dirname, '../fixtures/formats/resources');
  return readdirSync(folder).map((file) => [
    basename(file, '.json'),
    readFileSync(join(folder, file), 'utf8'),
  ]);
}
