// Discovers optional APIs: policy/v1, added in Kubernetes 1.21, and the backup and user CRDs, which
// upgrading the operator alone does not install.
import { API_VERSION } from '../api/etcd-cluster.ts';
import { isJson, listAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { KubeError } from './kube-error.ts';

export class Discovery {
  readonly #api: KubeApi;
  #hasPolicyApi: boolean;
  #hasBackupApi: boolean;
  #hasUserApi: boolean;

  constructor(api: KubeApi) {
    this.#api = api;
    this.#hasPolicyApi = false;
    this.#hasBackupApi = false;
    this.#hasUserApi = false;
  }

  get hasPolicyApi(): boolean {
    return this.#hasPolicyApi;
  }

  get hasBackupApi(): boolean {
    return this.#hasBackupApi;
  }

  get hasUserApi(): boolean {
    return this.#hasUserApi;
  }

  /** Throws KubeError. */
  async refresh(signal: AbortSignal): Promise<void> {
    const answer = await this.#api.getPath('/apis', signal);
    const groups = listAt(isJson(answer) ? answer : {}, 'groups');
    const policy = groups.find(({ name }) => name === 'policy');
    this.#hasPolicyApi = listAt(policy ?? {}, 'versions').some(({ version }) => version === 'v1');
    const own = await this.#api.getPath(`/apis/${API_VERSION}`, signal).catch(unlessMissing);
    const names = listAt(isJson(own) ? own : {}, 'resources').map(({ name }) => name);
    this.#hasBackupApi = names.includes('etcdbackups') && names.includes('etcdbackupschedules');
    this.#hasUserApi = names.includes('etcdusers');
  }
}

/** Tolerates an API server that has none of our CRDs. */
function unlessMissing(error: unknown): undefined {
  if (!(error instanceof KubeError && error.isNotFound)) throw error;
}
