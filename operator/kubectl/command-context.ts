// The context of a command: kubectl's connection flags, and the API server that they name.

import { escapeControls } from '../../lib/base/safe-text.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import { printErrorLine } from '../../lib/process/output.ts';
import { type ConfiguredConnection, openConnection } from '../kube/connection.ts';
import { isJson, type Json, listAt, recordAt } from '../kube/decode.ts';
import { podNamespace } from '../kube/own-pod.ts';
import { type QueryValue, Rest } from '../kube/rest.ts';

/** The timeout of one API server request, while a user waits. */
const QUESTION_MS = 30_000;
/** The longest Node timer: about 24 days. */
const FOLLOW_MS = 2_147_483_647;

export const WORKPLACE_FLAGS: readonly FlagSpec[] = [
  textFlag('namespace', 'namespace of the cluster (default: that of the context)', 'n'),
  textFlag('context', 'context of the kubeconfig (default: the current one)'),
  textFlag('kubeconfig', 'kubeconfig (default: as kubectl)'),
];

/** Named in managedFields for what the plugin changes. */
const FIELD_MANAGER = 'kubectl-etcd-ts';

export class Workplace {
  readonly namespace: string;
  /** Flags that point kubectl at the same server and namespace. */
  readonly kubectlFlags: readonly string[];
  readonly #connection: ConfiguredConnection;
  readonly #rest: Rest;
  #isAnnounced = false;

  constructor(flags: FlagSet) {
    const kubeconfig = flags.text('kubeconfig') || undefined;
    this.#connection = openConnection(kubeconfig, {
      context: flags.text('context') || undefined,
      isAttended: true,
    });
    this.#rest = new Rest(this.#connection);
    const { context, namespace } = this.#connection;
    const named = context === undefined ? undefined : namespace;
    this.namespace = flags.text('namespace') || (named ?? podNamespace() ?? 'default');
    this.kubectlFlags = [
      ...(kubeconfig === undefined ? [] : [`--kubeconfig=${kubeconfig}`]),
      // The current context may change while a command runs.
      ...(context === undefined ? [] : [`--context=${context}`]),
      `--namespace=${this.namespace}`,
    ];
  }

  /** True if kubectl, too, gets its credentials from a program, which may prompt. */
  get signsIn(): boolean {
    return this.#connection.signsIn;
  }

  get isInPod(): boolean {
    return process.env['KUBERNETES_SERVICE_HOST'] !== undefined;
  }

  /** In a Pod of another Kubernetes cluster, the same names may lead to other members. */
  get canCallMembersByName(): boolean {
    return this.isInPod && this.#connection.isToOwnCluster();
  }

  /** Says once where changes go. */
  announce(): void {
    if (this.#isAnnounced) return;
    this.#isAnnounced = true;
    const { context } = this.#connection;
    const where = context === undefined ? "the Pod's service account" : `context "${context}"`;
    printErrorLine(escapeControls(`using ${where}, namespace "${this.namespace}"`));
  }

  /** "/api/v1/namespaces/db/pods" */
  core(resource: string): string {
    return `/api/v1/namespaces/${this.namespace}/${resource}`;
  }

  /** "/apis/etcd-ts.io/v1alpha1/namespaces/db/etcdclusters" */
  own(resource: string): string {
    return `/apis/etcd-ts.io/v1alpha1/namespaces/${this.namespace}/${resource}`;
  }

  async get(path: string, query: Readonly<Record<string, QueryValue>> = {}): Promise<Json> {
    const found = await this.#rest.request({ method: 'GET', path, query, timeoutMs: QUESTION_MS });
    return isJson(found) ? found : {};
  }

  async list(path: string, labelSelector?: string): Promise<readonly Json[]> {
    return listAt(await this.get(path, { labelSelector }), 'items');
  }

  async create(path: string, body: Json): Promise<Json> {
    this.announce();
    const query = { fieldManager: FIELD_MANAGER };
    const request = { method: 'POST', path, query, body, timeoutMs: QUESTION_MS } as const;
    return recordAt(await this.#rest.request(request));
  }

  async patch(path: string, body: Json): Promise<void> {
    this.announce();
    await this.#rest.request({
      method: 'PATCH',
      path,
      query: { fieldManager: FIELD_MANAGER },
      contentType: 'application/merge-patch+json',
      body,
      timeoutMs: QUESTION_MS,
    });
  }

  async delete(path: string, uid: string): Promise<void> {
    this.announce();
    const body = { apiVersion: 'v1', kind: 'DeleteOptions', preconditions: { uid } };
    await this.#rest.request({ method: 'DELETE', path, body, timeoutMs: QUESTION_MS });
  }

  /** Yields the lines of a text response, which may stream indefinitely. */
  lines(
    path: string,
    query: Readonly<Record<string, QueryValue>>,
  ): AsyncGenerator<string, void, undefined> {
    const never = new AbortController().signal;
    return this.#rest.lines({ method: 'GET', path, query, timeoutMs: FOLLOW_MS }, never);
  }

  [Symbol.dispose](): void {
    this.#connection.close();
  }
}

export function textFlag(name: string, usage: string, short?: string): FlagSpec {
  return { name, kind: 'text', initial: '', usage, ...(short === undefined ? {} : { short }) };
}
