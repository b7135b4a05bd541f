// Making programs of the client's pages: each example after the first block, which all begin
// with. What a program has to print stands in the comments behind its console.log.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../support/paths.ts';

export interface Example {
  readonly name: string;
  readonly source: string;
  readonly printed: readonly string[];
}

export function recipeExamples(endpoint: string): readonly Example[] {
  return ['client', 'recipes'].flatMap((name) => examplesOf(name, endpoint));
}

function examplesOf(name: string, endpoint: string): readonly Example[] {
  const page = readFileSync(join(ROOT, `docs/${name}.md`), 'utf8');
  const [first, ...others] = page.matchAll(/^#+ ([^\n]+).*?```ts\n(.*?)```/gms);
  if (first?.[2] === undefined || others.length === 0)
    throw new Error(`docs/${name}.md has no examples`);
  const opening = first[2].replace('127.0.0.1:2379', endpoint);
  return others.map(([, title = '', lines = '']) => ({
    name: `${name}-${title.toLowerCase().replaceAll(/\W+/g, '-')}`,
    source: `${opening}${lines}`,
    printed: [...lines.matchAll(/console\.log\(.*\/\/ (.*)/g)].flatMap(([, text = '']) =>
      text.split(', then '),
    ),
  }));
}
