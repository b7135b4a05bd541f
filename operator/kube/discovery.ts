// Discovers optional APIs: policy/v1, added in Kubernetes 1.21, and the backup and user CRDs, which
// upgrading the operator alone does not install.

import { API_VERSION } from '../api/etcd-cluster.ts';
import { listAt, recordAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { unlessMissing } from './kube-error.ts';

export class Discovery {
  readonly #api: KubeApi;
  hasPolicyApi: boolean = false;
  hasBackupApi: boolean = false;
  hasUserApi: boolean = false;

  constructor(api: KubeApi) {
    this.#api = api;
  }

  /** Throws KubeError. */
  async refresh(signal: AbortSignal): Promise<void> {
    const answer = await this.#api.getPath('/apis', signal);
    const groups = listAt(recordAt(answer), 'groups');
    const policy = groups.find(({ name }) => name === 'policy');
    this.hasPolicyApi = listAt(policy ?? {}, 'versions').some(({ version }) => version === 'v1');
    const own = await this.#api.getPath(`/apis/${API_VERSION}`, signal).catch(unlessMissing);
    const names = listAt(recordAt(own), 'resources').map(({ name }) => name);
    this.hasBackupApi = names.includes('etcdbackups') && names.includes('etcdbackupschedules');
    this.hasUserApi = names.includes('etcdusers');
  }
}
