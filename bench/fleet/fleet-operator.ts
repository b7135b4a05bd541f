// The operator of a fleet as a process, with the variables of the image and the flags of the chart.

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { imageConfig } from '../../scripts/image/image-config.ts';
import { figureOf } from '../../test/kubernetes/operator-process.ts';
import { Process } from '../../test/kubernetes/processes.ts';
import type { Cgroup } from '../../test/support/cgroup.ts';
import { freePort } from '../../test/support/free-ports.ts';
import { ROOT } from '../../test/support/paths.ts';
import { delay, until } from '../../test/support/until.ts';
import type { Fleet } from './fleet.ts';

/** Mounts the folder $0 as the service account, for the command that follows and no other. */
const WITH_ACCOUNT = `account=/var/run/secrets/kubernetes.io/serviceaccount
mount -t tmpfs none /var/run && mkdir -p $account && cp "$0"/* $account && exec "$@"`;

export interface OperatorOptions {
  /** A built checkout. */
  readonly root: string;
  /** For its log and its service account. */
  readonly folder: string;
  /** With it, the operator runs as in a Pod, which needs root. Otherwise it gets a kubeconfig. */
  readonly cgroup?: Cgroup;
  readonly flags?: readonly string[];
}

export interface Counts {
  readonly rounds: number;
  /** Requests that change objects, including the renewals of the Lease. */
  readonly writes: number;
}

export class FleetOperator {
  readonly process: Process;
  readonly #metrics: string;

  static async start(fleet: Fleet, options: OperatorOptions): Promise<FleetOperator> {
    return new FleetOperator(fleet, options, `127.0.0.1:${await freePort()}`);
  }

  private constructor(fleet: Fleet, options: OperatorOptions, metrics: string) {
    const { root, folder, cgroup, flags = [] } = options;
    const kubeconfig = fleet.plane.operatorKubeconfig;
    const account = join(folder, 'account');
    const { hostname, port } = writeAccount(account, kubeconfig);
    const [command = '', ...args] = [
      ...(cgroup
        ? [...cgroup.prefix, 'unshare', '--mount', 'sh', '-c', WITH_ACCOUNT, account]
        : []),
      ...[process.execPath, ...nodeFlagsOf(root)],
      `--import=${join(ROOT, 'dist/bench/fleet/member-names.js')}`,
      join(root, 'dist/operator/cli/main.js'),
      ...['--health-probe-bind-address=0', `--metrics-bind-address=${metrics}`, '--workers=8'],
      ...['--cluster-domain=cluster.local', ...flags],
    ];
    const { PATH: _, ...ofImage } = Object.fromEntries(
      imageConfig().Env.map((text) => text.split('=')),
    );
    const environment = {
      ...ofImage,
      ...{ KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port },
      ...{ KUBECONFIG: cgroup ? '' : kubeconfig, HOME: folder, POD_NAMESPACE: 'etcd-ts-system' },
      MEMBER_ADDRESS: fleet.address,
    };
    const logFile = join(folder, 'operator.log');
    this.process = new Process({ name: 'operator', command, args, environment, logFile });
    this.#metrics = metrics;
  }

  async counts(): Promise<Counts> {
    const text = await (await fetch(`http://${this.#metrics}/metrics`)).text();
    const requests = (...parts: string[]): number =>
      figureOf(text, 'rest_client_requests_total', parts);
    return {
      rounds: figureOf(text, 'controller_runtime_reconcile_total', ['"etcdcluster"']),
      writes: requests() - requests('"GET"'),
    };
  }

  /** Waits until this process has run `count` rounds since its start. */
  async whenRounds(count: number): Promise<void> {
    const isDone = async (): Promise<boolean> => {
      // A scrape of a large fleet costs the operator as much as many rounds.
      await delay(1000);
      return !this.process.isRunning || (await this.counts()).rounds >= count;
    };
    await until(`the operator has run ${count} rounds`, isDone, 300_000);
  }
}

/** Writes the credentials of a kubeconfig as the kubelet would, and returns its server. */
function writeAccount(folder: string, kubeconfig: string): URL {
  const { clusters, users } = JSON.parse(readFileSync(kubeconfig, 'utf8'));
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'token'), users[0].user.token);
  copyFileSync(clusters[0].cluster['certificate-authority'], join(folder, 'ca.crt'));
  return new URL(clusters[0].cluster.server);
}

/** Each build has its own, which its image uses too. */
function nodeFlagsOf(root: string): readonly string[] {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return String(scripts.operator).match(/--\S+/g) ?? [];
}
