// Goal: what we ship for Docker, kind, kubeadm and systemd works there. Method: the documented
// commands against the real programs, on the machine's Docker or else in the lab. A failure means
// that a user's first steps fail, or that a control plane goes down.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { ROOT } from '../support/paths.ts';
import { chosenParts, runSuite } from '../support/suite.ts';
import type { Story, Tally } from '../support/tally.ts';
import { TIED } from '../support/tied.ts';
import { check } from './check.ts';
import { runDocker } from './docker.ts';
import { runNewCluster, runSwap } from './kubeadm.ts';
import { runJoinAndUpgrade } from './kubeadm-upgrade.ts';
import { runDown, runHelm, runInterrupt, runScenarios, runTour, runUp } from './operator.ts';
import { runPlatform } from './platform.ts';
import { FOLDER, killScripts, NAME, NODE_IMAGE, quoted, removal, sh } from './shell.ts';
import { runSystemd } from './systemd.ts';

const BASE_IMAGE = process.env['KIND_NODE_IMAGE'] || 'kindest/node:v1.34.0';

const ids = process.argv.slice(2).filter((word) => /^s\d+[a-z]?$/i.test(word));

const STEPS: Readonly<Record<string, Story>> = {
  docker: runDocker,
  systemd: runSystemd,
  'kubeadm-new': runNewCluster,
  'kubeadm-swap': runSwap,
  'kubeadm-upgrade': runJoinAndUpgrade,
  up: runUp,
  tour: runTour,
  interrupt: runInterrupt,
  scenarios: (tally) => runScenarios(tally, ids),
  platform: runPlatform,
  helm: runHelm,
  down: runDown,
};

const parts = Object.entries(STEPS).map(([name, story]) => ({
  name,
  groups: name === 'scenarios' ? ids : [],
  run: (tally: Tally) => tally.tell(name, story),
}));

if (process.env['KIND_LAB'] || spawnSync('docker', ['version']).status === 0) {
  await runSuite({ title: 'kind', parts, around });
} else {
  // A wrong name must not wait for the lab to be built.
  await chosenParts({ title: 'kind', parts });
  await runInLab();
}

async function runInLab(): Promise<void> {
  const again = ['node', ...process.execArgv, ...process.argv.slice(1)];
  const [program, ...args] = [...TIED, `${ROOT}/test/kind/lab/lab.sh`, ...again];
  const lab = spawn(program, args, { stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => lab.kill());
  process.exitCode = (await once(lab, 'exit'))[0] ?? 1;
}

async function around(tally: Tally, runParts: () => Promise<void>): Promise<void> {
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));
  process.on('exit', cleanUp);
  cleanUp();
  mkdirSync(FOLDER, { recursive: true, mode: 0o700 });
  await sh('docker version; kind version; kubectl version --client; helm version');
  const before = await kernelSettings();
  await guardNodeImage();
  await runParts();
  await check(tally, "the machine's kernel settings are unchanged", async () => {
    assert.equal(await kernelSettings(), before);
  });
}

function cleanUp(): void {
  killScripts();
  if (process.env['KEEP']) return;
  spawnSync('bash', ['-c', removal(NAME)]);
  rmSync(FOLDER, { recursive: true, force: true });
}

/** The kubelet and systemd of an ordinary kind node change settings of the whole kernel. */
async function guardNodeImage(): Promise<void> {
  await sh(`docker rm -f ${NODE_IMAGE}
    docker create --name ${NODE_IMAGE} ${quoted(BASE_IMAGE)}
    for file in test/kubernetes/nodes/private-sysctls.sh test/kind/lab/node/start.sh; do
      docker cp $file ${NODE_IMAGE}:/usr/local/bin/
    done
    docker commit -c 'ENTRYPOINT ["start.sh","/sbin/init"]' ${NODE_IMAGE} ${NODE_IMAGE}
    docker rm -v ${NODE_IMAGE}`);
}

/** From a new container, since the lab itself sees only copies of some. */
function kernelSettings(): Promise<string> {
  const names = 'kernel/{panic*,pid_max,core_pattern,keys/*} vm/{overcommit_memory,panic_on_oom}';
  return sh(`docker run --rm --quiet --network none --entrypoint bash ${quoted(BASE_IMAGE)} \
    -c 'cd /proc/sys && grep . ${names} fs/{file-max,nr_open}'`);
}
