// How the suite itself reads and writes objects: paths and JSON, as a user would with kubectl.
import { isJson, type Json, listAt } from '../../operator/kube/decode.ts';
import { KubeError } from '../../operator/kube/kube-error.ts';
import type { Rest } from '../../operator/kube/rest.ts';

const ALREADY_EXISTS = 409;

export class Kube {
  readonly rest: Rest;

  constructor(rest: Rest) {
    this.rest = rest;
  }

  async get(path: string): Promise<Json> {
    return asJson(await this.rest.request({ method: 'GET', path }));
  }

  async list(path: string): Promise<readonly Json[]> {
    return listAt(await this.get(path), 'items');
  }

  async create(path: string, body: unknown): Promise<Json> {
    return asJson(await this.rest.request({ method: 'POST', path, body }));
  }

  /** Leaves alone what an earlier try of the same step made. */
  async createOnce(path: string, body: unknown): Promise<void> {
    await this.create(path, body).catch((error: unknown) => {
      if (!(error instanceof KubeError && error.status === ALREADY_EXISTS)) throw error;
    });
  }

  async patch(path: string, body: unknown): Promise<Json> {
    const contentType = 'application/merge-patch+json';
    return asJson(await this.rest.request({ method: 'PATCH', path, body, contentType }));
  }

  /** The whole value at a pointer (RFC 6901): `patch` would leave fields that are not in it. */
  async replaceAt(path: string, pointer: string, value: unknown): Promise<void> {
    const contentType = 'application/json-patch+json';
    const body = [{ op: 'replace', path: pointer, value }];
    await this.rest.request({ method: 'PATCH', path, body, contentType });
  }

  async delete(path: string, body?: unknown): Promise<void> {
    await this.rest.request({ method: 'DELETE', path, body });
  }
}

function asJson(value: unknown): Json {
  if (!isJson(value)) throw new Error('no object');
  return value;
}
