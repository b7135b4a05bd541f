// The client for /v2/keys. etcd: client/v2/keys.go.
import { cleanPath } from '../../lib/base/clean-path.ts';
import { JsonFormatError, readBoolean, readObject, readString } from '../../lib/base/json.ts';
import { KeyError } from './failure.ts';
import type { V2Answer, V2Client, V2Request } from './http-client.ts';

export interface KeyNode {
  readonly key: string;
  readonly isDirectory: boolean;
  readonly value: string;
  /** Undefined for a file, or if no children are listed. */
  readonly nodes: readonly KeyNode[] | undefined;
  readonly createdIndex: number;
  readonly modifiedIndex: number;
  /** As the server wrote it. */
  readonly expiration: string | undefined;
  readonly ttlSeconds: number;
}

export interface KeyEvent {
  readonly action: string;
  readonly node: KeyNode;
  readonly previous: KeyNode | undefined;
  /** The store's index when it answered. */
  readonly index: number;
}

export interface SetOptions {
  readonly ttlSeconds: number;
  readonly isDirectory?: boolean;
  /** Whether the key must be there, or must not. */
  readonly prevExist?: boolean;
  /** An empty value and index 0 mean no condition. */
  readonly prevValue?: string;
  readonly prevIndex?: number;
}

export interface DeleteOptions {
  readonly isDirectory: boolean;
  readonly isRecursive?: boolean;
  readonly prevValue?: string;
  readonly prevIndex?: number;
}

const FORM = 'application/x-www-form-urlencoded';

export class KeysApi {
  readonly #client: V2Client;

  constructor(client: V2Client) {
    this.#client = client;
  }

  get(
    key: string,
    options: { readonly recursive: boolean; readonly sorted: boolean; readonly quorum: boolean },
  ): Promise<KeyEvent> {
    const { recursive, sorted, quorum } = options;
    const query = { recursive: `${recursive}`, sorted: `${sorted}`, quorum: `${quorum}` };
    return this.#do({ method: 'GET', path: pathOf(key), query });
  }

  set(key: string, value: string, options: SetOptions): Promise<KeyEvent> {
    const { ttlSeconds, isDirectory = false, prevExist, prevValue = '', prevIndex = 0 } = options;
    const query = {
      ...(isDirectory ? { dir: 'true' } : {}),
      ...(isDirectory || prevValue === '' ? {} : { prevValue }),
      ...(prevIndex === 0 ? {} : { prevIndex: `${prevIndex}` }),
      ...(prevExist === undefined ? {} : { prevExist: `${prevExist}` }),
    };
    const body = formOf(isDirectory ? {} : { value }, ttlSeconds);
    const isOnce = prevExist === false;
    return this.#do({ method: 'PUT', path: pathOf(key), query, body, contentType: FORM, isOnce });
  }

  /** Creates a key with a generated name in a directory. */
  createInOrder(directory: string, value: string, ttlSeconds: number): Promise<KeyEvent> {
    const body = formOf({ value }, ttlSeconds);
    return this.#do({ method: 'POST', path: pathOf(directory), body, contentType: FORM });
  }

  delete(key: string, options: DeleteOptions): Promise<KeyEvent> {
    const { isDirectory, isRecursive = false, prevValue = '', prevIndex = 0 } = options;
    const query = {
      ...(prevValue === '' ? {} : { prevValue }),
      ...(prevIndex === 0 ? {} : { prevIndex: `${prevIndex}` }),
      ...(isDirectory ? { dir: 'true' } : {}),
      ...(isRecursive ? { recursive: 'true' } : {}),
    };
    return this.#do({ method: 'DELETE', path: pathOf(key), query, isOnce: true });
  }

  /** Yields changes indefinitely, starting at `fromIndex` (0 means now). */
  async *watch(key: string, isRecursive: boolean, fromIndex: number): AsyncGenerator<KeyEvent> {
    for (let waitIndex = fromIndex; ;) {
      const query = { wait: 'true', waitIndex: `${waitIndex}`, recursive: `${isRecursive}` };
      const answer = await this.#client.do({
        method: 'GET',
        path: pathOf(key),
        query,
        isWait: true,
      });
      // The server ended the wait without an event.
      if (answer.body === '' && answer.status < 300) continue;
      const event = readEvent(answer);
      waitIndex = event.node.modifiedIndex + 1;
      yield event;
    }
  }

  async #do(request: V2Request): Promise<KeyEvent> {
    return readEvent(await this.#client.do(request));
  }
}

function pathOf(key: string): string {
  const path = `/v2/keys${key === '' || key.startsWith('/') ? '' : '/'}${key}`;
  const clean = cleanPath(path);
  return path.endsWith('/') && clean !== '/' ? `${clean}/` : clean;
}

function formOf(fields: Readonly<Record<string, string>>, ttlSeconds: number): string {
  const ttl = ttlSeconds > 0 ? { ttl: `${ttlSeconds}` } : {};
  return new URLSearchParams({ ...ttl, ...fields }).toString();
}

/** Throws KeyError for an error response, and Error for a malformed one. */
function readEvent({ status, headers, body }: V2Answer): KeyEvent {
  try {
    const fields = readObject(JSON.parse(body));
    if (status >= 300) throw refusal(fields);
    const { action, node, prevNode } = fields;
    return {
      action: readString(action, 'action'),
      node: readNode(node),
      previous: prevNode === undefined ? undefined : readNode(prevNode),
      index: Number(headers['x-etcd-index'] ?? 0),
    };
  } catch (cause) {
    if (!(cause instanceof SyntaxError || cause instanceof JsonFormatError)) throw cause;
    throw new Error(
      'client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint.',
      { cause },
    );
  }
}

function refusal(fields: Readonly<Record<string, unknown>>): KeyError {
  const { errorCode = 0, message = '', cause = '', index = 0 } = fields;
  return new KeyError(`${errorCode}: ${message} (${cause}) [${index}]`);
}

function readNode(value: unknown): KeyNode {
  const node = readObject(value);
  const { nodes, expiration } = node;
  return {
    key: readString(node['key'] ?? '', 'key'),
    isDirectory: readBoolean(node['dir'] ?? false, 'dir'),
    value: readString(node['value'] ?? '', 'value'),
    nodes: Array.isArray(nodes) ? nodes.map(readNode) : undefined,
    createdIndex: readNumber(node['createdIndex']),
    modifiedIndex: readNumber(node['modifiedIndex']),
    expiration: expiration === undefined ? undefined : readString(expiration, 'expiration'),
    ttlSeconds: readNumber(node['ttl']),
  };
}

function readNumber(value: unknown): number {
  if (value === undefined) return 0;
  if (typeof value === 'number') return value;
  throw new JsonFormatError('not a number');
}
