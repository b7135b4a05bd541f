// Finds the examples that users copy: each file of manifests/samples, and each YAML block of the
// operator's pages that has complete objects.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadAll } from 'js-yaml';
import { isJson, type Json } from '../../../operator/kube/decode.ts';
import { ROOT } from '../../support/paths.ts';

const SAMPLES = 'manifests/samples';
const PAGES = 'docs/operator';

export interface Example {
  /** "archive.yaml", or "backup.md:2" for the second YAML block of a page. */
  readonly name: string;
  /** From the root of the repository. */
  readonly file: string;
  readonly text: string;
  readonly objects: readonly Json[];
}

export function findExamples(): readonly Example[] {
  const filesIn = (folder: string) =>
    readdirSync(join(ROOT, folder)).map((name) => {
      const file = `${folder}/${name}`;
      return { name, file, text: readFileSync(join(ROOT, file), 'utf8') };
    });
  const blocks = filesIn(PAGES).flatMap(({ name, file, text }) =>
    [...text.matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, block = ''], index) => ({
      name: `${name}:${index + 1}`,
      file,
      text: block,
    })),
  );
  return [...filesIn(SAMPLES), ...blocks]
    .map((found) => ({ ...found, objects: loadAll(found.text).filter(isJson) }))
    .filter(({ objects }) => objects.length > 0 && objects.every(isComplete));
}

function isComplete({ apiVersion, kind, metadata }: Json): boolean {
  return apiVersion !== undefined && kind !== undefined && metadata !== undefined;
}

/** The shell blocks between a heading of a page of docs/operator and the next one. */
export function shellBlocks(page: string, heading: string): readonly string[] {
  const sections = readFileSync(join(ROOT, 'docs/operator', page), 'utf8').split(/^(?=##+ )/m);
  const section = sections.find((text) => text.replace(/^#+ /, '').startsWith(`${heading}\n`));
  const blocks = [...(section ?? '').matchAll(/^```sh\n(.*?)^```/gms)].map(([, text = '']) => text);
  if (blocks.length === 0) throw new Error(`${page} has no commands under "${heading}"`);
  return blocks;
}
