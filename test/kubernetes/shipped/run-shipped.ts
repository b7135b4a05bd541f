// Runs what we ship on the nodes, as a user would: the examples, and the life cycle with features
// on together. Which of them, the words of the command line or the commit choose.

import { printLine } from '../../../lib/process/output.ts';
import { chooseToday } from '../../support/rotation.ts';
import { inLanes } from '../../support/suite.ts';
import type { Tally } from '../../support/tally.ts';
import { debianEtcdImage } from '../nodes/images.ts';
import { applyExample } from './apply-example.ts';
import { COMBINATIONS, titleOf } from './combinations.ts';
import { type Example, findExamples } from './examples.ts';
import { runLifeCycle } from './life-cycle.ts';
import { ObjectStore } from './object-store.ts';
import { type Job, PROCEDURES } from './procedures.ts';
import { nameOf, type Rig, Workspace } from './workspace.ts';

/** Namespaces side by side. */
const WIDTH = 4;
const EXAMPLE_PARTS = 6;
/** A share then has at most one of the procedures that run alone at the end of the list. */
const PROCEDURE_PARTS = 8;
/** These procedures need only their images on the nodes, so they also run on kind. */
const ON_KIND = {
  takeovers: PROCEDURES.filter(({ name }) => name.startsWith('takeover-')),
  rollbacks: PROCEDURES.filter(({ name }) => name.startsWith('back-to-')),
};

/**
 * "shipped" or "some-procedures" for the commit's share, all "examples", "combinations",
 * "procedures", "takeovers" or "rollbacks", or single ones: "users.yaml", "backup.md:2", "c4",
 * "used-volumes".
 */
export function namesShipped(word: string): boolean {
  if (Object.hasOwn(ON_KIND, word) || PROCEDURES.some(({ name }) => name === word)) return true;
  return /^(?:shipped|(?:some-)?procedures|examples|combinations|c\d+|.+\.yaml|.+\.md:\d+)$/.test(
    word,
  );
}

export async function runShipped(
  tally: Tally,
  place: Omit<Rig, 'store'>,
  words: readonly string[],
): Promise<void> {
  const chosen = await chooseJobs(await servable(place, findExamples()), words);
  const jobs = chosen.filter(({ isAlone }) => !isAlone);
  if (place.isOurs) await labelZones(place);
  else await prepareOtherCluster(place, chosen);
  const store = await ObjectStore.start(place.kube, place.hostAddress);
  try {
    const rig = { ...place, store };
    await inLanes(jobs, WIDTH, ({ name, title, run }) =>
      tally.runBeside(`${name} ${title}`, () => Workspace.with(rig, run)),
    );
    await tally.runAgain();
    for (const { name, title, run } of chosen.filter(({ isAlone }) => isAlone)) {
      await tally.run(`${name} ${title}`, async () => {
        await place.kubectl.run('delete', 'etcdclusters', '--all', '--all-namespaces');
        return await Workspace.with(rig, run);
      });
    }
  } finally {
    await store.stop();
  }
}

/** Procedures delete every EtcdCluster and replace the operator, so they need an unused cluster. */
async function prepareOtherCluster(
  { kubectl, loadImage }: Omit<Rig, 'store'>,
  jobs: readonly Job[],
): Promise<void> {
  const procedures = jobs.filter((job) => PROCEDURES.includes(job));
  if (procedures.length === 0) return;
  const possible = Object.values(ON_KIND).flat();
  if (loadImage === undefined || procedures.some((job) => !possible.includes(job))) {
    throw new Error('run procedures with "nodes"; takeovers and rollbacks also run on kind');
  }
  const clusters = await kubectl.run('get', 'etcdclusters', '--all-namespaces', '--output=name');
  if (clusters !== '') throw new Error(`procedures would delete these clusters:\n${clusters}`);
  await loadImage(await debianEtcdImage());
}

async function chooseJobs(examples: readonly Example[], words: readonly string[]): Promise<Job[]> {
  const lives = COMBINATIONS.map((combination, index) => ({
    name: `c${index + 1}`,
    title: `life cycle: ${titleOf(combination)}`,
    run: (space: Workspace) => runLifeCycle(space, combination),
  }));
  const applied = examples.map((example) => ({
    name: example.name,
    title: `applied: ${example.objects.map(({ kind }) => kind).join(', ')}`,
    run: (space: Workspace) => applyExample(space, example),
  }));
  const all: readonly Job[] = [...lives, ...PROCEDURES, ...applied];
  const groups = { combinations: lives, examples: applied, procedures: PROCEDURES, ...ON_KIND };
  const some = words.includes('some-procedures') ? await proceduresOfToday(PROCEDURE_PARTS) : [];
  const names =
    words.length > 0 && !words.includes('shipped')
      ? words.flatMap((word) => {
          if (word === 'some-procedures') return [...some];
          return groups[word]?.map(({ name }) => name) ?? word;
        })
      : [
          ...(await chooseToday({
            title: 'combinations',
            items: lives.map(({ name, title }) => ({ name, text: title })),
            parts: lives.length,
            files: [],
          })),
          ...(await chooseToday({
            title: 'examples',
            items: examples,
            parts: EXAMPLE_PARTS,
            files: [...new Set(examples.map(({ file }) => file))],
          })),
          // "shipped" runs for every commit, and has no time for these.
          ...(words.length > 0 ? [] : await proceduresOfToday(PROCEDURES.length)),
        ];
  const unknown = names.filter((name) => !all.some((job) => job.name === name));
  if (unknown.length > 0) throw new Error(`no such example or combination: ${unknown.join(', ')}`);
  return all.filter(({ name }) => names.includes(name));
}

async function proceduresOfToday(parts: number): Promise<ReadonlySet<string>> {
  const items = PROCEDURES.map(({ name, title }) => ({ name, text: title }));
  return await chooseToday({ title: 'procedures', items, parts, files: [] });
}

/** Examples of other operators' kinds cannot be applied where these are not installed. */
async function servable(
  { kubectl }: Omit<Rig, 'store'>,
  examples: readonly Example[],
): Promise<readonly Example[]> {
  const versions = (await kubectl.run('api-versions')).split('\n');
  return examples.filter(({ name, objects }) => {
    const foreign = objects
      .map(({ apiVersion }) => String(apiVersion))
      .find((version) => !versions.includes(version) && !version.startsWith('etcd-ts.io/'));
    if (foreign !== undefined) printLine(`--    ${name}  (not possible here: ${foreign})`);
    return foreign === undefined;
  });
}

/** A zone for each node, for examples that spread over zones. */
async function labelZones({ kube }: Omit<Rig, 'store'>): Promise<void> {
  for (const node of await kube.list('/api/v1/nodes')) {
    const labels = { 'topology.kubernetes.io/zone': nameOf(node) };
    await kube.patch(`/api/v1/nodes/${nameOf(node)}`, { metadata: { labels } });
  }
}
