// Every shell block and configuration example of the manual is followed by a procedure, run by
// another test, or listed with the reason why it cannot run.
import { loadAll } from 'js-yaml';
import { expect, it } from 'vitest';
import { readExport } from '../../console/prefix/export-file.ts';
import { remediesOf } from '../kubernetes/remedies.ts';
import { findExamples } from '../kubernetes/shipped/examples.ts';
import { type Block, block, blocksOf, commandsOf, manualBlocks, placeOf } from './blocks.ts';
import { PAGES, printedCommands } from './command-outcomes.ts';
import { NOT_RUN, RUN_ELSEWHERE } from './elsewhere.ts';
import { NODE_STEPS } from './node-steps.ts';
import { OPERATOR_STEPS } from './operator-steps.ts';
import { PROCEDURES } from './procedures/all.ts';

const ADVICE = `Nothing runs these blocks. For each of them, either
- add block(PAGE, WORDS) to the blocks of a procedure in test/docs/procedures, call
  machine.follow(block, outcome) there, and try it with: npm run test:slow -- manual NAME; or
- list it in test/docs/elsewhere.ts, with the test that runs it or the reason why it cannot run.
Mark sample output as \`\`\`text. See test/docs/README.md`;

const BLOCKS = manualBlocks();

/** Translations differ only in their comments. */
const contentOf = (each: Block): string => commandsOf(each).join('\n');

it('accounts for every block of the manual', () => {
  const applied = new Set(findExamples().map(({ text }) => text));
  const known = [
    ...PROCEDURES.flatMap(({ blocks }) => Object.values(blocks)),
    ...[...RUN_ELSEWHERE, ...NOT_RUN].map(([page, words]) => block(page, words)),
    ...OPERATOR_STEPS.map((step) => step.block),
    ...Object.values(NODE_STEPS).flatMap((steps) => steps.map((step) => step.block)),
    // The suite `kubernetes` finds these by itself.
    ...BLOCKS.filter(({ text }) => applied.has(text)),
    ...PAGES.flatMap((page) => blocksOf(`docs/operator/${page}.md`)).filter(
      (each) =>
        each.language === 'indented' &&
        commandsOf(each).every((line) => line.startsWith('kubectl ')),
    ),
  ];
  const contents = new Set([...known.map(contentOf), ...remediesOf('troubleshooting').values()]);
  const unknown = BLOCKS.filter((each) => !contents.has(contentOf(each)));
  expect(
    unknown.map((each) => `${placeOf(each)}: ${each.text.split('\n')[0]}`),
    ADVICE,
  ).toEqual([]);
});

it('the manual has an outcome for each indented kubectl command', () => {
  expect(printedCommands()).not.toEqual([]);
});

it('finds fenced, nested, unlabelled and indented blocks', () => {
  const page =
    'a\n\n    one\n\n1. b\n\n    ```bash\n    two \\\n      2 # c\n    three\n    ```\n\n```ts\n\n    no\n```\n\n```\nfour\n```\n';
  expect(blocksOf('page', page).map(commandsOf)).toEqual([
    ['one'],
    ['two \\\n  2', 'three'],
    ['four'],
  ]);
});

it('the manual has JSON and YAML that parse', () => {
  for (const each of BLOCKS) {
    const parse = { json: JSON.parse, yaml: loadAll }[each.language];
    if (parse !== undefined) expect(() => parse(each.text), placeOf(each)).not.toThrow();
  }
});

it("has a file that the console's import reads", async () => {
  const { pairs } = await readExport(new Blob([block('docs/console.md', '"prefix"').text]));
  expect(pairs.map(({ value }) => value)).toEqual(['checkout', '\x00\xff\x80']);
});
