// Which scenarios a run plays in a world, and telling how they went: one line for each.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../lib/base/message-of.ts';
import { printLine } from '../../lib/process/output.ts';
import { ROOT } from '../support/paths.ts';
import { chooseToday } from '../support/rotation.ts';
import type { Tally } from '../support/tally.ts';
import { playAll, playScenario, type Scenario } from './scenario.ts';
import { SCENARIOS } from './scenarios/all.ts';
import type { World } from './world.ts';

/**
 * Clusters side by side: two processors start that many processes without being late with
 * everything.
 */
const WIDTH = 5;
/** All of them take half an hour on loopback. */
const PARTS = 4;
const FOLDER = 'test/kubernetes/scenarios';

/** Scenarios whose ID is among `words`; all of them when none is. */
export function chooseScenarios(words: readonly string[]): readonly Scenario[] {
  const ids = new Set(words.map((word) => word.toLowerCase()));
  const chosen = SCENARIOS.filter(({ id }) => ids.has(id.toLowerCase()));
  return chosen.length > 0 ? chosen : SCENARIOS;
}

/** Of these, the ones that the commit chooses. */
export async function scenariosOfToday(
  scenarios: readonly Scenario[],
  title: string = 'scenarios',
  parts: number = PARTS,
): Promise<readonly Scenario[]> {
  const names = readdirSync(join(ROOT, FOLDER)).filter((name) => name.endsWith('.ts'));
  const files = names.map((name) => `${FOLDER}/${name}`);
  const source = files.map((file) => readFileSync(join(ROOT, file), 'utf8')).join('\n');
  const items = scenarios.map(({ id }) => ({ name: id, text: definitionOf(id, source) }));
  const today = await chooseToday({ title, items, parts, files });
  return scenarios.filter(({ id }) => today.has(id));
}

/** From its ID to the end of the object. */
function definitionOf(id: string, source: string): string {
  const from = source.indexOf(`  id: '${id}',`);
  if (from < 0) throw new Error(`${FOLDER} does not have ${id}`);
  return source.slice(from, source.indexOf('\n};', from));
}

export async function runScenarios(
  tally: Tally,
  world: World,
  scenarios: readonly Scenario[],
  width: number = WIDTH,
): Promise<void> {
  printLine(`${scenarios.length} scenarios, ${width} at a time, in the world "${world.title}"`);
  const sinceMs = performance.now();
  await playAll(world, {
    scenarios,
    width,
    play: async (scenario) => {
      let times = 0;
      await tally.runBeside(`${scenario.id.padEnd(5)} ${scenario.title}`, async () => {
        times += 1;
        const { seconds, note, wrong } = await playScenario(world, scenario, times);
        if (wrong.length > 0) throw new AggregateError(wrong, wrong.map(messageOf).join('\n'));
        return `${seconds.toFixed(0)} s${note === '' ? '' : `; ${note}`}`;
      });
    },
    onImpossible: ({ id, title }, missing) => {
      printLine(`--    ${id.padEnd(5)} ${title}  (not possible here: ${missing.join(', ')})`);
    },
  });
  await tally.runAgain();
  printLine(`${((performance.now() - sinceMs) / 1000).toFixed(0)} s in all`);
}
