// Goal: the remedies in docs/operator/troubleshooting.md cure what they are for. Method: each
// section of that page with a heading of the third rank has a state here; a cluster is brought into
// it, its status has to say so, the command is typed as it is printed, and the cluster has to
// become Ready. A failure means that a reader in trouble is told to type what does not help.
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import type { Json } from '../../operator/kube/decode.ts';
import { ROOT } from '../support/paths.ts';
import type { Tally } from '../support/tally.ts';
import type { ControlPlane } from './control-plane.ts';
import type { Kube } from './kube.ts';
import { LoopbackWorld } from './loopback-world.ts';
import type { Scenario } from './scenario.ts';
import type { Stage } from './stage.ts';
import { runScenarios } from './suite.ts';

export interface RemediesStage {
  readonly tally: Tally;
  readonly kube: Kube;
  readonly plane: ControlPlane;
  readonly folder: string;
  /** Where kubectl is. */
  readonly assets: string;
}

interface Trouble {
  readonly spec: Json;
  /** What the condition Ready has to say. */
  readonly says: string;
  readonly prepare?: (stage: Stage, world: LoopbackWorld) => Promise<void> | void;
}

/** By the heading of the section. */
const TROUBLES: Readonly<Record<string, Trouble>> = {
  'The volume has no StorageClass': {
    spec: {},
    says: 'has no StorageClass',
    prepare: ({ namespace }, world) => world.requireClass(namespace),
  },
  'ErrImagePull, ImagePullBackOff': {
    spec: { image: { repository: 'loopback', tag: 'missing' } },
    says: 'ImagePullBackOff',
  },
  Unschedulable: { spec: { pod: { nodeSelector: { disk: 'none' } } }, says: 'Unschedulable' },
  CrashLoopBackOff: {
    spec: { options: { extraArgs: ['--log-format=nosuch'] } },
    says: 'CrashLoopBackOff',
  },
  PodRefused: { spec: { pod: { priorityClassName: 'nosuch' } }, says: 'nosuch' },
  NameTaken: {
    spec: {},
    says: 'Service main-client',
    prepare: async ({ core, world }) => {
      await world.kube.create(`${core}/services?fieldManager=kubectl-create`, {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: 'main-client' },
        spec: { selector: { app: 'web' }, ports: [{ port: 80 }] },
      });
    },
  },
};

export async function runRemedies(suite: RemediesStage): Promise<void> {
  const world = new LoopbackWorld(suite.plane, suite.folder);
  world.start();
  const scenarios = [...remediesOf('troubleshooting')].map(([heading, command], index) =>
    remedy(suite, world, { heading, command, id: `R${index + 1}` }),
  );
  if (scenarios.length !== Object.keys(TROUBLES).length) throw new Error('remedies are missing');
  await runScenarios(suite.tally, world, scenarios);
  await world.stop();
}

/** The first command below each heading of the third rank. */
export function remediesOf(page: string): ReadonlyMap<string, string> {
  const text = readFileSync(join(ROOT, 'docs/operator', `${page}.md`), 'utf8');
  const sections = text.matchAll(/^### (.+)\n[^#]*?^```sh\n(.+)\n```$/gm);
  return new Map([...sections].map(([, heading = '', command = '']) => [heading, command]));
}

function remedy(
  suite: RemediesStage,
  world: LoopbackWorld,
  { heading, command, id }: { readonly heading: string; readonly command: string; id: string },
): Scenario {
  return {
    id,
    title: heading,
    needs: ['operator'],
    play: async (stage) => {
      const trouble = TROUBLES[heading];
      if (trouble === undefined) throw new Error('this remedy has no state to be tried on');
      await trouble.prepare?.(stage, world);
      await stage.startOperator();
      await stage.create({ replicas: 1, ...trouble.spec });
      await stage.within(60_000, `Ready says ${trouble.says}`, () => {
        const { message = '' } = stage.condition('Ready') ?? {};
        if (message.includes(trouble.says)) return true;
        throw new Error(message);
      });
      await type(suite, stage.namespace, command);
      const took = await stage.ready(1, 90_000);
      stage.writer.start();
      await stage.within(30_000, 'a write is acknowledged', () => stage.writer.ledger.count > 0);
      return `Ready ${took.toFixed(1)} s later`;
    },
  };
}

/** As a user whose kubeconfig names the namespace. */
async function type(
  { plane, assets, folder }: RemediesStage,
  namespace: string,
  command: string,
): Promise<void> {
  const config = readFileSync(plane.kubeconfig, 'utf8');
  const kubeconfig = join(folder, `${namespace}.kubeconfig`);
  writeFileSync(
    kubeconfig,
    config.replace('"context":{', `"context":{"namespace":"${namespace}",`),
  );
  const path = `${assets}${delimiter}${process.env['PATH'] ?? ''}`;
  const env = { ...process.env, KUBECONFIG: kubeconfig, PATH: path };
  await promisify(execFile)('sh', ['-c', command], { cwd: ROOT, env });
}
