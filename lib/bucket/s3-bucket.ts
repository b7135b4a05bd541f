// A bucket in S3 or an S3-compatible server. Files are never overwritten: the name is checked
// first, and the write is also conditional on servers that support it.

import { setMaxListeners } from 'node:events';
import { Readable } from 'node:stream';
import {
  AbortMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  type HeadObjectOutput,
  type PutObjectCommandInput,
  type S3Client,
} from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import {
  type Bucket,
  BucketError,
  type BucketPlace,
  checkName,
  type NewFile,
  type StoredFile,
  taken,
} from './bucket.ts';
import { checkedBytes, ownMark } from './checked-bytes.ts';
import { openClient } from './s3-client.ts';
import { resumable } from './s3-download.ts';
import { explained, is, isDenied } from './s3-error.ts';
import { listKeys, type PageSource } from './s3-listing.ts';
import { fetchPage } from './s3-page.ts';
import { sortedByName } from './sorted-names.ts';
import { readAuthority } from './store-agent.ts';

/** S3 requires at least 5 MiB for all parts but the last. Larger parts cost more memory. */
const PART_BYTES_MIN = 8_388_608;
const SMALL_PART_BYTES = 5_242_880;
/** S3 allows 10,000 parts. The margin covers rounding of the size. */
const PARTS_MAX = 9_000;
/** Concurrent part uploads. Each part is held in memory. */
const PARTS_AT_ONCE = 3;

/** Equivalent statuses and error codes of different servers. */
const FREE = [404, 'NotFound', 'NoSuchKey'];
const TAKEN = [412, 409, 'PreconditionFailed', 'ConditionalRequestConflict'];
const UNCONDITIONAL = [501, 'NotImplemented'];
/** Wrong region, expired token, wrong keys, no permission. */
const REFUSED = [301, 400, 401, 403];

type UploadParams = Pick<
  PutObjectCommandInput,
  'IfNoneMatch' | 'ServerSideEncryption' | 'SSEKMSKeyId' | 'Metadata'
>;

export class S3Bucket implements Bucket {
  readonly #place: BucketPlace;
  readonly #closing: AbortController = new AbortController();
  #opened: S3Client | undefined;
  /** Triggers a reload, since the key files may have been updated. */
  #wereKeysRefused = false;
  /** The server has refused a conditional write, and taken the same without the condition. */
  #isUnconditional = false;

  constructor(place: BucketPlace) {
    this.#place = place;
    this.#opened = undefined;
    // Every request that waits for a retry listens.
    setMaxListeners(0, this.#closing.signal);
  }

  /** Created lazily, so that a missing CA file fails the operation rather than the program. */
  async #client(): Promise<S3Client> {
    const ca = this.#opened === undefined ? await readAuthority(this.#place) : undefined;
    this.#opened ??= openClient(this.#place, this.#closing.signal, ca);
    if (this.#wereKeysRefused) await this.#opened.config.credentials({ forceRefresh: true });
    this.#wereKeysRefused = false;
    return this.#opened;
  }

  async put(name: string, file: NewFile): Promise<void> {
    const [key, mark] = ownMark(file);
    const params = { ...encryptionOf(this.#place), Metadata: { [key]: mark } };
    if ((await this.find(name)) !== undefined) throw taken(name);
    try {
      const condition = this.#isUnconditional ? {} : { IfNoneMatch: '*' };
      await this.#upload(name, file, { ...params, ...condition }).catch(async (error: unknown) => {
        if (!('IfNoneMatch' in condition) || !is(error, UNCONDITIONAL)) throw error;
        await this.#upload(name, file, params);
        this.#isUnconditional = true;
      });
    } catch (error) {
      if (!is(error, TAKEN)) throw this.#explained(error, name);
      // If a response is lost, the SDK's retry conflicts with the file that it just stored.
      if ((await this.#head(name))?.Metadata?.[key] !== mark) throw taken(name, error);
    }
  }

  async find(name: string): Promise<StoredFile | undefined> {
    const found = await this.#head(name);
    return found && { name, sizeBytes: found.ContentLength ?? 0 };
  }

  async read(name: string): Promise<Readable> {
    try {
      const [key, client] = [this.#key(name), await this.#client()];
      const { Body, ETag, ContentLength } = await client.send(new GetObjectCommand(key));
      if (!(Body instanceof Readable)) throw new BucketError('damaged', `${name} has no content`);
      return resumable({
        body: Body,
        etag: ETag,
        sizeBytes: ContentLength,
        get: (rest) => client.send(new GetObjectCommand({ ...key, ...rest })),
        explain: (error) => this.#explained(error, name),
        closed: this.#closing.signal,
      });
    } catch (error) {
      if (!isFree(error)) throw this.#explained(error, name);
      throw new BucketError('missing', `there is no ${name} in ${this.#text}`, { cause: error });
    }
  }

  list(prefix: string): AsyncIterable<StoredFile> {
    return sortedByName(this.scan(prefix));
  }

  async *scan(prefix: string): AsyncGenerator<StoredFile> {
    const Bucket = this.#place.bucket;
    const source: PageSource = {
      address: `s3://${Bucket}`,
      fetch: async (request) => await fetchPage(await this.#client(), { Bucket, ...request }),
    };
    try {
      for await (const { name, sizeBytes } of listKeys(source, this.#prefixed(prefix))) {
        yield { name: name.slice(this.#prefixed('').length), sizeBytes };
      }
    } catch (error) {
      throw this.#explained(error, prefix);
    }
  }

  async remove(name: string): Promise<void> {
    try {
      await (await this.#client()).send(new DeleteObjectCommand(this.#key(name)));
    } catch (error) {
      if (!isFree(error)) throw this.#explained(error, name);
    }
  }

  close(): void {
    this.#closing.abort();
    this.#opened?.destroy();
  }

  get #text(): string {
    const { bucket, prefix } = this.#place;
    return `s3://${bucket}${prefix === '' ? '' : `/${prefix}`}`;
  }

  #prefixed(name: string): string {
    const { prefix } = this.#place;
    return prefix === '' ? name : `${prefix}/${name}`;
  }

  #key(name: string): { readonly Bucket: string; readonly Key: string } {
    checkName(name);
    return { Bucket: this.#place.bucket, Key: this.#prefixed(name) };
  }

  async #head(name: string): Promise<HeadObjectOutput | undefined> {
    const [key, client] = [this.#key(name), await this.#client()];
    try {
      return await client.send(new HeadObjectCommand(key));
    } catch (error) {
      if (isFree(error)) return undefined;
      if (!is(error, REFUSED)) throw this.#explained(error, name);
      // A HEAD response has no body and thus no error code, so repeat the request as a GET.
      const getError = await client.send(new GetObjectCommand({ ...key, Range: 'bytes=0-0' })).then(
        ({ Body }) => void (Body instanceof Readable && Body.destroy()),
        (other: unknown) => other,
      );
      throw this.#explained(is(getError, REFUSED) ? getError : error, name);
    }
  }

  async #upload(name: string, file: NewFile, params: UploadParams): Promise<void> {
    const [key, client] = [this.#key(name), await this.#client()];
    const content = Readable.from(checkedBytes(name, file), { objectMode: false });
    let cause: unknown;
    content.once('error', (error) => {
      cause = error;
    });
    // The library copies each part once.
    const isSmall = (this.#place.bufferBytes ?? Infinity) < 2 * PARTS_AT_ONCE * PART_BYTES_MIN;
    const upload = new Upload({
      client,
      queueSize: isSmall ? 1 : PARTS_AT_ONCE,
      partSize: Math.max(
        isSmall ? SMALL_PART_BYTES : PART_BYTES_MIN,
        Math.ceil(file.sizeBytes / PARTS_MAX),
      ),
      // Otherwise a failure to delete the parts would mask the original error.
      leavePartsOnError: true,
      params: { ...key, ...params, Body: content },
    });
    try {
      await upload.done();
    } catch (error) {
      content.destroy();
      // Abandoned parts are billed until they are deleted.
      if (upload.uploadId !== undefined) {
        const abort = new AbortMultipartUploadCommand({ ...key, UploadId: upload.uploadId });
        await client.send(abort).catch(() => undefined);
      }
      throw cause ?? error;
    }
  }

  #explained(error: unknown, name: string): unknown {
    const areKeysBad = isDenied(error) || is(error, ['ExpiredToken']);
    if (areKeysBad && this.#place.keysDirectory !== undefined) this.#wereKeysRefused = true;
    return explained(error, `${this.#text}/${name}`);
  }
}

/** S3 refuses a key that comes without the header for aws:kms. */
function encryptionOf({ encryption, kmsKeyId }: BucketPlace): UploadParams {
  if (kmsKeyId === undefined) return { ServerSideEncryption: encryption };
  if (encryption !== 'AES256') return { ServerSideEncryption: 'aws:kms', SSEKMSKeyId: kmsKeyId };
  throw new BucketError('invalid', 'a KMS key needs the encryption aws:kms, not AES256');
}

function isFree(error: unknown): boolean {
  return is(error, FREE) && !is(error, ['NoSuchBucket']);
}
