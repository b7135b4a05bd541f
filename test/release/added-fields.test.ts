// Goal: `roll-back` knows every field that the previous release lacks. Method: its CRDs, from Git
// history. A failure means that a rollback would drop a setting without a word: add the field to
// ADDED_FIELDS.
import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';
import { expect, it } from 'vitest';
import { ADDED_FIELDS, PREVIOUS_RELEASE } from '../../operator/kubectl/added-fields.ts';
import { RELEASES } from '../support/releases.ts';

const ROOT = join(import.meta.dirname, '../..');
/** The operator writes EtcdMembers itself, and an EtcdBackup runs once. */
const FILES = readdirSync(join(ROOT, 'manifests/crds'))
  .filter((name) => /clusters|schedules|users/.test(name))
  .map((name) => `manifests/crds/${name}`);
const GIT = ['-c', 'safe.directory=*', '-C', ROOT];
const hasHistory =
  spawnSync('git', [...GIT, 'cat-file', '-e', RELEASES[PREVIOUS_RELEASE]]).status === 0;

function pathsOf(schema, path: string): string[] {
  const inner = Object.entries(schema.properties ?? {});
  return [
    path,
    ...(schema.enum ?? []).map((value) => `${path}.=${value}`),
    ...inner.flatMap(([name, each]) => pathsOf(each, `${path}.${name}`)),
    ...(schema.items ? pathsOf(schema.items, path) : []),
  ];
}

/** Those of a commit, or of this checkout. */
function fieldsOf(commit?: string): Set<string> {
  const texts = FILES.map((file) =>
    commit === undefined
      ? readFileSync(join(ROOT, file))
      : execFileSync('git', [...GIT, 'show', `${commit}:${file}`], { maxBuffer: 1e8 }),
  );
  return new Set(
    texts.flatMap((text) => {
      const { names, versions } = load(text.toString()).spec;
      return pathsOf(versions[0].schema.openAPIV3Schema.properties.spec, `${names.kind}.spec`);
    }),
  );
}

// A downloaded archive has no history, but CI does.
it.runIf(hasHistory || process.env['CI'])('lists the fields that this release added', () => {
  const [before, now] = [fieldsOf(RELEASES[PREVIOUS_RELEASE]), fieldsOf()];
  const isOutermost = (path: string) => before.has(path.slice(0, path.lastIndexOf('.')));
  const added = [...now].filter((path) => !before.has(path) && isOutermost(path));
  expect(FILES).toHaveLength(3);
  expect(Object.keys(ADDED_FIELDS)).toEqual(added.sort());
});
