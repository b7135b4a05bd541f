// A container in Azure Blob Storage. A file is a block blob, which becomes visible when its list of
// blocks is committed, on the condition that the name is free.

import { createHash, randomUUID } from 'node:crypto';
import type { Readable } from 'node:stream';
import type { BlobGetPropertiesResponse, BlockBlobClient } from '@azure/storage-blob';
import { blocksOf } from '../process/blocks.ts';
import { AzureClient } from './azure-client.ts';
import { resumable } from './azure-download.ts';
import { codeOf, explained } from './azure-error.ts';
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
import { AZURE_BLOCK_BYTES, AZURE_PAGE_FILES } from './limits.ts';
import { sortedByName } from './sorted-names.ts';

const FREE = 'BlobNotFound';
/** Another writer's commit discards our blocks. */
const MAYBE_TAKEN = [
  'BlobAlreadyExists',
  'ConditionNotMet',
  'InvalidBlockList',
  'BlobImmutableDueToPolicy',
];

export class AzureBucket implements Bucket {
  readonly #client: AzureClient;
  /** Empty, or with a slash at its end. */
  readonly #prefix: string;
  readonly #address: string;
  readonly #closed = new AbortController();

  constructor(place: BucketPlace) {
    this.#client = new AzureClient(place);
    this.#prefix = place.prefix === '' ? '' : `${place.prefix}/`;
    this.#address = `azblob://${place.bucket}/${this.#prefix}`;
  }

  async put(name: string, file: NewFile): Promise<void> {
    if ((await this.find(name)) !== undefined) throw taken(name);
    const [key, mark] = ownMark(file);
    const blob = await this.#blob(name);
    try {
      const blocks = await stageBlocks(blob, name, file);
      await blob.commitBlockList(blocks, {
        conditions: { ifNoneMatch: '*' },
        metadata: { [key]: mark },
      });
    } catch (error) {
      const stored = MAYBE_TAKEN.includes(codeOf(error)) ? await this.#properties(name) : undefined;
      if (stored === undefined) throw explained(error, 'write', this.#address + name);
      // If a response is lost, the SDK's retry conflicts with the file that it just stored.
      if (stored.metadata?.[key] !== mark) throw taken(name);
    }
  }

  async find(name: string): Promise<StoredFile | undefined> {
    const found = await this.#properties(name);
    return found && { name, sizeBytes: found.contentLength ?? 0 };
  }

  async read(name: string): Promise<Readable> {
    try {
      const blob = await this.#blob(name);
      return await resumable({ blob, place: this.#address + name, closed: this.#closed.signal });
    } catch (error) {
      if (codeOf(error) !== FREE) throw explained(error, 'read', this.#address + name);
    }
    throw new BucketError('missing', `there is no ${name} in ${this.#address}`);
  }

  /** An account with a hierarchical namespace sorts the slash before all other characters. */
  list(prefix: string): AsyncIterable<StoredFile> {
    return sortedByName(this.scan(prefix));
  }

  async *scan(prefix: string): AsyncGenerator<StoredFile> {
    try {
      const blobs = (await this.#client.container()).listBlobsFlat({
        prefix: this.#prefix + prefix,
      });
      for await (const { segment } of blobs.byPage({ maxPageSize: AZURE_PAGE_FILES })) {
        for (const { name, properties } of segment.blobItems) {
          // An account with a hierarchical namespace lists its folders as empty blobs.
          const sizeBytes = properties.contentLength ?? 0;
          if (sizeBytes > 0) yield { name: name.slice(this.#prefix.length), sizeBytes };
        }
      }
    } catch (error) {
      throw explained(error, 'list', this.#address + prefix);
    }
  }

  async remove(name: string): Promise<void> {
    try {
      await (await this.#blob(name)).delete();
    } catch (error) {
      if (codeOf(error) !== FREE) throw explained(error, 'delete', this.#address + name);
    }
  }

  close(): void {
    this.#closed.abort();
    this.#client.close();
  }

  async #blob(name: string): Promise<BlockBlobClient> {
    checkName(name);
    return (await this.#client.container()).getBlockBlobClient(this.#prefix + name);
  }

  async #properties(name: string): Promise<BlobGetPropertiesResponse | undefined> {
    try {
      return await (await this.#blob(name)).getProperties();
    } catch (error) {
      if (codeOf(error) === FREE) return undefined;
      throw explained(error, 'read', this.#address + name);
    }
  }
}

/**
 * Returns the IDs of the blocks. The SDK's own uploader sends no checksums. Azure deletes blocks
 * that are not committed within a week.
 */
async function stageBlocks(blob: BlockBlobClient, name: string, file: NewFile): Promise<string[]> {
  const ids: string[] = [];
  const blockBytes = Math.max(1, Math.min(AZURE_BLOCK_BYTES, file.sizeBytes));
  for await (const { bytes } of blocksOf(checkedBytes(name, file), blockBytes)) {
    const id = btoa(randomUUID());
    const transactionalContentMD5 = createHash('md5').update(bytes).digest();
    await blob.stageBlock(id, bytes, bytes.length, { transactionalContentMD5 });
    ids.push(id);
  }
  return ids;
}
