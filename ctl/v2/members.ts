// The client for /v2/members. etcd: client/v2/members.go.
import { readObject, readString, readStrings } from '../../lib/base/json.ts';
import { normalizeUrls } from '../../lib/base/member-urls.ts';
import type { V2Answer, V2Client } from './http-client.ts';

export interface V2Member {
  /** In hexadecimal. */
  readonly id: string;
  /** Empty for a member that has not started yet. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
}

const PATH = '/v2/members';

export class MembersApi {
  readonly #client: V2Client;

  constructor(client: V2Client) {
    this.#client = client;
  }

  async list(): Promise<readonly V2Member[]> {
    const answer = await this.#client.do({ method: 'GET', path: PATH });
    const { members } = bodyOf(answer, [200]);
    return Array.isArray(members) ? members.map(readMember) : [];
  }

  async leader(): Promise<V2Member> {
    const answer = await this.#client.do({ method: 'GET', path: `${PATH}/leader` });
    return readMember(bodyOf(answer, [200]));
  }

  async add(peerUrl: string): Promise<V2Member> {
    const answer = await this.#send('POST', PATH, [peerUrl]);
    const fields = bodyOf(answer, [201, 409]);
    if (answer.status !== 201) throw messageOf(fields);
    return readMember(fields);
  }

  async update(id: string, peerUrls: readonly string[]): Promise<void> {
    const answer = await this.#send('PUT', `${PATH}/${id}`, peerUrls);
    if (answer.status !== 204) throw messageOf(bodyOf(answer, [404, 409]));
  }

  async remove(id: string): Promise<void> {
    const { status } = await this.#client.do({ method: 'DELETE', path: `${PATH}/${id}` });
    // 410 means that the member was already removed, which counts as success.
    if (status !== 204 && status !== 410) throw unexpected(status);
  }

  #send(method: 'POST' | 'PUT', path: string, peerUrls: readonly string[]): Promise<V2Answer> {
    const body = JSON.stringify({ peerURLs: normalizeUrls(peerUrls) });
    return this.#client.do({ method, path, body, contentType: 'application/json' });
  }
}

function bodyOf({ status, body }: V2Answer, expected: readonly number[]) {
  if (!expected.includes(status)) throw unexpected(status);
  return readObject(JSON.parse(body));
}

function unexpected(status: number): Error {
  return new Error(`unexpected status code ${status}`);
}

function messageOf(fields: Readonly<Record<string, unknown>>): Error {
  return new Error(readString(fields['message'], 'message'));
}

function readMember(value: unknown): V2Member {
  const { id, name, peerURLs, clientURLs } = readObject(value);
  return {
    id: readString(id, 'id'),
    name: readString(name, 'name'),
    peerUrls: readStrings(peerURLs, 'peerURLs'),
    clientUrls: readStrings(clientURLs ?? [], 'clientURLs'),
  };
}
