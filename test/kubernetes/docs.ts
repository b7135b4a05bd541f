// Goal: the commands in docs/operator do what the pages say. Method: all indented kubectl
// commands of the pages, in the order of reading, with the real kubectl against the real API
// server, an operator and members on loopback. Each is followed by its check in
// ../docs/command-outcomes.ts. A failure means that a reader is told to type what does not work.
import { mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { read } from '../docs/blocks.ts';
import { printedCommands } from '../docs/command-outcomes.ts';
import { SHELL_FUNCTIONS } from '../docs/operator-steps.ts';
import { ROOT } from '../support/paths.ts';
import { mustRun } from '../support/run.ts';
import type { Tally } from '../support/tally.ts';
import type { ControlPlane } from './control-plane.ts';
import type { Kube } from './kube.ts';
import { LoopbackKubelet } from './loopback-kubelet.ts';
import { OperatorProcess } from './operator-process.ts';

/** The pages' longest wait, and that of `eventually`. */
const COMMAND_MS = 520_000;

export interface DocsStage {
  readonly tally: Tally;
  readonly kube: Kube;
  readonly plane: ControlPlane;
  readonly folder: string;
  /** Where kubectl is. */
  readonly assets: string;
}

export async function runDocs(stage: DocsStage): Promise<void> {
  await LoopbackKubelet.serve(stage.kube, stage.folder, (kubelet) => typeAll(stage, kubelet));
}

async function typeAll(stage: DocsStage, kubelet: LoopbackKubelet): Promise<void> {
  const { tally, plane, folder } = stage;
  const address = kubelet.newAddress();
  const operator = new OperatorProcess({
    kubeconfig: plane.operatorKubeconfig,
    hostsFile: kubelet.hostsFile,
    folder,
    name: 'operator-docs',
    probes: `${address}:8081`,
    metrics: `${address}:8080`,
  });
  await operator.ready();
  const sh = shellOf(stage, kubelet.hostsFile);
  for (const { page, command, before, outcome } of printedCommands()) {
    const typed = command.replace('main-xxxxx', '$(cat member)').replace('/tmp/', './');
    const script = `${before}\n${typed} >output\nOUTPUT=$(cat output)\ncat output\n${outcome}`;
    if (!(await tally.run(`${page}: ${command}`, () => sh(script).then(() => '')))) break;
  }
  // With its volumes: a new one would find those of several.
  await sh('discard; collect; eventually "! uids pods | grep ."');
  await operator.process.stop();
}

/** As in a shell at the root of the repository. */
function shellOf(stage: DocsStage, hostsFile: string): (script: string) => Promise<string> {
  const cwd = mkdtempSync(join(stage.folder, 'docs-'));
  symlinkSync(join(ROOT, 'manifests'), join(cwd, 'manifests'));
  const env = {
    HOME: cwd,
    KUBECONFIG: stage.plane.kubeconfig,
    PATH: [stage.assets, join(ROOT, 'bin'), process.env['PATH']].join(delimiter),
    // The plugin finds members as it does in a Pod: there is no kubelet to forward their ports.
    KUBERNETES_SERVICE_HOST: 'loopback',
    MEMBER_HOSTS: hostsFile,
    NODE_OPTIONS: `--import=${join(ROOT, 'test/kubernetes/member-hosts.mjs')}`,
  };
  writeFileSync(join(cwd, 'functions'), SHELL_FUNCTIONS + read('test/docs/node-functions.sh'));
  return (script) =>
    mustRun('bash', ['-ec', `. ./functions\n${script}`], { cwd, env, timeoutMs: COMMAND_MS });
}
