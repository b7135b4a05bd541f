// A client of kube-apiserver. Like Kubernetes' own, it opens a further HTTP/2 connection only when
// the others are full. It does not retry, so every failure is seen.

import { readFileSync } from 'node:fs';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  type OutgoingHttpHeaders,
} from 'node:http2';

/** Longer than the API server's own limit of 60 s, so that its answer comes first. */
const REQUEST_MS_MAX = 70_000;
/** The API server's limit for a connection. Node.js would queue further requests. */
const STREAMS_MAX = 100;

export interface ApiObject {
  readonly metadata: {
    readonly resourceVersion: string;
    readonly labels?: Readonly<Record<string, string>>;
  };
}

export interface WatchEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'ERROR';
  /** With the type ERROR, a status whose metadata is empty. */
  readonly object: ApiObject;
}

interface Kubeconfig {
  readonly clusters: readonly [{ cluster: { server: string; 'certificate-authority': string } }];
  readonly users: readonly [{ user: { token: string } }];
}

interface OpenConnection {
  readonly session: ClientHttp2Session;
  streamCount: number;
}

export class ApiClient {
  readonly #open: () => ClientHttp2Session;
  readonly #token: string;
  #connections: OpenConnection[] = [];

  constructor(kubeconfig: string) {
    // Written by test/kubernetes/control-plane.ts.
    const { clusters, users } = JSON.parse(readFileSync(kubeconfig, 'utf8')) as Kubeconfig;
    const { server, 'certificate-authority': ca } = clusters[0].cluster;
    this.#token = users[0].user.token;
    // An error of the connection also reaches each of its requests.
    this.#open = () => connect(server, { ca: readFileSync(ca) }).on('error', () => undefined);
  }

  /** Resolves with the text of the response, and rejects unless the request succeeded. */
  request(method: 'GET' | 'POST' | 'PATCH', path: string, body?: object): Promise<string> {
    return new Promise((resolve, reject) => {
      const stream = this.#send(method, path, body);
      let [status, text] = [0, ''];
      stream.setTimeout(REQUEST_MS_MAX, () => stream.destroy(new Error(`${path} timed out`)));
      stream.on('response', (headers) => {
        status = headers[':status'] ?? 0;
      });
      stream.on('data', (part: string) => {
        text += part;
      });
      stream.on('error', reject);
      stream.on('close', () => {
        if (status >= 200 && status < 300) resolve(text);
        else reject(new Error(`${method} ${path} failed with status ${status}: ${text.trim()}`));
      });
    });
  }

  /** The version at which a watch gets only later changes. */
  async versionOf(collection: string): Promise<string> {
    // A list has the metadata of an object.
    const list = JSON.parse(await this.request('GET', `${collection}?limit=1`)) as ApiObject;
    return list.metadata.resourceVersion;
  }

  /**
   * Resolves when the watch has ended, for whatever reason. It has its own connection, so that it
   * does not queue behind writes.
   */
  async watch(
    collection: string,
    version: string,
    signal: AbortSignal,
    onEvent: (event: WatchEvent) => void,
  ): Promise<void> {
    const path = `${collection}?watch=true&resourceVersion=${version}`;
    const session = this.#open();
    const stream = session.request(this.#headersOf('GET', path), { signal }).setEncoding('utf8');
    let rest = '';
    stream.on('response', (headers) => {
      if (headers[':status'] !== 200) return void stream.destroy();
      stream.on('data', (part: string) => {
        const lines = (rest + part).split('\n');
        rest = lines.pop() ?? '';
        // The API server sends one event a line.
        for (const line of lines) onEvent(JSON.parse(line) as WatchEvent);
      });
    });
    await new Promise((resolve) => stream.on('error', () => undefined).on('close', resolve));
    session.destroy();
  }

  /** The next request connects again. */
  disconnect(): void {
    for (const { session } of this.#connections) session.destroy();
  }

  #send(method: string, path: string, body?: object): ClientHttp2Stream {
    const connection = this.#connectionWithRoom();
    const stream = connection.session.request(this.#headersOf(method, path));
    connection.streamCount++;
    stream.once('close', () => connection.streamCount--);
    if (body !== undefined) stream.end(JSON.stringify(body));
    return stream.setEncoding('utf8');
  }

  #connectionWithRoom(): OpenConnection {
    const open = this.#connections.filter(({ session }) => !session.destroyed && !session.closed);
    const found = open.find(({ streamCount }) => streamCount < STREAMS_MAX);
    const connection = found ?? { session: this.#open(), streamCount: 0 };
    this.#connections = found === undefined ? [...open, connection] : open;
    return connection;
  }

  #headersOf(method: string, path: string): OutgoingHttpHeaders {
    return {
      ':method': method,
      ':path': path,
      authorization: `Bearer ${this.#token}`,
      'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
    };
  }
}
