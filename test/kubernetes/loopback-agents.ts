// The containers that save, restore and delete backups where there are no nodes: each runs
// once, as the program that the image has, with its mounts as directories of this machine.
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Json, listAt, recordAt, textAt } from '../../operator/kube/decode.ts';
import { ROOT } from '../support/paths.ts';
import type { Kube } from './kube.ts';
import { writeSecret } from './loopback-secrets.ts';
import { Process } from './processes.ts';

const NAME = 'backup';
const REPORT = '/dev/termination-log';
const LOG_CHARACTERS = 1_000;

interface Run {
  readonly process: Process;
  readonly reportFile: string;
  exitCode: number | undefined;
}

export class LoopbackAgents {
  readonly #kube: Kube;
  readonly #folder: string;
  readonly #hostsFile: string;
  /** By the UID of the Pod. */
  readonly #runs: Map<string, Run>;

  constructor(kube: Kube, folder: string, hostsFile: string) {
    this.#kube = kube;
    this.#folder = folder;
    this.#hostsFile = hostsFile;
    this.#runs = new Map();
  }

  /** The Pod has nothing else to do. */
  static isAgent(pod: Json): boolean {
    return containerOf(pod, 'containers') !== undefined;
  }

  /** Runs the Pod's only container; resolves with the status that kubelet would report. */
  async tend(pod: Json): Promise<Json> {
    const container = await this.#stateOf(pod, 'containers');
    const code = recordAt(container, 'state', 'terminated')['exitCode'];
    const phase = code === undefined ? 'Running' : code === 0 ? 'Succeeded' : 'Failed';
    return { phase, containerStatuses: [container] };
  }

  /**
   * Runs what has to end before the Pod's other containers. Resolves with its status, which is
   * undefined for a Pod without it.
   */
  async prepare(pod: Json, address: string): Promise<Json | undefined> {
    if (containerOf(pod, 'initContainers') === undefined) return undefined;
    const status = await this.#stateOf(pod, 'initContainers', address);
    const code = recordAt(status, 'state', 'terminated')['exitCode'];
    // It is started again until it succeeds, as kubelet does.
    if (code !== undefined && code !== 0) this.#runs.delete(uidOf(pod));
    return status;
  }

  async end(uid: string): Promise<void> {
    await this.#runs.get(uid)?.process.stop('SIGKILL');
    this.#runs.delete(uid);
  }

  async #stateOf(
    pod: Json,
    kind: 'containers' | 'initContainers',
    address = '127.0.0.1',
  ): Promise<Json> {
    const uid = uidOf(pod);
    let run = this.#runs.get(uid);
    if (run === undefined) {
      run = await this.#start(pod, containerOf(pod, kind) ?? {}, address);
      this.#runs.set(uid, run);
    }
    const { exitCode, process, reportFile } = run;
    const words = existsSync(reportFile) ? readFileSync(reportFile, 'utf8') : '';
    const message = words === '' ? process.log.slice(-LOG_CHARACTERS) : words;
    const reason = exitCode === 0 ? 'Completed' : 'Error';
    return {
      name: NAME,
      image: 'loopback',
      imageID: '',
      ready: exitCode === 0,
      restartCount: 0,
      state:
        exitCode === undefined ? { running: {} } : { terminated: { exitCode, reason, message } },
    };
  }

  async #start(pod: Json, container: Json, address: string): Promise<Run> {
    const uid = uidOf(pod);
    const metadata = recordAt(pod, 'metadata');
    const { namespace, name } = { namespace: 'default', name: '', ...metadata };
    const reportFile = join(this.#folder, `${uid}.report`);
    const places: (readonly [string, string])[] = [
      [REPORT, reportFile],
      ['0.0.0.0', address],
    ];
    for (const mount of listAt(container, 'volumeMounts')) {
      const volume = listAt(recordAt(pod, 'spec'), 'volumes').find(
        (each) => each['name'] === mount['name'],
      );
      const local = await this.#placeOf(pod, volume ?? {});
      places.push([textAt(mount, 'mountPath') ?? '', local]);
    }
    const args = Array.isArray(container['args']) ? container['args'].map(String) : [];
    const process = new Process({
      name: String(name),
      command: globalThis.process.execPath,
      args: [
        ...['--import', join(ROOT, 'test/kubernetes/member-hosts.mjs')],
        join(ROOT, 'dist/ctl/etcd-ts-backup.js'),
        ...args.map((arg) =>
          places.reduce((text, [there, here]) => text.replace(there, here), arg),
        ),
      ],
      environment: {
        MEMBER_HOSTS: this.#hostsFile,
        ...(await this.#environmentOf(String(namespace), container)),
      },
      logFile: join(this.#folder, `${namespace}.${name}.backup.log`),
    });
    const run: Run = { process, reportFile, exitCode: undefined };
    void process.exited.then((code) => {
      run.exitCode = code;
    });
    return run;
  }

  /** The directory that stands for a volume. */
  async #placeOf(pod: Json, volume: Json): Promise<string> {
    const namespace = textAt(recordAt(pod, 'metadata'), 'namespace') ?? 'default';
    const core = `/api/v1/namespaces/${namespace}`;
    const claim = textAt(recordAt(volume, 'persistentVolumeClaim'), 'claimName');
    const secret = textAt(recordAt(volume, 'secret'), 'secretName');
    if (secret !== undefined) {
      const directory = join(this.#folder, 'volumes', `${uidOf(pod)}.secrets`, secret);
      writeSecret(directory, recordAt(await this.#kube.get(`${core}/secrets/${secret}`), 'data'));
      return directory;
    }
    const holder =
      claim === undefined
        ? pod
        : await this.#kube.patch(`${core}/persistentvolumeclaims/${claim}/status`, {
            status: { phase: 'Bound' },
          });
    const directory = join(this.#folder, 'volumes', uidOf(holder));
    mkdirSync(directory, { recursive: true });
    return directory;
  }

  async #environmentOf(namespace: string, container: Json): Promise<Record<string, string>> {
    const environment: Record<string, string> = {};
    for (const variable of listAt(container, 'env')) {
      const given = textAt(variable, 'value');
      if (given !== undefined) environment[textAt(variable, 'name') ?? ''] = given;
      if (given !== undefined) continue;
      const { name, key, optional } = recordAt(variable, 'valueFrom', 'secretKeyRef');
      const path = `/api/v1/namespaces/${namespace}/secrets/${String(name)}`;
      const value = textAt(recordAt(await this.#kube.get(path), 'data'), String(key));
      if (value === undefined && optional !== true)
        throw new Error(`${path} has no ${String(key)}`);
      if (value === undefined) continue;
      environment[textAt(variable, 'name') ?? ''] = Buffer.from(value, 'base64').toString();
    }
    return environment;
  }
}

function containerOf(pod: Json, kind: 'containers' | 'initContainers'): Json | undefined {
  return listAt(recordAt(pod, 'spec'), kind).find(({ name }) => name === NAME);
}

function uidOf(object: Json): string {
  return textAt(recordAt(object, 'metadata'), 'uid') ?? '';
}
