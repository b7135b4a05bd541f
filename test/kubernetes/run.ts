// Goal: the operator does its work against a real API server, whose own storage is our server.
// Method: kube-apiserver, the operator's process and members' processes run for real; only nodes
// are missing, for which a small kubelet runs members on loopback. `nodes` has these too, and with
// KUBECONFIG scenarios are played on a cluster that there is already. A failure means that an
// EtcdCluster would not come up, scale, heal or go away on a real cluster.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { printErrorLine, printLine } from '../../lib/process/output.ts';
import { openConnection } from '../../operator/kube/connection.ts';
import { Rest } from '../../operator/kube/rest.ts';
import { chooseToday } from '../support/rotation.ts';
import { Tally } from '../support/tally.ts';
import { kubernetesAssets, OLDEST_KUBERNETES } from './assets.ts';
import { runCharts } from './charts.ts';
import { type ControlPlane, startControlPlane } from './control-plane.ts';
import { runDocs } from './docs.ts';
import { installDefinitions, installRights } from './install.ts';
import { Kube } from './kube.ts';
import { isForKubeconfig, runKubeconfig } from './kubeconfig/run-kubeconfig.ts';
import { runLifecycle } from './lifecycle.ts';
import { LoopbackKubelet } from './loopback-kubelet.ts';
import { LoopbackWorld } from './loopback-world.ts';
import { runMany } from './many.ts';
import { runNamespaced } from './namespaced.ts';
import { releaseMachine } from './nodes/nodes-cluster.ts';
import { runNodes } from './nodes/run-nodes.ts';
import { stay } from './nodes/stay.ts';
import { stopAll, stopRunning } from './processes.ts';
import { runRatcheting } from './ratcheting.ts';
import { runRemedies } from './remedies.ts';
import { runRules } from './rules.ts';
import { PROCEDURES } from './shipped/procedures.ts';
import { runStorage } from './storage/storage.ts';
import { chooseScenarios, runScenarios, scenariosOfToday } from './suite.ts';

const NODES = 3;
/** All stories take eight minutes. */
const PARTS = 2;

async function main(): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-kubernetes-'));
  let isStopping = false;
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.on(signal, () => {
      // Ctrl-C arrives twice: from the terminal, and passed on by the parent.
      if (isStopping) return;
      isStopping = true;
      void stopAll()
        .finally(releaseMachine)
        .finally(() => process.exit(1));
    });
  }
  const tally = new Tally('kubernetes');
  let isKept = true;
  try {
    await runAll(tally, folder);
    isKept = process.env['KEEP'] !== undefined || !tally.isSpotless;
    if (isKept) printErrorLine(`logs are in ${folder}`);
  } catch (error) {
    printErrorLine(inspect(error));
    printErrorLine(`logs are in ${folder}`);
    process.exitCode = 1;
  } finally {
    await stopAll();
    releaseMachine();
    if (!isKept) rmSync(folder, { recursive: true, force: true });
  }
  process.exit();
}

async function runAll(tally: Tally, folder: string): Promise<void> {
  // "loopback" is a run without arguments, less the nodes. It has two halves.
  const args = process.argv.slice(2);
  const chosen = args.filter((word) => !/^loopback(?:-stories|-scenarios)?$/.test(word));
  const hasStories = !args.includes('loopback-scenarios');
  const hasScenarios = !args.includes('loopback-stories');
  const ids = scenarioIds(chosen);
  if (chosen.includes('stay')) return await stay(folder, NODES);
  if (isForKubeconfig(chosen, ids)) {
    await runKubeconfig(tally, { chosen, ids, folder });
  } else {
    const isOfNodes = chosen.includes('nodes');
    if (isOfNodes || args.length === 0) {
      await runNodes(tally, { folder: part(folder, 'nodes'), count: NODES, chosen, ids });
    }
    const isOfStorage = chosen.includes('storage');
    const isOfLoopback =
      !isOfNodes &&
      (chosen.length === 0 || chosen.some((word) => word !== 'storage' && word !== 'oldest'));
    if (isOfLoopback) {
      await runLoopback(tally, {
        folder: part(folder, 'loopback'),
        chosen,
        hasStories,
        hasScenarios,
      });
    }
    if (chosen.includes('oldest') || (chosen.length === 0 && hasStories)) {
      await runOldest(tally, part(folder, 'oldest'));
    }
    if (isOfStorage || (chosen.length === 0 && hasStories)) {
      await stopRunning();
      const assets = await kubernetesAssets();
      await runStorage(tally, { assets, folder: part(folder, 'storage'), isNamed: isOfStorage });
    }
  }
  await tally.finish();
}

/** The definitions, the charts and a cluster's life on the oldest Kubernetes that we support. */
async function runOldest(tally: Tally, folder: string): Promise<void> {
  await stopRunning();
  const chosen = ['rules', 'charts', 'namespaced'];
  await runLoopback(
    tally,
    { folder, chosen, hasStories: true, hasScenarios: false },
    OLDEST_KUBERNETES,
  );
}

/** Each part has a Kubernetes of its own, with its own storage and logs. */
function part(folder: string, name: string): string {
  const inner = join(folder, name);
  mkdirSync(inner);
  return inner;
}

/** "s4" and the like. */
function scenarioIds(chosen: readonly string[]): readonly string[] {
  return chosen.filter((word) => /^s\d+[a-z]?$/i.test(word));
}

interface LoopbackOptions {
  readonly folder: string;
  readonly chosen: readonly string[];
  readonly hasStories: boolean;
  readonly hasScenarios: boolean;
}

/** An API server without nodes, with the operator's definitions and rights. */
interface Loopback {
  readonly assets: string;
  readonly folder: string;
  readonly plane: ControlPlane;
  readonly kube: Kube;
}

/** Parts of which each takes what was checked before as given. */
const STORIES: Readonly<Record<string, (steps: Tally, loopback: Loopback) => Promise<void>>> = {
  rules: async (tally, { kube, plane }) => {
    await runRules(tally, kube);
    await runRatcheting(tally, kube, plane.version);
  },
  lifecycle: (tally, loopback) =>
    LoopbackKubelet.serve(loopback.kube, loopback.folder, (kubelet) =>
      runLifecycle({ ...loopback, tally, kubelet }),
    ),
  charts: (tally, { plane, assets, folder }) => runCharts({ ...plane, tally, assets, folder }),
  namespaced: (tally, loopback) => runNamespaced({ ...loopback, tally }),
  docs: (tally, loopback) => runDocs({ ...loopback, tally }),
  remedies: (tally, loopback) => runRemedies({ ...loopback, tally }),
};

async function runLoopback(
  tally: Tally,
  options: LoopbackOptions,
  version?: string,
): Promise<void> {
  const { folder, chosen, hasStories, hasScenarios } = options;
  const assets = await kubernetesAssets(version);
  let loopback = await openLoopback(assets, folder);
  const isChosen = (part: string): boolean => chosen.length === 0 || chosen.includes(part);
  /** The second try has an API server that knows nothing of the first. */
  const tell = async (name: string, story: (typeof STORIES)[string]): Promise<void> => {
    let isAgain = false;
    await tally.tell(name, async (steps) => {
      if (isAgain) {
        await stopRunning();
        loopback = await openLoopback(assets, part(folder, `${name}-again`));
      }
      isAgain = true;
      await story(steps, loopback);
    });
  };
  const stories = chosen.length === 0 && hasStories ? await storiesOfToday() : new Set(chosen);
  for (const [name, story] of Object.entries(STORIES)) {
    if (stories.has(name)) await tell(name, story);
  }
  const ids = scenarioIds(chosen);
  if ((hasScenarios && isChosen('scenarios')) || ids.length > 0) {
    const world = new LoopbackWorld(loopback.plane, loopback.folder);
    world.start();
    const scenarios = chooseScenarios(ids);
    const isWhole = chosen.length > 0;
    await runScenarios(tally, world, isWhole ? scenarios : await scenariosOfToday(scenarios));
    await world.stop();
  }
  // Last: it has a Kubernetes of its own, and ends this one.
  if (hasStories && isChosen('many')) {
    await tell('many', (steps) => runMany(steps, folder));
  }
}

async function storiesOfToday(): Promise<ReadonlySet<string>> {
  return await chooseToday({
    title: 'stories',
    items: Object.keys(STORIES).map((name) => ({ name, text: name })),
    parts: PARTS,
    files: ['test/kubernetes/run.ts'],
  });
}

async function openLoopback(assets: string, folder: string): Promise<Loopback> {
  const plane = await startControlPlane(assets, folder);
  const kube = new Kube(new Rest(openConnection(plane.kubeconfig)));
  printLine(`Kubernetes ${plane.version}, stored in bin/etcd; logs in ${folder}`);
  await installDefinitions(kube);
  await installRights(kube);
  return { assets, folder, plane, kube };
}

/** One line of arguments for each part. They share their Kubernetes, so `runSuite` does not fit. */
function partNames(): string[] {
  const onNodes = ['examples', 'combinations', ...PROCEDURES.map(({ name }) => name)];
  return [
    ...[...Object.keys(STORIES), 'many', 'oldest', 'storage'],
    ...chooseScenarios([]).map(({ id }) => id),
    ...['nodes', ...onNodes.map((name) => `nodes ${name}`)],
  ];
}

// Last: the stories above are there only now.
if (process.argv.includes('--list')) printLine(partNames().join('\n'));
else await main();
