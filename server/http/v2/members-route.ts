// Serves /v2/members and /v2/machines: endpoint discovery and membership changes. etcd:
// server/etcdserver/api/v2http/client.go membersHandler.

import { utf8Text } from '../../../lib/base/bytes.ts';
import { type EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import { goJsonString, goJsonStrings, readObject, readStrings } from '../../../lib/base/json.ts';
import { messageOf } from '../../../lib/base/message-of.ts';
import { type Respond, textResponse } from '../responses.ts';
import type { HttpRequest, HttpResponse } from '../types.ts';
import type { V2Access } from './access.ts';
import type { V2Member, V2Ports } from './ports.ts';
import { jsonResponse, messageResponse, NO_ACCESS, notAllowed } from './responses.ts';

export const MEMBERS_PATH = '/v2/members';

const METHODS = ['GET', 'POST', 'DELETE', 'PUT'];

export class MembersRoute {
  readonly #ports: V2Ports;
  readonly #access: V2Access;

  constructor(ports: V2Ports, access: V2Access) {
    this.#ports = ports;
    this.#access = access;
  }

  machines({ method }: HttpRequest): HttpResponse {
    if (method !== 'GET' && method !== 'HEAD') return notAllowed(['GET', 'HEAD']);
    const urls = this.#ports.cluster.members().flatMap(({ clientUrls }) => clientUrls);
    return textResponse(urls.sort().join(', '));
  }

  handle(http: HttpRequest, respond: Respond): void {
    if (!METHODS.includes(http.method)) {
      respond(notAllowed(METHODS));
      return;
    }
    if (http.method === 'GET' || !this.#access.isNeeded) {
      this.#do(http, respond);
      return;
    }
    void this.#access.isRoot(http).then((isRoot) => {
      if (isRoot) this.#do(http, respond);
      else respond(NO_ACCESS);
    });
  }

  #do(http: HttpRequest, respond: Respond): void {
    const answer = (response: HttpResponse): void => {
      const headers = { ...response.headers, 'X-Etcd-Cluster-Id': this.#ports.clusterId };
      respond({ ...response, headers });
    };
    const name = http.path.slice(MEMBERS_PATH.length).replace(/^\//, '');
    if (http.method === 'GET') answer(this.#read(name));
    else if (http.method === 'POST') this.#add(http, answer);
    else this.#changeOne(http, name, answer);
  }

  #read(name: string): HttpResponse {
    const members = this.#ports.cluster.members();
    if (name === '') return jsonResponse(200, `{"members":[${members.map(memberJson).join(',')}]}`);
    if (name !== 'leader') return messageResponse(404, 'Not found');
    const { leader } = this.#ports.raftView();
    const member = members.find(({ id }) => id === leader);
    if (member === undefined) return messageResponse(503, 'During election');
    return jsonResponse(200, memberJson(member));
  }

  #add(http: HttpRequest, answer: Respond): void {
    const urls = readPeerUrls(http);
    if (!Array.isArray(urls)) {
      answer(urls);
      return;
    }
    this.#try(answer, () =>
      this.#ports.cluster.add(urls, false, (result) => {
        if (isEtcdError(result)) answer(failure(result, ''));
        else answer(jsonResponse(201, memberJson(result.member)));
      }),
    );
  }

  #changeOne(http: HttpRequest, name: string, answer: Respond): void {
    if (name === '') {
      answer(notAllowed([]));
      return;
    }
    const id = maybeId(name);
    if (id === undefined) {
      answer(messageResponse(404, `No such member: ${name}`));
      return;
    }
    const done = (result: readonly V2Member[] | EtcdError): void =>
      answer(isEtcdError(result) ? failure(result, id.toString(16)) : NO_CONTENT);
    if (http.method === 'DELETE') {
      this.#ports.cluster.remove(id, done);
      return;
    }
    const urls = readPeerUrls(http);
    if (Array.isArray(urls)) this.#try(answer, () => this.#ports.cluster.update(id, urls, done));
    else answer(urls);
  }

  /** Converts the error thrown for invalid URLs into a 400 response. */
  #try(answer: Respond, act: () => void): void {
    try {
      act();
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      answer(messageResponse(400, messageOf(error.cause ?? error)));
    }
  }
}

const NO_CONTENT: HttpResponse = { status: 204, headers: {}, body: '' };

function memberJson({ id, name, peerUrls, clientUrls }: V2Member): string {
  return (
    `{"id":"${id.toString(16)}","name":${goJsonString(name)},` +
    `"peerURLs":${goJsonStrings(peerUrls)},"clientURLs":${goJsonStrings(clientUrls)}}`
  );
}

/** Parses {"peerURLs":[...]}, or returns an error response. */
function readPeerUrls({ headers, body }: HttpRequest): string[] | HttpResponse {
  const type = (headers['content-type'] ?? '').split(';')[0]?.trim().toLowerCase() ?? '';
  if (type !== 'application/json') {
    return messageResponse(415, `Bad Content-Type ${type}, accept application/json`);
  }
  try {
    return readStrings(readObject(JSON.parse(utf8Text(body)))['peerURLs'], 'peerURLs');
  } catch (error) {
    return messageResponse(400, messageOf(error));
  }
}

/** Ids are hexadecimal in paths. */
function maybeId(text: string): bigint | undefined {
  return /^[0-9a-fA-F]{1,16}$/.test(text) ? BigInt(`0x${text}`) : undefined;
}

/** Reports the underlying membership error, as etcd does. */
function failure(error: EtcdError, id: string): HttpResponse {
  const reason = error.cause === undefined ? '' : messageOf(error.cause);
  switch (error.code) {
    case 'memberExist':
    case 'peerUrlExist':
      return messageResponse(409, reason === '' ? 'membership: peerURL exists' : reason);
    case 'memberNotFound':
      return reason === 'membership: ID removed'
        ? messageResponse(410, `Member permanently removed: ${id}`)
        : messageResponse(404, `No such member: ${id}`);
    default:
      return messageResponse(500, 'Internal Server Error');
  }
}
