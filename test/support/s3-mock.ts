// An S3 server in this process, on loopback: as much of the protocol as bucket/ uses, with the
// refusals and oddities of real servers on demand. It checks the access key, not the signature.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server,
} from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

export interface S3Request {
  /** As Amazon names it: PutObject. */
  readonly operation: string;
  readonly key: string;
  readonly url: URL;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

interface Answer {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string | number>>;
  readonly body?: string | Buffer;
}

interface StoredObject {
  readonly bytes: Buffer;
  readonly sha256: string;
}

const ACCESS_KEY = 'tester';

export class S3Mock {
  readonly bucket: string = 'backups';
  /** The environment for AWS's library, which then asks nobody else for keys. */
  readonly credentials: Readonly<Record<string, string>> = {
    AWS_ACCESS_KEY_ID: ACCESS_KEY,
    AWS_SECRET_ACCESS_KEY: 'test-secret',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  readonly isStrict: boolean = true;
  readonly objects: Map<string, StoredObject> = new Map();
  readonly uploads: Map<string, { sha256: string; parts: Buffer[] }> = new Map();
  readonly requests: S3Request[] = [];
  /** Operations that the credentials lack the permission for. */
  readonly denied: Set<string> = new Set();
  pageSize = 1000;
  /** Puts the keys of a listing in the server's order. */
  order: (keys: string[]) => string[] = (keys) => keys.sort();
  /** The answer to a prefix that ends inside a name: a status, or what is listed for it. */
  partialPrefix: 'matches' | 'nothing' | 'folder' | number = 'matches';
  /** Whether a page begins with the last key of the one before it. */
  repeatsKeys = false;
  /** Without this it answers a conditional write with 501, as some servers do. */
  hasConditions = true;
  /** Changes what a page of a listing says about the next one. */
  pageEnd: (isTruncated: boolean, token: string) => string = (isTruncated, token) =>
    `<IsTruncated>${isTruncated}</IsTruncated>${isTruncated ? tag('NextContinuationToken', token) : ''}`;
  /** Whether to close the connection in place of this answer, after the work is done. */
  losesAnswer: (request: S3Request) => boolean = () => false;
  /** After how many bytes of this answer's body the connection is closed, if at all. */
  cutsAnswerAt: (request: S3Request) => number | undefined = () => undefined;
  /** Without this it answers a request for a range with the whole object. */
  hasRanges = true;
  /** The status with which it refuses every range, if any. */
  rangeRefusal: number | undefined = undefined;
  /** Without this it does not say which range an answer holds. */
  hasContentRange = true;
  hasIfMatch = true;
  /** How the end of an answer's body is marked. */
  bodyEnd: 'length' | 'last chunk' | 'close' = 'length';
  /** It answers a longer range in part. */
  rangeBytesMax = Number.POSITIVE_INFINITY;
  readonly #server: Server;
  readonly #scheme: string;

  private constructor(tls: { key: Buffer; cert: Buffer } | undefined) {
    this.#scheme = tls === undefined ? 'http' : 'https';
    this.#server = tls === undefined ? createServer() : createTlsServer(tls);
    this.#server.on('request', async (incoming, response) => {
      const request = await requestOf(incoming).catch(() => undefined);
      if (request === undefined) return;
      this.requests.push(request);
      const { status = 200, headers = {}, body } = this.#answer(request);
      if (this.losesAnswer(request)) return void response.destroy();
      const cutAt = this.cutsAnswerAt(request);
      const { 'content-length': _, ...others } = headers;
      if (this.bodyEnd === 'close') response.removeHeader('transfer-encoding');
      response.writeHead(status, this.bodyEnd === 'length' ? headers : others);
      if (cutAt === undefined) response.end(body);
      else response.write(Buffer.from(body ?? '').subarray(0, cutAt), () => response.destroy());
    });
  }

  static async start(tls?: { key: Buffer; cert: Buffer }): Promise<S3Mock> {
    const mock = new S3Mock(tls);
    await once(mock.#server.listen(0, '127.0.0.1'), 'listening');
    return mock;
  }

  get url(): string {
    return `${this.#scheme}://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), 'close');
  }

  #answer(request: S3Request): Answer {
    const { operation, url, headers, body } = request;
    if (!headers.authorization?.includes(`Credential=${ACCESS_KEY}/`)) {
      return refusal(403, 'InvalidAccessKeyId');
    }
    if (url.pathname.split('/')[1] !== this.bucket) return refusal(404, 'NoSuchBucket');
    if (this.denied.has(operation)) return refusal(403, 'AccessDenied');
    if (operation === 'PutObject' || operation === 'UploadPart') {
      // As a bucket with Object Lock does.
      if (headers['content-md5'] === undefined) return refusal(400, 'InvalidRequest');
      const md5 = createHash('md5').update(body).digest('base64');
      if (headers['content-md5'] !== md5) return refusal(400, 'BadDigest');
    }
    return operation === 'ListObjectsV2' ? this.#list(url.searchParams) : this.#onObject(request);
  }

  #onObject({ operation, key, url, headers, body }: S3Request): Answer {
    const id = url.searchParams.get('uploadId') ?? String(this.requests.length);
    const sha256 = String(headers['x-amz-meta-sha256']);
    const [stored, upload] = [this.objects.get(key), this.uploads.get(id)];
    if (headers['if-none-match'] && !this.hasConditions) return refusal(501, 'NotImplemented');
    if (headers['if-none-match'] === '*' && stored) return refusal(412, 'PreconditionFailed');
    switch (operation) {
      case 'PutObject':
        this.objects.set(key, { bytes: body, sha256 });
        return { headers: { etag: '"whole"' } };
      case 'CreateMultipartUpload':
        this.uploads.set(id, { sha256, parts: [] });
        return { body: tag('InitiateMultipartUploadResult', tag('UploadId', id)) };
      case 'UploadPart':
        if (upload === undefined) return refusal(404, 'NoSuchUpload');
        upload.parts[Number(url.searchParams.get('partNumber')) - 1] = body;
        return { headers: { etag: '"part"' } };
      case 'CompleteMultipartUpload':
        if (upload === undefined) return refusal(404, 'NoSuchUpload');
        this.objects.set(key, { bytes: Buffer.concat(upload.parts), sha256: upload.sha256 });
        this.uploads.delete(id);
        return { body: tag('CompleteMultipartUploadResult', tag('Key', key)) };
      case 'AbortMultipartUpload':
        this.uploads.delete(id);
        return { status: 204 };
      case 'DeleteObject':
        this.objects.delete(key);
        return { status: 204 };
      default:
        if (stored === undefined) return refusal(404, 'NoSuchKey');
        return this.#download(stored, headers);
    }
  }

  #download({ bytes, sha256 }: StoredObject, asked: IncomingHttpHeaders): Answer {
    const etag = `"${sha256}"`;
    if (this.hasIfMatch && (asked['if-match'] ?? etag) !== etag)
      return refusal(412, 'PreconditionFailed');
    if (asked.range && this.rangeRefusal) return refusal(this.rangeRefusal, 'NoRanges');
    const [, from, last] = (this.hasRanges && /^bytes=(\d+)-(\d+)?$/.exec(asked.range ?? '')) || [];
    if (from !== undefined && +from >= bytes.length) return refusal(416, 'InvalidRange');
    const end = last === undefined ? +from + this.rangeBytesMax : +last + 1;
    const body = from === undefined ? bytes : bytes.subarray(+from, end);
    const headers = { etag, 'content-length': body.length, 'x-amz-meta-sha256': sha256 };
    if (from === undefined) return { headers, body };
    if (!this.hasContentRange) return { status: 206, headers, body };
    const range = `bytes ${from}-${+from + body.length - 1}/${bytes.length}`;
    return { status: 206, headers: { ...headers, 'content-range': range }, body };
  }

  #list(query: URLSearchParams): Answer {
    const after = query.get('continuation-token') ?? query.get('start-after') ?? '';
    const prefix = query.get('prefix') ?? '';
    const folder = prefix.slice(0, prefix.lastIndexOf('/') + 1);
    const kind = prefix === folder ? 'matches' : this.partialPrefix;
    if (typeof kind === 'number') return refusal(kind, 'UnsupportedPrefix');
    const start = { matches: prefix, nothing: `${prefix}/`, folder }[kind];
    const matching = [...this.objects.keys()].filter((key) => key.startsWith(start));
    const all = this.order([...new Set([...matching, ...(after === '' ? [] : [after])])]);
    const keys = all.slice(all.indexOf(after) + 1);
    const page = keys.slice(0, Math.min(this.pageSize, Number(query.get('max-keys') ?? 1000)));
    const listed = this.repeatsKeys && this.objects.has(after) ? [after, ...page] : page;
    const sizeOf = (key: string): string => String(this.objects.get(key)?.bytes.length);
    const rows = listed.map((key) => tag('Contents', tag('Key', key) + tag('Size', sizeOf(key))));
    const end = this.pageEnd(page.length < keys.length, page.at(-1) ?? '');
    return { body: tag('ListBucketResult', rows.join('') + end) };
  }
}

async function requestOf(incoming: IncomingMessage): Promise<S3Request> {
  const url = new URL(incoming.url ?? '', 'http://s3');
  const isPart = url.searchParams.has('uploadId');
  const operations: Readonly<Record<string, string>> = {
    HEAD: 'HeadObject',
    GET: url.searchParams.has('list-type') ? 'ListObjectsV2' : 'GetObject',
    PUT: isPart ? 'UploadPart' : 'PutObject',
    POST: isPart ? 'CompleteMultipartUpload' : 'CreateMultipartUpload',
    DELETE: isPart ? 'AbortMultipartUpload' : 'DeleteObject',
  };
  const operation = operations[incoming.method ?? ''] ?? '';
  const key = url.pathname.split('/').slice(2).join('/');
  return { operation, key, url, headers: incoming.headers, body: await buffer(incoming) };
}

function refusal(status: number, code: string): Answer {
  return { status, body: tag('Error', tag('Code', code) + tag('Message', 'the mock says no')) };
}

function tag(name: string, content: string): string {
  return `<${name}>${content}</${name}>`;
}
