// One namespace on the nodes, and what a user does in it: apply, wait, run the plugin. The operator
// is the one that manifests/ installed from the image.

import { copyFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '../../../lib/base/message-of.ts';
import { type Json, listAt, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { CONTAINER } from '../../support/azurite.ts';
import { ROOT } from '../../support/paths.ts';
import { mustRun, type RunResult, run } from '../../support/run.ts';
import { TIED_TREE } from '../../support/tied.ts';
import { until } from '../../support/until.ts';
import type { Kube } from '../kube.ts';
import type { Kubectl } from '../nodes/kubectl.ts';
import type { NodesCluster } from '../nodes/nodes-cluster.ts';
import { AZURE_ORIGIN, type ObjectStore, S3_ENDPOINT, SHIPPED_LABELS } from './object-store.ts';

export const API_VERSION = 'etcd-ts.io/v1alpha1';
/** Several clusters start side by side on two processors. */
export const STEP_MS = 240_000;

/** The API server shares these processors. */
const POLL_MS = 400;

export interface Rig {
  readonly kube: Kube;
  readonly kubectl: Kubectl;
  readonly store: ObjectStore;
  readonly kubeconfig: string;
  /** Where kubectl is. */
  readonly assets: string;
  /** For files and logs. */
  readonly folder: string;
  /** Where Pods reach this machine. */
  readonly hostAddress: string;
  /** Where this machine reaches a NodePort. */
  readonly nodeAddress: string;
  /** Gives the nodes an image archive. Only our own nodes and those of kind can take one. */
  readonly loadImage?: (archive: string) => Promise<void>;
  /** The nodes are those of ../nodes: we control their disks, and they have no registry. */
  readonly isOurs: boolean;
  /** The machines, if they are ours. */
  readonly nodes?: NodesCluster;
}

let opened = 0;

export class Workspace {
  readonly rig: Rig;
  readonly namespace: string;

  private constructor(rig: Rig, namespace: string) {
    this.rig = rig;
    this.namespace = namespace;
  }

  /** Runs `use` in a new namespace. When it fails, objects and events are saved beside the logs. */
  static async with(rig: Rig, use: (space: Workspace) => Promise<string>): Promise<string> {
    opened += 1;
    const space = new Workspace(rig, `shipped-${opened}`);
    await rig.kube.create('/api/v1/namespaces', {
      metadata: { name: space.namespace, labels: SHIPPED_LABELS },
    });
    try {
      copyFileSync(rig.kubeconfig, space.#kubeconfig);
      await space.shell(`kubectl config set-context --current --namespace=${space.namespace}`);
      await until('the namespace has its ServiceAccount', () =>
        rig.kube.get(`${space.core}/serviceaccounts/default`),
      );
      return await use(space);
    } catch (cause) {
      throw new Error(`${messageOf(cause)}\n${await space.#saveState()}`, { cause });
    } finally {
      // Deleting the namespace would keep the API server busy for longer than the test did.
      for (const kind of ['EtcdBackupSchedule', 'EtcdCluster']) {
        await rig.kube.delete(space.path(kind, '').slice(0, -1));
      }
    }
  }

  get core(): string {
    return `/api/v1/namespaces/${this.namespace}`;
  }

  /** Of one of our objects. */
  path(kind: string, name: string): string {
    return `/apis/${API_VERSION}/namespaces/${this.namespace}/${kind.toLowerCase()}s/${name}`;
  }

  async kubectl(...args: readonly string[]): Promise<string> {
    return await this.rig.kubectl.run('--namespace', this.namespace, ...args);
  }

  async plugin(...args: readonly string[]): Promise<RunResult> {
    return await run(...tied('kubectl', 'etcd-ts', ...args), this.#asUser);
  }

  async etcdctl(cluster: string, ...args: readonly string[]): Promise<string> {
    return await mustRun(
      ...tied('kubectl', 'etcd-ts', 'run', cluster, '--', ...args),
      this.#asUser,
    );
  }

  /** Every command has to succeed. */
  async shell(script: string, cwd: string = ROOT): Promise<string> {
    return await mustRun(...tied('bash', '-euo', 'pipefail', '-c', script), {
      ...this.#asUser,
      cwd,
    });
  }

  /** With the plugin installed, and this namespace as the current one. */
  get #asUser(): { readonly env: NodeJS.ProcessEnv; readonly timeoutMs: number } {
    const PATH = [this.rig.assets, join(ROOT, 'bin'), process.env['PATH']].join(delimiter);
    const KUBECONFIG = this.#kubeconfig;
    return { env: { ...process.env, PATH, KUBECONFIG }, timeoutMs: 2 * STEP_MS };
  }

  get #kubeconfig(): string {
    return join(this.rig.folder, `${this.namespace}.kubeconfig`);
  }

  /** One of our objects. */
  async create(object: Json): Promise<void> {
    await this.rig.kube.create(this.path(String(object['kind']), '').slice(0, -1), object);
  }

  /** Resolves with the message, once a condition of the cluster has this reason. */
  async reason(cluster: string, type: string, reason: string): Promise<string> {
    const look = async (): Promise<string> => {
      const status = recordAt(await this.rig.kube.get(this.path('EtcdCluster', cluster)), 'status');
      const found = listAt(status, 'conditions').find((each) => each['type'] === type);
      if (found?.['reason'] === reason) return String(found['message']);
      await pause(POLL_MS);
      throw new Error(`${found?.['reason']}: ${found?.['message']}`);
    };
    return await until(`${type} of ${cluster} is ${reason}`, look, STEP_MS / 2);
  }

  async apply(objects: readonly Json[], ...flags: readonly string[]): Promise<void> {
    const file = join(this.rig.folder, `${this.namespace}.json`);
    writeFileSync(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
    await this.kubectl('apply', '--filename', file, ...flags);
  }

  async secret(name: string, stringData: Readonly<Record<string, string>>): Promise<void> {
    await this.rig.kube.createOnce(`${this.core}/secrets`, { metadata: { name }, stringData });
  }

  /** A bucket of the rig's S3 server, in a prefix of its own, with the Secrets that it needs. */
  async s3(given: Json): Promise<Json> {
    const keys = textAt(recordAt(given, 'credentialsSecretRef'), 'name') ?? 's3-keys';
    const ca = textAt(recordAt(given, 'caSecretRef'), 'name') ?? 's3-ca';
    await this.secret(keys, this.rig.store.keys);
    await this.secret(ca, this.rig.store.ca);
    return {
      ...given,
      endpoint: S3_ENDPOINT,
      prefix: this.namespace,
      credentialsSecretRef: { name: keys },
      caSecretRef: { name: ca },
    };
  }

  /** The same in Azurite. */
  async azure(folder: string): Promise<Json> {
    const { credentials, ca, options } = await this.rig.store.azurite(this.rig.kube);
    await this.secret('azurite-keys', credentials);
    await this.secret('azurite-ca', { 'ca.crt': ca });
    return {
      account: options.account,
      container: CONTAINER,
      endpoint: `${AZURE_ORIGIN}/${options.account}`,
      prefix: `${this.namespace}/${folder}`,
      credentialsSecretRef: { name: 'azurite-keys' },
      caSecretRef: { name: 'azurite-ca' },
    };
  }

  /** Resolves with the status, once the condition is True for the present generation. */
  async condition(kind: string, name: string, type: string): Promise<Json> {
    return await until(
      `${kind} ${name} is ${type}`,
      async () => {
        const object = await this.rig.kube.get(this.path(kind, name));
        const conditions = listAt(recordAt(object, 'status'), 'conditions');
        const found = conditions.find((condition) => condition['type'] === type);
        const isCurrent =
          found?.['observedGeneration'] === recordAt(object, 'metadata')['generation'];
        if (found?.['status'] === 'True' && isCurrent) return recordAt(object, 'status');
        await pause(POLL_MS);
        throw new Error(
          conditions
            .map(({ type, status, reason, message }) => `${type}=${status} ${reason} ${message}`)
            .join('; '),
        );
      },
      STEP_MS,
    );
  }

  async ready(cluster: string): Promise<Json> {
    return await this.condition('EtcdCluster', cluster, 'Ready');
  }

  /** Resolves with the status of the stored backup. */
  async backUp(name: string, spec: Json): Promise<Json> {
    await this.apply([ours('EtcdBackup', name, spec)]);
    return await this.condition('EtcdBackup', name, 'Complete');
  }

  /** Pods of the voters that are not being deleted. */
  async voters(cluster: string): Promise<readonly Json[]> {
    const selector = encodeURIComponent(`etcd-ts.io/cluster=${cluster},etcd-ts.io/role=voter`);
    const pods = await this.rig.kube.list(`${this.core}/pods?labelSelector=${selector}`);
    return pods.filter((pod) => recordAt(pod, 'metadata')['deletionTimestamp'] === undefined);
  }

  async #saveState(): Promise<string> {
    const kinds = 'etcdclusters,etcdmembers,etcdbackups,etcdusers,pods,pvc';
    const parts = await Promise.all(
      [
        ['get', 'events', '--sort-by=.metadata.creationTimestamp'],
        ['get', kinds, '--output=yaml'],
        ['logs', '--selector=etcd-ts.io/cluster', '--all-containers', '--prefix', '--tail=60'],
      ].map((args) => this.kubectl(...args).catch(messageOf)),
    );
    const file = join(this.rig.folder, `${this.namespace}.log`);
    writeFileSync(file, parts.join('\n'));
    return `events, objects and logs are in ${file}`;
  }
}

export function ours(kind: string, name: string, spec: Json): Json {
  return { apiVersion: API_VERSION, kind, metadata: { name }, spec };
}

export function nameOf(object: Json): string {
  return textAt(recordAt(object, 'metadata'), 'name') ?? '';
}

/** A command that outlived the nodes would send to their addresses over the default route. */
function tied(...command: readonly string[]): [file: string, args: readonly string[]] {
  const [file = '', ...args] = [...TIED_TREE, ...command];
  return [file, args];
}
