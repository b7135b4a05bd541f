// What a scenario is, how one is played, and how many at a time.

import { NotConverged } from '../support/failure.ts';
import { seconds, until } from '../support/until.ts';
import { errorOf, type Rule } from './oracle.ts';
import { Stage } from './stage.ts';
import { Watcher } from './watcher.ts';
import { type Ability, missingAbilities, type World } from './world.ts';

const FOLLOW_MS = 500;

export interface Scenario {
  /**
   * "S4": the number of a kind of scenario, with a letter where there are several of it.
   */
  readonly id: string;
  readonly title: string;
  /** A watcher has to see every acknowledged write. For clusters without TLS and users. */
  readonly isWatched?: true;
  /** The revision is raised once, and the watcher has to list the keys again. */
  readonly raisesRevision?: true;
  /** Its members answer the oracle too late when other clusters share their processors. */
  readonly isAlone?: true;
  readonly needs: readonly Ability[];
  /** Rules it cannot be held to. */
  readonly without?: readonly Rule[];
  /** What is left at the end, and so what is checked of it; "ready" by default. */
  readonly ends?: 'ready' | 'broken' | 'gone';
  /** Returns what is worth a note: figures. Throws when it is not as it should be. */
  readonly play: (stage: Stage) => Promise<string>;
}

export interface Played {
  readonly seconds: number;
  readonly note: string;
  /** Why it failed; empty when it did not. */
  readonly wrong: readonly unknown[];
}

/**
 * Plays one scenario from nothing to its end, in a namespace of its own for each time it is played.
 * Never throws.
 */
export async function playScenario(
  world: World,
  scenario: Scenario,
  time: number = 1,
): Promise<Played> {
  const { without, ends = 'ready' } = scenario;
  const namespace = `etcd-ts-test-${scenario.id.toLowerCase()}${time === 1 ? '' : `-${time}`}`;
  const stage = new Stage(world, namespace, without === undefined ? {} : { without });
  const sinceMs = performance.now();
  const wrong: unknown[] = [];
  let note = '';
  try {
    await stage.open();
    note = await (scenario.isWatched === true
      ? playWatched(stage, scenario)
      : scenario.play(stage));
    if (ends !== 'gone') await stage.checkWrites(ends);
    if (ends === 'ready') await stage.checkQuiet();
    await stage.checkEvents();
    const { count, gapMs } = stage.writer.ledger;
    if (count > 0) note += `${note === '' ? '' : '; '}longest write gap ${seconds(gapMs)}`;
  } catch (error) {
    wrong.push(error);
  }
  wrong.push(...stage.oracle.broken.map(errorOf));
  const took = (performance.now() - sinceMs) / 1000;
  await stage
    .close()
    .catch((error: unknown) => wrong.push(new Error(`at the end: ${error}`, { cause: error })));
  return { seconds: took, note, wrong };
}

export interface Playbill {
  readonly scenarios: readonly Scenario[];
  /** How many are played side by side. */
  readonly width: number;
  readonly play: (scenario: Scenario) => Promise<void>;
  readonly onImpossible: (scenario: Scenario, missing: readonly Ability[]) => void;
}

/** Plays those that hit one cluster side by side, then the others one at a time. */
export async function playAll(world: World, playbill: Playbill): Promise<void> {
  const possible: Scenario[] = [];
  for (const scenario of playbill.scenarios) {
    const missing = missingAbilities(world, scenario.needs);
    if (missing.length === 0) possible.push(scenario);
    else playbill.onImpossible(scenario, missing);
  }
  const isAlone = (scenario: Scenario): boolean =>
    scenario.isAlone === true || scenario.needs.some((each) => world.shared.has(each));
  await playSome(
    playbill,
    possible.filter((scenario) => !isAlone(scenario)),
  );
  await playSome({ ...playbill, width: 1 }, possible.filter(isAlone));
}

async function playSome({ width, play }: Playbill, scenarios: readonly Scenario[]): Promise<void> {
  const waiting = [...scenarios];
  const playNext = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      await play(next);
    }
  };
  await Promise.all(Array.from({ length: width }, playNext));
}

/** The watcher begins with the first write, and follows the members as they come and go. */
async function playWatched(stage: Stage, scenario: Scenario): Promise<string> {
  const { ledger } = stage.writer;
  let watcher: Watcher | undefined;
  const following = setInterval(() => {
    const endpoints = stage
      .voters()
      .flatMap((name) => stage.world.clientUrl(stage.member(name)) ?? []);
    if (ledger.count === 0 || endpoints.length === 0) return;
    watcher ??= new Watcher({ endpoints, listsAgain: scenario.raisesRevision === true });
    watcher.follow(endpoints);
  }, FOLLOW_MS);
  try {
    const note = await scenario.play(stage);
    await stage.writer.stop();
    await until('the watcher has seen every write', () => {
      const missing = ledger.missing(watcher?.keys ?? []);
      if (missing.length > 0) throw new NotConverged(`it lacks ${missing.slice(0, 3)}`);
      return true;
    });
    return note;
  } finally {
    clearInterval(following);
    await watcher?.stop();
  }
}
